import { Fifo } from "./fifo.ts";

/** The number of requests that may be in flight while nothing is known about the server's speed. */
const minInFlight = 2;

/**
 * Limits the number of requests in flight, so that pings are not delayed for too long. A server responds in order, so a ping
 * waits behind every request sent before it. The lease expires if pings take more than 15% of the session timeout (see
 * `Heartbeat`).
 *
 * The limit (the window) equals the number of responses received in the last 5% of the session timeout, so a ping waits about
 * that long. On a fast server the window doubles with each round trip. On an idle connection it shrinks back to the minimum.
 */
export class RequestWindow {
  readonly #maxInFlight: number;
  readonly #responseTimesMs = new Fifo<number>();

  constructor(maxInFlight: number) {
    this.#maxInFlight = maxInFlight;
  }

  responseReceived(nowMs: number): void {
    this.#responseTimesMs.push(nowMs);
    if (this.#responseTimesMs.size > this.#maxInFlight) this.#responseTimesMs.shift();
  }

  size(nowMs: number, sessionTimeoutMs: number): number {
    const oldestMs = nowMs - sessionTimeoutMs / 20;
    while ((this.#responseTimesMs.first() ?? Infinity) < oldestMs) this.#responseTimesMs.shift();
    return Math.min(this.#maxInFlight, minInFlight + this.#responseTimesMs.size);
  }
}
