/**
 * Parses the key that signs tokens. This is either a shared secret, which also verifies the tokens, or the private key of a key
 * pair.
 */
import { createHmac, createPrivateKey, createPublicKey, createSecretKey, type KeyObject, sign } from "node:crypto";
import { err, ok, type Result } from "@mesolite/base";
import type { TokenSigner } from "@mesolite/http-api";
import { parseTokenKeys } from "./token-keys.ts";

/** @returns the signer, or an error message that never contains key material */
export function parseTokenSigner(file: Uint8Array): Result<TokenSigner> {
  const text = Buffer.from(file).toString("latin1");
  if (/-----BEGIN [A-Z ]*PRIVATE KEY/.test(text)) return signerOfPrivate(text);
  const known = parseTokenKeys(file);
  if (!known.ok) return known;
  // Reject public keys, and also JSON key sets: a set may contain several secrets, and it would be unclear which one to sign
  // with.
  if (known.value.algorithms.join() !== "HS256" || /^\s*[{[]\s*["{]/.test(text))
    return err("the file contains verification keys. Expected a signing key: a secret, or a private key in PEM format");
  const secret = createSecretKey(file);
  return ok({ algorithm: "HS256", sign: (signed) => createHmac("sha256", secret).update(signed).digest() });
}

function signerOfPrivate(text: string): Result<TokenSigner> {
  let key: KeyObject;
  try {
    key = createPrivateKey(text);
  } catch {
    return err("cannot parse the private key; if it is password-protected, decrypt it first with `openssl pkey -in FILE`");
  }
  const checks = parseTokenKeys(Buffer.from(createPublicKey(key).export({ format: "pem", type: "spki" })));
  if (!checks.ok) return checks;
  const [algorithm = ""] = checks.value.algorithms;
  return ok({ algorithm, sign: (signed) => sign("sha256", Buffer.from(signed), { key, dsaEncoding: "ieee-p1363" }) });
}
