/**
 * Works on directories that tasks can write to. A task can replace any entry there with a symbolic link at any time, so the agent opens
 * each entry once, without following links, and then addresses it through its file descriptor.
 */
import { constants } from "node:fs";
import { chmod, chown, type FileHandle, mkdir, open, opendir } from "node:fs/promises";

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/**
 * Linux's O_PATH flag, which Node does not export. Opening a file with this flag needs no read permission, and has no side
 * effects on a FIFO or a device.
 */
const pathOnly = 0o10000000;

/** Opens an entry of any type. For a symlink, opens the link itself. */
export function openEntry(path: string | Buffer): Promise<FileHandle> {
  return open(path, pathOnly | constants.O_NOFOLLOW);
}

/** Returns a path that refers to the open entry, even if it has been renamed or replaced. */
export function pathOf({ fd }: FileHandle): string {
  return `/proc/self/fd/${fd}`;
}

/**
 * Calls `use` with a stable path of the directory.
 * @throws if `path` is missing, or is a link or a file
 */
export async function withDirectory<T>(path: string, use: (stablePath: string) => T | Promise<T>): Promise<T> {
  const directory = await open(path, pathOnly | constants.O_NOFOLLOW | constants.O_DIRECTORY);
  try {
    return await use(pathOf(directory));
  } finally {
    await directory.close();
  }
}

/**
 * Creates the missing directories of `names` below `base`, with this owner and mode. Existing directories are not changed.
 * @param use is called with a stable path of the last directory
 * @throws if a link or a file is in the way
 */
export async function makeBelow(
  base: string,
  names: readonly string[],
  owner: Owner | undefined,
  mode: number,
  use?: (directory: string) => Promise<void>,
): Promise<void> {
  const [name, ...rest] = names;
  if (name === undefined) return use?.(base);
  const isNew = await mkdir(`${base}/${name}`, mode).then(
    () => true,
    () => false, // Ignore the error. If the directory does not already exist, `withDirectory` below reports the problem.
  );
  await withDirectory(`${base}/${name}`, async (directory) => {
    if (isNew && owner) await chown(directory, owner.uid, owner.gid);
    if (isNew) await chmod(directory, mode); // Set the mode again, because mkdir applied the umask to it.
    await makeBelow(directory, rest, owner, mode, use);
  });
}

/** Returns false if the path below a directory is missing, or is an empty directory. A link counts as a file. */
export async function hasFilesAt(directory: string, [name, ...rest]: readonly string[]): Promise<boolean> {
  if (name === undefined) {
    await using entries = await opendir(directory);
    return (await entries.read()) !== null;
  }
  try {
    return await withDirectory(`${directory}/${name}`, (stablePath) => hasFilesAt(stablePath, rest));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return code === "ENOTDIR";
    throw error;
  }
}
