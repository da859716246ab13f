import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { createSecureContext } from "node:tls";
import { err, errorMessage, ok, oneLine, type Result } from "@mesolite/base";
import { renewalId } from "./renewal-id.ts";

export interface ParsedCertificate {
  /** The chain and the key. Any other text in the source is left out. */
  readonly pem: string;
  /** The lowercase DNS names in the subject alternative names. Browsers ignore the common name. */
  readonly names: readonly string[];
  readonly issuer: string;
  readonly renewalId: string | undefined;
  readonly notBeforeMs: number;
  readonly expiresAtMs: number;
}

/** Limits the time that parsing takes. Real chains have two to four certificates. */
const maxChainLength = 10;

/** Parses a certificate chain and its private key in PEM format. An error message never quotes the text. */
export function parseCertificate(text: string): Result<ParsedCertificate> {
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  if (blocks.length === 0) return err("it contains no certificate in PEM format");
  if (blocks.length > maxChainLength) return err(`its chain has more than ${maxChainLength} certificates`);
  const key = parseKey(text);
  if (!key.ok) return key;
  try {
    const chain = blocks.map((block) => new X509Certificate(block));
    const leaf = chain[0]!;
    if (!leaf.checkPrivateKey(key.value)) return err("the private key does not match the first certificate of the chain");
    const pem = chain.join("") + String(key.value.export({ type: "pkcs8", format: "pem" }));
    createSecureContext({ cert: pem, key: pem }); // Throws if the proxies could not load it, for example because the key is weak.
    const names = (leaf.subjectAltName ?? "").split(", ").flatMap((name) => /^DNS:(.+)$/.exec(name)?.[1]?.toLowerCase() ?? []);
    const validity = { notBeforeMs: Date.parse(leaf.validFrom), expiresAtMs: Date.parse(leaf.validTo) };
    if (Number.isNaN(validity.notBeforeMs + validity.expiresAtMs)) return err("the certificate has an invalid validity period");
    // `issuer` is undefined for an empty name, although its type says otherwise.
    const issuer = (leaf.issuer as string | undefined) ?? "";
    return ok({
      pem,
      names,
      issuer: oneLine(/^CN=(.*)$/m.exec(issuer)?.[1] ?? issuer, 100),
      renewalId: renewalId(leaf.raw),
      ...validity,
    });
  } catch (error) {
    return err(`a certificate cannot be loaded (${errorMessage(error)})`);
  }
}

function parseKey(text: string): Result<KeyObject> {
  if (!text.includes("PRIVATE KEY-----")) return err("it contains no private key; append the key to the certificate chain");
  if (/BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED/.test(text))
    return err("the private key is password-protected; decrypt it with `openssl pkey`");
  try {
    return ok(createPrivateKey(text));
  } catch {
    return err("the private key cannot be parsed");
  }
}

/** Returns why the certificate cannot be served for the host of a route. Any certificate can serve the host `*`. */
export function hostProblem({ names }: ParsedCertificate, host: string): string | undefined {
  if (isIP(host) !== 0) return "clients send no server name (SNI) for an IP address; use the proxy's --default_certificate";
  if (host === "*" || names.includes(host) || names.includes(host.replace(/^[^.]+/, "*"))) return undefined;
  if (names.length === 0) return "the certificate has no DNS names in its subject alternative names";
  return `the certificate is valid for ${oneLine(names.join(", "), 200)}, but not for ${host}`;
}

/** Returns an error message if the certificate is expired or not valid yet. */
export function validityProblem({ notBeforeMs, expiresAtMs }: ParsedCertificate, nowMs: number): string | undefined {
  if (nowMs >= expiresAtMs) return `the certificate expired at ${new Date(expiresAtMs).toISOString()}`;
  // A CA whose clock is slightly ahead must not make a new certificate unusable.
  if (nowMs < notBeforeMs - 60_000) return `the certificate is not valid before ${new Date(notBeforeMs).toISOString()}`;
  return undefined;
}
