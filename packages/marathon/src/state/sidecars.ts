/** Which instances of sidecars and owners belong together. */
import { counts, hasLiveTask, type Instance, isHealthy } from "../model/instance.ts";
import { strategyOf } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";
import { hasExternalVolume } from "../runspec/app/external-volumes.ts";
import { isRunSpecId } from "../runspec/path-id.ts";
import { completionOf } from "./completions.ts";
import { isBeingKilled } from "./kill-state.ts";
import type { MarathonState } from "./marathon-state.ts";
import { definitionOf } from "./spec-of.ts";

type Definitions = Pick<MarathonState, "root">;

const none: readonly App[] = [];

export function sidecarsOf({ root }: Definitions, ownerId: string): readonly App[] {
  return root.tally.sidecars.get(ownerId)?.flatMap((id) => root.apps.get(id) ?? []) ?? none;
}

/** Returns the owner and all its sidecars, or nothing if the app is neither an owner nor a sidecar. */
export function familyOf(state: Definitions, { id, sidecar }: Pick<App, "id" | "sidecar">): readonly App[] {
  const sidecars = sidecarsOf(state, sidecar?.of ?? id);
  const owner = sidecars.length > 0 ? state.root.apps.get(sidecar?.of ?? id) : undefined;
  return owner ? [owner, ...sidecars] : none;
}

/** Whether two instances of the sidecar would write to the same data during an update of its owner. */
export function stopsFirst(sidecar: App): boolean {
  return strategyOf(sidecar).isResident === true || hasExternalVolume(sidecar.container ?? {});
}

/** Returns how a sidecar with a `lifecycle` has ended beside the current task of an owner, if it has. */
export function outcomeBeside(state: MarathonState, sidecar: App, { task }: Instance): "complete" | "failed" | undefined {
  return completionOf(state, sidecar)?.byOwnerTask?.[task?.id ?? ""];
}

/** Returns the instances of the owner beside which a sidecar should run. */
export function runningOwners(state: MarathonState, spec: App): Instance[] {
  return state.instances.ofApp(spec.sidecar?.of ?? "").filter((one) => isStaying(state, one));
}

function isStaying({ kills }: MarathonState, owner: Instance): boolean {
  return counts(owner) && owner.condition === "Running" && !isBeingKilled(kills, owner);
}

/**
 * Returns the instances of the owner that the next task of a sidecar can join. A job run can join any.
 * @param agentId limits the search to one agent
 */
export function vacantOwners(state: MarathonState, spec: App, agentId?: string): Instance[] {
  const { instances } = state;
  const ownerId = spec.sidecar?.of ?? "";
  const of = (id: string): readonly Instance[] =>
    agentId === undefined ? instances.ofApp(id) : instances.onAgent(agentId).filter(({ appId }) => appId === id);
  const taken = new Set(isRunSpecId(spec.id) ? [] : of(spec.id).flatMap((one) => (hasLiveTask(one) ? one.ownerTaskId : [])));
  // A sidecar that depends on a VPN must not start before each new instance of the VPN has set its routes.
  const needsHealth = spec.dependencies.includes(ownerId) && spec.dependencyOptions?.[ownerId]?.condition !== "started";
  const isReady = (one: Instance): boolean => !needsHealth || isHealthy(one, !!definitionOf(state, one)?.healthChecks.length);
  return of(ownerId).filter(
    (one) => isStaying(state, one) && !taken.has(one.task?.id) && !outcomeBeside(state, spec, one) && isReady(one),
  );
}
