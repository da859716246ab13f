import type { Random } from "@mesolite/base";
import type { EventQueue } from "./event-queue.ts";

/**
 * The clock of one run of a process. It starts at the true time and then drifts, like a real machine's clock. A restart resets
 * the clock to the true time, which may be earlier than its last reading before the restart.
 */
export class ProcessClock {
  readonly #queue: EventQueue;
  readonly #startedMs: number;
  readonly #rate: number;

  /** @param rate seconds of this clock per true second; 0.99 to 1.01 */
  constructor(queue: EventQueue, rate: number) {
    this.#queue = queue;
    this.#startedMs = queue.nowMs;
    this.#rate = rate;
  }

  /** Returns whole milliseconds, like the real driver's clock. */
  nowMs(): number {
    // The 1e-6 compensates for floating-point error, so that this clock reads at least x at the true time `trueMs(x)`. It must be
    // added to the elapsed time rather than to the final sum, which is so large that rounding would discard it.
    return this.#startedMs + Math.floor((this.#queue.nowMs - this.#startedMs) * this.#rate + 1e-6);
  }

  /** The true time at which this clock reads `atMs`. */
  trueMs(atMs: number): number {
    return this.#startedMs + Math.ceil((atMs - this.#startedMs) / this.#rate);
  }
}

/** Draws a clock rate that is within 1 % of true time. */
export function drawClockRate(random: Random): number {
  return 1 + (random.unit() - 0.5) / 50;
}
