import type { Stats } from "node:fs";
import { lstat, stat } from "node:fs/promises";
import { HttpError } from "../http/http-app.ts";
import { textOfBytes } from "./byte-names.ts";
import { directoryNames, namesWith } from "./directory-names.ts";
import { asBuffer, isInside, openInside, type OpenedFile, resolvePath } from "./open-inside.ts";
import { SharedWork } from "./shared-work.ts";
import { systemNames } from "./system-names.ts";

export interface DirectoryEntry {
  /** Encoded with `textOfBytes`. */
  readonly name: string;
  readonly nlink: number;
  readonly size: number;
  /** Seconds since the epoch. */
  readonly mtime: number;
  /** The file type and permissions, as returned by stat. */
  readonly mode: number;
  readonly uid: string;
  readonly gid: string;
}

export interface Page {
  readonly offset: number;
  readonly limit: number;
  /** A case-insensitive substring filter on names. An empty string matches all. */
  readonly contains: string;
}

export interface DirectoryListing {
  /** The number of names in the directory that match the filter. */
  readonly total: number;
  readonly entries: readonly DirectoryEntry[];
  /** Set if the requested path is a file, which is then the only entry. */
  readonly isFile?: true;
}

export interface ListingLimits {
  /**
   * The maximum number of names to read from a directory. That many names take about 60 MB of memory. Further names are neither
   * listed nor counted.
   */
  readonly names: number;
  /** The maximum number of entries in an unpaged listing. Further entries are only available through pages. */
  readonly whole: number;
  /** The maximum page size. Larger requests are clamped to it. */
  readonly page: number;
  /**
   * The maximum total number of entries in all unpaged listings that are being sent at one time. That many entries take about 150
   * MB of memory. Further large listings are rejected with 503.
   */
  readonly sent: number;
}

export const listingLimits: ListingLimits = { names: 1_000_000, whole: 100_000, page: 10_000, sent: 500_000 };

/** An unpaged listing with at most this many entries is never rejected. */
const shortListing = 1_000;
/** The number of concurrent stat calls: enough to keep the file system thread pool busy without starving other work. */
const statConcurrency = 8;
/** How long the names in an unchanged directory are cached, so that the request for the next page can reuse them. */
const cacheTtlMs = 10_000;
/** The maximum number of directories whose names are cached. */
const maxCachedDirectories = 4;
/**
 * The assumed resolution of file system timestamps. A directory that was modified within this time can change again without
 * getting a new mtime, so its names are not cached.
 */
const mtimeResolutionMs = 100;

/** Lists directories efficiently, even one with 100,000 files that a client polls every second. */
export class DirectoryListings {
  readonly #limits: ListingLimits;
  readonly #names = new SharedWork<readonly string[]>();
  readonly #entries = new SharedWork<readonly DirectoryEntry[]>();
  readonly #cache = new Map<
    string,
    { readonly stamp: string; readonly names: readonly string[]; readonly timer: NodeJS.Timeout }
  >();
  readonly #owners = systemNames();
  #sentEntries = 0;

  constructor(limits: ListingLimits = listingLimits) {
    this.#limits = limits;
  }

