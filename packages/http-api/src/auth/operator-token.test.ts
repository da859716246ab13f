import { createHmac } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { executorToken, readExecutorToken } from "./executor-token.ts";
import { type KnownSigners, operatorToken, principalOfToken, readOperatorToken } from "./operator-token.ts";

const sign = (text: string) => new Uint8Array(createHmac("sha256", "the key of both").update(text).digest());
const signer = { algorithm: "HS256", sign };
const signers: KnownSigners = {
  algorithms: ["HS256"],
  verify: ({ signed, signature }) => signature === Buffer.from(sign(signed)).toString("base64url"),
};
const nowSec = 1_700_000_000;
const read = (token: string) => readOperatorToken(token, signers, "mesolite", nowSec);
const ann = { sub: "ann", aud: "mesolite", exp: nowSec + 60 };

const part = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString("base64url");
/** Signs an arbitrary payload and header with the key. */
function signed(payload: unknown, header: unknown = { alg: "HS256" }): string {
  const text = `${part(header)}.${part(payload)}`;
  return `${text}.${Buffer.from(sign(text)).toString("base64url")}`;
}

test("a token identifies its principal until it expires", async () => {
  const names = fc.string({ unit: fc.constantFrom("a", "ß", "🐬", "/", " ", '"', "\n", "."), minLength: 1, maxLength: 255 });
  await fc.assert(
    fc.property(names, fc.integer({ min: -1_000, max: 1_000 }), (principal, leftSec) => {
      const token = operatorToken({ principal, audience: "mesolite", endSec: nowSec + leftSec }, signer);
      expect(principalOfToken(token)).toBe(principal);
      expect(read(token)).toEqual(leftSec > -60 ? { ok: true, value: principal } : { ok: false, error: "has expired" });
    }),
  );
});

test("executor tokens and operator tokens are not interchangeable, even with the same key", async () => {
  const executor = executorToken({ frameworkId: "f", executorId: "e", containerId: "c" }, sign);
  expect(read(executor)).toEqual({ ok: false, error: "is an executor token" });
  const person = operatorToken({ principal: "ann", audience: "mesolite", endSec: nowSec + 60 }, signer);
  expect(readExecutorToken(person, sign, nowSec)).toEqual({ ok: false, error: "does not identify an executor" });
  const claims = fc.dictionary(
    fc.constantFrom("fid", "eid", "cid", "sub", "aud", "exp"),
    fc.constantFrom("x", "mesolite", nowSec + 9),
  );
  await fc.assert(
    fc.property(claims, (both) => {
      const token = signed(both);
      expect(read(token).ok && readExecutorToken(token, sign, nowSec).ok).toBe(false);
    }),
  );
});

test.each(["cid", "eid", "fid"])("an operator's token may have the claim %s", (claim) => {
  expect(read(signed({ ...ann, [claim]: "0oa-client" }))).toEqual({ ok: true, value: "ann" });
});

test("error messages never quote the input", async () => {
  await fc.assert(fc.property(fc.string(), (text) => void expect(read(text).ok).toBe(false)));
  await fc.assert(
    fc.property(fc.json(), fc.json(), (header, payload) => {
      const answer = read(signed(JSON.parse(payload), JSON.parse(header)));
      // The error text is sent as a quoted string in a header.
      if (!answer.ok) expect(answer.error).toMatch(/^[a-zA-Z0-9 ()]+$/);
    }),
  );
});

test.each([
  [signed(ann), undefined],
  [signed({ ...ann, aud: ["others", "mesolite"], iat: 1, email: "ann@example.com" }), undefined],
  [signed({ ...ann, nbf: nowSec + 59 }), undefined],
  [`${part({ alg: "none" })}.${part(ann)}.`, "is not signed"],
  [signed(ann, { alg: "RS256" }), "is not signed with HS256"],
  [signed(ann, { alg: "HS256", crit: ["exp"] }), "requires an unsupported extension (crit)"],
  [`${signed(ann)}x`, "is not signed with a trusted key"],
  [signed("ann"), "has no claims"],
  [signed({ ...ann, exp: nowSec - 61 }), "has expired"],
  [signed({ ...ann, exp: undefined }), "has no expiration time (exp)"],
  [signed({ ...ann, exp: "tomorrow" }), "has a time claim that is not a number"],
  [signed({ ...ann, nbf: nowSec + 61 }), "is not valid yet"],
  [signed({ ...ann, aud: "grafana" }), "is for a different audience (aud)"],
  [signed({ ...ann, aud: undefined }), "is for a different audience (aud)"],
  [signed({ ...ann, sub: "" }), "has no subject (sub)"],
  [signed({ ...ann, sub: 7 }), "has no subject (sub)"],
  ["ann:s3cret", "is not a valid JSON Web Token"],
])("%.60s %s", (token, error) => {
  expect(read(token)).toEqual(error === undefined ? { ok: true, value: "ann" } : { ok: false, error });
});
