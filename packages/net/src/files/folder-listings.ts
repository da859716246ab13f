import type { Stats } from "node:fs";
import { lstat, stat } from "node:fs/promises";
import { HttpError } from "../http/http-app.ts";
import { textOfBytes } from "./byte-names.ts";
import { folderNames, namesWith } from "./folder-names.ts";
import { asBuffer, isInside, openInside, type OpenedFile, truePath } from "./open-inside.ts";
import { SharedWork } from "./shared-work.ts";
import { systemNames } from "./system-names.ts";

export interface FolderEntry {
  /** As `textOfBytes` writes it. */
  readonly name: string;
  readonly nlink: number;
  readonly size: number;
  /** Seconds since the epoch. */
  readonly mtime: number;
  /** As stat gives it: type and permissions. */
  readonly mode: number;
  readonly uid: string;
  readonly gid: string;
}

export interface Page {
  readonly offset: number;
  readonly limit: number;
  /** Only names that contain this text, whatever the case of its letters; all when empty. */
  readonly contains: string;
}

export interface FolderListing {
  /** How many names the folder has, or how many of them are asked for. */
  readonly total: number;
  readonly entries: readonly FolderEntry[];
  /** The one entry is what was asked for, not something in it. */
  readonly isFile?: true;
}

export interface ListingLimits {
  /** Names of a folder that are looked at, some 60 MB of them: those beyond are not listed and not counted. */
  readonly names: number;
  /** Entries of a listing that is asked for whole: those beyond come only by pages. */
  readonly whole: number;
  /** Entries of a page: who asks for more gets these. */
  readonly page: number;
  /** Entries of all whole listings that are being sent, some 150 MB of them: a further long one is refused with 503. */
  readonly sent: number;
}

export const listingLimits: ListingLimits = { names: 1_000_000, whole: 100_000, page: 10_000, sent: 500_000 };

/** A whole listing of up to so many entries is never refused. */
const shortListing = 1_000;
/** Entries looked at at the same time: enough to keep the threads for files busy, and to leave others their turn. */
const looksAtOnce = 8;
/** How long names are kept for the next page of a folder that has not changed. */
const keptMs = 10_000;
/** Folders whose names are kept. */
const keptFolders = 4;
/** A folder that changed so shortly before it was read may have changed again without a newer time of change: clocks of file systems tick. */
const unsureMs = 100;

/** Lists folders, also those of 100,000 files that somebody looks at every second. */
export class FolderListings {
  readonly #limits: ListingLimits;
  readonly #names = new SharedWork<readonly string[]>();
  readonly #entries = new SharedWork<readonly FolderEntry[]>();
  readonly #kept = new Map<
    string,
    { readonly stamp: string; readonly names: readonly string[]; readonly timer: NodeJS.Timeout }
  >();
  readonly #owners = systemNames();
  #sentEntries = 0;

  constructor(limits: ListingLimits = listingLimits) {
    this.#limits = limits;
  }

