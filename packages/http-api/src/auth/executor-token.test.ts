import { createHmac } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { executorToken, readExecutorToken } from "./executor-token.ts";

const signWith = (key: string) => (text: string) => new Uint8Array(createHmac("sha256", key).update(text).digest());
const sign = signWith("a key of this agent");
const identity = { frameworkId: "f-1", executorId: "e", containerId: "c" };
const claims = { fid: "f-1", eid: "e", cid: "c" };
const nowSec = 1_700_000_000;
const read = (token: string) => readExecutorToken(token, sign, nowSec);

const part = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString("base64url");
/** Signs an arbitrary payload and header with the key. */
function signed(payload: unknown, header: unknown = { alg: "HS256" }): string {
  const text = `${part(header)}.${part(payload)}`;
  return `${text}.${Buffer.from(sign(text)).toString("base64url")}`;
}

/** The key and token are from RFC 7515, appendix A.1. */
test("accepts the signature of the RFC's example token", () => {
  const key = Buffer.from("AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ-EstJQLr_T-1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow", "base64url");
  const token =
    "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9.eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ.dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
  const ofExample = (text: string) => new Uint8Array(createHmac("sha256", key).update(text).digest());
  expect(readExecutorToken(token, ofExample, 1_300_000_000)).toEqual({ ok: false, error: "does not identify an executor" });
  expect(readExecutorToken(token, ofExample, 1_400_000_000)).toEqual({ ok: false, error: "has expired" });
});

const ids = fc.string({ unit: "binary", maxLength: 255 }).filter((id) => id.isWellFormed());

test("a token identifies its executor and is only valid with its own key", async () => {
  await fc.assert(
    fc.property(ids, ids, ids, (frameworkId, executorId, containerId) => {
      const someone = { frameworkId, executorId, containerId };
      const token = executorToken(someone, sign);
      expect(token).toMatch(/^[\w-]+\.[\w-]+\.[\w-]{43}$/);
      expect(read(token)).toEqual({ ok: true, value: someone });
      expect(readExecutorToken(token, signWith("another key"), nowSec)).toEqual({
        ok: false,
        error: "has an invalid signature",
      });
    }),
  );
});

test("rejects a token with a changed, removed or inserted character", async () => {
  const token = executorToken(identity, sign);
  await fc.assert(
    fc.property(fc.nat(token.length - 1), fc.string({ maxLength: 2 }), (at, inserted) => {
      const changed = token.slice(0, at) + inserted + token.slice(at + 1);
      fc.pre(changed !== token);
      expect(read(changed)).toEqual({ ok: false, error: expect.stringMatching(/^(is|has|names) /) });
    }),
  );
});

test("error messages never quote the input", async () => {
  await fc.assert(fc.property(fc.string({ unit: "binary" }), (text) => void expect(read(text).ok).toBe(false)));
  await fc.assert(
    fc.property(fc.json(), fc.json(), (header, payload) => {
      const answer = read(signed(JSON.parse(payload), JSON.parse(header)));
      if (!answer.ok) expect(answer.error).toMatch(/^[a-zA-Z0-9 ]+$/);
    }),
  );
});

test.each([
  [signed(claims, { alg: "none" }), "is not signed"],
  [`${part({ alg: "None" })}.${part(claims)}.`, "is not signed"],
  [signed(claims, { alg: "HS512" }), "is not signed with HS256"],
  [signed(claims, { alg: "hs256" }), "is not signed with HS256"],
  [signed(claims, { typ: "JWT" }), "is not a valid JSON Web Token"],
  [signed(claims, ["HS256"]), "is not a valid JSON Web Token"],
  [`${signed(claims)}.x`, "is not a valid JSON Web Token"],
  ["ann:s3cret", "is not a valid JSON Web Token"],
  [signed("text"), "has no claims"],
  [signed({ fid: "f-1", eid: "e" }), "does not identify an executor"],
  [signed({ ...claims, cid: 1 }), "does not identify an executor"],
  [signed({ ...claims, exp: nowSec - 61 }), "has expired"],
  [signed({ ...claims, exp: `${nowSec + 9}` }), "has a time claim that is not a number"],
  [signed({ ...claims, nbf: nowSec + 61 }), "is not valid yet"],
  [signed({ ...claims, nbf: null }), "has a time claim that is not a number"],
  [signed({ ...claims, more: "x".repeat(9_000) }), "is too long"],
])("%.60s %s", (token, error) => {
  expect(read(token)).toEqual({ ok: false, error });
});

test("tolerates a minute of clock skew", () => {
  for (const times of [{ exp: nowSec - 59 }, { nbf: nowSec + 59 }, { exp: nowSec + 9, nbf: nowSec - 9, iat: 0 }])
    expect(read(signed({ ...claims, ...times }))).toEqual({ ok: true, value: identity });
});
