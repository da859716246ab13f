import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
// oxlint-disable-next-line no-restricted-imports -- The destinations are new, so none is closed.
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import { BackupReader, backupText, maxRestoreBytes } from "@mesolite/marathon";
import { replaceFile } from "@mesolite/runtime/replace-file";

/** Atomically writes a store's contents to a file that only this user can read. */
export async function writeBackup(path: string, contents: ReadonlyMap<string, Uint8Array>): Promise<void> {
  await replaceFile(path, backupText(contents), { durability: "full", mode: 0o600 });
}

/** Reads and compresses a backup file. @throws the system error if the file cannot be read */
export async function compressBackup(path: string): Promise<Uint8Array> {
  // A named pipe or a device would never end.
  if (!(await stat(path)).isFile()) throw new Error("it is not a regular file");
  return pipeline(createReadStream(path), createGzip({ level: 1 }), limited, buffer);
}

async function* limited(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    checkRestoreSize(bytes);
    yield chunk;
  }
}

/** @throws if a compressed backup of this size cannot be passed to the next leader */
export function checkRestoreSize(bytes: number): void {
  if (bytes > maxRestoreBytes) throw new Error(`it is larger than ${maxRestoreBytes} bytes after compression`);
}

/** Parses the result of {@link compressBackup}. @throws if it is not a complete backup */
export async function parseBackup(compressed: Uint8Array): Promise<ReadonlyMap<string, Uint8Array>> {
  const reader = new BackupReader();
  for await (const chunk of createGunzip().end(compressed).setEncoding("utf8")) if (!reader.take(chunk as string)) break;
  const contents = reader.end();
  if (!contents.ok) throw new Error(contents.error);
  return contents.value;
}
