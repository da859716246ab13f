import { X509Certificate } from "node:crypto";
import { withLinks } from "../machine/certificates.ts";
import type { ClusterKeys, MachineConfig } from "../machine/machine-config.ts";
import { writeIfChanged } from "../machine/machine-files.ts";
import { readOptional, type ServerFiles } from "./server-files.ts";

interface Stores {
  /** A PEM file with the server's key and certificate. */
  readonly keyStore: string;
  readonly trustStore: string;
}

/** The last successful check of each of the two key stores. Parsing and verifying take milliseconds. */
const verifiedInputs = new Map<string, string>();

export function storesOf(files: ServerFiles): { readonly client: Stores; readonly quorum: Stores } {
  const stores = (name: string): Stores => ({ keyStore: files.path(`${name}.pem`), trustStore: files.path(`${name}-ca.pem`) });
  return { client: stores("client"), quorum: stores("quorum") };
}

/**
 * Issues the server's two certificates, unless it already has them. They are valid as long as their CA, because ZooKeeper 3.8
 * cannot reload the certificate of its client port. A shorter lifetime would protect nothing: the CA keys are on the same disk.
 */
export async function ensureCertificates(
  files: ServerFiles,
  { ip, name }: Pick<MachineConfig, "ip" | "name">,
  keys: ClusterKeys,
): Promise<void> {
  const { client, quorum } = storesOf(files);
  for (const [{ keyStore, trustStore }, authority, alsoTrusted] of [
    [client, keys.ca, undefined],
    [quorum, keys.quorumCa, keys.previous?.quorumCa],
  ] as const) {
    await writeIfChanged(trustStore, authority.certificate + (alsoTrusted?.certificate ?? ""));
    const pem = await readOptional(keyStore);
    const inputs = [pem, authority.certificate, ip].join();
    if (verifiedInputs.get(keyStore) === inputs) continue;
    const ca = new X509Certificate(authority.certificate);
    if (isCurrent(pem, ca, ip)) {
      verifiedInputs.set(keyStore, inputs);
      continue;
    }
    const validity = { from: new Date(ca.validFrom), until: new Date(ca.validTo) };
    const { makeCertificate } = await import("@mesolite/net/make-certificates");
    const pair = makeCertificate(authority, { name: "ZooKeeper", hosts: [ip, name], keyType: "ec", ...validity });
    await files.changeRevision();
    await writeIfChanged(keyStore, withLinks(pair.certificate, authority) + pair.key);
  }
}

function isCurrent(pem: string | undefined, ca: X509Certificate, ip: string): boolean {
  try {
    const certificate = new X509Certificate(pem ?? "");
    return certificate.validTo === ca.validTo && certificate.checkIP(ip) !== undefined && certificate.verify(ca.publicKey);
  } catch {
    return false;
  }
}
