import { assert } from "@mesolite/base";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { expect, test } from "vitest";
import { secretsOf } from "../admission.ts";
import { parseCredentials } from "../credentials.ts";
import { stepSession } from "./authenticator-session.ts";

const secret_sha256 = "a".repeat(64);

test.for([
  ["etl", "second", true, "completed"],
  ["etl", "password", true, "refused"],
  ["etl", secret_sha256, false, "refused"],
  ["etl", "third", true, "completed"],
  ["agent", "new", true, "completed"],
  ["agent", "old", true, "completed"],
  ["agent", "third", false, "refused"],
  ["viewer", "the secret of nobody", false, "refused"],
  ["viewer", "second", false, "refused"],
  ["viewer", "", false, "refused"],
] as const)("%s with the secret '%s': HTTP %s, CRAM-MD5 %s", ([principal, secret, isAccepted, phase]) => {
  const parsed = parseCredentials(
    JSON.stringify([
      { principal: "etl", secret_sha256, framework_secret: "second", other_secrets: ["third"] },
      { principal: "agent", secret: "new", other_secrets: ["old"] },
      { principal: "viewer", secret_sha256 },
    ]),
  );
  assert(parsed.ok, "the file is valid");
  const sha256 = (bytes: Uint8Array): string => (decodeUtf8(bytes) === "password" ? secret_sha256 : "b".repeat(64));
  expect(secretsOf(parsed.value, sha256).accepts(principal, encodeUtf8(secret))).toBe(isAccepted);
  const { session } = stepSession(
    { phase: "challenged", challenge: new Uint8Array() },
    { name: "mesos.internal.AuthenticationStepMessage", body: { data: encodeUtf8(`${principal} digest-${secret}`) } },
    { credentials: parsed.value, hmacMd5: (key) => `digest-${key}` },
  );
  expect(session.phase).toBe(phase);
});

test.for(["old", [""], [1]].map((value) => ({ value })))("rejects other_secrets: $value", ({ value }) => {
  const parsed = parseCredentials(JSON.stringify({ principal: "a", secret: "new", other_secrets: value }));
  expect(parsed).toMatchObject({ error: expect.stringContaining('invalid "other_secrets"') });
});
