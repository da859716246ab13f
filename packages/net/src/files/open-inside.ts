import { constants } from "node:fs";
import { type FileHandle, open, readlink, realpath, stat } from "node:fs/promises";
import { isAbsolute, join, sep } from "node:path";

export interface OpenedFile {
  /** Its true place, all links resolved; a character a byte, as names need not be UTF-8. */
  readonly realPath: string;
  /** The tree that it must not leave, all links resolved; likewise. */
  readonly root: string;
  /** Other trees into which links in it may lead, likewise. */
  readonly linked?: readonly string[];
  readonly isDirectory: boolean;
  readonly inode: number;
  readonly size: number;
  readonly mtimeMs: number;
  readonly handle: FileHandle;
}

/**
 * Opens a file or directory below `root`. Both paths have a character a byte.
 * @returns undefined when it does not exist, leads outside, or is something else: opening a pipe or a device can have effects
 */
export async function openInside(root: string, rest: string): Promise<OpenedFile | undefined> {
  if (isAbsolute(rest)) return undefined;
  let handle: FileHandle | undefined;
  try {
    const trueRoot = await truePath(root);
    const path = await truePath(join(trueRoot, rest));
    if (!isInside(trueRoot, path)) return undefined;
    const before = await stat(asBuffer(path));
    if (!before.isFile() && !before.isDirectory()) return undefined;
    handle = await open(asBuffer(path), constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
    // A task may have swapped a directory for a link since we looked: what counts is what was opened.
    const opened = await openedPath(handle, path);
    const now = await handle.stat();
    if (!isInside(trueRoot, opened) || (!now.isFile() && !now.isDirectory())) throw new Error("outside");
    const { ino: inode, size, mtimeMs } = now;
    return { realPath: opened, root: trueRoot, isDirectory: now.isDirectory(), inode, size, mtimeMs, handle };
  } catch {
    await handle?.close();
    return undefined;
  }
}

export function truePath(path: string): Promise<string> {
  return realpath(asBuffer(path), "latin1");
}

export function asBuffer(path: string): Buffer {
  return Buffer.from(path, "latin1");
}

/** Linux tells what a descriptor points at; elsewhere the path is resolved again, which leaves a tiny race. */
async function openedPath(handle: FileHandle, path: string): Promise<string> {
  return readlink(`/proc/self/fd/${handle.fd}`, "latin1").catch(() => truePath(path));
}

export function isInside(root: string, path: string): boolean {
  return path === root || path.startsWith(root.endsWith(sep) ? root : root + sep);
}
