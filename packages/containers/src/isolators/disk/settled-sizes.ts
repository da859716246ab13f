import { statfs } from "node:fs/promises";

const maxAgeMs = 600_000;
/** A directory is walked again when the use of its file system has changed by the larger of these. */
const tolerance = { bytes: 2 ** 20, shareOfDirectory: 0.01 };

interface Walk {
  readonly bytes: number;
  /** The free space of the file system before the walk. */
  readonly freeBytes: number;
  readonly atMs: number;
  /** Whether the walk before it had the same result. */
  readonly isSettled: boolean;
}

/** Spares an agent the walks of directories that nobody writes to. Such a directory cannot grow unless its file system fills. */
export class SettledSizes {
  /** Oldest first. */
  readonly #walks = new Map<string, Walk>();

  /**
   * Returns the sizes of directories, and calls `walk` for those that may have changed.
   * @param isExact whether a directory must be walked in any case
   */
  async measure(
    paths: readonly string[],
    isExact: (path: string) => boolean,
    walk: (paths: readonly string[]) => Promise<ReadonlyMap<string, number>>,
  ): Promise<ReadonlyMap<string, number>> {
    const [sizes, due, atMs] = [new Map<string, number>(), new Map<string, number>(), performance.now()];
    for (const [path, old] of this.#walks) {
      if (atMs - old.atMs < 2 * maxAgeMs) break;
      this.#walks.delete(path);
    }
    for (const path of paths) {
      const [freeBytes, last] = [await freeBytesAt(path), this.#walks.get(path)];
      if (last && !isExact(path) && isCurrent(last, freeBytes, atMs)) sizes.set(path, last.bytes);
      else due.set(path, freeBytes);
    }
    for (const [path, bytes] of due.size > 0 ? await walk([...due.keys()]) : []) {
      const isSettled = this.#walks.get(path)?.bytes === bytes;
      this.#walks.delete(path);
      this.#walks.set(path, { bytes, freeBytes: due.get(path) ?? Number.NaN, atMs, isSettled });
      sizes.set(path, bytes);
    }
    return sizes;
  }
}

function isCurrent({ isSettled, atMs, bytes, freeBytes }: Walk, freeBytesNow: number, nowMs: number): boolean {
  const toleratedBytes = Math.max(tolerance.bytes, tolerance.shareOfDirectory * bytes);
  return isSettled && nowMs - atMs < maxAgeMs && Math.abs(freeBytesNow - freeBytes) < toleratedBytes;
}

function freeBytesAt(path: string): Promise<number> {
  return statfs(path).then(
    ({ bfree, bsize }) => bfree * bsize,
    () => Number.NaN,
  );
}

/** The limits of containers and the lists of volumes use each other's walks. */
export const settledSizes = new SettledSizes();
