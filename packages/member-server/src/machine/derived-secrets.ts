import { createHmac } from "node:crypto";
import { clusterPassword } from "@mesolite/net";
import type { ClusterKeys, RootKeys } from "./machine-config.ts";

export type Purpose =
  | "marathon"
  | "zookeeper"
  | "zookeeper-admin"
  | "secrets"
  | "backups"
  | "backup-contents"
  | "backup-signatures"
  | "settings"
  | "settings-nonces"
  | `machine/${string}`
  | `root/${string}`
  | `framework/${string}`;

/** Derives 32 bytes from the cluster's root key. The purposes `machine/` and `root/` end in a machine's ID. */
export function derivedKey({ rootKey }: Pick<ClusterKeys, "rootKey">, purpose: Purpose): Buffer {
  return createHmac("sha256", Buffer.from(rootKey, "base64")).update(purpose).digest();
}

/** The password of a principal is a cluster password, which clients never send to an agent. */
export function derivedPassword(keys: Pick<ClusterKeys, "rootKey">, purpose: Purpose): string {
  const key = derivedKey(keys, purpose);
  return /^(marathon$|machine\/|root\/)/.test(purpose) ? clusterPassword(key) : key.toString("hex");
}

/** Returns the key of Marathon's secrets. */
export function secretKeyOf(keys: RootKeys): Buffer {
  return keys.secretKey ? Buffer.from(keys.secretKey, "base64") : derivedKey(keys, "secrets");
}
