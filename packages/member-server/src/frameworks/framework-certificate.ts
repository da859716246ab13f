import { generateKeyPair } from "node:crypto";
import { promisify } from "node:util";
import { frameworkUnit } from "@mesolite/net";
import type { KeyPair } from "@mesolite/net/make-certificates";
import { ClusterError } from "../cluster-error.ts";
import { backdateMs, expiryMs } from "../machine/certificates.ts";

/** Keys are generated one at a time, because each occupies one of the four threads that also access files. */
let lastKey: Promise<unknown> = Promise.resolve();
let waiting = 0;
const maxWaiting = 20;

/**
 * Issues a certificate for no real host, so it fails every check for a master, an agent or a ZooKeeper server.
 * It grants no access, and libmesos cannot reload it, so it is valid as long as the CA.
 * @throws ClusterError `tooManyRequests`
 */
export async function issueFrameworkCertificate(ca: KeyPair): Promise<KeyPair> {
  if (waiting >= maxWaiting) throw new ClusterError("tooManyRequests", "Too many certificates are being issued. Retry later");
  waiting++;
  const keys = lastKey.then(() => promisify(generateKeyPair)("rsa", { modulusLength: 2048 }));
  lastKey = keys.catch(() => {}).finally(() => waiting--);
  const { publicKey, privateKey } = await keys;
  const { signCertificate } = await import("@mesolite/net/make-certificates");
  const name = "framework.invalid";
  const validity = { from: new Date(Date.now() - backdateMs), until: new Date(expiryMs(ca.certificate)) };
  return {
    certificate: signCertificate(ca, { name, unit: frameworkUnit, hosts: [name], publicKey, ...validity }),
    key: privateKey.export({ type: "pkcs8", format: "pem" }) as string,
  };
}
