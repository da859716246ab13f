/** The generations of a cluster's keys, and the part of them that every machine has. */
import type { Infer } from "@mesolite/api";
import { array, integer, object, string } from "@mesolite/api/schema";
import { hasKeysOf, type KeyPosition, type RotationRecord, wantedStage } from "@mesolite/membership";
import { certificateSha256 } from "./certificates.ts";
import { derivedPassword } from "./derived-secrets.ts";
import type { ClusterKeys, KeyGeneration, RootKeys } from "./machine-config.ts";

export const machineAccessSchema = object({
  stage: integer(),
  caSha256: string(),
  /** The trusted CAs in PEM format. The first one issues the certificates. */
  ca: string(),
  /** The hashes of the CA and of all its predecessors. */
  caHashes: array(string()),
  /** The passwords of the machine's principal. It sends the first one. */
  secrets: array(string()).min(1),
});
export type MachineAccess = Infer<typeof machineAccessSchema>;

export function accessOf(keys: ClusterKeys, machineId: string): MachineAccess {
  const secrets = acceptedKeys(keys).map((one) => derivedPassword(one, `machine/${machineId}`));
  return { ...positionOf(keys), ca: trustedCas(keys), caHashes: pastAndCurrentCas(keys).map(certificateSha256), secrets };
}

export function positionOf({ ca, next, previous, retired = [] }: ClusterKeys): KeyPosition {
  return {
    stage: 3 * retired.length + (next ? 1 : previous ? -1 : 0),
    caSha256: certificateSha256((next?.ca ?? ca).certificate),
  };
}

/** Returns the generations that grant access. The first one is in use. */
export function acceptedKeys(keys: ClusterKeys): KeyGeneration[] {
  return [keys, keys.next, keys.previous].filter((one) => one !== undefined);
}

/** Returns the generations under which stored data may be encrypted or signed. The first one is in use. */
export function knownKeys(keys: ClusterKeys): RootKeys[] {
  return [keys, ...(keys.next ? [keys.next] : []), ...(keys.retired ?? []).toReversed()];
}

export function trustedCas(keys: ClusterKeys): string {
  return acceptedKeys(keys)
    .map(({ ca }) => ca.certificate)
    .join("");
}

export function pastAndCurrentCas({ ca, retired = [] }: ClusterKeys): string[] {
  return [...retired.flatMap(({ caCertificate }) => caCertificate ?? []), ca.certificate];
}

/** Returns a master's keys at the rotation's stage. They are unchanged if they are further, or lack the new generation. */
export function advancedKeys(keys: ClusterKeys, rotation: RotationRecord | undefined): ClusterKeys {
  if (!rotation || !(keys.next ?? keys.previous)) return keys;
  const position = positionOf(keys);
  if (!hasKeysOf(position, rotation) || position.stage >= wantedStage(rotation)) return keys;
  const { next, ca, quorumCa, rootKey, secretKey, retired = [] } = keys;
  if (!next) return { ...keys, previous: undefined };
  const past = {
    previous: { ca, quorumCa, rootKey, secretKey },
    retired: [...retired, { rootKey, secretKey, caCertificate: ca.certificate }],
  };
  return advancedKeys({ ...keys, secretKey: undefined, ...next, next: undefined, ...past }, rotation);
}
