/**
 * Caches downloads for URIs that request caching. Entries are per user, so that one user's credentials never give another user
 * access. Artifacts are cached by their hash.
 * The index is kept only in memory, so a restarted agent starts with an empty cache.
 */
import { rm } from "node:fs/promises";
import type { FetchOutcome } from "./fetch-processes.ts";

interface Entry {
  readonly file: string;
  /** The file's size in bytes, or the space reserved for it during the download. */
  size: number;
  /** The number of tasks that are waiting for the file or copying it. */
  readers: number;
  /** Cancels the download. Undefined once the download has finished. */
  stop: AbortController | undefined;
  readonly ready: Promise<FetchOutcome>;
}

export interface CachedFile {
  readonly file: string;
  /** Call when done reading, so that the file can be evicted. */
  release(): void;
}

export interface CacheFill {
  readonly file: string;
  /** Aborts when no task is waiting for the file any more. */
  readonly signal: AbortSignal;
  /** @returns the number of bytes granted to the file. This is less than `bytes` if the cache cannot hold that much right now. */
  readonly onRoom: (bytes: number, wanted: number) => Promise<number>;
}

export type CacheOutcome = { readonly kind: "cached"; readonly value: CachedFile } | Exclude<FetchOutcome, { kind: "done" }>;

export class FetchCache {
  readonly #maxBytes: number;
  /** Ordered from least to most recently used. */
  readonly #entries = new Map<string, Entry>();
  #bytes = 0;
  /** Serializes space reservations. */
  #growing: Promise<unknown> = Promise.resolve();

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** The number of bytes in use. It never exceeds the cache size, even while downloads are in progress. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Returns the cached file for `key`. On a cache miss, the first caller's `fill` downloads the file to `newFile`, and later
   * callers wait for that download. If one caller cancels, the download continues for the others.
   */
  async read(
    key: string,
    newFile: string,
    signal: AbortSignal,
    fill: (filling: CacheFill) => Promise<FetchOutcome>,
  ): Promise<CacheOutcome> {
    const entry = this.#entries.get(key) ?? this.#add(key, newFile, fill);
    entry.readers++;
    const outcome = await unlessAborted(entry.ready, signal);
    if (outcome.kind !== "done") {
      this.#release(key, entry);
      return outcome;
    }
    if (this.#entries.get(key) === entry) {
      this.#entries.delete(key);
      this.#entries.set(key, entry);
    }
    return { kind: "cached", value: { file: entry.file, release: () => this.#release(key, entry) } };
  }

  #add(key: string, file: string, fill: (filling: CacheFill) => Promise<FetchOutcome>): Entry {
    const stop = new AbortController();
    const onRoom = (bytes: number, wanted: number): Promise<number> => {
      const grown = this.#growing.then(() => this.#grow(entry, bytes, wanted));
      this.#growing = grown;
      return grown;
    };
    const ready = fill({ file, signal: stop.signal, onRoom }).then(async (outcome) => {
      entry.stop = undefined;
      if (outcome.kind === "done") this.#resize(entry, outcome.bytes);
      else await this.#remove(key, entry);
      return outcome;
    });
    const entry: Entry = { file, size: 0, readers: 0, stop, ready };
    this.#entries.set(key, entry);
    return entry;
  }

  #release(key: string, entry: Entry): void {
    entry.readers--;
    if (entry.readers > 0 || entry.stop === undefined) return;
    // Cancel the download, because no task is waiting for it. Remove the entry too, so that the next reader starts a new download.
    if (this.#entries.get(key) === entry) this.#entries.delete(key);
    entry.stop.abort();
  }

  async #grow(entry: Entry, bytes: number, wanted: number): Promise<number> {
    await this.#evictFor(bytes - entry.size);
    const granted = Math.min(wanted, this.#maxBytes - this.#bytes + entry.size);
    if (granted >= bytes) this.#resize(entry, granted);
    return granted;
  }

  #resize(entry: Entry, size: number): void {
    this.#bytes += size - entry.size;
    entry.size = size;
  }

  /**
   * Evicts unused files, least recently used first, until `bytes` fit into the cache. If all unused files together would not free
   * enough space, none is evicted.
   */
  async #evictFor(bytes: number): Promise<void> {
    const idle = [...this.#entries].filter(([, { readers }]) => readers === 0);
    const evictable = idle.reduce((total, [, { size }]) => total + size, 0);
    if (this.#bytes - evictable + bytes > this.#maxBytes) return;
    for (const [key, entry] of idle) {
      if (this.#bytes + bytes <= this.#maxBytes) return;
      if (entry.readers === 0) await this.#remove(key, entry);
    }
  }

  /** The entry's space is released only after its file has been deleted. */
  async #remove(key: string, entry: Entry): Promise<void> {
    if (this.#entries.get(key) === entry) this.#entries.delete(key);
    try {
      await rm(entry.file, { force: true });
      this.#resize(entry, 0);
    } catch {
      // The file still takes up space, so it stays counted.
    }
  }
}

function unlessAborted(ready: Promise<FetchOutcome>, signal: AbortSignal): Promise<FetchOutcome> {
  return new Promise((resolve) => {
    const cancel = (): void => resolve({ kind: "cancelled" });
    if (signal.aborted) return cancel();
    signal.addEventListener("abort", cancel, { once: true });
    void ready.then((outcome) => {
      signal.removeEventListener("abort", cancel);
      resolve(outcome);
    });
  });
}
