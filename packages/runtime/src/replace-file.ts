/** Replaces a file atomically: readers see the old content or the new content, and a failure leaves the old file unchanged. */
import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";

type Chunk = string | Uint8Array;

export interface ReplaceOptions<Prepared = void | Promise<void>> {
  /**
   * The state of the file after a power cut:
   * - `none`: it may be empty or incomplete.
   * - `content`: it is complete, but may be the old version.
   * - `full`: it is the new version.
   */
  readonly durability: "none" | "content" | "full";
  /** The permissions, before the umask is applied. Default: 0o666. */
  readonly mode?: number;
  /**
   * The temporary file, in the same directory. The default is `PATH.new`, so that the next write reuses a file that a crash has left.
   * Concurrent writers need different names.
   */
  readonly draft?: string;
  /** Fails if the draft exists, and so never follows a symbolic link that another user has put there. */
  readonly isExclusive?: boolean;
  /** Runs while the draft is still empty, for example to set its owner. Unlike the path, the descriptor cannot be redirected. */
  readonly prepare?: (draft: string, descriptor: number) => Prepared;
}

/** Windows cannot synchronize a directory. */
const canSyncDirectories = process.platform !== "win32";

/** A symbolic link at `path` is replaced, not followed. @throws the file system error */
export async function replaceFile(
  path: string,
  content: Chunk | Iterable<Chunk> | AsyncIterable<Chunk>,
  { durability, mode, draft = `${path}.new`, isExclusive, prepare }: ReplaceOptions,
): Promise<void> {
  const file = await open(draft, isExclusive ? "wx" : "w", mode);
  try {
    try {
      await prepare?.(draft, file.fd);
      await file.writeFile(content as Chunk); // Its declaration omits iterables, which Node.js accepts.
      if (durability !== "none") await file.sync();
    } finally {
      await file.close();
    }
    await rename(draft, path);
  } catch (error) {
    await rm(draft).catch(() => {}); // The first error is the one to report.
    throw error;
  }
  if (durability === "full") await syncDirectory(dirname(path));
}

/** The blocking form of {@link replaceFile}. */
export function replaceFileSync(
  path: string,
  content: Chunk | Iterable<Chunk>,
  { durability, mode, draft = `${path}.new`, isExclusive, prepare }: ReplaceOptions<void>,
): void {
  const file = openSync(draft, isExclusive ? "wx" : "w", mode);
  try {
    closeAfter(file, () => {
      prepare?.(draft, file);
      for (const chunk of typeof content === "string" || content instanceof Uint8Array ? [content] : content)
        writeFileSync(file, chunk);
      if (durability !== "none") fsyncSync(file);
    });
    renameSync(draft, path);
  } catch (error) {
    try {
      rmSync(draft);
    } catch {
      // The first error is the one to report.
    }
    throw error;
  }
  if (durability === "full" && canSyncDirectories) closeAfter(openSync(dirname(path), "r"), fsyncSync);
}

/** Makes the creation, renaming and removal of a directory's entries durable. */
export async function syncDirectory(path: string): Promise<void> {
  if (!canSyncDirectories) return;
  const directory = await open(path, "r");
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

function closeAfter(file: number, use: (file: number) => void): void {
  try {
    use(file);
  } finally {
    closeSync(file);
  }
}
