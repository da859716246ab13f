/** Decides what an evacuation does next. The same functions drive the evacuation and report its status. */
import type { EvacuatedApp } from "@mesolite/api";
import { counts, hasLiveTask, type Instance, isUnreachable } from "../model/instance.ts";
import { mobilityOf } from "../relocation/mobility.ts";
import { servesFromMs } from "../relocation/plan-relocation.ts";
import { waitsForDeployment } from "../relocation/relocate.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import type { ActiveEvacuation } from "../state/evacuation-state.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { familyOf } from "../state/sidecars.ts";
import { specOf } from "../state/spec-of.ts";
import type { ReadContext } from "../turn.ts";

type Method = EvacuatedApp["method"];
type Status = EvacuatedApp["status"];

/** The instances of one phase stop only after all instances of the earlier phases have left the agent. */
export const phases: Readonly<Record<Method, number>> = {
  replace: 0,
  stopFirst: 0,
  job: 0,
  persistentVolume: 1,
  noOtherAgent: 1,
  everyAgent: 2,
};

export function methodOf(state: MarathonState, { unmovableApps, leaveData }: ActiveEvacuation, app: App): Method {
  if (state.jobs.runs.get(app.id) || app.lifecycle === "once") return "job";
  // An owner and its sidecars leave together, so the least mobile of them decides.
  const [owner = app, ...sidecars] = familyOf(state, app);
  const own = mobilityOf(owner, leaveData).method;
  const method =
    [own, ...sidecars.map((one) => mobilityOf(one, leaveData).method)].find((one) => one === "hostData" || !isReplaced(one)) ??
    own;
  return method === "hostData" || (isReplaced(method) && unmovableApps.includes(owner.id)) ? "noOtherAgent" : method;
}

/** Whether the instances start again on other agents, without any data. */
export function isReplaced(method: Method): boolean {
  return method === "replace" || method === "stopFirst";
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
  return [...evacuation.instanceIds.keys()].flatMap((appId) => occupantOf(state, evacuation, appId) ?? []);
}

export function occupantOf(state: MarathonState, evacuation: ActiveEvacuation, appId: string): Occupant | undefined {
  const [app, instances] = [specOf(state, appId), instancesOn(state, evacuation, appId)];
  return instances.length === 0
    ? undefined
    : { appId, app, instances, method: app ? methodOf(state, evacuation, app) : "replace" };
}

/** Returns the earliest phase that still has instances to stop. */
export function currentPhase(evacuation: ActiveEvacuation, occupants: readonly Occupant[]): number {
  return occupants.reduce(
    (first, { method }) => (isKept(evacuation, method) ? first : Math.min(first, phases[method])),
    Infinity,
  );
}

function isKept({ keepResident, moveVolumes }: ActiveEvacuation, method: Method): boolean {
  return keepResident && !moveVolumes && method === "persistentVolume";
}

/**
 * Returns why the instances may not be stopped now, or "stopping" if they may. For instances that get a replacement, the result is
 * "moving", and `planRelocation` has the details.
 * @param stopping the instances that other evacuations are about to stop
 */
export function statusOf(
  { state, nowMs }: ReadContext,
  evacuation: ActiveEvacuation,
  occupant: Occupant,
  phase: number,
  stopping?: ReadonlySet<Instance>,
): Status {
  const { app, method, instances } = occupant;
  if (isKept(evacuation, method)) return "kept";
  if (!app || instances.every((instance) => !counts(instance) || isBeingKilled(state.kills, instance))) return "stopping";
  // The move of the volumes stops the instances itself.
  if (method === "persistentVolume" && evacuation.moveVolumes && !evacuation.force) return "moving";
  if (phases[method] > phase) return "waitsForOthers";
  if (evacuation.force) return "stopping";
  switch (method) {
    case "replace":
    case "stopFirst":
      return waitsForDeployment(state, app.id) ? "waitsForDeployment" : "moving";
    case "job":
      return nowMs < evacuation.startedAtMs + evacuation.jobTimeoutMs ? "waitsForJob" : "stopping";
    case "persistentVolume":
    case "noOtherAgent": {
      // All users of a named volume are on its agent, so none can be healthy elsewhere.
      const isOnlyHere = evacuation.unmovableApps.includes(app.id) || hasNamedVolumes(app);
      return isOnlyHere || hasQuorum(state, app, occupant, stopping) ? "stopping" : "waitsForHealth";
    }
    case "everyAgent":
      return "stopping";
  }
}

/**
 * Whether enough instances of an app with data are healthy on other agents. If the app has too few instances there to reach its
 * minimum, all of them must be healthy.
 */
function hasQuorum(
  state: MarathonState,
  app: App,
  { instances }: Occupant,
  stopping: ReadonlySet<Instance> | undefined,
): boolean {
  const here = new Set(instances);
  const minHealthy = Math.ceil(app.instances * app.upgradeStrategy.minimumHealthCapacity);
  const healthy = state.instances.countWhere(
    app.id,
    (one) => !here.has(one) && !stopping?.has(one) && servesFromMs(state, one) < Infinity,
  );
  const pinned = state.hostPins.get(app.id)?.hosts.find(({ host }) => host === instances[0]?.agent?.host)?.instances ?? 0;
  return healthy >= Math.min(minHealthy, app.instances - Math.max(here.size, pinned));
}
