/**
 * File operations of the log writer. The writer may run as root while the sandbox belongs to the task. It therefore works relative
 * to an open descriptor of the sandbox, never follows symlinks, and writes only to regular files with a single hard link.
 */
import { closeSync, constants, fchownSync, fstatSync, lstatSync, openSync, type Stats, unlinkSync } from "node:fs";
import type { LogTarget } from "./writer-protocol.ts";

const { O_APPEND, O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_NONBLOCK, O_RDONLY, O_RDWR } = constants;

/** Calls `work` with a path of the sandbox that the task cannot redirect. */
export function inSandbox<T>({ sandboxDir, sandboxInode }: LogTarget, work: (directory: string) => T): T {
  const fd = openSync(sandboxDir, O_RDONLY | O_DIRECTORY);
  try {
    if (fstatSync(fd).ino !== sandboxInode) throw new Error("the sandbox directory was replaced");
    return work(`/proc/self/fd/${fd}`);
  } finally {
    closeSync(fd);
  }
}

/** Replaces the entry at `path` with an empty file, and opens that file for appending. */
export function createFile(path: string, { owner }: LogTarget): number {
  removeIfPresent(path);
  const fd = openSync(path, O_RDWR | O_APPEND | O_CREAT | O_EXCL, 0o644);
  try {
    if (owner) fchownSync(fd, owner.uid, owner.gid);
    return fd;
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}

/** Returns undefined unless the path is a regular file with a single hard link. Opening a device could have side effects. */
export function openRegular(path: string, flags: number): number | undefined {
  const isRegular = (stats: Stats | undefined): boolean => stats?.isFile() === true && stats.nlink === 1;
  if (!isRegular(lstatSync(path, { throwIfNoEntry: false }))) return undefined;
  const fd = openSync(path, flags | O_NOFOLLOW | O_NONBLOCK);
  if (isRegular(fstatSync(fd))) return fd;
  closeSync(fd);
  return undefined;
}

export function removeIfPresent(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false })) unlinkSync(path);
}
