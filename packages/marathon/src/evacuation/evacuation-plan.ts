/** Decides what an evacuation does next. The same functions drive the evacuation and report its status. */
import type { EvacuatedApp } from "@mesolite/api";
import { minUptimeMs } from "../deployments/actions.ts";
import { endpointStateOf } from "../endpoints/endpoint-state.ts";
import { isBusyWith } from "../model/deployment.ts";
import { counts, hasLiveTask, type Instance, isHealthy, isScheduled, isStopping, isUnreachable } from "../model/instance.ts";
import { capacityBounds, strategyOf } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";
import { hasExternalVolume } from "../runspec/app/external-volumes.ts";
import { isResident } from "../runspec/app/resident.ts";
import type { ActiveEvacuation } from "../state/evacuation-state.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { definitionOf, specOf } from "../state/spec-of.ts";
import type { ReadContext } from "../turn.ts";

export type Method = EvacuatedApp["method"];
export type Status = EvacuatedApp["status"];

/**
 * How long a replacement waits for an offer before it counts as not fitting. This covers the rate limit of REVIVE. After this
 * time, old instances stop without a replacement, as far as `minimumHealthCapacity` allows.
 */
const placementTimeoutMs = 10_000;

/** The instances of one phase stop only after all instances of the earlier phases have left the agent. */
const phases: Readonly<Record<Method, number>> = {
  replace: 0,
  stopFirst: 0,
  job: 0,
  persistentVolume: 1,
  noOtherAgent: 1,
  everyAgent: 2,
};

export function methodOf(state: MarathonState, { unmovableApps }: ActiveEvacuation, app: App): Method {
  if (app.onEveryAgent) return "everyAgent";
  if (state.jobs.runs.get(app.id)) return "job";
  if (isResident(app)) return "persistentVolume";
  if (unmovableApps.includes(app.id)) return "noOtherAgent";
  return relocationMethodOf(app);
}

export function relocationMethodOf(app: App): "replace" | "stopFirst" {
  return app.instanceNumbers || (app.container && hasExternalVolume(app.container)) ? "stopFirst" : "replace";
}

/** The next moves for an app whose instances can run elsewhere. They cover all agents that are being evacuated. */
export interface Relocation {
  /** The instances that will remain, including the replacements. */
  readonly staying: readonly Instance[];
  readonly start: number;
  readonly stop: readonly Instance[];
  readonly status: Status;
  /** The next time at which the result changes only because time has passed. */
  readonly recheckAtMs: number;
}

/** Returns undefined if the app has no instance to move. */
export function relocationOf({ state, nowMs }: ReadContext, app: App, evacuations = state.evacuations): Relocation | undefined {
  const own = [...evacuations.values()].filter(({ instanceIds }) => instanceIds.has(app.id));
  const moving = own.filter((evacuation) => methodOf(state, evacuation, app) === relocationMethodOf(app));
  const leaving = moving.flatMap((evacuation) => instancesOn(state, evacuation, app.id)).filter(counts);
  if (leaving.length === 0) return undefined;
  const all = state.instances.ofApp(app.id);
  const leavingSet = new Set(leaving);
  const staying = all.filter((instance) => counts(instance) && !leavingSet.has(instance));
  const serves = (instance: Instance): boolean => servesFromMs(state, instance) <= nowMs;
  const stayingServing = staying.filter(serves).length;
  let serving = stayingServing + leaving.filter(serves).length;
  const { minHealthy, maxCapacity } = capacityBounds(app.instances, strategyOf(app), serving);
  const dying = all.filter(isStopping).length;
  const start = Math.max(0, Math.min(app.instances - staying.length, maxCapacity - staying.length - leaving.length - dying));
  const stoppable = leaving.filter((instance) => !isBeingKilled(state.kills, instance));

  const startedAtMs = Math.min(...moving.map((evacuation) => evacuation.startedAtMs));
  const pending = staying.filter((instance) => !serves(instance) && instance.sinceMs >= startedAtMs);
  const isUnplaced = (instance: Instance): boolean => isScheduled(instance) && instance.sinceMs + placementTimeoutMs <= nowMs;
  const isProgressing = start + dying > 0 || stoppable.length < leaving.length || !pending.every(isUnplaced);

  // Stop the instances whose replacements are serving. If no replacement is starting, stop one more instance to free capacity, as
  // long as the app keeps its minimum. An instance whose health is still unknown is protected like one that is serving.
  let replaced = stayingServing + stoppable.length - app.instances;
  const stop: Instance[] = [];
  const worth = (instance: Instance): number => (serves(instance) ? 2 : isDown(instance) ? 0 : 1);
  for (const instance of stoppable.toSorted((a, b) => worth(a) - worth(b))) {
    const servingAfter = serving - Number(serves(instance));
    const isSpare = !isProgressing && (isDown(instance) || servingAfter >= minHealthy);
    if (replaced-- <= 0 && !isSpare) break;
    stop.push(instance);
    serving = servingAfter;
    if (isSpare) break;
  }
  const times = staying.map((one) => (isScheduled(one) ? one.sinceMs + placementTimeoutMs : servesFromMs(state, one)));
  return {
    staying,
    start,
    stop,
    status: staying.some(isUnplaced) ? "waitsForCapacity" : isProgressing || stop.length > 0 ? "moving" : "waitsForHealth",
    recheckAtMs: times.reduce((first, atMs) => (atMs > nowMs ? Math.min(first, atMs) : first), Infinity),
  };
}

