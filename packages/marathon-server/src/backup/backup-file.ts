import { createReadStream } from "node:fs";
import { open, rename, rm } from "node:fs/promises";
import { createInterface } from "node:readline";
import type { Result } from "@mesolite/base";
import { BackupReader, backupLines } from "@mesolite/marathon";

/** Write in chunks of this length, so that other work can run in between. */
const pieceLength = 1 << 20;

/** Atomically writes a store's contents to a file that only this user can read. */
export async function writeBackup(path: string, contents: ReadonlyMap<string, Uint8Array>): Promise<void> {
  const temporaryPath = `${path}.new`;
  const file = await open(temporaryPath, "w", 0o600);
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
    await rm(temporaryPath, { force: true });
    throw error;
  } finally {
    await file.close();
  }
  await rename(temporaryPath, path);
}

/** @throws the system error if the file cannot be read */
export async function readBackup(path: string): Promise<Result<ReadonlyMap<string, Uint8Array>>> {
  const reader = new BackupReader();
  for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Infinity })) reader.take(line);
  return reader.end();
}
