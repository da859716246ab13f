import { err, ok, type Result } from "@mesolite/base";
import { encodeBase64, encodeUtf8 } from "@mesolite/wire";
import { expect, test } from "vitest";
import type { Realm } from "../table.ts";
import { admit, challengesOf, secretsOf } from "./admission.ts";

const config = {
  realms: new Set<Realm>(["readonly", "scheduler"]),
  secrets: secretsOf(
    new Map([
      ["ann", "pa:ss"],
      ["zoë", "geheimnís"],
      ["mute", ""],
    ]),
  ),
};
const basic = (pair: string): string => `Basic ${encodeBase64(encodeUtf8(pair))}`;
const open = { kind: "admitted" };
const rejected = { kind: "refused" };

test.each<[Realm, string | undefined, object]>([
  ["readonly", undefined, rejected],
  ["readonly", "Bearer x", rejected],
  ["readonly", basic("ann"), rejected],
  ["readonly", basic("ann:pa:ss"), { kind: "admitted", principal: "ann", by: "password" }],
  ["scheduler", basic("zoë:geheimnís"), { kind: "admitted", principal: "zoë", by: "password" }],
  ["readonly", basic("mute:"), { kind: "admitted", principal: "mute", by: "password" }],
  ["readonly", basic("mute:x"), { kind: "refused", named: "mute" }],
  ["readonly", basic("ann:"), { kind: "refused", named: "ann" }],
  ["readonly", basic("ann:pa"), { kind: "refused", named: "ann" }],
  ["readonly", basic("ann:pa:sS"), { kind: "refused", named: "ann" }],
  ["readonly", basic("ann:pa:sspa:ss"), { kind: "refused", named: "ann" }],
  ["readonly", basic("Ann:pa:ss"), { kind: "refused", named: "Ann" }],
  ["readonly", basic("bob:the secret of nobody"), { kind: "refused", named: "bob" }],
  ["readonly", basic(":"), { kind: "refused", named: "" }],
  ["readwrite", undefined, open],
  ["readwrite", basic("ann:pa:ss"), open],
  ["readwrite", basic("ann:wrong"), open],
  ["none", basic("ann:wrong"), open],
])("%s with %j", (realm, authorization, expected) => {
  expect(admit(config, realm, authorization)).toEqual(expected);
});

test.each([
  ["master", "readonly", 'Basic realm="mesos-master-readonly"'],
  ["master", "scheduler", 'Basic realm="mesos-master-scheduler"'],
  ["agent", "readwrite", 'Basic realm="mesos-agent-readwrite"'],
] as const)("the 401 response of the %s for realm %s names the realm", (program, realm, asked) => {
  expect(challengesOf(program)(realm)).toMatchObject({ status: 401, headers: { "WWW-Authenticate": asked } });
});

test("accepts executor tokens only in the configured realms, and only tokens in the executor realm", () => {
  const executor = { frameworkId: "f", executorId: "e", containerId: "c" };
  const read = (token: string) =>
    token === "t" ? { ok: true as const, value: executor } : { ok: false as const, error: "has expired" };
  const tokens = { realms: new Set<Realm>(["executor", "readwrite"]), read };
  const all = {
    ...config,
    refusal: challengesOf("agent"),
    realms: new Set<Realm>(["readonly", "executor", "readwrite"]),
    tokens,
  };
  const ann = basic("ann:pa:ss");
  expect(admit(all, "executor", "Bearer t")).toEqual({ kind: "admitted", executor });
  expect(admit(all, "readwrite", "bearer  t")).toEqual({ kind: "admitted", executor });
  expect(admit(all, "readwrite", ann)).toEqual({ kind: "admitted", principal: "ann", by: "password" });
  expect(admit(all, "readwrite", "Bearer u")).toEqual({ kind: "refused", problem: "has expired" });
  for (const [realm, authorization] of [
    ["executor", ann],
    ["executor", undefined],
    ["readonly", "Bearer t"],
  ] as const)
    expect(admit(all, realm, authorization)).toEqual(rejected);
});

