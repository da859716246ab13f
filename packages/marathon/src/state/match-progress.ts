import type { Offer } from "@mesolite/wire";

/**
 * Records which queued offers a definition with `spread` or `onEveryAgent` has been matched against. These definitions see all
 * offers before any offer is declined. If that takes several batches, each batch must continue where the previous one stopped, or
 * none of them would finish. Offers are numbered in queue order, so one number per definition is enough.
 */
export class MatchProgress {
  readonly #positions = new WeakMap<Offer, number>();
  readonly #queuedAtMs = new WeakMap<Offer, number>();
  /** The position of the last matched offer, by definition key. */
  readonly #matchedUpTo = new Map<string, number>();
  #lastPosition = 0;
  /** Whether the last batch left work, and the timer for the next batch has not fired yet. */
  awaitsNextBatch = false;

  /** Called when an offer is added to the queue. */
  add(offer: Offer, nowMs: number): void {
    this.#positions.set(offer, ++this.#lastPosition);
    this.#queuedAtMs.set(offer, nowMs);
  }

  waitedMs(offer: Offer, nowMs: number): number {
    return nowMs - (this.#queuedAtMs.get(offer) ?? nowMs);
  }

  isMatched(key: string, offer: Offer): boolean {
    return (this.#positions.get(offer) ?? Infinity) <= (this.#matchedUpTo.get(key) ?? 0);
  }

  isFinished(key: string): boolean {
    return this.#matchedUpTo.get(key) === this.#lastPosition;
  }

  /** Records that a definition has been matched against this offer and all earlier ones. */
  advance(key: string, offer: Offer): void {
    this.#matchedUpTo.set(key, this.#positions.get(offer) ?? 0);
  }

  /** Records that a definition has been matched against all queued offers. */
  finish(key: string): void {
    this.#matchedUpTo.set(key, this.#lastPosition);
  }

  /** Called when a batch has left no work for the next one. */
  reset(): void {
    if (this.#matchedUpTo.size > 0) this.#matchedUpTo.clear();
  }
}
