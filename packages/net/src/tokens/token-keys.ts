/** A key that verifies tokens: a secret, or an identity provider's public key from PEM or a JSON Web Key Set (RFC 7517). */
import {
  createHmac,
  createPublicKey,
  createSecretKey,
  type KeyObject,
  timingSafeEqual,
  verify,
  type webcrypto,
} from "node:crypto";
import { decodeText, err, ok, parseJsonText, type Result } from "@mesolite/base";
import type { KnownSigners, UncheckedToken } from "@mesolite/http-api";

interface TokenKey {
  readonly id?: string | undefined;
  /** The only algorithm that the key may be used with, so that a public key is never treated as a secret. */
  readonly algorithm: "HS256" | "RS256" | "ES256";
  readonly key: KeyObject;
}

/** The minimum key sizes. Anyone who has a token could brute-force a shorter key offline (RFC 7518, 3.2 and 3.3). */
const minSecretBytes = 32;
const minRsaBits = 2_048;
/**
 * The maximum number of keys in a file. It is limited because a token without a key ID may be checked against every key.
 * Providers typically publish two or three keys.
 */
const maxKeys = 20;

export const secretExample = `Generate a secret with \`head -c ${minSecretBytes} /dev/urandom > FILE\``;

/** @returns the keys, or an error message that never contains key material */
export function parseTokenKeys(file: Uint8Array): Result<KnownSigners> {
  const keys = keysIn(file);
  if (!keys.ok) return keys;
  if (keys.value.length > maxKeys) return err(`the file contains ${keys.value.length} keys, more than the limit of ${maxKeys}`);
  const algorithms = [...new Set(keys.value.map(({ algorithm }) => algorithm))];
  return ok({ algorithms, verify: (token) => keys.value.some((key) => isCandidate(key, token) && hasSigned(key, token)) });
}

/** Whether all keys are public, so that the file need not be kept secret. */
export function isPublic({ algorithms }: KnownSigners): boolean {
  return !algorithms.includes("HS256");
}

function keysIn(file: Uint8Array): Result<readonly TokenKey[]> {
  const start = Buffer.from(file.subarray(0, 100)).toString("latin1").replaceAll("\0", ""); // Removing NUL bytes makes UTF-16 files recognizable too.
  const looksLikeJson = /^[^\x20-\x7e]*\s*[{[]\s*["{]/.test(start);
  const looksLikePem = start.includes("-----BEGIN ");
  if (!looksLikeJson && !looksLikePem) return keysInBytes(file);
  const text = decodeText(file, undefined, { isSecret: true });
  if (!text.ok) return err(text.error);
  return looksLikePem ? keysInPem(text.value) : keysInSet(text.value);
}

/**
 * Some providers publish a public key without the PEM header lines. Such a key must not be treated as a secret, because anyone
 * who has seen it could then forge tokens.
 */
function keysInBytes(file: Uint8Array): Result<readonly TokenKey[]> {
  const text = Buffer.from(file).toString("latin1").trim();
  if (/^(ssh-|ecdsa-)/.test(text))
    return err("SSH keys are not supported: convert the key to PEM with `ssh-keygen -e -m PKCS8 -f FILE`");
  for (const bytes of [Buffer.from(file), Buffer.from(text, "base64")]) {
    const key = publicKey({ key: bytes, format: "der", type: "spki" });
    if (key) return listOf(tokenKey(key));
  }
  if (file.length === 0) return err(`the file is empty. ${secretExample}`);
  if (file.length < minSecretBytes)
    return err(
      `a secret of ${file.length} bytes is too short: an attacker who has a token could guess the secret. ${secretExample}`,
    );
  return ok([{ algorithm: "HS256", key: createSecretKey(file) }]);
}

function keysInPem(text: string): Result<readonly TokenKey[]> {
  if (/-----BEGIN [A-Z ]*PRIVATE KEY/.test(text))
    return err(
      "the file contains a private key, which only the token issuer should have: extract the public key with `openssl pkey -in FILE -pubout`",
    );
  const found: TokenKey[] = [];
  for (const [block] of text.matchAll(/-----BEGIN ([A-Z ]+)-----[^-]*-----END \1-----/g)) {
    const key = publicKey(block);
    const known = key ? tokenKey(key) : err("cannot parse a key in the file");
    if (!known.ok) return known;
    found.push(known.value);
  }
  return found.length > 0 ? ok(found) : err("a key in the file has no END line");
}

function keysInSet(text: string): Result<readonly TokenKey[]> {
  const parsed = parseJsonText(text, { isSecret: true });
  if (!parsed.ok) return err(parsed.error);
  const { keys = parsed.value } = parsed.value as { readonly keys?: unknown };
  const found: TokenKey[] = [];
  let problem = "the file contains no key";
  for (const one of Array.isArray(keys) ? keys : [keys]) {
    // A key set may also contain keys for other purposes or of unsupported types, which are skipped.
    const known = keyOfSet(one);
    if (known.ok) found.push(known.value);
    else problem = known.error;
  }
  return found.length > 0 ? ok(found) : err(problem);
}

function keyOfSet(value: unknown): Result<TokenKey> {
  if (typeof value !== "object" || value === null) return err("a key in the file is not a JSON object");
  const { kty, k, kid, use, d } = value as Readonly<Record<string, unknown>>;
  const id = typeof kid === "string" ? kid : undefined;
  if (use !== undefined && use !== "sig") return err("the key in the file is not a signature key");
  if (kty === "oct") {
    const secret = Buffer.from(typeof k === "string" ? k : "", "base64url");
    if (secret.length < minSecretBytes) return err(`a secret in the file is shorter than ${minSecretBytes} bytes`);
    return ok({ id, algorithm: "HS256", key: createSecretKey(secret) });
  }
  if (d !== undefined) return err("the file contains a private key, which only the token issuer should have");
  const key = publicKey({ key: value as webcrypto.JsonWebKey, format: "jwk" });
  const known = key ? tokenKey(key) : err("cannot parse a key in the file");
  return known.ok ? ok({ ...known.value, id }) : known;
}

function publicKey(source: Parameters<typeof createPublicKey>[0]): KeyObject | undefined {
  try {
    return createPublicKey(source);
  } catch {
    return undefined;
  }
}

function tokenKey(key: KeyObject): Result<TokenKey> {
  const { modulusLength = 0, namedCurve } = key.asymmetricKeyDetails ?? {};
  if (key.asymmetricKeyType === "rsa" && modulusLength >= minRsaBits) return ok({ algorithm: "RS256", key });
  if (key.asymmetricKeyType === "ec" && namedCurve === "prime256v1") return ok({ algorithm: "ES256", key });
  return err(`expected an RS256 key of at least ${minRsaBits} bits, or an ES256 key`);
}

function listOf(key: Result<TokenKey>): Result<readonly TokenKey[]> {
  return key.ok ? ok([key.value]) : key;
}

function isCandidate({ id, algorithm }: TokenKey, token: UncheckedToken): boolean {
  return algorithm === token.algorithm && (id === undefined || token.keyId === undefined || id === token.keyId);
}

function hasSigned({ algorithm, key }: TokenKey, { signed, signature }: UncheckedToken): boolean {
  const given = Buffer.from(signature, "base64url");
  // Several base64url strings decode to the same signature. Accept only the canonical string.
  if (given.toString("base64url") !== signature) return false;
  if (algorithm !== "HS256") return verify("sha256", Buffer.from(signed), { key, dsaEncoding: "ieee-p1363" }, given);
  const expected = createHmac("sha256", key).update(signed).digest();
  return given.length === expected.length && timingSafeEqual(given, expected);
}
