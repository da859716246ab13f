/** The identity that a peer's certificate proves. */
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";

/** The organizational unit in the certificates of the agent machines of a cluster from `mesolite init`. */
export const agentUnit = "mesolite-agents";
/** The same for master machines. A machine cannot choose it. */
export const masterUnit = "masters";
/** The start of the common name of such a cluster's CA. In a certificate from any other CA, the unit `masters` means nothing. */
export const clusterCaPrefix = "Mesolite CA ";
/** The organizational unit in the certificates from `mesolite framework config`, which name no host. */
export const frameworkUnit = "mesolite-frameworks";

interface CertifiedPeer {
  readonly ips: readonly string[];
  readonly isAgentMachine: boolean;
  readonly isMasterMachine: boolean;
  /** The fingerprint of the certificate, if it is that of a framework. */
  readonly framework: string | undefined;
}

/** Reading a certificate is too slow to repeat for every message. */
const peers = new WeakMap<Socket, CertifiedPeer>();

/** A peer without a certificate from a trusted CA has no addresses. */
export function certifiedPeer(socket: Socket): CertifiedPeer {
  let peer = peers.get(socket);
  if (peer === undefined) {
    const secure = socket as Partial<TLSSocket>;
    const certificate = secure.authorized ? secure.getPeerCertificate?.() : undefined;
    // Node.js escapes the commas within a name, so splitting is safe.
    const ips = certificate?.subjectaltname?.split(", ").flatMap((name) => /^IP Address:(.+)$/.exec(name)?.[1] ?? []) ?? [];
    const framework = certificate?.subject?.OU === frameworkUnit ? certificate.fingerprint256 : undefined;
    const isMasterMachine = certificate?.subject?.OU === masterUnit && String(certificate.issuer?.CN).startsWith(clusterCaPrefix);
    peer = { ips, framework, isMasterMachine, isAgentMachine: certificate?.subject?.OU === agentUnit };
    peers.set(socket, peer);
  }
  return peer;
}
