import { expect, test } from "vitest";
import { agentAuthorization, agentPassword, clusterPassword, publicKeyOf, verifyAgentPassword } from "./cluster-password.ts";

const password = clusterPassword();
const key = { publicKey: publicKeyOf(password), ip: "10.0.0.1", notBeforeSeconds: 1_000 };
const accepts = (secret: string): boolean => verifyAgentPassword(Buffer.from(secret), key);

test("an agent accepts only a password that the user derived for its address after it joined", () => {
  const old = agentPassword(password, key.ip, 999_000);
  expect(accepts(agentPassword(password, key.ip, 1_000_000))).toBe(true);
  const others = [
    old,
    old.replace("_999_", "_1000_"),
    agentPassword(password, "10.0.0.10"),
    agentPassword(clusterPassword(), key.ip),
  ];
  expect([...others, password, key.publicKey, ""].filter(accepts)).toEqual([]);
});

test("the password is derived for the host that receives the request", () => {
  const secretFor = (url: string): string =>
    atob(agentAuthorization(`basic \t${btoa(`ann:${password}`)} `, url)!.slice(6)).slice(4);
  expect(["https://10.0.0.1:5051/a", "https://10.0.0.1:5051@10.0.0.2:5051/a"].map(secretFor).map(accepts)).toEqual([true, false]);
});

test("the credentials of other clusters are sent unchanged", () => {
  for (const header of [
    undefined,
    "Bearer abc",
    "Basic !",
    `Basic ${btoa("ann:mesolite_rocks")}`,
    `Basic ${btoa(`ann:${"a".repeat(32)}`)}`,
  ])
    expect(agentAuthorization(header, "http://10.0.0.1:5051")).toBe(header);
});
