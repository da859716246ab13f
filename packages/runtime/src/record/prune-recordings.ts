import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isRecording, listFiles, removeBefore, sizeOf } from "./recording-files.ts";

/**
 * Deletes the oldest recordings in a directory until the remaining ones take at most `maxBytes`. The age of a recording is taken
 * from its name. If deleting all other recordings is not enough, the active recording (`keep`) is shortened: the segments before
 * one of its snapshots are deleted.
 * @returns false if the recordings are still too large, because the active one has no sufficiently recent snapshot
 */
export function pruneRecordings(dir: string, keep: string, maxBytes: number): boolean {
  const others = readdirSync(dir, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== keep && isRecording(join(dir, entry.name)))
    .map(({ name }) => ({ directory: join(dir, name), bytes: sizeOf(join(dir, name)) }))
    .sort((a, b) => (a.directory < b.directory ? -1 : 1));
  const kept = join(dir, keep);
  let total = others.reduce((sum, { bytes }) => sum + bytes, sizeOf(kept));
  for (const { directory, bytes } of others) {
    if (total <= maxBytes) return true;
    rmSync(directory, { recursive: true });
    total -= bytes;
  }
  for (const segment of listFiles(kept).snapshots) {
    if (total <= maxBytes) return true;
    removeBefore(kept, segment);
    total = sizeOf(kept);
  }
  return total <= maxBytes;
}
