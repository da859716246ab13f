import { lookupService } from "node:dns/promises";
import { isIP } from "node:net";
import { checkServerIdentity, type DetailedPeerCertificate, type TLSSocket } from "node:tls";
import type { TlsSettings } from "./tls-settings.ts";

type Rules = Pick<TlsSettings, "verifyDepth" | "verifiesAddresses" | "nameScheme">;

/** A reverse DNS lookup. */
export type NameOf = (address: string) => Promise<string | undefined>;

/**
 * Checks a peer's certificate after its CA signature has been verified. Returns an error message if the certificate was issued
 * for a different peer or its chain is too long.
 * @param host the name or address that was used to connect; undefined if the peer is a client
 */
export async function peerProblem(
  socket: Pick<TLSSocket, "getPeerCertificate" | "remoteAddress">,
  host: string | undefined,
  rules: Rules,
  nameOf: NameOf = nameInDns,
): Promise<string | undefined> {
  const certificate = socket.getPeerCertificate(true);
  const intermediates = countIntermediates(certificate);
  if (intermediates > rules.verifyDepth)
    return `the peer's certificate chain has ${intermediates} intermediate certificates, but LIBPROCESS_SSL_VERIFY_DEPTH allows ${rules.verifyDepth}`;
  if (rules.nameScheme === "any") return undefined;
  const isFor = (name: string): boolean => checkServerIdentity(name, certificate) === undefined;
  const names: string[] = [];
  const address = (socket.remoteAddress ?? "").replace(/^::ffff:(?=\d+\.)/i, "");
  if (host !== undefined && isIP(host) === 0) names.push(host);
  const addresses = host === undefined || isIP(host) === 0 ? (rules.nameScheme === "legacy" ? [address] : []) : [host];
  if (rules.verifiesAddresses) names.push(...addresses);
  if (names.some(isFor)) return undefined;
  if (rules.nameScheme === "legacy") {
    const name = await nameOf(address);
    if (name !== undefined && isFor(name)) return undefined;
    if (name !== undefined) names.push(name);
  }
  const shown = certificate.subjectaltname ?? `CN:${String(certificate.subject?.CN ?? "(none)")}`;
  if (names.length === 0)
    return `the peer was contacted by its IP address ${host ?? address}, but LIBPROCESS_SSL_VERIFY_IPADD is disabled. Without that setting, IP addresses in certificates are ignored`;
  return `the peer's certificate is for ${shown}, not for ${names.join(" or ")}`;
}

/** Counts the intermediate certificates. The trusted root is either self-signed or missing from the chain, and is not counted. */
function countIntermediates(certificate: DetailedPeerCertificate): number {
  let intermediates = 0;
  for (let at = certificate.issuerCertificate; at && at.issuerCertificate !== at; at = at.issuerCertificate) intermediates++;
  return intermediates;
}

async function nameInDns(address: string): Promise<string | undefined> {
  try {
    return (await lookupService(address, 0)).hostname;
  } catch {
    return undefined;
  }
}
