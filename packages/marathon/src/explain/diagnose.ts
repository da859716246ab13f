import type { Amounts, Explanation, Patch } from "@mesolite/api";
import { isComposeService } from "@mesolite/base";
import type { Offer } from "@mesolite/wire";
import { autoscaleStatusOf } from "../autoscale/run-autoscalers.ts";
import { lastOffersFunnel, rejectFunnel } from "../launch-queue/reject-summary.ts";
import { fittingPatch } from "../matching/fitting-patch.ts";
import type { MatchContext } from "../matching/match-offer.ts";
import { type PlacedInstance, placedInstances } from "../matching/placed-instances.ts";
import { type FitChange, smallestFit } from "../matching/smallest-fit.ts";
import { VolumePlacement } from "../matching/volume-placement.ts";
import { hasLiveTask } from "../model/instance.ts";
import { isForeignRoles, isShortage, type Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { enforcedRole } from "../runspec/app/read-app.ts";
import { teamRoleOf } from "../runspec/team-role.ts";
import { instancesOf } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type CauseData, causesOf, isOfferCause, waitingSpec } from "./causes.ts";
import { describeHostData } from "./host-data.ts";
import { type LargestApps, largestApps } from "./largest-apps.ts";
import { patchForAll } from "./patch-for-all.ts";
import { diagnoseTraffic } from "./traffic-problems.ts";
import { parseUnknownField } from "./uncoded-text.ts";
import { describeFiles } from "./uploaded-files.ts";

/**
 * The diagnosis of an app or job, based only on Marathon's own state. It is a snapshot, so it stays valid while the server
 * fetches more facts from the master and the agents.
 */
export interface Diagnosis extends Omit<Explanation, "causes" | "agents" | "help" | "master" | "sharing" | "waitsForOffers"> {
  /** Present while the app waits for offers. */
  readonly largestApps?: LargestApps | undefined;
  /** Set for a job run that may use revocable CPUs. */
  readonly revocable?: true | undefined;
  readonly isCompose?: boolean;
  readonly causes: readonly CauseData[];
  readonly agents: readonly AgentMismatch[];
}

export interface AgentMismatch {
  readonly agentId: string;
  readonly host: string;
  /** The time of the offer. Absent in a dry run. */
  readonly atMs?: number;
  readonly mismatches: readonly Mismatch[];
  /** The minimal set of changes that would have let a task use the offer. Empty if the task would fit now. */
  readonly changes: readonly FitChange[];
  /**
   * A patch to the app definition that would let all instances run. Absent if the app can fit only after a change to the agent.
   */
  readonly patch?: Patch | undefined;
}

/** @param mayView whether the caller may view another app */
export function diagnoseApp(state: MarathonState, app: App, nowMs: number, mayView: (appId: string) => boolean): Diagnosis {
  const entry = state.queue.get(app.id);
  const stats = entry?.stats;
  const causes = causesOf(state, app, nowMs);
  // Past offers are relevant only while the app is still being matched against offers.
  const isMatchingOffers = causes.some((cause) => cause.kind !== "noOffers" && isOfferCause(cause));
  const traffic = state.root.apps.has(app.id) ? diagnoseTraffic(state, app, mayView) : undefined;
  return {
    appId: app.id,
    role: app.role,
    wanted: instancesOf(state, app),
    running: state.instances.ofApp(app.id).filter(({ condition }) => condition === "Running").length,
    scheduled: entry?.scheduled ?? 0,
    waitingSinceMs: entry?.scheduled ? entry.sinceMs : undefined,
    needs: needsOf(waitingSpec(state, app)),
    frameworkId: state.frameworkId,
    causes: [...definitionCauses(state, app), ...causes.map((cause) => visiblePart(cause, mayView))],
    addresses: traffic?.addresses.length ? traffic.addresses : undefined,
    failedRequests: traffic?.failedRequests,
    trafficProblems: traffic?.problems.length ? traffic.problems : undefined,
    hostData: causes.some(({ kind }) => kind === "waitsForHostData") ? undefined : describeHostData(state, app),
    files: describeFiles(state, app),
    autoscale: autoscaleStatusOf(state, app),
    lastTaskFailure: state.failures.get(app.id),
    processedOffers: stats?.processed ?? 0,
    sinceLaunchAttempt: rejectFunnel(stats?.processed ?? 0, stats?.declined ?? new Map()),
    lastOffers: stats ? lastOffersFunnel(stats) : [],
    isCompose: isComposeService(app),
    largestApps: causes.some(isOfferCause) ? largestApps(state, waitingSpec(state, app), mayView) : undefined,
    agents: isMatchingOffers ? unmatched(state, waitingSpec(state, app), nowMs) : [],
  };
}

