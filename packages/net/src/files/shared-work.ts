interface Work<Result> {
  readonly stamp: string;
  readonly stop: AbortController;
  readonly result: Promise<Result>;
  hasBegun: boolean;
  readers: number;
}

/**
 * Deduplicates concurrent work. Callers with the same key share one run, only one run per key is active at a time, and a run is
 * cancelled when its last caller leaves.
 */
export class SharedWork<Result> {
  /** The most recently requested work for each key. */
  readonly #newest = new Map<string, Work<Result>>();

  /**
   * @param stamp the version of the input. If the active run started with a different stamp, a new run starts after that one
   * finishes
   * @param signal the caller's signal; when it is aborted, the promise rejects with its reason
   */
  async join(key: string, stamp: string, signal: AbortSignal, act: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    signal.throwIfAborted();
    const newest = this.#newest.get(key);
    const work = newest && (newest.stamp === stamp || !newest.hasBegun) ? newest : this.#add(key, stamp, act, newest?.result);
    work.readers++;
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        reject(signal.reason as Error);
        if (--work.readers > 0) return;
        this.#forget(key, work);
        work.stop.abort();
      };
      signal.addEventListener("abort", leave, { once: true });
      void work.result.then(resolve, reject).finally(() => signal.removeEventListener("abort", leave));
    });
  }

  #add(key: string, stamp: string, act: (signal: AbortSignal) => Promise<Result>, before?: Promise<Result>): Work<Result> {
    const stop = new AbortController();
    const begin = async (): Promise<Result> => {
      await before?.catch(() => {}); // Ignore an error of the previous run: its own callers receive it.
      stop.signal.throwIfAborted();
      work.hasBegun = true;
      return act(stop.signal);
    };
    const result = begin().finally(() => this.#forget(key, work));
    const work: Work<Result> = { stamp, stop, result, hasBegun: false, readers: 0 };
    this.#newest.set(key, work);
    return work;
  }

  #forget(key: string, work: Work<Result>): void {
    if (this.#newest.get(key) === work) this.#newest.delete(key);
  }
}
