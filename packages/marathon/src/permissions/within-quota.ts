/** Rejects the definitions whose tasks the quota of their team would not count. */
import type { AppPolicy } from "@mesolite/http-api";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { isResident } from "../runspec/app/resident.ts";
import { teamRoleOf } from "../runspec/team-role.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type Caller, forbidden } from "./permissions.ts";

/** An agent gives every container at least this much, whatever it requests. */
const minRequests = [
  ["cpus", 0.01],
  ["mem", 32],
] as const;

/** Returns an error message if a definition requests too little of a resource that its team may use only up to a limit. */
export function uncountedResource(
  { task_limits = {} }: AppPolicy,
  before: App | null | undefined,
  after: App,
  fieldName: (path: string) => string,
): string | undefined {
  for (const [name, min] of minRequests) {
    const amountOf = (app: App): number => app[name] + (app.pod?.executorResources[name] ?? 0);
    if (task_limits[name] === undefined || amountOf(after) >= min) continue;
    if (before && amountOf(after) >= amountOf(before) && maxInstancesOf(after) <= maxInstancesOf(before)) continue;
    const field = after.pod ? `the sum of ${name}` : fieldName(`/${name}`);
    return `${field} is ${amountOf(after)}, but every task counts toward the quota of its team. Request at least ${min}`;
  }
  return undefined;
}

/** An app whose volumes keep it outside its team's role may grow only at the request of an administrator. */
export function forbiddenGrowth(
  state: MarathonState,
  caller: Caller,
  before: App | null | undefined,
  after: App | null | undefined,
): Forbidden | undefined {
  if (!after || !(isResident(after) || hasNamedVolumes(after))) return undefined;
  const role = teamRoleOf(state.config, after.id) ?? after.role;
  if (role === after.role || !forbidden(state, caller, "update_apps", "/")) return undefined;
  if (before?.role === after.role) {
    // A stopped instance keeps its reservation, so starting it again takes nothing more.
    const reserved = state.instances.ofApp(after.id).filter(({ reservation }) => reservation).length;
    const sizes = sizesOf(before);
    const isLarger = sizesOf(after).some((size, i) => size > (sizes[i] ?? 0));
    if (!isLarger && maxInstancesOf(after) <= Math.max(maxInstancesOf(before), reserved)) return undefined;
  }
  const message =
    `'${after.id}' is not allowed: its persistent volumes are in the role ${after.role}, which the quota of ${role} does not ` +
    "cover. Only an administrator can give it instances or resources there";
  return { kind: "forbidden", message };
}

function maxInstancesOf({ instances, autoscale, onEveryAgent, schedule, sidecar }: App): number {
  return onEveryAgent || schedule !== undefined || sidecar ? Infinity : Math.max(instances, autoscale?.maxInstances ?? 0);
}

function sizesOf({
  cpus,
  mem,
  disk,
  gpus,
  networkBandwidth,
  executorResources,
  resourceLimits,
  pod,
  container,
}: App): readonly number[] {
  const limits = pod ? pod.containers.map((one) => one.resourceLimits) : [resourceLimits];
  const volumes = container?.volumes.flatMap(({ persistent, named }) => persistent ?? named ?? []) ?? [];
  return [
    volumes.reduce((sum, { size = 0 }) => sum + size, 0),
    volumes.filter(({ size }) => size === undefined).length,
    ...[cpus, mem, disk, gpus, networkBandwidth, executorResources?.cpus, executorResources?.mem, executorResources?.disk],
    ...limits.flatMap((limit) => [limit?.cpus, limit?.mem]),
  ].map((size = 0) => (size === "unlimited" ? Infinity : size));
}