/**
 * Reports probable typos in a definition: unknown fields, and dependencies that do not exist. Marathon ignores both, so they are
 * easy to miss. For example, a misspelled `instances` leaves an app with one instance instead of three.
 */
function definitionCauses({ unknownFields, root }: MarathonState, { id, dependencies }: App): CauseData[] {
  const warnings = unknownFields.get(id)?.texts ?? [];
  const missing = dependencies.filter((dependency) => !root.apps.has(dependency) && !root.groups.has(dependency));
  return [
    ...warnings.map((warning): CauseData => ({ kind: "unknownField", warning, ...parseUnknownField(warning) })),
    ...missing.map((dependency): CauseData => ({ kind: "missingDependency", dependency, isBlocking: false })),
  ];
}

export function visiblePart(cause: CauseData, mayView: (appId: string) => boolean): CauseData {
  if (cause.kind !== "waitsForDeployment") return cause;
  const blockers = cause.blockers.filter(({ appId }) => mayView(appId));
  return blockers.length === cause.blockers.length ? cause : { ...cause, blockers, hasHiddenBlockers: true };
}

export function needsOf({ cpus, mem, disk, gpus, networkBandwidth }: App): Amounts {
  return { cpus, mem, disk, gpus, ...(networkBandwidth !== undefined && { network_bandwidth: networkBandwidth }) };
}

/** Whether no change to the definition could make an offer for another role usable. A job cannot choose its role. */
function hasFixedRole({ root, config }: MarathonState, { id }: App): boolean {
  return !root.apps.has(id) || (teamRoleOf(config, id) ?? enforcedRole(id, root.groups, config)) !== undefined;
}

function unmatched(state: MarathonState, app: App, nowMs: number): AgentMismatch[] {
  const { config, homeRegion } = state;
  const placed = placedInstances(state, app);
  const namedVolumes = new VolumePlacement(state).onOffer;
  const isFixed = hasFixedRole(state, app);
  const offers = [...(state.queue.get(app.id)?.stats.lastOffers.values() ?? [])].filter(
    ({ offer }) => !isFixed || (offer.allocation_info?.role ?? app.role) === app.role,
  );
  const found = offers.map(({ offer, mismatches, atMs }) => ({
    ...agentMismatchOf(app, offer, mismatches, placed, { config, homeRegion, nowMs, namedVolumes }),
    atMs,
  }));
  return rankAgents(app, found, state.instances.ofApp(app.id).filter(hasLiveTask));
}

/**
 * Sorts the agents so that the closest match comes first. Also adjusts the patch that is suggested for each agent, so that all
 * instances of the app would fit and not just the next one.
 * @param placed all placed instances, of any version
 */
export function rankAgents(app: App, unmatched: readonly AgentMismatch[], placed: readonly PlacedInstance[]): AgentMismatch[] {
  return unmatched
    .map((agent) => ({ ...agent, patch: patchForAll(app, agent, unmatched, placed) }))
    .sort((a, b) => effort(a.changes) - effort(b.changes));
}

/** Returns what an offer lacks for one more task of the app, and the smallest changes that would make the task fit. */
export function agentMismatchOf(
  app: App,
  offer: Offer,
  mismatches: readonly Mismatch[],
  placed: readonly PlacedInstance[],
  context: Omit<MatchContext, "random">,
): AgentMismatch {
  const changes = smallestFit(app, offer, placed, context);
  const patch = fittingPatch(app, offer, changes, placed, context);
  return { agentId: offer.agent_id.value, host: offer.hostname, mismatches: causesAmong(mismatches), changes, patch };
}

/**
 * Removes mismatches that only follow from another mismatch. For example, the agent's resources may all be reserved for roles that
 * the app does not accept. The resource shortages that result from this are omitted.
 */
export function causesAmong(mismatches: readonly Mismatch[]): readonly Mismatch[] {
  return mismatches.some(isForeignRoles) ? mismatches.filter((mismatch) => !isShortage(mismatch)) : mismatches;
}

/**
 * Scores how far an agent is from matching: the number of changes needed, plus the relative resource shortfall as a tie-breaker.
 * The tie-breaker is always less than 1.
 */
function effort(changes: readonly FitChange[]): number {
  const part = (change: FitChange): number => {
    // Only the field of the constraint is wrong, so this is the machine that the user has named.
    if (change.kind === "constraint" && change.instead?.[0] === "machine" && change.drop?.[0] !== "machine") return -0.5;
    return change.kind === "scalar" ? change.by / Math.max(change.wanted, change.by) / 10 : 0;
  };
  return changes.reduce((sum, change) => sum + 1 + part(change), 0);
}
