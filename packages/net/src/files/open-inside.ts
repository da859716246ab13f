import { constants } from "node:fs";
import { type FileHandle, open, readlink, realpath, stat } from "node:fs/promises";
import { isAbsolute, join, sep } from "node:path";

export interface OpenedFile {
  /** The path with all links resolved. It has one character per byte, because names need not be UTF-8. */
  readonly realPath: string;
  /** The resolved root of the tree that the file must stay inside, in the same encoding. */
  readonly root: string;
  /** The resolved roots of other trees that links may point into, in the same encoding. */
  readonly linked?: readonly string[];
  readonly isDirectory: boolean;
  readonly inode: number;
  readonly size: number;
  readonly mtimeMs: number;
  readonly handle: FileHandle;
}

/**
 * Opens a file or directory below `root`. Both paths have one character per byte.
 * @returns undefined if the path does not exist, resolves outside `root`, or is a special file (opening a pipe or device can have
 * side effects)
 */
export async function openInside(root: string, rest: string): Promise<OpenedFile | undefined> {
  if (isAbsolute(rest)) return undefined;
  let handle: FileHandle | undefined;
  try {
    const realRoot = await resolvePath(root);
    const path = await resolvePath(join(realRoot, rest));
    if (!isInside(realRoot, path)) return undefined;
    const before = await stat(asBuffer(path));
    if (!before.isFile() && !before.isDirectory()) return undefined;
    handle = await open(asBuffer(path), constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
    // A task may have replaced a directory with a link since the check above, so check what was actually opened.
    const opened = await openedPath(handle, path);
    const now = await handle.stat();
    if (!isInside(realRoot, opened) || (!now.isFile() && !now.isDirectory())) throw new Error("outside");
    const { ino: inode, size, mtimeMs } = now;
    return { realPath: opened, root: realRoot, isDirectory: now.isDirectory(), inode, size, mtimeMs, handle };
  } catch {
    await handle?.close();
    return undefined;
  }
}

export function resolvePath(path: string): Promise<string> {
  return realpath(asBuffer(path), "latin1");
}

export function asBuffer(path: string): Buffer {
  return Buffer.from(path, "latin1");
}

/**
 * Returns the real path of an open file. Linux reports it in /proc. On other systems, the path is resolved again, which leaves a
 * small race window.
 */
async function openedPath(handle: FileHandle, path: string): Promise<string> {
  return readlink(`/proc/self/fd/${handle.fd}`, "latin1").catch(() => resolvePath(path));
}

export function isInside(root: string, path: string): boolean {
  return path === root || path.startsWith(root.endsWith(sep) ? root : root + sep);
}
