import { makeCa, makeCertificate } from "../../packages/net/src/tls/make-certificates.ts";

const dayMs = 86_400_000;
const validity = (days: number) => ({ from: new Date(Date.now() - 10 * dayMs), until: new Date(Date.now() + days * dayMs) });

export const testCa = makeCa({ name: "Test CA", keyType: "ec", ...validity(1_000) });

/** Returns a certificate from `testCa` and its key as one PEM text. `name` becomes the common name. */
export function testPem(hosts: readonly string[], { name = "test", days = 30, keyType = "ec" as "ec" | "rsa" } = {}): string {
  const { certificate, key } = makeCertificate(testCa, { name, hosts, keyType, ...validity(days) });
  return certificate + key;
}
