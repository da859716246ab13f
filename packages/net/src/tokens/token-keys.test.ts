import { execFileSync } from "node:child_process";
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { operatorToken, readOperatorToken } from "@mesolite/http-api";
import { parseTokenKeys } from "./token-keys.ts";
import { parseTokenSigner } from "./token-signer.ts";

const rsa = generateKeyPairSync("rsa", { modulusLength: 2_048 });
const ec = generateKeyPairSync("ec", { namedCurve: "P-256" });
const secret = Buffer.from("0123456789abcdef0123456789abcdef");
const pem = (key: KeyObject): string => String(key.export({ format: "pem", type: key.type === "private" ? "pkcs8" : "spki" }));
const jwk = (key: KeyObject, more: object = {}): object => ({ ...key.export({ format: "jwk" }), ...more });
const bytes = (content: string | object): Buffer => Buffer.from(typeof content === "string" ? content : JSON.stringify(content));

const nowSec = 1_700_000_000;
function tokenBy(key: Uint8Array): string {
  const signer = parseTokenSigner(key);
  if (!signer.ok) throw new Error(signer.error);
  return operatorToken({ principal: "ann", audience: "m", endSec: nowSec + 9 }, signer.value);
}
function isAccepted(token: string, keys: Uint8Array): boolean {
  const known = parseTokenKeys(keys);
  if (!known.ok) throw new Error(known.error);
  return readOperatorToken(token, known.value, "m", nowSec).ok;
}

const tokens = { secret: tokenBy(secret), rsa: tokenBy(bytes(pem(rsa.privateKey))), ec: tokenBy(bytes(pem(ec.privateKey))) };

test.each<[string, Uint8Array, readonly (keyof typeof tokens)[]]>([
  ["a secret", secret, ["secret"]],
  ["a public key", bytes(pem(rsa.publicKey)), ["rsa"]],
  ["an EC public key", bytes(pem(ec.publicKey)), ["ec"]],
  [
    "two keys, saved by Windows",
    bytes(`\uFEFF${pem(rsa.publicKey)}${pem(ec.publicKey)}`.replaceAll("\n", "\r\n")),
    ["rsa", "ec"],
  ],
  ["a key without PEM header lines", bytes(pem(rsa.publicKey).replace(/-----.*-----\n/g, "")), ["rsa"]],
  ["a key in binary", rsa.publicKey.export({ format: "der", type: "spki" }), ["rsa"]],
  ["a single key as JSON", bytes(jwk(ec.publicKey)), ["ec"]],
  [
    "a key set that includes unrelated keys",
    bytes({
      keys: [
        jwk(rsa.publicKey, { use: "enc" }),
        { kty: "OKP", crv: "Ed25519", x: "x" },
        jwk(ec.publicKey, { use: "sig", kid: "1" }),
        { kty: "oct", k: secret.toString("base64url") },
      ],
    }),
    ["secret", "ec"],
  ],
  ["a set in UTF-16", Buffer.from(`\uFEFF${JSON.stringify({ keys: [jwk(rsa.publicKey)] })}`, "utf16le"), ["rsa"]],
])("%s accepts only the tokens that it signed", (_, keys, taken) => {
  expect(Object.entries(tokens).flatMap(([name, token]) => (isAccepted(token, keys) ? [name] : []))).toEqual(taken);
});

test("uses the key that the token's key ID selects", () => {
  const other = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const set = (id: string) => bytes({ keys: [jwk(ec.publicKey, { kid: id }), jwk(other.publicKey, { kid: "other" })] });
  expect(isAccepted(tokens.ec, set("1"))).toBe(true); // This token has no key ID.
  const known = parseTokenKeys(set("1"));
  const end = tokens.ec.lastIndexOf(".");
  const [signed, signature] = [tokens.ec.slice(0, end), tokens.ec.slice(end + 1)];
  const by = (keyId: string) => known.ok && known.value.verify({ algorithm: "ES256", keyId, signed, signature, claims: {} });
  expect([by("1"), by("other"), by("unknown")]).toEqual([true, false, false]);
});

/** The well-known algorithm confusion attack: a token signed with HMAC, using the text of a public key as the secret. */
test("never treats a public key as a secret, in any format", () => {
  const forms = [pem(rsa.publicKey), pem(rsa.publicKey).replace(/-----.*-----\n/g, ""), JSON.stringify(jwk(rsa.publicKey))];
  for (const form of forms) {
    const known = parseTokenKeys(bytes(form));
    expect(known.ok && known.value.algorithms).toEqual(["RS256"]);
  }
});

