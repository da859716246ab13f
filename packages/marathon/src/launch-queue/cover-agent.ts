import type { Offer } from "@mesolite/wire";
import { dormantOn } from "../every-agent/dormant-on.ts";
import { isLaunchBlocked } from "../every-agent/update-coverage.ts";
import { reconcileInstances } from "../instances/reconcile.ts";
import { matchOffer } from "../matching/match-offer.ts";
import { OfferPool } from "../matching/offer-pool.ts";
import { hasLiveTask, type Instance, isUnreachable } from "../model/instance.ts";
import { isTransient, type Mismatch, isShortage } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { queueEntry } from "../scaling/launch-backoff.ts";
import { newInstance } from "../scaling/scale-app.ts";
import { type Coverage, instancesOf } from "../state/coverage.ts";
import { mayBeOutdated } from "../state/newer-copies.ts";
import { recordUnused, recordUsed } from "../state/offer-stats.ts";
import { operationBlocking } from "../state/volume-operation-state.ts";
import type { Turn } from "../turn.ts";
import { nextSpec } from "../versions/canaries.ts";
import { poolWithVolumes } from "../volumes/reserved-launch.ts";
import { canLaunchMore, keyOf, launch, placedOf, type MatchRound, type OfferUse } from "./use-offer.ts";

/** Launches an instance on the offer's agent for each `onEveryAgent` app that matches the agent and has no instance there yet. */
export function coverAgent(turn: Turn, round: MatchRound, use: OfferUse): void {
  const { state } = turn;
  for (const [appId, coverage] of state.coverage) {
    const app = state.root.apps.get(appId);
    const agentId = use.offer.agent_id.value;
    if (!app || (use.offer.allocation_info?.role ?? app.role) !== app.role) continue;
    const key = keyOf(app);
    if (state.matchProgress.isMatched(key, use.offer)) continue;
    state.matchProgress.advance(key, use.offer);
    const existing = coveredOf(turn, round, appId).get(agentId);
    if (!existing) cover(turn, round, nextSpec(state, app), coverage, use);
    // The agent is still listed as needing an instance if a duplicate was removed from it. It has an instance, so clear the entry.
    else if (coverage.open.delete(agentId)) turn.touchedApps.add(appId);
    // An offer from the agent of an unreachable instance shows that the agent is back. Reconcile the task, because after a
    // failover the master does not report on its own whether the task still exists.
    if (existing && isUnreachable(existing)) reconcileInstances(turn, [existing]);
  }
}

/** Returns the app's live instances by agent ID, including unreachable ones. */
function coveredOf({ state }: Turn, round: MatchRound, appId: string): Map<string, Instance> {
  const known = round.covered.get(appId);
  if (known) return known;
  const live = state.instances.ofApp(appId).filter(hasLiveTask);
  const covered = new Map(live.map((instance) => [instance.agent?.agentId ?? "", instance]));
  round.covered.set(appId, covered);
  return covered;
}

function cover(turn: Turn, round: MatchRound, app: App, { open, full }: Coverage, use: OfferUse): void {
  const { state, nowMs } = turn;
  const { config, random, homeRegion } = state;
  const { offer } = use;
  const agentId = offer.agent_id.value;
  const dormant = dormantOn(turn, app, offer);
  const mayLaunch = canLaunchMore(turn, use) && !isLaunchBlocked(turn, app) && !(dormant && awaitsData(turn, dormant));
  // If the app may not launch now, match against a separate pool, so that the offer's resources are not consumed.
  const free = mayLaunch ? use.pool : new OfferPool(offer);
  // The operations on this offer may unreserve what a removed instance has left. Its volumes then come with the next offer.
  const isReleasing =
    dormant !== undefined && !state.instances.get(dormant.id) && use.operations.some(({ unreserve }) => unreserve);
  const pool = isReleasing ? undefined : dormant ? poolWithVolumes(state, app, dormant, offer, free) : free;
  round.attempts++;
  turn.touchedApps.add(app.id);
  const placed = placedOf(turn, round, app);
  const others = dormant ? placed.filter(({ agent }) => agent?.agentId !== dormant.agent?.agentId) : placed;
  const result = matchOffer(app, offer, pool ?? new OfferPool(offer), others, { config, random, nowMs, homeRegion });
  if (!result.ok && (pool || !result.mismatches.every(isShortage)))
    return recordMismatch(turn, app, { open, full }, offer, result.mismatches);
  full.delete(agentId);
  if (mayLaunch && pool && result.ok) {
    open.delete(agentId);
    const instance: Instance = dormant ? { ...dormant, goal: "Running" } : newInstance(turn, app);
    launch(turn, round, app, use, { instance, pool }, result.match);
    coveredOf(turn, round, app.id).set(agentId, instance);
    recordUsed(queueEntry(turn, app.id).stats, agentId, nowMs);
  } else {
    use.isWantedBack ||= isReleasing || !canLaunchMore(turn, use);
    if (!open.has(agentId))
      open.set(agentId, { host: offer.hostname, sinceMs: nowMs, isReviveRequested: false, isSilent: false });
  }
}

/** Whether other data is about to replace the volumes of an instance, or may have replaced them. */
function awaitsData({ state }: Turn, instance: Instance): boolean {
  if (!state.volumes.hasPolled) state.revive.due.add(instance.role);
  return operationBlocking(state, instance) !== undefined || mayBeOutdated(state, instance.appId, instance.reservation?.volumes);
}

function recordMismatch(
  turn: Turn,
  app: App,
  { open, full }: Pick<Coverage, "open" | "full">,
  offer: Offer,
  mismatches: readonly Mismatch[],
): void {
  const agentId = offer.agent_id.value;
  const { nowMs } = turn;
  open.delete(agentId);
  if (mismatches.every(isTransient))
    full.set(agentId, { host: offer.hostname, sinceMs: full.get(agentId)?.sinceMs ?? nowMs, mismatches });
  else full.delete(agentId);
  // If no agent matches, record the mismatches so that the operator can see why.
  if (full.has(agentId) || instancesOf(turn.state, app) === 0)
    recordUnused(queueEntry(turn, app.id).stats, offer, mismatches, nowMs);
}
