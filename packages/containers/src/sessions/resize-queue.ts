import type { TerminalSize } from "@mesolite/base";
import { unlessAborted, within } from "../deadline.ts";

/** The maximum time for which input waits for a resize to finish. */
const defaultTimeoutMs = 5_000;

/**
 * Applies terminal resizes in order. A resize is asynchronous, so callers must wait for {@link settled} before they write input.
 * Otherwise the input could arrive before the resize.
 */
export class ResizeQueue {
  readonly #apply: (size: TerminalSize, signal: AbortSignal) => Promise<unknown>;
  readonly #timeoutMs: number;
  #next: TerminalSize | undefined;
  #settled: Promise<void> = Promise.resolve();

  /** @param apply sets the size. Failures are ignored: the usual cause is that the command has exited. */
  constructor(apply: (size: TerminalSize, signal: AbortSignal) => Promise<unknown>, timeoutMs = defaultTimeoutMs) {
    this.#apply = apply;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Queues a resize. Dragging a window's edge sends dozens of sizes, so while one resize is in progress, only the newest size is
   * kept.
   */
  resize(size: TerminalSize): void {
    const isQueued = this.#next !== undefined;
    this.#next = size;
    if (!isQueued) this.#settled = this.#settled.then(() => this.#applyNext());
  }

  /** Resolves when the sizes requested so far have been set, have failed or have timed out. */
  get settled(): Promise<void> {
    return this.#settled;
  }

  async #applyNext(): Promise<void> {
    const size = this.#next;
    this.#next = undefined;
    if (size) await within(this.#timeoutMs, (signal) => unlessAborted(this.#apply(size, signal), signal)).catch(() => undefined);
  }
}
