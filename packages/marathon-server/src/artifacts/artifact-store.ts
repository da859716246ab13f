/**
 * The artifact store holds files that users upload for their apps. It reads and writes only inside the `--artifact_store`
 * directory.
 */
import { randomUUID } from "node:crypto";
import { constants } from "node:fs";
import { type FileHandle, lstat, mkdir, open, readdir, realpath, rename, rm, rmdir, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";

/** The maximum size of an artifact. Larger files belong on a file server. */
export const maxArtifactBytes = 2 ** 30;
/** Disk space that uploads must leave free, because Marathon may keep its state on the same disk. */
const reserveBytes = 2 ** 30;
/** Free space is checked each time this many bytes have been written. */
const spaceCheckBytes = 2 ** 26;

/** An unfinished upload is considered abandoned after this time. */
const abandonedMs = 3_600_000;

/**
 * The file name prefix of uploads in progress. It cannot collide with an artifact, because artifact names cannot start with a
 * dot.
 */
const uploadPrefix = ".upload-";

export class ArtifactProblem extends Error {
  readonly status: 400 | 409 | 413 | 507;

  constructor(status: ArtifactProblem["status"], message: string) {
    super(message);
    this.status = status;
  }
}

export function tooLarge(): ArtifactProblem {
  return new ArtifactProblem(413, `An artifact must not be larger than ${maxArtifactBytes} bytes`);
}

/**
 * Returns why an artifact path is invalid, or undefined if it is valid.
 * @param path relative to the store
 */
export function pathProblem(path: string): string | undefined {
  const names = path.split("/");
  const isFine = names.every((name) => name !== "" && !name.startsWith(".") && Buffer.byteLength(name) <= 255);
  // Control characters would end up in logs and headers.
  if (isFine && path.length <= 1024 && !/\p{Cc}/u.test(path)) return undefined;
  return "An artifact path must have at most 1024 characters, and its segments must not be empty or start with a dot";
}

export class ArtifactStore {
  readonly #directory: string;

  /** @param directory created on the first upload */
  constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Saves an artifact atomically.
   * @returns whether it is new
   * @throws ArtifactProblem
   */
  async save(path: string, content: AsyncIterable<Uint8Array>): Promise<boolean> {
    const target = join(this.#directory, path);
    await mkdir(this.#directory, { recursive: true, mode: 0o750 });
    await this.#clear();
    const draft = join(this.#directory, `${uploadPrefix}${randomUUID()}`);
    const file = await open(draft, "wx", 0o640);
    try {
      try {
        await this.#write(file, content);
      } finally {
        await file.close();
      }
      await makeInside(this.#directory, dirname(target));
      const before = await lstat(target).catch(() => undefined);
      if (before?.isDirectory()) throw new ArtifactProblem(409, `${path} is a directory that contains other artifacts`);
      await rename(draft, target);
      return before === undefined;
    } finally {
      await rm(draft, { force: true });
    }
  }

  /** @returns the open file, which the caller must close, or undefined if the artifact does not exist */
  async open(path: string): Promise<{ readonly handle: FileHandle; readonly size: number } | undefined> {
    const target = await this.#find(path);
    const handle =
      target === undefined ? undefined : await open(target, constants.O_RDONLY | constants.O_NOFOLLOW).catch(() => undefined);
    return handle && { handle, size: (await handle.stat()).size };
  }

  /** @returns whether the artifact existed */
  async remove(path: string): Promise<boolean> {
    const target = await this.#find(path);
    if (target === undefined) return false;
    await rm(target, { force: true });
    // Remove parent directories that are now empty.
    for (let names = path.split("/").slice(0, -1); names.length > 0; names = names.slice(0, -1))
      if (
        !(await rmdir(join(this.#directory, ...names)).then(
          () => true,
          () => false,
        ))
      )
        break;
    return true;
  }

  /**
   * Removes unfinished uploads that an earlier Marathon process left behind. Recent uploads are kept, because they may belong to
   * another running instance.
   */
  async #clear(): Promise<void> {
    for (const name of await readdir(this.#directory)) {
      const path = join(this.#directory, name);
      if (!name.startsWith(uploadPrefix)) continue;
      const { mtimeMs = Infinity } = (await lstat(path).catch(() => undefined)) ?? {};
      if (Date.now() - mtimeMs > abandonedMs) await rm(path, { force: true });
    }
  }

  /** Returns the absolute path of an artifact if it is a regular file and its path contains no symlink. */
  async #find(path: string): Promise<string | undefined> {
    const root = await realpath(this.#directory).catch(() => undefined);
    if (root === undefined) return undefined;
    const target = join(root, path);
    const isFile = await lstat(target).then(
      (stat) => stat.isFile(),
      () => false,
    );
    return isFile && (await realpath(target)) === target ? target : undefined;
  }

  async #write(file: FileHandle, content: AsyncIterable<Uint8Array>): Promise<void> {
    let bytes = 0;
    let checkedAtBytes = -spaceCheckBytes;
    for await (const chunk of content) {
      bytes += chunk.length;
      if (bytes > maxArtifactBytes) throw tooLarge();
      if (bytes - checkedAtBytes >= spaceCheckBytes) {
        const { bavail, bsize } = await statfs(this.#directory);
        if (bavail * bsize < reserveBytes) throw new ArtifactProblem(507, "The disk of --artifact_store is nearly full");
        checkedAtBytes = bytes;
      }
      await file.write(chunk);
    }
    await file.sync();
  }
}

/**
 * Creates a directory inside the store.
 * @throws ArtifactProblem if a file is in the way, or a symlink leads outside
 */
async function makeInside(directory: string, inner: string): Promise<void> {
  try {
    await mkdir(inner, { recursive: true, mode: 0o750 });
  } catch {
    throw new ArtifactProblem(409, "Cannot store the artifact: a parent of its path is an artifact, not a directory");
  }
  const root = await realpath(directory);
  if (`${await realpath(inner)}/`.startsWith(`${root}/`)) return;
  throw new ArtifactProblem(409, "The path points outside the artifact store");
}