test.each<[string, string | object | Buffer, RegExp]>([
  ["nothing", "", /^the file is empty\. Generate a secret with `head -c 32/],
  ["a password", "s3cret", /^a secret of 6 bytes is too short/],
  ["a private key", pem(rsa.privateKey), /^the file contains a private key.*openssl pkey/],
  ["a private key as JSON", jwk(rsa.privateKey), /^the file contains a private key/],
  ["half a key", pem(rsa.publicKey).slice(0, 100), /^a key in the file has no END line$/],
  ["a corrupt key", pem(rsa.publicKey).replace("MII", "XXX"), /^cannot parse a key in the file$/],
  [
    "a short key",
    pem(generateKeyPairSync("rsa", { modulusLength: 1_024 }).publicKey),
    /^expected an RS256 key of at least 2048 bits, or an ES256 key$/,
  ],
  ["a key of another kind", pem(generateKeyPairSync("ed25519").publicKey), /^expected an RS256 key/],
  ["an empty set", { keys: [] }, /^the file contains no key$/],
  ["a set of strings", { keys: ["text"] }, /^a key in the file is not a JSON object$/],
  ["a short secret as JSON", { kty: "oct", k: "c2hvcnQ" }, /^a secret in the file is shorter than 32 bytes$/],
  ["a large set", { keys: Array(21).fill(jwk(ec.publicKey)) }, /^the file contains 21 keys, more than the limit of 20$/],
  [
    "half a set",
    `{"keys": [{"kty": "oct", "k": "${secret.toString("base64url")}"}`,
    /^line 1, column \d+: unexpected end of input/,
  ],
  ["an SSH key", `ssh-rsa ${"A".repeat(100)}`, /^SSH keys are not supported: .*`ssh-keygen/],
  [
    "a legacy encoding",
    Buffer.from('{"keys": "gehe\xefm"}', "latin1"),
    /^line 1, column \d+: invalid UTF-8 character\. The file may use a legacy encoding/,
  ],
])("rejects %s as a verification key", (_, content, message) => {
  const known = parseTokenKeys(Buffer.isBuffer(content) ? content : bytes(content));
  expect(known).toEqual({ ok: false, error: expect.stringMatching(message) });
});

test("any file yields either keys or an error that does not quote it", async () => {
  const start = fc.constantFrom("", "{", '{"keys":', "-----BEGIN PUBLIC KEY-----\n", "\uFEFF", "ssh-rsa ");
  await fc.assert(
    fc.property(start, fc.uint8Array({ maxLength: 60 }), (before, rest) => {
      const known = parseTokenKeys(Buffer.concat([Buffer.from(before), rest]));
      if (known.ok) expect(known.value.algorithms).toEqual(["HS256"]);
      else expect(known.error).toMatch(/^[\x20-\x7e]+$/);
    }),
  );
});

test.each([
  ["a public key", bytes(pem(rsa.publicKey)), /^the file contains verification keys\. Expected a signing key/],
  ["a set", bytes({ keys: [{ kty: "oct", k: secret.toString("base64url") }] }), /^the file contains verification keys/],
  ["half a key", bytes(pem(rsa.privateKey).slice(0, 200)), /^cannot parse the private key/],
  ["a password", bytes("short"), /^a secret of 5 bytes is too short/],
])("rejects %s as a signing key", (_, key, message) => {
  expect(parseTokenSigner(key)).toEqual({ ok: false, error: expect.stringMatching(message) });
});

test("accepts keys generated by openssl", ({ skip }) => {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-keys-"));
  try {
    execFileSync("openssl", ["ecparam", "-name", "prime256v1", "-genkey", "-out", join(dir, "key")], { stdio: "pipe" });
    execFileSync("openssl", ["pkey", "-in", join(dir, "key"), "-pubout", "-out", join(dir, "public")], { stdio: "pipe" });
    expect(isAccepted(tokenBy(readFileSync(join(dir, "key"))), readFileSync(join(dir, "public")))).toBe(true);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") skip("there is no openssl");
    throw error;
  } finally {
    rmSync(dir, { recursive: true });
  }
});
