import type { ReadContext } from "../turn.ts";

/** The capacity of the offer queue, like Marathon's --max_queued_offers. Further offers are declined without matching. */
export const maxQueuedOffers = 1_024;
/** The master's default decline filter. */
const minPauseMs = 5_000;
/** Limits the delay of a launch if the queue suddenly moves faster. */
const maxPauseMs = 30_000;

/**
 * Returns how long Marathon needs no further offers, or undefined if it has no backlog. The result is half of the time that the
 * oldest queued offer has waited. Otherwise the master would offer every other agent every few seconds throughout a large
 * scale-up, and that work grows with the square of the cluster's size. Apps with `onEveryAgent` need the offers of all agents.
 */
export function offerPauseMs({ state: { offers, coverage, matchProgress }, nowMs }: ReadContext): number | undefined {
  if (offers.size < maxQueuedOffers / 2 || coverage.size > 0) return undefined;
  const [oldest] = offers.values();
  const pauseMs = oldest ? Math.floor(matchProgress.waitedMs(oldest, nowMs) / 2) : 0;
  return pauseMs > minPauseMs ? Math.min(pauseMs, maxPauseMs) : undefined;
}
