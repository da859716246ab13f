import { readFileSync } from "node:fs";
import { chown, lstat, opendir, stat } from "node:fs/promises";
import { openEntry, type Owner, pathOf } from "./directory-handle.ts";

/**
 * The maximum directory depth to descend to. There is a limit because each level keeps two file descriptors open. Deeper entries
 * keep their owner.
 */
const maxDepth = 100;
/** How many entries of the top directory are examined to find out whether a transfer is needed. */
const maxSampledEntries = 100;

/**
 * Recursively changes a directory's owner to `owner`. Does nothing if the directory and its direct entries already belong to that
 * user. Each directory is changed after its content, so an interrupted transfer is detected and repeated by the next call.
 * Symlinks are not followed, and other file systems are skipped.
 * @param directory a stable path, see `withDirectory`
 * @param keepsGroup whether the group of `directory` itself stays unchanged
 */
export async function transferOwnership(directory: string, owner: Owner, signal: AbortSignal, keepsGroup = false): Promise<void> {
  const { uid, dev } = await stat(directory);
  if (uid === owner.uid && !(await hasForeignEntry(directory, owner))) return;
  await transferContent(directory, { owner, signal, dev, trustsHardLinks: areHardLinksProtected() }, 1);
  await chown(directory, owner.uid, keepsGroup ? -1 : owner.gid);
}

interface Transfer {
  readonly owner: Owner;
  readonly signal: AbortSignal;
  readonly dev: number;
  /**
   * Whether the kernel restricts hard links (fs.protected_hardlinks). If it does not, a task could have created a hard link to
   * any file on the same file system.
   */
  readonly trustsHardLinks: boolean;
}

async function transferContent(directory: string, transfer: Transfer, depth: number): Promise<void> {
  const { owner, signal, dev, trustsHardLinks } = transfer;
  for await (const path of entriesOf(directory)) {
    signal.throwIfAborted();
    const entry = await openEntry(path).catch(ignoreMissing);
    if (!entry) continue;
    try {
      const stats = await entry.stat();
      const isOwnFile = stats.isFile() && (stats.nlink === 1 || trustsHardLinks);
      if (stats.dev !== dev || !(isOwnFile || stats.isDirectory())) continue;
      if (stats.isDirectory() && depth < maxDepth) await transferContent(pathOf(entry), transfer, depth + 1);
      if (stats.uid !== owner.uid) await chown(pathOf(entry), owner.uid, owner.gid);
    } finally {
      await entry.close();
    }
  }
}

async function hasForeignEntry(directory: string, owner: Owner): Promise<boolean> {
  let sampled = 0;
  for await (const path of entriesOf(directory)) {
    const stats = await lstat(path).catch(ignoreMissing);
    if (stats && stats.uid !== owner.uid && (stats.isFile() || stats.isDirectory())) return true;
    if (++sampled === maxSampledEntries) break;
  }
  return false;
}

/** Paths are bytes, because file names need not be UTF-8. */
async function* entriesOf(directory: string): AsyncGenerator<Buffer> {
  for await (const { name } of await opendir(directory, { encoding: "latin1" }))
    yield Buffer.from(`${directory}/${name}`, "latin1");
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
  return undefined;
}

function areHardLinksProtected(): boolean {
  try {
    return readFileSync("/proc/sys/fs/protected_hardlinks", "utf8").trim() === "1";
  } catch {
    return false;
  }
}
