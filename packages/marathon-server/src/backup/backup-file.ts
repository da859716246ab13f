import { createReadStream } from "node:fs";
import { open, rename, rm, stat } from "node:fs/promises";
import { createInterface } from "node:readline";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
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

/** Reads and compresses a backup file. @throws the system error if the file cannot be read */
export async function compressBackup(path: string): Promise<Uint8Array> {
  // A named pipe or a device would never end.
  if (!(await stat(path)).isFile()) throw new Error("it is not a regular file");
  return pipeline(createReadStream(path), createGzip({ level: 1 }), buffer);
}

/** Parses the result of {@link compressBackup}. @throws if it is not a complete backup */
export async function parseBackup(compressed: Uint8Array): Promise<ReadonlyMap<string, Uint8Array>> {
  const reader = new BackupReader();
  for await (const line of createInterface({ input: createGunzip().end(compressed), crlfDelay: Infinity })) reader.take(line);
  const contents = reader.end();
  if (!contents.ok) throw new Error(contents.error);
  return contents.value;
}
