import type { Offer } from "@mesolite/wire";
import { extendDiscovery } from "../every-agent/update-coverage.ts";
import { matchOffer } from "../matching/match-offer.ts";
import type { Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { queueEntry } from "../scaling/launch-backoff.ts";
import { recordUnused, recordUsed } from "../state/offer-stats.ts";
import { specOf } from "../state/spec-of.ts";
import { setTimer, type Turn } from "../turn.ts";
import { launchedFrom } from "../versions/canaries.ts";
import { discoverInOffer } from "../volumes/unowned-reservations.ts";
import { type LaunchCandidate, candidatesWithVolumes } from "../volumes/reserved-launch.ts";
import { coverAgent } from "./cover-agent.ts";
import { launchSpread } from "./launch-spread.ts";
import { launchableApps, launchSpecs } from "./launchable-apps.ts";
import {
  canLaunchMore,
  launch,
  launchCount,
  moveToEnd,
  placedOf,
  type MatchRound,
  scheduledOf,
  type OfferUse,
  useOf,
} from "./use-offer.ts";

/**
 * The maximum number of attempts to match an app against an offer in one batch, which is about 10 ms of work. The remaining
 * offers wait for the next batch.
 */
const maxAttemptsPerStep = 1_000;
/** The capacity of the offer queue, like Marathon's --max_queued_offers. Further offers are declined without matching. */
const maxQueuedOffers = 1_024;
/**
 * The duration of the decline filter for a watched role. Such a role has nothing to launch, and receives offers only to discover
 * new agents. The filter does not apply to new agents, or to agents that have more free resources than in the declined offer. With
 * 10,000 agents, this duration results in three offers per second.
 */
const watchedRoleFilterMs = 3_600_000;

export function addOffers(turn: Turn, offers: readonly Offer[]): void {
  const { state } = turn;
  state.counters["mesos.offers.incoming"] += offers.length;
  const surplus: Offer[] = [];
  for (const offer of offers) {
    discoverInOffer(turn, offer);
    if (state.offers.size < maxQueuedOffers) state.offers.set(offer.id.value, offer);
    else surplus.push(offer);
  }
  decline(turn, surplus, undefined);
  if (surplus.length > 0) extendDiscovery(turn);
}

/** Matches one batch of queued offers. */
export function processOffers(turn: Turn): void {
  const { offers, config, coverage, revive } = turn.state;
  if (offers.size === 0) return;
  const round: MatchRound = {
    candidates: launchableApps(turn),
    scheduled: new Map(),
    placed: new Map(),
    covered: new Map(),
    uses: new Map(),
    declined: [],
    resent: [],
    attempts: 0,
  };
  if (coverage.size > 0) {
    for (const offer of offers.values()) {
      if (round.attempts > maxAttemptsPerStep) break;
      coverAgent(turn, round, useOf(turn, round, offer));
    }
  }
  launchSpread(turn, round, maxAttemptsPerStep);
  for (const offer of [...offers.values()]) {
    // An offer that is already partly used must be accepted in this batch, even if the attempt limit has been reached.
    if (round.attempts > maxAttemptsPerStep && !round.uses.has(offer.id.value)) continue;
    if (useOffer(turn, round, offer)) offers.delete(offer.id.value);
  }
  if (offers.size > 0) setTimer(turn, "match-offers", turn.nowMs, { kind: "matchOffers" });
  const isWatched = ({ allocation_info, unavailability }: Offer): boolean =>
    revive.watched.has(allocation_info?.role ?? config.mesosRole) && !unavailability;
  const watched = round.declined.filter(isWatched);
  decline(turn, watched, Math.max(watchedRoleFilterMs, config.declineOfferDurationMs));
  decline(
    turn,
    watched.length === 0 ? round.declined : round.declined.filter((o) => !isWatched(o)),
    config.declineOfferDurationMs,
  );
  decline(turn, round.resent, undefined);
  if (round.resent.length > 0) turn.state.revive.ranOutOfTokens = true;
}

/** Declines offers. Without a duration, the master applies its short default filter and soon offers the resources again. */
function decline(turn: Turn, offers: readonly Offer[], durationMs: number | undefined): void {
  if (offers.length === 0) return;
  turn.state.counters["mesos.offers.declined"] += offers.length;
  const filters = durationMs === undefined ? undefined : { refuse_seconds: durationMs / 1000 };
  turn.call({ type: "DECLINE", decline: { offer_ids: offers.map((offer) => offer.id), filters } });
}

/** @returns false if the batch ran out of attempts before any app matched; the remaining apps are tried in the next batch */
function useOffer(turn: Turn, round: MatchRound, offer: Offer): boolean {
  const { state } = turn;
  const use = useOf(turn, round, offer);
  const { halfTried } = state;
  const next = halfTried?.offerId === offer.id.value ? round.candidates.indexOf(halfTried.nextApp) : 0;
  for (const appId of round.candidates.slice(Math.max(0, next))) {
    if (!canLaunchMore(turn, use)) break;
    if (round.attempts > maxAttemptsPerStep) {
      if (use.operations.length + launchCount(use) > 0) break;
      state.halfTried = { offerId: offer.id.value, nextApp: appId };
      return false;
    }
    const app = specOf(state, appId);
    if (app) launchFrom(turn, round, app, use);
  }
  if (launchCount(use) > 0) state.counters["mesos.offers.used"]++;
  if (use.tasks.length > 0) use.operations.push({ type: "LAUNCH", launch: { task_infos: use.tasks } });
  use.operations.push(...use.groups);
  if (use.operations.length > 0) {
    // While launches are pending, let the master offer the unused resources again immediately, instead of after its default of
    // five seconds. This speeds up large scale-ups.
    const filters = round.candidates.length > 0 || use.isWantedBack ? { refuse_seconds: 0 } : undefined;
    turn.call({ type: "ACCEPT", accept: { offer_ids: [offer.id], operations: use.operations, filters } });
  } else if (state.launchTokens <= 0 && (round.candidates.length > 0 || use.isWantedBack)) round.resent.push(offer);
  else round.declined.push(offer);
  return true;
}

/** Launches as many instances of one app as fit into the offer. */
function launchFrom(turn: Turn, round: MatchRound, app: App, use: OfferUse): void {
  const { state, nowMs } = turn;
  const { offer } = use;
  const stats = queueEntry(turn, app.id).stats;
  const before = launchCount(use);
  let unused: readonly Mismatch[] | undefined;
  const { config, random, homeRegion } = state;
  const specs = launchSpecs(turn, app);
  for (const spec of specs) {
    const placed = placedOf(turn, round, spec);
    for (const start of launchCandidates(turn, round, spec, use)) {
      if (!canLaunchMore(turn, use)) break;
      round.attempts++;
      const others = start.instance.reservation ? placed.filter(({ id }) => id !== start.instance.id) : placed;
      const result = matchOffer(spec, offer, start.pool, others, { config, random, nowMs, homeRegion });
      if (!result.ok) {
        unused ??= result.mismatches;
        if (start.pool === use.pool) break; // The remaining instances have the same requirements, so they would not fit either.
        continue;
      }
      launch(turn, round, spec, use, start, result.match);
      recordUsed(stats, offer.agent_id.value, nowMs);
    }
  }
  if (launchCount(use) > before) return moveToEnd(turn, round, app, specs);
  if (app.spread) return; // `launchSpread` has already matched the app against all offers.
  unused ??= isResident(app) ? [{ reason: "NoCorrespondingReservationFound" }] : undefined;
  if (unused) recordUnused(stats, offer, unused, nowMs);
}

/**
 * Yields the instances to try on an offer. Instances whose persistent volumes are in the offer come first. They are followed by
 * the other scheduled instances, until one of those does not fit.
 */
function* launchCandidates(turn: Turn, round: MatchRound, app: App, { offer, pool }: OfferUse): Generator<LaunchCandidate> {
  if (isResident(app)) {
    const isOwn = launchedFrom(turn.state, app);
    yield* candidatesWithVolumes(turn.state, app, offer, pool).filter(({ instance }) => isOwn(instance));
  }
  if (app.spread) return;
  const scheduled = scheduledOf(turn, round, app);
  for (let [instance] = scheduled; instance; [instance] = scheduled) {
    yield { instance, pool };
    scheduled.shift(); // The caller resumes the generator only after launching this instance.
  }
}
