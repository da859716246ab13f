import { topGroupOf } from "./catalog.ts";

/** A shorter upload uses up little of a lease. */
const longUploadMs = 60_000;

/**
 * The times at which blobs and images were last needed. They protect what a client has uploaded or checked but not deployed yet.
 * They are not stored, so a new leader counts everything as needed at its start.
 */
export class Leases {
  readonly #startMs = performance.now();
  readonly #times = new Map<string, number>();
  readonly #useTimes = new Map<string, number>();
  readonly #uploads = new Set<{ readonly group: string; readonly startMs: number }>();
  /** The end of each group's last long upload. */
  readonly #groupTimes = new Map<string, number>();

  renew(paths: Iterable<string>): void {
    const nowMs = performance.now();
    for (const path of paths) this.#times.set(path, nowMs);
  }

  /** Records that a definition uses the content. Unlike `renew`, it does not mean that a client is about to deploy it. */
  noteUse(path: string): void {
    this.#useTimes.set(path, performance.now());
  }

  forget(path: string): void {
    this.#useTimes.delete(path);
    this.#times.delete(path);
  }

  renewedAtMs(path: string): number {
    return this.#times.get(path) ?? -Infinity;
  }

  /** The time of a slow upload does not count, because its client still needs the blobs that it checked before. */
  hasExpired(path: string, beforeMs: number): boolean {
    const [group, nowMs] = [topGroupOf(path), performance.now()];
    const isUploading = [...this.#uploads].some((one) => one.group === group && nowMs - one.startMs > longUploadMs);
    return (
      !isUploading &&
      Math.max(this.renewedAtMs(path), this.#useTimes.get(path) ?? this.#startMs, this.#groupTimes.get(group) ?? 0) < beforeMs
    );
  }

  async during<T>(path: string, upload: () => Promise<T>): Promise<T> {
    const entry = { group: topGroupOf(path), startMs: performance.now() };
    this.#uploads.add(entry);
    try {
      return await upload();
    } finally {
      this.#uploads.delete(entry);
      if (performance.now() - entry.startMs > longUploadMs) this.#groupTimes.set(entry.group, performance.now());
    }
  }
}
