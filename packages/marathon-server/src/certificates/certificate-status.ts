/** Builds the entries of `GET /v2/certificates`. */
import type { Certificate } from "@mesolite/api";
import type { Result } from "@mesolite/base";
import type { CertificateUse } from "./certificate-uses.ts";
import { hostProblem, type ParsedCertificate, validityProblem } from "./parse-certificate.ts";

/** The contents of a secret that a route names. */
export type SecretContents = Result<ParsedCertificate> | "missing" | "undecryptable";

export function secretStatus(use: CertificateUse, contents: SecretContents, nowMs: number): Certificate {
  const { host, secret, services } = use;
  const command = `cat chain.pem key.pem | mesolite secret set ${secret}`;
  const failed = (problem: string): Certificate => ({ host, secret, services, status: "failed", problem });
  if (contents === "missing") return failed(`The secret ${secret} does not exist. To create it, run: ${command}`);
  if (contents === "undecryptable")
    return failed(`The secret ${secret} was encrypted with another key. Check --secret_key_file, or run: ${command}`);
  const unusable = contents.ok ? hostProblem(contents.value, host) : contents.error;
  if (!contents.ok || unusable !== undefined) return failed(`The secret ${secret} cannot be used for ${host}: ${unusable}`);
  const invalid = validityProblem(contents.value, nowMs);
  const problem = invalid && `The secret ${secret} must be replaced: ${invalid}. Run: ${command}`;
  const status = nowMs >= contents.value.expiresAtMs ? "expired" : invalid === undefined ? "valid" : "failed";
  return { host, secret, services, status, problem, ...details(contents.value) };
}

/** @param order `problem` is why the last order failed or the next one cannot start */
export function acmeStatus(
  { host, services }: CertificateUse,
  certificate: ParsedCertificate | undefined,
  order: { readonly atMs?: number | undefined; readonly problem?: string | undefined },
  nowMs: number,
): Certificate {
  const nextOrderAt = order.atMs !== undefined && order.atMs > nowMs ? new Date(order.atMs).toISOString() : undefined;
  const common = { host, services, problem: order.problem, nextOrderAt };
  if (!certificate) return { ...common, status: order.problem === undefined ? "pending" : "failed" };
  return { ...common, status: nowMs >= certificate.expiresAtMs ? "expired" : "valid", ...details(certificate) };
}

function details({ issuer, expiresAtMs }: ParsedCertificate): Pick<Certificate, "issuer" | "expiresAt"> {
  return { issuer, expiresAt: new Date(expiresAtMs).toISOString() };
}
