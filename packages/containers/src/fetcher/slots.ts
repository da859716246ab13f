/**
 * A FIFO semaphore with expiring slots. A caller that holds a slot for longer than `maxHoldMs` loses the slot, but its work keeps
 * running.
 */
export class Slots {
  #free: number;
  readonly #maxHoldMs: number;
  readonly #waiting = new Set<() => void>();

  constructor(count: number, maxHoldMs: number) {
    this.#free = count;
    this.#maxHoldMs = maxHoldMs;
  }

  /** @returns a function that releases the slot, or undefined if the signal aborted before a slot was free */
  async enter(signal: AbortSignal): Promise<(() => void) | undefined> {
    if (signal.aborted) return undefined;
    if (this.#free > 0) this.#free--;
    else if (!(await this.#waitForSlot(signal))) return undefined;
    let isHeld = true;
    const leave = (): void => {
      clearTimeout(timer);
      if (isHeld) this.#leave();
      isHeld = false;
    };
    const timer = setTimeout(leave, this.#maxHoldMs).unref();
    return leave;
  }

  #waitForSlot(signal: AbortSignal): Promise<boolean> {
    return new Promise((resolve) => {
      const settle = (got: boolean): void => {
        this.#waiting.delete(take);
        signal.removeEventListener("abort", onAbort);
        resolve(got);
      };
      const take = (): void => settle(true);
      const onAbort = (): void => settle(false);
      this.#waiting.add(take);
      signal.addEventListener("abort", onAbort, { once: true });
    });
  }

  /** Passes the slot to the caller that has waited longest. */
  #leave(): void {
    const [take] = this.#waiting;
    if (take) take();
    else this.#free++;
  }
}
