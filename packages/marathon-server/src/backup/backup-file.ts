import { createReadStream } from "node:fs";
import { open, rename, rm } from "node:fs/promises";
import { createInterface } from "node:readline";
import type { Result } from "@mesolite/base";
import { BackupReader, backupLines } from "@mesolite/marathon";

/** So much text at a time: other work of this process goes on in between. */
const pieceLength = 1 << 20;

/**
 * Writes a store's contents to a file that only this user can read. Whoever looks finds the old
 * file or the new one, whole.
 */
export async function writeBackup(path: string, contents: ReadonlyMap<string, Uint8Array>): Promise<void> {
  const beside = `${path}.new`;
  const file = await open(beside, "w", 0o600);
  try {
    let piece = "";
    for (const line of backupLines(contents)) {
      piece += `${line}\n`;
      if (piece.length < pieceLength) continue;
      await file.writeFile(piece);
      piece = "";
    }
    await file.writeFile(piece);
    await file.sync();
  } catch (error) {
    await rm(beside, { force: true });
    throw error;
  } finally {
    await file.close();
  }
  await rename(beside, path);
}

/** @throws the system's error when the file can't be read */
export async function readBackup(path: string): Promise<Result<ReadonlyMap<string, Uint8Array>>> {
  const reader = new BackupReader();
  for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Infinity })) reader.take(line);
  return reader.end();
}
