/**
 * The file system operations that the embedded store needs. Implemented by {@link nodeDisk} and by {@link SimDisk}, which is in
 * memory and can simulate crashes. Errors carry the system's error name in `code` ("ENOSPC", "ENOENT", "EIO").
 */
export interface Disk {
  /** Creates a directory and its parents. Succeeds if the directory already exists. */
  makeDir(path: string): Promise<void>;
  /** Names of the entries of a directory, in no particular order. */
  list(dir: string): Promise<readonly string[]>;
  /** Returns the whole file, or undefined if it does not exist. */
  readFile(path: string): Promise<Uint8Array | undefined>;
  /** Opens a file for writing at any position, and creates it if necessary. */
  open(path: string): Promise<DiskFile>;
  /** Renames atomically: readers see either the old file or the new one. Durable after `syncDir`. */
  rename(from: string, to: string): Promise<void>;
  /** Creates a hard link. `added` must not exist yet. Durable after `syncDir`. */
  link(existing: string, added: string): Promise<void>;
  /** Succeeds if the file does not exist. Durable after `syncDir`. */
  remove(path: string): Promise<void>;
  /** Makes creations, renames and removals in `dir` durable. */
  syncDir(dir: string): Promise<void>;
  /**
   * Locks a directory exclusively until `release` is called or the process exits.
   * @throws LockHeldError if a running process (including this one) holds the lock
   */
  lock(dir: string): Promise<DiskLock>;
}

export interface DiskFile {
  /** Writes all of `bytes` at `offset`. After an error, any part of them may have been written. */
  write(bytes: Uint8Array, offset: number): Promise<void>;
  /** Resolves when everything written so far is durable (fdatasync). */
  sync(): Promise<void>;
  truncate(size: number): Promise<void>;
  close(): Promise<void>;
}

export interface DiskLock {
  release(): Promise<void>;
}

export class LockHeldError extends Error {
  override readonly name = "LockHeldError";
  readonly path: string;
  readonly pid: number;

  constructor(path: string, pid: number) {
    super(`${path} is locked by process ${pid}`);
    this.path = path;
    this.pid = pid;
  }
}

export function errorCode(error: unknown): string | undefined {
  const code = (error as { code?: unknown } | undefined)?.code;
  return typeof code === "string" ? code : undefined;
}
