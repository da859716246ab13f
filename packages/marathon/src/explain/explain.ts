import type { Offer } from "@mesolite/wire";
import { lastOffersFunnel, rejectFunnel, type DeclinedStep } from "../launch-queue/reject-summary.ts";
import { fittingPatch, type Patch } from "../matching/fitting-patch.ts";
import type { MatchContext, ScalarName } from "../matching/match-offer.ts";
import { type PlacedInstance, placedInstances } from "../matching/placed-instances.ts";
import { type FitChange, smallestFit } from "../matching/smallest-fit.ts";
import { hasLiveTask } from "../model/instance.ts";
import { isForeignRoles, isShortage, type Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { instancesOf } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type Cause, causesOf, waitingSpec } from "./causes.ts";
import { isSearch } from "./explained.ts";
import { patchForAll } from "./patch-for-all.ts";

/** Everything that keeps an app from being as it is wanted, as data. `explainText` puts it into words. */
export interface Explanation {
  readonly appId: string;
  readonly role: string;
  readonly wanted: number;
  readonly running: number;
  /** Instances that wait for an offer. */
  readonly scheduled: number;
  readonly waitingSinceMs?: number;
  /** What one task takes of an agent. */
  readonly needs: Readonly<Partial<Record<ScalarName, number>>>;
  /** What stands in the way first comes first. */
  readonly causes: readonly Cause[];
  readonly processedOffers: number;
  readonly sinceLaunchAttempt: readonly DeclinedStep[];
  readonly lastOffers: readonly DeclinedStep[];
  /** The last unused offer of each agent. What comes nearest to fitting comes first. */
  readonly agents: readonly AgentMisfit[];
}

export interface AgentMisfit {
  readonly agentId: string;
  readonly host: string;
  readonly atMs: number;
  readonly mismatches: readonly Mismatch[];
  /** All of them together, and no less, would have let a task use the offer. Empty: it would fit now. */
  readonly changes: readonly FitChange[];
  /** Where the app can be made to fit now without the agent: what to change of its definition, so that all its instances run. */
  readonly patch?: Patch | undefined;
}

export function explain(state: MarathonState, app: App, nowMs: number): Explanation {
  const entry = state.queue.get(app.id);
  const stats = entry?.stats;
  const causes = causesOf(state, app, nowMs);
  // While it does not look for offers, those of before tell nothing.
  const isLooking = causes.some(({ kind }) => kind !== "noOffers" && isSearch(kind));
  return {
    appId: app.id,
    role: app.role,
    wanted: instancesOf(state, app),
    running: state.instances.ofApp(app.id).filter(({ condition }) => condition === "Running").length,
    scheduled: entry?.scheduled ?? 0,
    waitingSinceMs: entry?.scheduled ? entry.sinceMs : undefined,
    needs: needsOf(waitingSpec(state, app)),
    causes,
    processedOffers: stats?.processed ?? 0,
    sinceLaunchAttempt: rejectFunnel(stats?.processed ?? 0, stats?.declined ?? new Map()),
    lastOffers: stats ? lastOffersFunnel(stats) : [],
    agents: isLooking ? misfits(state, waitingSpec(state, app), nowMs) : [],
  };
}

export function needsOf({ cpus, mem, disk, gpus, networkBandwidth }: App): Explanation["needs"] {
  return { cpus, mem, disk, gpus, network_bandwidth: networkBandwidth };
}

function misfits(state: MarathonState, app: App, nowMs: number): AgentMisfit[] {
  const { config, homeRegion } = state;
  const placed = placedInstances(state, app);
  const offers = [...(state.queue.get(app.id)?.stats.lastOffers.values() ?? [])];
  const found = offers.map(({ offer, mismatches, atMs }) => ({
    ...misfitOf(app, offer, mismatches, placed, { config, homeRegion, nowMs }),
    atMs,
  }));
  return inOrder(app, found, state.instances.ofApp(app.id).filter(hasLiveTask));
}

/**
 * What comes nearest to fitting first, with patches that are for the whole app.
 * @param placed all instances that have a place, of whatever definition
 */
export function inOrder<M extends Omit<AgentMisfit, "atMs">>(
  app: App,
  misfits: readonly M[],
  placed: readonly PlacedInstance[],
): M[] {
  return misfits
    .map((misfit) => ({ ...misfit, patch: patchForAll(app, misfit, misfits, placed) }))
    .sort((a, b) => effort(a.changes) - effort(b.changes));
}

/** What an offer lacks for one more task of the app, and the least that would mend it. */
export function misfitOf(
  app: App,
  offer: Offer,
  mismatches: readonly Mismatch[],
  placed: readonly PlacedInstance[],
  context: Omit<MatchContext, "random">,
): Omit<AgentMisfit, "atMs"> {
  const changes = smallestFit(app, offer, placed, context);
  const patch = fittingPatch(app, offer, changes, placed, context);
  return { agentId: offer.agent_id.value, host: offer.hostname, mismatches: causesAmong(mismatches), changes, patch };
}

/** Where the app accepts nothing of what an agent has, everything is short, and that alone is why. */
function causesAmong(mismatches: readonly Mismatch[]): readonly Mismatch[] {
  return mismatches.some(isForeignRoles) ? mismatches.filter((mismatch) => !isShortage(mismatch)) : mismatches;
}

/** Fewer changes are nearer; among equals, the smaller part of what is wanted. Always below 1 for amounts. */
function effort(changes: readonly FitChange[]): number {
  const part = (change: FitChange): number =>
    change.kind === "scalar" ? change.by / Math.max(change.wanted, change.by) / 10 : 0;
  return changes.reduce((sum, change) => sum + 1 + part(change), 0);
}
