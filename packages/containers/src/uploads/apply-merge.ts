import { execFile } from "node:child_process";
import { lstat, opendir, rmdir, unlink } from "node:fs/promises";
import { promisify } from "node:util";
import type { UploadIndex } from "@mesolite/base";
import { systemPath } from "../process/system-program.ts";
import { withDirectory } from "../sandbox/directory-handle.ts";
import { archivedEntries, atEntry, statOf, writeEntry } from "./file-tree.ts";
import { paced } from "./placed-files.ts";
import { type Merge, stampOf } from "./plan-merge.ts";

/** For more files, one flush of the file system is faster. */
const maxSingleFlushes = 100;

interface Placement {
  readonly archive: string;
  readonly index: UploadIndex;
  readonly overwritten: ReadonlySet<string>;
  readonly signal: AbortSignal;
}

/** Whether an upload is a single file, which containers may mount by itself. */
export function isSingleFile({ entries }: UploadIndex): boolean {
  return entries.size === 2;
}

/** @throws if a running task has changed an entry since the comparison */
export async function applyMerge(root: string, { writes, removals }: Merge, placement: Placement): Promise<void> {
  const { archive, index, overwritten, signal } = placement;
  const check = async (path: string, stamp: string): Promise<void> => {
    signal.throwIfAborted();
    if (!overwritten.has(path) && stampOf(await statOf(root, path)) !== stamp)
      throw new Error(`a task has written ${JSON.stringify(path)} during the update`);
  };
  for (const path of [...removals.keys()].reverse()) {
    const stamp = removals.get(path) ?? "";
    await check(path, stamp);
    if (stamp !== "directory") await atEntry(root, path, unlink);
    else await atEntry(root, path, rmdir).catch(() => undefined); // It has a task's files.
  }
  let count = 0;
  for await (const entry of paced(archivedEntries(archive, index))) {
    const stamp = writes.get(entry.path);
    if (stamp === undefined) continue;
    await check(entry.path, stamp);
    if (stamp === "directory" && entry.type !== "directory")
      await atEntry(root, entry.path, overwritten.has(entry.path) ? removeTree : rmdir);
    await writeEntry(root, entry, { isDurable: ++count <= maxSingleFlushes, isInPlace: isSingleFile(index) });
  }
  if (count > maxSingleFlushes) await promisify(execFile)("sync", ["-f", root], { env: { PATH: systemPath() } });
}

/** Unlike `rm`, this follows no link that a task puts in the place of a directory meanwhile. */
async function removeTree(path: string): Promise<void> {
  if (!(await lstat(path)).isDirectory()) return unlink(path);
  await withDirectory(path, async (directory) => {
    for await (const { name } of await opendir(directory)) await removeTree(`${directory}/${name}`);
  });
  await rmdir(path);
}
