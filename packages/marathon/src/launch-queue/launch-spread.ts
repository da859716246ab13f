import { placeOfOffer } from "../matching/constraint-value.ts";
import { EvenChoice } from "../matching/even-choice.ts";
import { matchOffer } from "../matching/match-offer.ts";
import type { App } from "../runspec/app/app.ts";
import { queueEntry } from "../scaling/launch-backoff.ts";
import { launchTokensLeft } from "../state/launch-limits.ts";
import { recordUsed } from "../state/offer-stats.ts";
import { specOf } from "../state/spec-of.ts";
import type { Turn } from "../turn.ts";
import { launchSpecs } from "./launchable-apps.ts";
import { matchContextOf, recordMismatch } from "./match-context.ts";
import { canLaunchMore, keyOf, launch, moveToEnd, placedOf, type MatchRound, scheduledOf, useOf } from "./use-offer.ts";

/**
 * Launches the instances of apps with `spread`. These apps are handled first and see all queued offers together, so that each
 * instance gets the best offer. The other apps are matched afterwards, one offer at a time. Instances with persistent volumes
 * still return to the agent that has their data.
 */
export function launchSpread(turn: Turn, round: MatchRound, maxAttempts: number): void {
  for (const appId of [...round.candidates]) {
    if (round.attempts > maxAttempts) return;
    const app = specOf(turn.state, appId);
    if (!app || !mayUseSpread(turn, app)) continue;
    const specs = launchSpecs(turn, app);
    const launched = specs.filter((spec) => spec.spread?.length && launchEvenly(turn, round, spec, spec.spread, maxAttempts));
    if (launched.length > 0 && specs.every(({ spread }) => spread?.length)) moveToEnd(turn, round, app, specs);
  }
}

/** A cheap test, because each batch visits all queued apps. An update that is on hold also launches the stable definition. */
function mayUseSpread({ state }: Turn, { id, spread }: App): boolean {
  return !!spread?.length || state.queue.get(id)?.specs !== undefined || state.unsettledApps.has(id);
}

/**
 * Returns whether an instance was launched. The attempt limit applies only after the first launch. Until then, each attempt rules
 * out one offer, and the next batch would have to repeat those attempts.
 */
function launchEvenly(turn: Turn, round: MatchRound, app: App, fields: readonly string[], maxAttempts: number): boolean {
  const { state, nowMs } = turn;
  const { matchProgress } = state;
  const scheduled = scheduledOf(turn, round, app);
  const key = keyOf(app);
  if (
    scheduled.length === 0 ||
    launchTokensLeft(state, app.role) <= 0 ||
    round.attempts > maxAttempts ||
    matchProgress.isFinished(key)
  )
    return false;
  const stats = queueEntry(turn, app.id).stats;
  const placed = placedOf(turn, round, app);
  const offers = [...state.offers.values()].filter(
    (offer) =>
      (offer.allocation_info?.role ?? app.role) === app.role &&
      !state.spread.skipped.has(offer.id.value) &&
      !matchProgress.isMatched(key, offer),
  );
  const choice = new EvenChoice(fields, placed, offers, placeOfOffer);
  const used = new Set<string>();
  while (scheduled.length > 0 && launchTokensLeft(state, app.role) > 0 && (round.attempts <= maxAttempts || used.size === 0)) {
    const [instance, offer] = [scheduled[0], choice.best()];
    if (!offer) matchProgress.finish(key);
    if (!instance || !offer) break;
    const use = useOf(turn, round, offer);
    round.attempts++;
    const result = canLaunchMore(turn, use) ? matchOffer(app, offer, use.pool, placed, matchContextOf(turn, round)) : undefined;
    if (!result?.ok) {
      choice.drop(offer);
      if (result && !used.has(offer.id.value)) recordMismatch(stats, app, offer, result.mismatches, nowMs);
      continue;
    }
    launch(turn, round, app, use, { instance, pool: use.pool }, result.match);
    scheduled.shift();
    choice.use(offer);
    used.add(offer.id.value);
    recordUsed(stats, offer.agent_id.value, nowMs);
  }
  return used.size > 0;
}
