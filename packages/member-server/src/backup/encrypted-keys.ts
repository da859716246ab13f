/** Encrypts the cluster's keys with AES-256-GCM, under a key that scrypt derives from a passphrase. */
import { randomBytes, scrypt } from "node:crypto";
import { clusterKeysSchema } from "@mesolite/api";
import { validate } from "@mesolite/membership";
import { SecretBox } from "@mesolite/service";
import { derivedPassword } from "../machine/derived-secrets.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";
import type { Backup } from "./archive.ts";
import { BackupError } from "./backup-error.ts";

/** Part of format 1. One derivation needs 64 MiB, and runs in Node.js's thread pool. */
const cost = { N: 2 ** 16, r: 8, p: 2, maxmem: 128 * 2 ** 20 };
const saltBytes = 16;

/** Returns the passphrase of the backups that masters keep. It is the same on all masters, and reveals nothing about the keys. */
export function recoveryPassphrase(keys: ClusterKeys): string {
  return derivedPassword(keys, "backups").slice(0, 40);
}

export function encryptKeys(keys: ClusterKeys, clusterId: string, passphrase: string): Promise<string> {
  return encryptText(JSON.stringify(keys), clusterId, passphrase);
}

export async function encryptText(text: string, associatedData: string, passphrase: string): Promise<string> {
  const salt = randomBytes(saltBytes);
  const box = await boxOf(passphrase, salt);
  return Buffer.concat([salt, box.encrypt(Buffer.from(text), associatedData)]).toString("base64");
}

/** Returns undefined if the passphrase is wrong. */
export async function decryptText(base64: string, associatedData: string, passphrase: string): Promise<string | undefined> {
  const encrypted = Buffer.from(base64, "base64");
  const box = await boxOf(passphrase, encrypted.subarray(0, saltBytes));
  const bytes = box.decrypt(encrypted.subarray(saltBytes), associatedData);
  return bytes && Buffer.from(bytes).toString();
}

/** @throws BackupError `wrongPassphrase` */
export async function decryptKeys(backup: Backup, passphrase: string): Promise<ClusterKeys> {
  const text = await decryptText(backup.encryptedKeys, backup.state.clusterId, passphrase);
  if (!text) {
    const expected = backup.hasRecoveryPassphrase
      ? "the cluster's recovery passphrase: the output of `mesolite backup --show-passphrase`, or the file private/backup-passphrase in a master's directory"
      : "the passphrase that was given to `mesolite backup`";
    throw new BackupError("wrongPassphrase", `The passphrase is wrong. This backup needs ${expected}`);
  }
  const keys = validate(clusterKeysSchema, JSON.parse(text));
  if (!keys.ok) throw new BackupError("invalidBackup", `The keys in the backup are invalid: ${keys.error}`);
  return keys.value as ClusterKeys;
}

function boxOf(passphrase: string, salt: Uint8Array): Promise<SecretBox> {
  return new Promise((resolve, reject) => {
    // Terminals differ in how they encode accented letters.
    scrypt(passphrase.normalize("NFKC"), salt, 32, cost, (error, key) => (error ? reject(error) : resolve(new SecretBox(key))));
  });
}
