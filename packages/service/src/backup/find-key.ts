import { createDecipheriv, scrypt } from "node:crypto";
import { type BackupRepository, errorMessage } from "@mesolite/base";
import { unreachableRepository } from "../restic.ts";
import { openStorage } from "./open-storage.ts";

type KeyFile = Readonly<Record<"N" | "r" | "p", number> & Record<"salt" | "data", string>>;

/** Each takes about half a second. */
const maxKeys = 1_000;
/** Agents can add keys. These limits are several times what restic chooses on a fast machine. */
const maxMemoryBytes = 256 * 2 ** 20;
const maxCost = 2 ** 24;

/** Returns the ID of the key that the passphrase opens. Without that ID, restic tries only 20 keys. @throws ResticError */
export async function findKey(repository: BackupRepository, signal: AbortSignal | undefined): Promise<string | undefined> {
  const storage = openStorage(repository, signal);
  try {
    const ids = [...new Set((await storage.listKeys()).match(/\b[\da-f]{64}\b/g))].sort();
    if (ids.length === 0) throw new Error("there are none");
    for (const id of ids.slice(0, maxKeys))
      if (await opens(await storage.read(`keys/${id}`), repository.passphrase).catch(() => false)) return id;
    if (ids.length > maxKeys) throw new Error(`there are more than ${maxKeys}`);
    return undefined;
  } catch (error) {
    throw unreachableRepository(repository, `cannot read its keys: ${errorMessage(error)}`);
  }
}

async function opens(file: Buffer, passphrase: string): Promise<boolean> {
  const { N, r, p, salt, data } = JSON.parse(String(file)) as KeyFile;
  if (!(N * r * p <= maxCost)) return false;
  const key = await new Promise<Buffer>((resolve, reject) =>
    scrypt(passphrase, Buffer.from(salt, "base64"), 32, { N, r, p, maxmem: maxMemoryBytes }, (error, result) =>
      error ? reject(error) : resolve(result),
    ),
  );
  const encrypted = Buffer.from(data, "base64");
  return createDecipheriv("aes-256-ctr", key, encrypted.subarray(0, 16)).update(encrypted.subarray(16)).includes('"encrypt":');
}