  /**
   * Lists one page of a directory, sorted bytewise by name. For a symbolic link, the entry describes the link's target. If the
   * target is missing or outside the attached tree, the entry describes the link itself. Without `page`, the whole directory is
   * listed, and links with a missing or outside target are omitted.
   * @param signal aborted when the response has been sent or the client has disconnected
   */
  async list(directory: OpenedFile, page: Page | undefined, signal: AbortSignal): Promise<DirectoryListing> {
    const stamp = `${directory.mtimeMs}`;
    const { offset, limit, contains } = page ?? { offset: 0, limit: this.#limits.whole, contains: "" };
    const names = await namesWith(contains, await this.#namesOf(directory, stamp, signal), signal);
    const wanted = names.slice(offset, offset + Math.min(limit, page ? this.#limits.page : limit));
    if (!page) this.#reserve(wanted.length, signal);
    const key = `${page ? JSON.stringify(page) : "whole"} ${directory.realPath}`;
    const entries = await this.#entries.join(key, stamp, signal, (stop) =>
      withDirectory(directory, (path) =>
        this.#statAll(path, [directory.root, ...(directory.linked ?? [])], wanted, page !== undefined, stop),
      ),
    );
    return { total: names.length, entries };
  }

  /** Returns a listing whose only entry is the file, as `ls FILE` does. */
  async listFile(file: OpenedFile, name: string): Promise<DirectoryListing> {
    return { total: 1, entries: [{ name, ...this.#describe(await file.handle.stat()) }], isFile: true };
  }

  async #namesOf(directory: OpenedFile, stamp: string, signal: AbortSignal): Promise<readonly string[]> {
    const { realPath } = directory;
    const cached = this.#cache.get(realPath);
    if (cached?.stamp === stamp) return cached.names;
    return this.#names.join(realPath, stamp, signal, async (stop) => {
      const isCacheable = Date.now() - directory.mtimeMs > mtimeResolutionMs;
      const names = await withDirectory(directory, (path) => directoryNames(path, this.#limits.names, stop));
      if (isCacheable) this.#addToCache(realPath, stamp, names);
      return names;
    });
  }

  #addToCache(path: string, stamp: string, names: readonly string[]): void {
    const forget = (key: string): void => {
      clearTimeout(this.#cache.get(key)?.timer);
      this.#cache.delete(key);
    };
    forget(path);
    const [oldest] = this.#cache.keys();
    if (oldest !== undefined && this.#cache.size >= maxCachedDirectories) forget(oldest);
    this.#cache.set(path, { stamp, names, timer: setTimeout(() => forget(path), cacheTtlMs).unref() });
  }

  /** Counts an unpaged listing against the limit until it has been sent, so that slow clients cannot exhaust memory. */
  #reserve(entries: number, signal: AbortSignal): void {
    // The "abort" event releases the reserved entries. If the signal is already aborted, that event will never fire.
    signal.throwIfAborted();
    if (entries <= shortListing) return;
    if (this.#sentEntries + entries > this.#limits.sent)
      throw new HttpError(
        503,
        "Too many large directory listings are in progress: request a page with limit=… and offset=…, or retry later\n",
      );
    this.#sentEntries += entries;
    signal.addEventListener("abort", () => (this.#sentEntries -= entries), { once: true });
  }

  async #statAll(
    path: string,
    roots: readonly string[],
    names: readonly string[],
    withLinks: boolean,
    signal: AbortSignal,
  ): Promise<readonly DirectoryEntry[]> {
    const entries: (DirectoryEntry | undefined)[] = names.map(() => undefined);
    let next = 0;
    const worker = async (): Promise<void> => {
      while (next < names.length) {
        signal.throwIfAborted();
        const at = next++;
        const name = names[at] as string;
        const status = await statusOf(`${path}/${name}`, roots, withLinks).catch(() => undefined);
        entries[at] = status && { name: textOfBytes(name), ...this.#describe(status) };
      }
    };
    await Promise.all(Array.from({ length: statConcurrency }, worker));
    return entries.filter((entry) => entry !== undefined);
  }

  #describe({ nlink, size, mtimeMs, mode, uid, gid }: Stats): Omit<DirectoryEntry, "name"> {
    return { nlink, size, mtime: Math.floor(mtimeMs) / 1000, mode, ...this.#owners(uid, gid) };
  }
}

/**
 * Returns the stats of a path. For a symbolic link whose target is inside one of `roots`, returns the target's stats. For any other
 * link, returns the link's own stats if `withLinks` is set, and undefined otherwise.
 */
async function statusOf(path: string, roots: readonly string[], withLinks: boolean): Promise<Stats | undefined> {
  const status = await lstat(asBuffer(path));
  if (!status.isSymbolicLink()) return status;
  const target = await resolvePath(path).catch(() => undefined);
  const targetStats =
    target !== undefined && roots.some((root) => isInside(root, target))
      ? await stat(asBuffer(target)).catch(() => undefined)
      : undefined;
  return targetStats ?? (withLinks ? status : undefined);
}

/**
 * Opens the directory again and calls `use` with its path. The request's own handle cannot be used, because work that several
 * requests share can outlive the request that started it. On Linux, the path is below /proc/self/fd and stays valid even if a
 * task replaces the directory. On other systems it is the ordinary path.
 */
async function withDirectory<T>({ root, realPath }: OpenedFile, use: (path: string) => Promise<T>): Promise<T> {
  const directory = await openInside(root, realPath.slice(root.length).replace(/^\/+/, ""));
  if (!directory) throw new HttpError(404, "");
  try {
    return await use(process.platform === "linux" ? `/proc/self/fd/${directory.handle.fd}` : directory.realPath);
  } finally {
    await directory.handle.close();
  }
}
