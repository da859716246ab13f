import { lstatSync, type Stats } from "node:fs";
import { getSystemErrorMap } from "node:util";
import { bytesOf } from "./tar.ts";

/** A file or directory that is being copied. All operations on it block, so they belong in the CLI or in a helper process. */
export interface FileNode {
  /** A byte string that names the node until it is closed. */
  readonly path: string;
  readonly stats: Stats;
  /** Set for the files of the kernel, as in /proc, which are never copied. */
  readonly isVirtual?: boolean;
  /** Never follows a link. @throws if there is no such entry */
  child(name: string): FileNode;
  /** A mounted file cannot be replaced, only overwritten. */
  isMountPoint?(): boolean;
  /** Called before the file or directory is written to. */
  beforeWrite?(bytes: number): void;
  close(): void;
}

/** Each level holds a file descriptor. */
export const maxDepth = 256;

/** For a directory tree that no other user changes during the copy. */
export function localNode(path: string): FileNode {
  return { path, stats: lstatSync(bytesOf(path)), child: (name) => localNode(`${path}/${name}`), close: () => {} };
}

export function existingChild(directory: FileNode, name: string): FileNode | undefined {
  try {
    return directory.child(name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** Describes an error without the path of the system call, which may be an internal one. */
export function fileErrorText(error: unknown): string {
  const { errno = 0, message } = error as NodeJS.ErrnoException;
  return getSystemErrorMap().get(errno)?.[1] ?? message;
}
