/** Encrypts the cluster's keys with AES-256-GCM, under a key that scrypt derives from a passphrase, and protects backups with them. */
import { createHmac, randomBytes, scrypt, timingSafeEqual } from "node:crypto";
import { clusterKeysSchema } from "@mesolite/api";
import { validate } from "@mesolite/membership";
import { SecretBox } from "@mesolite/service";
import { derivedKey, derivedPassword } from "../machine/derived-secrets.ts";
import { knownKeys } from "../machine/key-generations.ts";
import type { ClusterKeys, RootKeys } from "../machine/machine-config.ts";
import { type Backup, type BackupSummary, decodeArchive, encodeArchive } from "./archive.ts";
import { BackupError } from "./backup-error.ts";

/** Part of format 1. One derivation needs 64 MiB, and runs in Node.js's thread pool. */
const cost = { N: 2 ** 16, r: 8, p: 2, maxmem: 128 * 2 ** 20 };
const saltBytes = 16;

/** Returns the passphrase of the backups that masters keep. It is the same on all masters, and reveals nothing about the keys. */
export function recoveryPassphrase(keys: RootKeys): string {
  return derivedPassword(keys, "backups").slice(0, 40);
}

/** Returns the recovery passphrase and its predecessors, one on each line. */
export function recoveryPassphrases(keys: ClusterKeys): string {
  return [keys, ...(keys.retired ?? []).toReversed()].map(recoveryPassphrase).join("\n");
}

export const unsignedWarning =
  "This backup has no signature, so changes to the file cannot be detected. Check its users and apps";
/** Follows the JSON of the keys. It shows that a signature was removed. */
const signedMark = "\n";

/** @param passphrase the default is the recovery passphrase @param encryptsAll otherwise only the keys are encrypted */
export async function signedArchive(
  snapshot: Omit<Backup, "encryptedKeys" | "hasRecoveryPassphrase">,
  { ...keys }: ClusterKeys,
  passphrase?: string,
  encryptsAll = false,
): Promise<Buffer> {
  const encryptedKeys = await encryptText(
    JSON.stringify(keys) + signedMark,
    snapshot.state.clusterId,
    passphrase ?? recoveryPassphrase(keys),
  );
  return encodeArchive(
    { ...snapshot, encryptedKeys, hasRecoveryPassphrase: passphrase === undefined },
    (digest) => macOf(keys, digest),
    encryptsAll ? contentBox(keys) : undefined,
  );
}

export function contentBox(keys: ClusterKeys): SecretBox {
  const keyOf = (one: RootKeys): Buffer => derivedKey(one, "backup-contents");
  return new SecretBox(keyOf(keys), knownKeys(keys).slice(1).map(keyOf));
}

/** @param isRequired whether the backup is known to have had a signature @throws BackupError `invalidBackup` */
export function checkSignature(backup: Backup, keys: ClusterKeys, isRequired: boolean): void {
  const { signature } = backup;
  if (signature ? knownKeys(keys).some((one) => isSignedWith(backup, one)) : !isRequired) return;
  throw new BackupError(
    "invalidBackup",
    `The backup was changed after it was made: its signature ${signature ? "does not match" : "is missing"}. Use another copy`,
  );
}

/** Returns the warnings about a backup that has passed {@link checkSignature}. */
export function signatureWarnings(backup: Backup, keys: ClusterKeys): string[] {
  if (!backup.signature) return [unsignedWarning];
  const text =
    "This backup is from before a key rotation, so a holder of the old keys could have changed it. Check its users and apps";
  return isSignedWith(backup, keys) ? [] : [text];
}

function isSignedWith({ signature }: Backup, keys: RootKeys): boolean {
  if (!signature) return false;
  const [given, expected] = [Buffer.from(signature.mac), Buffer.from(macOf(keys, signature.digest))];
  return given.length === expected.length && timingSafeEqual(given, expected);
}

function macOf(keys: RootKeys, digest: Buffer): string {
  return createHmac("sha256", derivedKey(keys, "backup-signatures")).update(digest).digest("hex");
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

/** Also checks the signature. @throws BackupError `wrongPassphrase` or `invalidBackup` */
export async function openWithPassphrase(
  archive: Uint8Array,
  passphrase: string,
): Promise<{ backup: Backup; keys: ClusterKeys }> {
  let decrypted: DecryptedKeys | undefined;
  const backup = await decodeArchive(archive, async (summary) => {
    decrypted = await decryptKeys(summary, passphrase);
    return contentBox(decrypted.keys);
  });
  const { keys, wasSigned } = decrypted ?? (await decryptKeys(backup, passphrase));
  checkSignature(backup, keys, wasSigned);
  return { backup, keys };
}

interface DecryptedKeys {
  readonly keys: ClusterKeys;
  readonly wasSigned: boolean;
}

async function decryptKeys(backup: BackupSummary, passphrase: string): Promise<DecryptedKeys> {
  const text = await decryptText(backup.encryptedKeys, backup.state.clusterId, passphrase);
  if (!text) {
    const expected = backup.hasRecoveryPassphrase
      ? "the cluster's recovery passphrase: the output of `mesolite backup --show-passphrase`, or the file private/backup-passphrase in a master's directory. Those from before a key rotation are in private/backup-passphrases"
      : "the passphrase that was given to `mesolite backup`";
    throw new BackupError("wrongPassphrase", `The passphrase is wrong. This backup needs ${expected}`);
  }
  const keys = validate(clusterKeysSchema, JSON.parse(text));
  if (!keys.ok) throw new BackupError("invalidBackup", `The keys in the backup are invalid: ${keys.error}`);
  return { keys: keys.value as ClusterKeys, wasSigned: text.endsWith(signedMark) };
}

function boxOf(passphrase: string, salt: Uint8Array): Promise<SecretBox> {
  return new Promise((resolve, reject) => {
    // Terminals differ in how they encode accented letters.
    scrypt(passphrase.normalize("NFKC"), salt, 32, cost, (error, key) => (error ? reject(error) : resolve(new SecretBox(key))));
  });
}
