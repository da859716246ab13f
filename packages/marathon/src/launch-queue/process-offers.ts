import type { Offer } from "@mesolite/wire";
import { extendDiscovery } from "../every-agent/update-coverage.ts";
import { agentOfOffer } from "../instances/provision.ts";
import { freeShareOf, spreadsByDefault } from "../matching/even-choice.ts";
import { matchOffer } from "../matching/match-offer.ts";
import { VolumePlacement } from "../matching/volume-placement.ts";
import type { Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { queueEntry } from "../scaling/launch-backoff.ts";
import { activeEvacuations } from "../state/evacuation-state.ts";
import { addKnownAgent } from "../state/known-agents.ts";
import { launchTokensLeft } from "../state/launch-limits.ts";
import { mayBeOutdated } from "../state/newer-copies.ts";
import { recordUsed } from "../state/offer-stats.ts";
import { specOf } from "../state/spec-of.ts";
import { recordOffer } from "../state/spread-state.ts";
import { operationBlocking } from "../state/volume-operation-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { launchedFrom } from "../versions/canaries.ts";
import { reclaimVolumes } from "../volumes/reclaim-volumes.ts";
import { resizeNamedVolumes } from "../volumes/resize-named.ts";
import { strandedApps } from "../volumes/stranded-apps.ts";
import { discoverInOffer } from "../volumes/unowned-reservations.ts";
import { type LaunchCandidate, candidatesWithVolumes } from "../volumes/reserved-launch.ts";
import { coverAgent } from "./cover-agent.ts";
import { endExpiredHolds, handicapOf, shareOf } from "./default-spread.ts";
import { launchGangs } from "./launch-gangs.ts";
import { launchReplacements } from "./launch-replacements.ts";
import { launchSpread } from "./launch-spread.ts";
import { launchableApps, launchSpecs, isUnblocked } from "./launchable-apps.ts";
import { matchContextOf, recordMismatch } from "./match-context.ts";
import { maxQueuedOffers, offerPauseMs } from "./offer-backlog.ts";
import { isForOtherRole, skipIfTooSmall } from "./skip-small-offers.ts";
import {
  appIdOfKey,
  attemptsPerLaunch,
  canLaunchMore,
  keyOf,
  launch,
  launchCount,
  moveToEnd,
  placedOf,
  type MatchRound,
  scheduledOf,
  type OfferUse,
  useOf,
} from "./use-offer.ts";
import { noteGrowth } from "./waiting-requests.ts";

/**
 * The maximum number of attempts to match an app against an offer in one batch, which is about 10 ms of work. The remaining
 * offers wait for the next batch.
 */
const maxAttemptsPerStep = 1_000;
/** Skipping an app takes about as long as this many failed match attempts. */
const attemptsPerSkip = 0.1;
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
  const evacuated: Offer[] = [];
  for (const offer of offers) {
    discoverInOffer(turn, offer);
    const [known, ip] = [state.agents.byId.get(offer.agent_id.value), offer.url?.address.ip];
    if (!known || (state.config.network && known.ip !== ip)) addKnownAgent(state.agents, agentOfOffer(offer), ip);
    recordOffer(state.spread, offer, offer.allocation_info?.role ?? state.config.mesosRole);
    if (reclaimVolumes(turn, offer) || resizeNamedVolumes(turn, offer) || restartStranded(turn, offer)) continue;
    if (state.evacuations.has(offer.agent_id.value)) evacuated.push(offer);
    else if (state.offers.size < maxQueuedOffers) {
      state.offers.set(offer.id.value, offer);
      state.matchProgress.add(offer, turn.nowMs);
    } else surplus.push(offer);
  }
  decline(turn, evacuated, state.config.declineOfferDurationMs);
  const pauseMs = offerPauseMs(turn);
  decline(turn, surplus, pauseMs);
  if (pauseMs !== undefined)
    for (const offer of surplus) state.revive.paused.add(offer.allocation_info?.role ?? state.config.mesosRole);
  if (surplus.length > 0) extendDiscovery(turn);
}

/**
 * Matches one batch of queued offers. If work remains, the next batch waits for its timer, which queues behind the status updates
 * that have arrived by then. If each of those updates started a batch, Marathon would launch tasks much faster than it records
 * their states.
 */
