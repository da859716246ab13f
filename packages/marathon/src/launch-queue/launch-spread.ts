import { placeOfOffer } from "../matching/constraint-value.ts";
import { EvenChoice } from "../matching/even-choice.ts";
import { matchOffer } from "../matching/match-offer.ts";
import type { App } from "../runspec/app/app.ts";
import { queueEntry } from "../scaling/launch-backoff.ts";
import { recordUnused, recordUsed } from "../state/offer-stats.ts";
import { specOf } from "../state/spec-of.ts";
import type { Turn } from "../turn.ts";
import { launchSpecs } from "./launchable-apps.ts";
import { canLaunchMore, launch, moveToEnd, placedOf, type MatchRound, scheduledOf, useOf } from "./use-offer.ts";

/**
 * Launches the instances of apps with `spread`. These apps are handled first and see all queued offers together, so that each
 * instance gets the best offer. The other apps are matched afterwards, one offer at a time. Instances with persistent volumes
 * still return to the agent that has their data.
 */
export function launchSpread(turn: Turn, round: MatchRound, maxAttempts: number): void {
  for (const appId of [...round.candidates]) {
    const app = specOf(turn.state, appId);
    if (!app) continue;
    const specs = launchSpecs(turn, app);
    const launched = specs.filter((spec) => spec.spread?.length && launchEvenly(turn, round, spec, spec.spread, maxAttempts));
    if (launched.length > 0 && specs.every(({ spread }) => spread?.length)) moveToEnd(turn, round, app, specs);
  }
}

/** Returns whether an instance was launched. */
function launchEvenly(turn: Turn, round: MatchRound, app: App, fields: readonly string[], maxAttempts: number): boolean {
  const { state, nowMs } = turn;
  const { config, random, homeRegion } = state;
  const scheduled = scheduledOf(turn, round, app);
  const stats = queueEntry(turn, app.id).stats;
  const placed = placedOf(turn, round, app);
  const offers = [...state.offers.values()].filter(
    ({ id, allocation_info }) => (allocation_info?.role ?? app.role) === app.role && !state.spread.skipped.has(id.value),
  );
  const choice = new EvenChoice(fields, placed, offers, placeOfOffer);
  const used = new Set<string>();
  while (scheduled.length > 0 && state.launchTokens > 0 && round.attempts <= maxAttempts) {
    const [instance, offer] = [scheduled[0], choice.best()];
    if (!instance || !offer) break;
    const use = useOf(turn, round, offer);
    round.attempts++;
    const result = canLaunchMore(turn, use)
      ? matchOffer(app, offer, use.pool, placed, { config, random, nowMs, homeRegion })
      : undefined;
    if (!result?.ok) {
      choice.drop(offer);
      if (result && !used.has(offer.id.value)) recordUnused(stats, offer, result.mismatches, nowMs);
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