  /**
   * A page of a folder, in the order of its names' bytes: every entry, links as what they point at, or as links where that is outside or
   * nowhere. Without a page all of it, but for such links.
   * @param signal aborted once the answer is sent or its reader has left
   */
  async list(folder: OpenedFile, page: Page | undefined, signal: AbortSignal): Promise<FolderListing> {
    const stamp = `${folder.mtimeMs}`;
    const { offset, limit, contains } = page ?? { offset: 0, limit: this.#limits.whole, contains: "" };
    const names = await namesWith(contains, await this.#namesOf(folder, stamp, signal), signal);
    const wanted = names.slice(offset, offset + Math.min(limit, page ? this.#limits.page : limit));
    if (!page) this.#makeRoom(wanted.length, signal);
    const key = `${page ? JSON.stringify(page) : "whole"} ${folder.realPath}`;
    const entries = await this.#entries.join(key, stamp, signal, (stop) =>
      withFolder(folder, (path) => this.#look(path, [folder.root, ...(folder.linked ?? [])], wanted, page !== undefined, stop)),
    );
    return { total: names.length, entries };
  }

  /** A file as `ls` lists it: itself. */
  async listFile(file: OpenedFile, name: string): Promise<FolderListing> {
    return { total: 1, entries: [{ name, ...this.#describe(await file.handle.stat()) }], isFile: true };
  }

  async #namesOf(folder: OpenedFile, stamp: string, signal: AbortSignal): Promise<readonly string[]> {
    const { realPath } = folder;
    const kept = this.#kept.get(realPath);
    if (kept?.stamp === stamp) return kept.names;
    return this.#names.join(realPath, stamp, signal, async (stop) => {
      const isSure = Date.now() - folder.mtimeMs > unsureMs;
      const names = await withFolder(folder, (path) => folderNames(path, this.#limits.names, stop));
      if (isSure) this.#keep(realPath, stamp, names);
      return names;
    });
  }

  #keep(path: string, stamp: string, names: readonly string[]): void {
    const forget = (key: string): void => {
      clearTimeout(this.#kept.get(key)?.timer);
      this.#kept.delete(key);
    };
    forget(path);
    const [oldest] = this.#kept.keys();
    if (oldest !== undefined && this.#kept.size >= keptFolders) forget(oldest);
    this.#kept.set(path, { stamp, names, timer: setTimeout(() => forget(path), keptMs).unref() });
  }

  /** Counts a whole listing until it is sent: clients that take it slowly must not fill the memory. */
  #makeRoom(entries: number, signal: AbortSignal): void {
    signal.throwIfAborted(); // It would never tell that the listing is sent.
    if (entries <= shortListing) return;
    if (this.#sentEntries + entries > this.#limits.sent)
      throw new HttpError(
        503,
        "Too many large directory listings are in progress: request a page with limit=… and offset=…, or retry later\n",
      );
    this.#sentEntries += entries;
    signal.addEventListener("abort", () => (this.#sentEntries -= entries), { once: true });
  }

  async #look(
    path: string,
    roots: readonly string[],
    names: readonly string[],
    withLinks: boolean,
    signal: AbortSignal,
  ): Promise<readonly FolderEntry[]> {
    const entries: (FolderEntry | undefined)[] = names.map(() => undefined);
    let next = 0;
    const lookOn = async (): Promise<void> => {
      while (next < names.length) {
        signal.throwIfAborted();
        const at = next++;
        const name = names[at] as string;
        const status = await statusOf(`${path}/${name}`, roots, withLinks).catch(() => undefined);
        entries[at] = status && { name: textOfBytes(name), ...this.#describe(status) };
      }
    };
    await Promise.all(Array.from({ length: looksAtOnce }, lookOn));
    return entries.filter((entry) => entry !== undefined);
  }

  #describe({ nlink, size, mtimeMs, mode, uid, gid }: Stats): Omit<FolderEntry, "name"> {
    return { nlink, size, mtime: Math.floor(mtimeMs) / 1000, mode, ...this.#owners(uid, gid) };
  }
}

/** Of a link what it points at, if that is inside one of `roots`; else the link's own, or undefined. */
async function statusOf(path: string, roots: readonly string[], withLinks: boolean): Promise<Stats | undefined> {
  const status = await lstat(asBuffer(path));
  if (!status.isSymbolicLink()) return status;
  const target = await truePath(path).catch(() => undefined);
  const pointedAt =
    target !== undefined && roots.some((root) => isInside(root, target))
      ? await stat(asBuffer(target)).catch(() => undefined)
      : undefined;
  return pointedAt ?? (withLinks ? status : undefined);
}

/**
 * Opens the folder once more, since work outlives the reader who began it, and hands on a path that leads to it whatever a task puts in
 * its place meanwhile; where the system has no such paths, the usual one.
 */
async function withFolder<T>({ root, realPath }: OpenedFile, use: (path: string) => Promise<T>): Promise<T> {
  const folder = await openInside(root, realPath.slice(root.length).replace(/^\/+/, ""));
  if (!folder) throw new HttpError(404, "");
  try {
    return await use(process.platform === "linux" ? `/proc/self/fd/${folder.handle.fd}` : folder.realPath);
  } finally {
    await folder.handle.close();
  }
}
