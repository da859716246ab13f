import packet from "dns-packet";
import { expect, test } from "vitest";
import { resolveName } from "./resolve-name.ts";

/** Only 192.0.2.1 responds. It knows db.shop, and cannot reach the servers of other domains. */
async function send(server: string, query: Buffer): Promise<Buffer | undefined> {
  if (server !== "192.0.2.1") return undefined;
  const name = packet.decode(query).questions?.[0]?.name ?? "";
  if (name === "db.shop") return packet.encode({ type: "response", answers: [{ type: "A", name, data: "10.0.0.1" }] });
  return name === "junk" ? Buffer.from("x") : packet.encode({ type: "response", flags: name.endsWith(".shop") ? 3 : 2 });
}

test.each([
  ["db", { kind: "found", name: "db.shop", addresses: ["10.0.0.1"] }],
  ["self", { kind: "found", addresses: ["10.0.0.2"] }],
  ["typo", { kind: "notFound" }],
  ["db.", { kind: "serverFailed" }],
  ["junk.", { kind: "serverFailed" }],
  ["example.com", { kind: "serverFailed" }],
])("resolves %s", async (name, expected) => {
  const resolvConf = "nameserver 192.0.2.9\nnameserver 192.0.2.1\nsearch shop\n";
  expect(await resolveName(name, { hosts: "::1 self\n10.0.0.2 Self # db\n", resolvConf, send })).toMatchObject(expected);
});
