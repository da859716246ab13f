/** The folder of `--artifact_store`: files that people upload for their apps. Nothing outside of it is read or written. */
import { randomUUID } from "node:crypto";
import { constants } from "node:fs";
import { type FileHandle, lstat, mkdir, open, readdir, realpath, rename, rm, rmdir, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";

/** Above that people have a file server. */
export const mostArtifactBytes = 2 ** 30;
/** What uploads leave free of the disk, on which Marathon may keep its state. */
const reserveBytes = 2 ** 30;
/** Between two looks at the disk. */
const lookBytes = 2 ** 26;

/** After which time nobody writes to an unfinished file any more. */
const abandonedMs = 3_600_000;

/** Files under way have names that no artifact can have. */
const unfinished = ".upload-";

export class ArtifactProblem extends Error {
  readonly status: 400 | 409 | 413 | 507;

  constructor(status: ArtifactProblem["status"], message: string) {
    super(message);
    this.status = status;
  }
}

export function tooLarge(): ArtifactProblem {
  return new ArtifactProblem(413, `An artifact must not be larger than ${mostArtifactBytes} bytes`);
}

/** Why a path can't be that of an artifact; undefined: it can. @param path relative to the store */
export function pathProblem(path: string): string | undefined {
  const names = path.split("/");
  const isFine = names.every((name) => name !== "" && !name.startsWith(".") && Buffer.byteLength(name) <= 255);
  // Control characters would be in the log, and in headers.
  if (isFine && path.length <= 1024 && !/\p{Cc}/u.test(path)) return undefined;
  return "An artifact path must have at most 1024 characters, and its segments must not be empty or start with a dot";
}

export class ArtifactStore {
  readonly #folder: string;

  /** @param folder made with the first upload */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Whole, or not at all. @returns whether it is new @throws ArtifactProblem */
  async save(path: string, content: AsyncIterable<Uint8Array>): Promise<boolean> {
    const target = join(this.#folder, path);
    await mkdir(this.#folder, { recursive: true, mode: 0o750 });
    await this.#clear();
    const draft = join(this.#folder, `${unfinished}${randomUUID()}`);
    const file = await open(draft, "wx", 0o640);
    try {
      try {
        await this.#write(file, content);
      } finally {
        await file.close();
      }
      await makeInside(this.#folder, dirname(target));
      const before = await lstat(target).catch(() => undefined);
      if (before?.isDirectory()) throw new ArtifactProblem(409, `${path} is a directory that contains other artifacts`);
      await rename(draft, target);
      return before === undefined;
    } finally {
      await rm(draft, { force: true });
    }
  }

  /** @returns undefined when there is none. Whoever gets it closes it */
  async open(path: string): Promise<{ readonly handle: FileHandle; readonly size: number } | undefined> {
    const target = await this.#find(path);
    const handle =
      target === undefined ? undefined : await open(target, constants.O_RDONLY | constants.O_NOFOLLOW).catch(() => undefined);
    return handle && { handle, size: (await handle.stat()).size };
  }

  /** @returns whether it was there */
  async remove(path: string): Promise<boolean> {
    const target = await this.#find(path);
    if (target === undefined) return false;
    await rm(target, { force: true });
    // Folders come and go with what is in them.
    for (let names = path.split("/").slice(0, -1); names.length > 0; names = names.slice(0, -1))
      if (
        !(await rmdir(join(this.#folder, ...names)).then(
          () => true,
          () => false,
        ))
      )
        break;
    return true;
  }

  /** Removes what a Marathon was about to write when it ended. Another one may be busy with younger files. */
  async #clear(): Promise<void> {
    for (const name of await readdir(this.#folder)) {
      const path = join(this.#folder, name);
      if (!name.startsWith(unfinished)) continue;
      const { mtimeMs = Infinity } = (await lstat(path).catch(() => undefined)) ?? {};
      if (Date.now() - mtimeMs > abandonedMs) await rm(path, { force: true });
    }
  }

  /** The place of a plain file, to which no link has led. */
  async #find(path: string): Promise<string | undefined> {
    const root = await realpath(this.#folder).catch(() => undefined);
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
    let lookedAt = -lookBytes;
    for await (const chunk of content) {
      bytes += chunk.length;
      if (bytes > mostArtifactBytes) throw tooLarge();
      if (bytes - lookedAt >= lookBytes) {
        const { bavail, bsize } = await statfs(this.#folder);
        if (bavail * bsize < reserveBytes) throw new ArtifactProblem(507, "The disk of --artifact_store is nearly full");
        lookedAt = bytes;
      }
      await file.write(chunk);
    }
    await file.sync();
  }
}

/** @throws ArtifactProblem where something else is in the way, or a link leads out */
async function makeInside(folder: string, inner: string): Promise<void> {
  try {
    await mkdir(inner, { recursive: true, mode: 0o750 });
  } catch {
    throw new ArtifactProblem(409, "A parent of this path is an artifact, not a directory");
  }
  const root = await realpath(folder);
  if (`${await realpath(inner)}/`.startsWith(`${root}/`)) return;
  throw new ArtifactProblem(409, "The path points outside the artifact store");
}