/**
 * Returns the time from which an instance counts as serving, or Infinity if it does not. As in a rolling update, an instance
 * without checks must have run for a moment.
 */
export function servesFromMs(state: MarathonState, instance: Instance): number {
  const app = definitionOf(state, instance);
  if (!app || !hasLiveTask(instance) || endpointStateOf(state, app, instance) !== "serving") return Infinity;
  return app.healthChecks.length + app.readinessChecks.length > 0 ? 0 : instance.sinceMs + minUptimeMs;
}

function isDown(instance: Instance): boolean {
  return !isHealthy(instance, false);
}

/** Returns an app's instances that are still on the agent. Marathon cannot stop unreachable instances, so they are omitted. */
function instancesOn({ instances }: MarathonState, { agentId, instanceIds }: ActiveEvacuation, appId: string): Instance[] {
  return (instanceIds.get(appId) ?? [])
    .flatMap((id) => instances.get(id) ?? [])
    .filter((instance) => instance.agent?.agentId === agentId && hasLiveTask(instance) && !isUnreachable(instance));
}

/** The instances of one app on an agent that is being evacuated. */
export interface Occupant {
  readonly appId: string;
  /** Absent if the app has been deleted. */
  readonly app: App | undefined;
  readonly method: Method;
  readonly instances: readonly Instance[];
}

export function occupantsOf(state: MarathonState, evacuation: ActiveEvacuation): Occupant[] {
  return [...evacuation.instanceIds.keys()].flatMap((appId) => {
    const [app, instances] = [specOf(state, appId), instancesOn(state, evacuation, appId)];
    return instances.length === 0 ? [] : { appId, app, instances, method: app ? methodOf(state, evacuation, app) : "replace" };
  });
}

/** Returns the earliest phase that still has instances to stop. */
export function currentPhase(evacuation: ActiveEvacuation, occupants: readonly Occupant[]): number {
  return occupants.reduce(
    (first, { method }) => (isKept(evacuation, method) ? first : Math.min(first, phases[method])),
    Infinity,
  );
}

function isKept({ keepResident }: ActiveEvacuation, method: Method): boolean {
  return keepResident && method === "persistentVolume";
}

/**
 * Returns why the instances may not be stopped now, or "stopping" if they may. For instances that get a replacement, the result is
 * "moving", and `relocationOf` has the details.
 */
export function statusOf({ state, nowMs }: ReadContext, evacuation: ActiveEvacuation, occupant: Occupant, phase: number): Status {
  const { app, method, instances } = occupant;
  if (isKept(evacuation, method)) return "kept";
  if (!app || instances.every((instance) => !counts(instance) || isBeingKilled(state.kills, instance))) return "stopping";
  if (phases[method] > phase) return "waitsForOthers";
  if (evacuation.force) return "stopping";
  switch (method) {
    case "replace":
    case "stopFirst":
      return state.deployments.ofApp(app.id).some((one) => isBusyWith(one, app.id)) ? "waitsForDeployment" : "moving";
    case "job":
      return nowMs < evacuation.startedAtMs + evacuation.jobTimeoutMs ? "waitsForJob" : "stopping";
    case "persistentVolume":
      return evacuation.unmovableApps.includes(app.id) || hasQuorum(state, app, occupant) ? "stopping" : "waitsForHealth";
    case "noOtherAgent":
    case "everyAgent":
      return "stopping";
  }
}

/**
 * Whether enough instances of a resident app are healthy on other agents. If the app has too few instances there to reach its
 * minimum, all of them must be healthy.
 */
function hasQuorum(state: MarathonState, app: App, { instances }: Occupant): boolean {
  const here = new Set(instances);
  const minHealthy = Math.ceil(app.instances * app.upgradeStrategy.minimumHealthCapacity);
  const healthy = state.instances.countWhere(app.id, (one) => !here.has(one) && servesFromMs(state, one) < Infinity);
  return healthy >= Math.min(minHealthy, app.instances - here.size);
}
