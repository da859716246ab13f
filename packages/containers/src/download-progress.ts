/** @param totalBytes undefined if the size is unknown */
export type OnBytes = (bytes: number, totalBytes: number | undefined) => void;

/** Reports the progress of a shared download to every launch that waits for it. */
export class DownloadProgress {
  readonly #waiting = new Set<{ readonly key: string; readonly onBytes: OnBytes | undefined }>();

  /** @param work calls its argument if it is the one that downloads */
  async during<T>(key: string, onBytes: OnBytes | undefined, work: (report: OnBytes) => Promise<T>): Promise<T> {
    const entry = { key, onBytes };
    this.#waiting.add(entry);
    try {
      return await work((bytes, totalBytes) => {
        for (const one of this.#waiting) if (one.key === key) one.onBytes?.(bytes, totalBytes);
      });
    } finally {
      this.#waiting.delete(entry);
    }
  }
}
