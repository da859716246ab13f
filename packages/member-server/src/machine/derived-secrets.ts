import { createHmac } from "node:crypto";
import type { ClusterKeys } from "./machine-config.ts";

type Purpose = "marathon" | "zookeeper" | "zookeeper-admin" | "secrets" | "backups" | `machine/${string}` | `root/${string}`;

/** Derives 32 bytes from the cluster's root key. The purposes `machine/` and `root/` end in a machine's ID. */
export function derivedKey({ rootKey }: Pick<ClusterKeys, "rootKey">, purpose: Purpose): Buffer {
  return createHmac("sha256", Buffer.from(rootKey, "base64")).update(purpose).digest();
}

export function derivedPassword(keys: Pick<ClusterKeys, "rootKey">, purpose: Purpose): string {
  return derivedKey(keys, purpose).toString("hex");
}
