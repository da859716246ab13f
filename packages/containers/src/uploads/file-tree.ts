/** Reads and writes uploaded files in a directory that tasks may change at the same time. No link is ever followed. */
import { createHash } from "node:crypto";
import { createReadStream, type Stats } from "node:fs";
import { chmod, chown, lchown, lstat, mkdir, open, opendir, readlink, rename, rm, stat, symlink, unlink } from "node:fs/promises";
import { posix } from "node:path";
import { maxUploadEntries, readUploadIndex, type UploadEntry, type UploadIndex } from "@mesolite/base";
import { openEntry, pathOf, withDirectory } from "../sandbox/directory-handle.ts";

/** An entry is prepared under this name, and then renamed. */
export const temporaryName = ".mesolite-new";

export function readIndex(file: string): Promise<UploadIndex> {
  return readUploadIndex(createReadStream(file, "latin1"));
}

/** Calls `use` with a stable path of an entry's directory, followed by its name. @throws if a parent is not a directory */
export function atEntry<T>(root: string, path: string, use: (stablePath: string) => Promise<T>): Promise<T> {
  const slash = path.indexOf("/");
  if (slash < 0) return use(`${root}/${path || "."}`);
  return withDirectory(`${root}/${path.slice(0, slash)}`, (directory) => atEntry(directory, path.slice(slash + 1), use));
}

export function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT" && error.code !== "ENOTDIR") throw error;
  return undefined;
}

export function statOf(root: string, path: string): Promise<Stats | undefined> {
  return atEntry(root, path, (at) => lstat(at)).catch(ignoreMissing);
}

async function withEntry<T>(path: string, use: (stablePath: string, stats: Stats) => Promise<T>): Promise<T> {
  const handle = await openEntry(path);
  try {
    return await use(pathOf(handle), await handle.stat());
  } finally {
    await handle.close();
  }
}

/** Calls `use` with a stable path of a regular file. Returns false if there is none. */
export async function withRegularFile(root: string, path: string, use: (stablePath: string) => Promise<void>): Promise<boolean> {
  if (!(await statOf(root, path).catch(() => undefined))?.isFile()) return false;
  return atEntry(root, path, (at) => withEntry(at, async (file, stats) => stats.isFile() && use(file).then(() => true)));
}

/**
 * Whether the directory has the entry, with any owner and mode.
 * @param verifiedAtMs a file that has not been touched since then is not read
 */
export async function hasEntry(root: string, entry: UploadEntry, verifiedAtMs = 0): Promise<boolean> {
  const compare = (path: string): Promise<boolean> =>
    withEntry(path, async (opened, stats) => {
      if (entry.type === "directory") return stats.isDirectory();
      if (entry.type === "link") return stats.isSymbolicLink() && (await readlink(path)) === entry.target;
      if (!stats.isFile() || stats.size !== entry.size) return false;
      if (stats.ctimeMs < verifiedAtMs) return true;
      const hash = createHash("sha256");
      for await (const chunk of createReadStream(opened, { end: stats.size })) hash.update(chunk as Buffer);
      return hash.digest("hex") === entry.sha256;
    });
  return (await atEntry(root, entry.path, compare).catch(ignoreMissing)) ?? false;
}

/** Returns the first path below `path` that `isWanted` accepts, or at which the search becomes too large or is denied. */
export function findEntry(
  root: string,
  path: string,
  isWanted: (entry: Pick<UploadEntry, "path" | "type">) => boolean,
): Promise<string | undefined> {
  let count = 0;
  const search = (at: string, prefix: string): Promise<string | undefined> =>
    withDirectory(at, async (directory) => {
      for await (const one of await opendir(directory)) {
        const entry = { path: posix.join(prefix, one.name), type: one.isDirectory() ? "directory" : "file" } as const;
        if (isWanted(entry) || ++count > maxUploadEntries || entry.path.length > 512) return entry.path;
        const found = one.isDirectory() ? await search(`${directory}/${one.name}`, entry.path) : undefined;
        if (found !== undefined) return found;
      }
      return undefined;
    }).catch(() => prefix || ".");
  return atEntry(root, path, (at) => search(at, path));
}

/** An entry with the place of its content. */
export interface ArchivedEntry extends UploadEntry {
  readonly archive: string;
  readonly offset: number;
}

export function* archivedEntries(archive: string, { entries, offset }: UploadIndex): Generator<ArchivedEntry> {
  for (const entry of entries.values()) {
    yield { ...entry, archive, offset };
    offset += entry.size ?? 0;
  }
}

interface WriteOptions {
  readonly isDurable?: boolean;
  /** Keeps the inode of an existing file. A container that mounts the file itself would otherwise write to a deleted one. */
  readonly isInPlace?: boolean;
}

/** An entry without an owner gets that of the entry which it replaces, or else that of its directory. */
export function writeEntry(root: string, entry: ArchivedEntry, { isDurable, isInPlace }: WriteOptions = {}): Promise<void> {
  return atEntry(root, entry.path, async (path) => {
    const existing = await lstat(path).catch(ignoreMissing);
    const inherited = existing ?? (await stat(posix.dirname(path)));
    const [uid, gid] = process.getuid?.() === 0 ? [entry.uid ?? inherited.uid, entry.gid ?? inherited.gid] : [-1, -1];
    const write = async (file: string, flags: string): Promise<true> => {
      const handle = await open(file, flags, 0o600);
      try {
        for await (const chunk of contentOf(entry)) await handle.writeFile(chunk);
        await handle.chown(uid, gid);
        await handle.chmod(entry.mode);
        if (isDurable) await handle.sync();
        return true;
      } finally {
        await handle.close();
      }
    };
    if (entry.type === "directory") {
      if (existing && !existing.isDirectory()) await unlink(path);
      if (!existing?.isDirectory()) await mkdir(path, 0o700);
      // An agent without root privileges must be able to fill and remove the directory.
      return withDirectory(path, (directory) => chown(directory, uid, gid).then(() => chmod(directory, entry.mode | 0o700)));
    }
    if (isInPlace && existing && entry.type === "file") {
      // A running program cannot be overwritten.
      if (await withEntry(path, async (file, stats) => stats.isFile() && write(file, "w")).catch(() => false)) return;
    }
    const temporary = `${posix.dirname(path)}/${temporaryName}`;
    await unlink(temporary).catch(ignoreMissing);
    if (entry.type === "file")
      await write(temporary, "wx").catch((error: unknown) => rm(temporary, { force: true }).then(() => Promise.reject(error)));
    else await symlink(entry.target ?? "", temporary).then(() => lchown(temporary, uid, gid));
    await rename(temporary, path);
  });
}

async function* contentOf({ archive, offset, size = 0, sha256, path }: ArchivedEntry): AsyncGenerator<Buffer> {
  const hash = createHash("sha256");
  for await (const chunk of size === 0 ? [] : createReadStream(archive, { start: offset, end: offset + size - 1 })) {
    hash.update(chunk as Buffer);
    yield chunk as Buffer;
  }
  if (hash.digest("hex") !== sha256) throw new Error(`the content of ${path} in the archive is damaged`);
}

/** Gives the entries that belong to root to another user. The first entry changes last, and so shows that all have changed. */
export async function giveEntries(root: string, paths: readonly string[], uid: number): Promise<void> {
  for (const path of paths.toReversed())
    await atEntry(root, path, async (at) => ((await lstat(at)).uid === 0 ? lchown(at, uid, -1) : undefined)).catch(ignoreMissing);
}