export function processOffers(turn: Turn): void {
  const { offers, config, coverage, revive, spread, matchProgress } = turn.state;
  if (matchProgress.awaitsNextBatch) return;
  if (offers.size === 0) return finishMatching(turn);
  // Offers that were kept must also be matched against the apps that have started to wait since then.
  if (spread.reviveRequests !== revive.requests) spread.skipped.clear();
  spread.reviveRequests = revive.requests;
  const round = newRound(turn, launchableApps(turn));
  if (coverage.size > 0) {
    for (const offer of offers.values()) {
      if (round.attempts > maxAttemptsPerStep) break;
      if (!spread.skipped.has(offer.id.value)) coverAgent(turn, round, useOf(turn, round, offer));
    }
  }
  launchSpread(turn, round, maxAttemptsPerStep);
  launchGangs(turn, round, maxAttemptsPerStep, (use, gangId) => matchEarlier(turn, round, use, gangId));
  matchOffers(turn, round);
  launchReplacements(turn, round);
  for (const [id, use] of round.uses) {
    // An offer that is already partly used must be accepted in this batch, even if other apps have not been matched against it.
    if (!isUsed(use) && spread.skipped.get(id)?.size !== 0) {
      // The next batch does not match `onEveryAgent` apps against this offer again, and may decline it with a long filter.
      if (use.isWantedBack && isExhausted(round)) revive.ranOutOfTokens = true;
      continue;
    }
    respond(turn, round, use);
    offers.delete(id);
    spread.skipped.delete(id);
  }
  matchProgress.awaitsNextBatch = offers.size > 0 && isExhausted(round);
  if (matchProgress.awaitsNextBatch) setTimer(turn, "match-offers", turn.nowMs, { kind: "matchOffers" });
  else finishMatching(turn);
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

function newRound(turn: Turn, candidates: string[]): MatchRound {
  return {
    candidates,
    scheduled: new Map(),
    placed: new Map(),
    covered: new Map(),
    agents: new Map(),
    uses: new Map(),
    volumes: new VolumePlacement(turn.state),
    declined: [],
    resent: [],
    attempts: 0,
  };
}

/**
 * Makes the only launches that an evacuated agent gets.
 * @returns whether the offer was answered
 */
function restartStranded(turn: Turn, offer: Offer): boolean {
  const { state } = turn;
  const evacuation = state.evacuations.get(offer.agent_id.value);
  const apps = evacuation ? strandedApps(state, evacuation).flatMap((id) => state.root.apps.get(id) ?? []) : [];
  if (!evacuation || apps.length === 0) return false;
  const round = newRound(turn, []);
  const use = useOf(turn, round, offer);
  for (const spec of apps.flatMap((app) => launchSpecs(turn, app)).filter((one) => isUnblocked(turn, one))) {
    const starts = isResident(spec)
      ? residentsOf(turn, spec, use)
      : scheduledOf(turn, round, spec).map((instance) => ({ instance, pool: use.pool }));
    for (const start of starts) {
      if (!canLaunchMore(turn, use)) break;
      const others = placedOf(turn, round, spec).filter(({ id }) => id !== start.instance.id);
      const result = matchOffer(spec, offer, start.pool, others, matchContextOf(turn, round));
      if (!result.ok) break;
      launch(turn, round, spec, use, start, result.match);
    }
  }
  if (isUsed(use)) {
    respond(turn, round, use);
    for (const [agentId, updated] of activeEvacuations([evacuation], state.instances)) state.evacuations.set(agentId, updated);
  } else decline(turn, [offer], undefined);
  return true;
}

function finishMatching(turn: Turn): void {
  turn.state.matchProgress.reset();
  endExpiredHolds(turn);
}

/** Declines offers. Without a duration, the master applies its short default filter and soon offers the resources again. */
export function decline(turn: Turn, offers: readonly Offer[], durationMs: number | undefined): void {
  if (offers.length === 0) return;
  turn.state.counters["mesos.offers.declined"] += offers.length;
  const filters = durationMs === undefined ? undefined : { refuse_seconds: durationMs / 1000 };
  turn.call({ type: "DECLINE", decline: { offer_ids: offers.map((offer) => offer.id), filters } });
}

/**
 * Matches the queued offers until the batch runs out of attempts. An offer that was skipped in favour of other agents is matched
 * again, until no further instance can be placed.
 */
function matchOffers(turn: Turn, round: MatchRound): void {
  const { offers, spread } = turn.state;
  for (const offer of [...offers.values()]) {
    if (isExhausted(round)) return;
    if (!spread.skipped.has(offer.id.value)) matchFirst(turn, round, useOf(turn, round, offer));
  }
  for (let hasChanged = true; hasChanged;) {
    hasChanged = false;
    for (const [id, keys] of [...spread.skipped]) {
      const offer = offers.get(id);
      if (!offer || keys.size === 0) continue;
      if (isExhausted(round)) return;
      if (matchAgain(turn, round, useOf(turn, round, offer), keys)) hasChanged = true;
      // Start the next batch with another offer, in case this batch runs out of attempts.
      spread.skipped.delete(id);
      spread.skipped.set(id, keys);
    }
  }
}

function isExhausted(round: MatchRound): boolean {
  return round.attempts > maxAttemptsPerStep;
}

/** If the batch runs out of attempts before any app has matched, the remaining apps are tried in the next batch. */
function matchFirst(turn: Turn, round: MatchRound, use: OfferUse): void {
  const { state } = turn;
  const offerId = use.offer.id.value;
  const resumed = state.halfTried?.offerId === offerId ? state.halfTried : undefined;
  const skippedBy = resumed?.skippedBy ?? new Set<string>();
  if (resumed) state.halfTried = undefined;
  for (const appId of round.candidates.slice(resumed ? Math.max(0, round.candidates.indexOf(resumed.nextApp)) : 0)) {
    if (!canLaunchMore(turn, use)) break;
    // The launches on this offer do not count, so that all apps get their share of it. Their number is limited per offer.
    if (round.attempts - launchCount(use) * attemptsPerLaunch > maxAttemptsPerStep) {
      if (isUsed(use)) break;
      state.halfTried = { offerId, nextApp: appId, skippedBy };
      return;
    }
    const app = specOf(state, appId);
    if (app) launchFrom(turn, round, app, use, skippedBy);
  }
  state.spread.skipped.set(offerId, skippedBy);
}

/** @returns whether an instance was launched, or a definition has stopped waiting for the offer */
function matchAgain(turn: Turn, round: MatchRound, use: OfferUse, keys: Set<string>): boolean {
  const [launches, before] = [launchCount(use), keys.size];
  const appIds = new Set([...keys].map(appIdOfKey));
  keys.clear();
  for (const appId of appIds) {
    const app = round.candidates.includes(appId) ? specOf(turn.state, appId) : undefined;
    if (app) launchFrom(turn, round, app, use, keys);
  }
  return launchCount(use) > launches || keys.size < before;
}

/** The number of candidates that may use an offer before a gang does. It limits the work of one step. */
const maxEarlier = 20;

function matchEarlier(turn: Turn, round: MatchRound, use: OfferUse, gangId: string): boolean {
  const skippedBy = new Set<string>();
  const launches = launchCount(use);
  const role = specOf(turn.state, gangId)?.role;
  const earlier: App[] = [];
  for (const id of round.candidates) {
    if (id === gangId || earlier.length === maxEarlier) break;
    const app = specOf(turn.state, id);
    if (app && app.role === role) earlier.push(app);
  }
  for (const app of earlier) if (canLaunchMore(turn, use)) launchFrom(turn, round, app, use, skippedBy);
  const isCutShort = launchCount(use) > launches && !canLaunchMore(turn, use) && round.candidates[0] !== gangId;
  return isCutShort || skippedBy.size > 0;
}

function isUsed(use: OfferUse): boolean {
  return use.operations.length + launchCount(use) > 0;
}

/** Accepts an offer, or adds it to the offers to decline. */
function respond(turn: Turn, round: MatchRound, use: OfferUse): void {
  const { state } = turn;
  const { offer } = use;
  if (launchCount(use) > 0) state.counters["mesos.offers.used"]++;
  if (use.tasks.length > 0) use.operations.push({ type: "LAUNCH", launch: { task_infos: use.tasks } });
  use.operations.push(...use.groups);
  if (use.operations.length > 0) {
    // While launches are pending, let the master offer the unused resources again immediately, instead of after its default of
    // five seconds. This speeds up large scale-ups.
    const filters = round.candidates.length > 0 || use.isWantedBack ? { refuse_seconds: 0 } : undefined;
    turn.call({ type: "ACCEPT", accept: { offer_ids: [offer.id], operations: use.operations, filters } });
  } else if (launchTokensLeft(state) <= 0 && (round.candidates.length > 0 || use.isWantedBack)) round.resent.push(offer);
  else round.declined.push(offer);
}

/**
 * Launches as many instances of one app as fit into the offer.
 * @param skippedBy receives the keys of the definitions that leave instances for other agents
 */
function launchFrom(turn: Turn, round: MatchRound, app: App, use: OfferUse, skippedBy: Set<string>): void {
  const { state, nowMs } = turn;
  const { offer } = use;
  if (isForOtherRole(turn, round, app, use)) return void (round.attempts += attemptsPerSkip);
  const run = state.jobs.runs.get(app.id)?.run;
  // `launchGangs` has already matched a gang against all offers.
  if (run?.job.gang) return void (round.attempts += attemptsPerSkip);
  // An app that has skipped this offer may still need it, if the emptier agents turn out not to fit. Job runs wait for that.
  if (skippedBy.size > 0 && run) {
    skippedBy.add(keyOf(app));
    return void (round.attempts += attemptsPerSkip);
  }
  if (skipIfTooSmall(turn, round, app, use)) return void (round.attempts += attemptsPerSkip);
  const stats = queueEntry(turn, app.id).stats;
  const before = launchCount(use);
  let unused: readonly Mismatch[] | undefined;
  const context = matchContextOf(turn, round);
  const specs = launchSpecs(turn, app);
  for (const spec of specs) {
    const placed = placedOf(turn, round, spec);
    for (const start of launchCandidates(turn, round, spec, use, skippedBy)) {
      if (!canLaunchMore(turn, use)) break;
      round.attempts++;
      const others = start.instance.reservation ? placed.filter(({ id }) => id !== start.instance.id) : placed;
      const result = matchOffer(spec, offer, start.pool, others, context);
      if (!result.ok) {
        unused ??= result.mismatches;
        if (start.pool === use.pool) break; // The remaining instances have the same requirements, so they would not fit either.
        noteGrowth(turn, spec, start.instance, offer, result.mismatches);
        continue;
      }
      launch(turn, round, spec, use, start, result.match);
      recordUsed(stats, offer.agent_id.value, nowMs);
    }
  }
  if (launchCount(use) > before) return moveToEnd(turn, round, app, specs);
  // `launchSpread` has already matched the app against all offers.
  if (app.spread?.length) return void (round.attempts += attemptsPerSkip);
  if (!unused && specs.some((spec) => skippedBy.has(keyOf(spec)))) return;
  unused ??= isResident(app) ? [{ reason: "NoCorrespondingReservationFound" }] : undefined;
  if (unused) recordMismatch(stats, app, offer, unused, nowMs);
}

/**
 * Yields the instances to try on an offer. Instances whose persistent volumes are in the offer come first. They are followed by
 * the other scheduled instances, until one of those does not fit or the agent has its share.
 */
function* launchCandidates(
  turn: Turn,
  round: MatchRound,
  app: App,
  use: OfferUse,
  skippedBy: Set<string>,
): Generator<LaunchCandidate> {
  const { offer, pool } = use;
  if (isResident(app)) yield* residentsOf(turn, app, use);
  if (app.spread?.length || !canLaunchMore(turn, use)) return;
  const scheduled = scheduledOf(turn, round, app);
  // A large app stays a candidate for a while after its last launch. `countsByAgent` would then recount it in every batch.
  if (scheduled.length === 0) return;
  const handicap = app.onEveryAgent || app.sidecar ? 0 : handicapOf(offer);
  const isSpread =
    (handicap > 0 || spreadsByDefault(app, turn.state.config)) && (offer.allocation_info?.role ?? app.role) === app.role;
  // Compute the agent's share only when the free share is used up. This saves that work if the app does not fit.
  const sizes = isSpread ? turn.state.instances.countsByAgent(app.id, app.versionInfo.lastConfigChangeAt) : undefined;
  const free = freeShareOf(app) - (sizes?.get(offer.agent_id.value) ?? 0) - handicap;
  let share = isSpread ? undefined : Infinity;
  for (let launched = 0, [instance] = scheduled; instance; launched++, [instance] = scheduled) {
    if (launched >= free) share ??= launched + shareOf(turn, round, app, offer, scheduled.length);
    if (launched === share) return void skippedBy.add(keyOf(app));
    yield { instance, pool };
    scheduled.shift(); // The caller resumes the generator only after launching this instance.
  }
}

/** Returns the instances that may be launched on their volumes in the offer. */
function residentsOf({ state }: Turn, app: App, { offer, pool }: OfferUse): readonly LaunchCandidate[] {
  const isOwn = launchedFrom(state, app);
  if (!state.volumes.hasPolled) state.revive.due.add(app.role);
  return candidatesWithVolumes(state, app, offer, pool).filter(
    ({ instance }) =>
      isOwn(instance) && !operationBlocking(state, instance) && !mayBeOutdated(state, app.id, instance.reservation?.volumes),
  );
}