test("explains what is required when the token is missing or invalid", () => {
  expect(challengesOf("agent")("executor")).toMatchObject({
    status: 401,
    headers: { "WWW-Authenticate": 'Bearer realm="mesos-agent-executor"' },
    body: expect.stringContaining("MESOS_EXECUTOR_AUTHENTICATION_TOKEN"),
  });
  expect(challengesOf("agent")("readwrite", { kind: "refused", problem: "has expired" })).toMatchObject({
    headers: {
      "WWW-Authenticate":
        'Bearer realm="mesos-agent-readwrite", error="invalid_token", error_description="The token has expired"',
    },
    body: "The token has expired: this agent only accepts tokens that it issued to its executors\n",
  });
});

/** A fake signed token. Executor tokens are recognized by their claims before the signature is checked. */
const tokenOf = (claims: object): string => `eyJhbGciOiJIUzI1NiJ9.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.x`;
const anns = tokenOf({ sub: "ann" });
const expired = tokenOf({ sub: "ann", exp: 1 });
const ofExecutor = tokenOf({ fid: "f", eid: "e", cid: "c" });

test("an operator token grants the same access as the password, can replace it, and grants no executor access", () => {
  const executor = { frameworkId: "f", executorId: "e", containerId: "c" };
  const taken = (token: string, value: string, right: string): Result<string> =>
    token === right ? ok(value) : err("has expired");
  const all = {
    ...config,
    refusal: challengesOf("agent", true),
    realms: new Set<Realm>(["readonly", "readwrite", "executor"]),
    principalOf: (token: string) => taken(token, "ann", anns),
    tokens: {
      realms: new Set<Realm>(["executor", "readwrite"]),
      read: (token: string) => (token === ofExecutor ? ok(executor) : err("does not identify an executor")),
    },
  };
  const ann = { kind: "admitted", principal: "ann", by: "token" };
  const has = (problem: string) => ({ kind: "refused", problem });
  for (const [realm, authorization, expected] of [
    ["readonly", `Bearer ${anns}`, ann],
    ["readwrite", `Bearer ${anns}`, ann],
    ["readonly", basic(`ann:${anns}`), ann],
    ["readonly", basic(`:${anns}`), ann],
    ["readonly", basic(`bob:${anns}`), { named: "bob", ...has("belongs to a different principal") }],
    ["readonly", basic(`ann:${expired}`), { named: "ann", ...has("has expired") }],
    ["readonly", basic("ann:pa:ss"), { ...ann, by: "password" }],
    ["readonly", basic("ann:eyJ"), { kind: "refused", named: "ann" }],
    ["readonly", `Bearer ${expired}`, has("has expired")],
    ["readonly", `Bearer ${ofExecutor}`, has("has expired")],
    ["readwrite", `Bearer ${ofExecutor}`, { kind: "admitted", executor }],
    ["executor", `Bearer ${ofExecutor}`, { kind: "admitted", executor }],
    ["executor", `Bearer ${anns}`, has("does not identify an executor")],
    ["executor", basic(`ann:${anns}`), rejected],
  ] as const)
    expect([realm, authorization, admit(all, realm, authorization)]).toEqual([realm, authorization, expected]);
});

test("only an agent asks for an agent password", () => {
  expect(challengesOf("agent")("readonly").body).toContain("mesolite user agent-password");
  expect(challengesOf("master")("readonly").body).not.toContain("agent-password");
});

test("explains why a token was rejected, and makes a browser prompt again", () => {
  const refusal = challengesOf("master", true);
  expect(refusal("readonly").body).toMatch(
    /^This master requires authentication: send a principal and secret, .*, or a token, as in `Authorization: Bearer TOKEN`\n$/,
  );
  const refused = { kind: "refused", problem: "has expired" } as const;
  expect(refusal("readonly", refused)).toMatchObject({
    body: "The token has expired\n",
    headers: { "WWW-Authenticate": expect.stringMatching(/^Bearer realm="mesos-master-readonly", error="invalid_token"/) },
  });
  expect(refusal("readonly", { ...refused, named: "" })).toMatchObject({
    body: "The token has expired\n",
    headers: { "WWW-Authenticate": 'Basic realm="mesos-master-readonly"' },
  });
});
