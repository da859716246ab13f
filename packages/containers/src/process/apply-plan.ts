/**
 * Applies a launch plan to a process container. The limits are written to its cgroup, and the rest applies to each command that
 * runs in it.
 */
import { existsSync } from "node:fs";
import { type ContainerNetwork, type ContainerSpec, err, ok, type Result } from "@mesolite/base";
import { setLimits } from "../cgroup/cgroup-limits.ts";
import type { Cgroups } from "../cgroup/cgroups.ts";
import type { LaunchPlan } from "../launch-plan.ts";
import { type GuardedDevices, guardDevices } from "./device-access.ts";
import type { PrivateView } from "./private-view.ts";

/** The part of a launch plan that also applies to a container's health checks and sessions. The plan's devices are in `mounts`. */
export type ProcessPlan = Pick<LaunchPlan, "env" | "mounts" | "namespaces" | "addresses" | "joined" | "hostname"> & {
  readonly guarded?: GuardedDevices;
  readonly view?: PrivateView;
};

/** Writes the limits. Returns the rest of the plan, or undefined if the rest is empty. */
export function applyPlan(plan: LaunchPlan, spec: ContainerSpec, cgroups: Cgroups | undefined): Result<ProcessPlan | undefined> {
  const problem = unsupportedPart(plan, spec, cgroups !== undefined);
  if (problem !== undefined) return err(problem);
  if (cgroups) setLimits(cgroups, spec.containerId, plan.limits);
  const { env, namespaces, addresses, joined, hostname } = plan;
  // A process container sees all devices of the host, so a device needs a mount only if its path in the container differs from
  // its host path.
  const renamed = plan.devices.filter(({ hostPath, containerPath }) => hostPath !== containerPath);
  const guard = plan.deviceAccess && guardDevices(spec, plan.deviceAccess, cgroups);
  const mounts = [...plan.mounts, ...renamed.map((device) => ({ ...device, readOnly: false })), ...(guard?.mounts ?? [])];
  const rest = {
    env,
    mounts,
    namespaces,
    addresses,
    ...(joined && { joined }),
    ...(hostname && { hostname }),
    ...(guard && { guarded: guard.guarded }),
  };
  return ok(Object.values(rest).some((part) => Object.keys(part).length > 0) ? rest : undefined);
}

function unsupportedPart(plan: LaunchPlan, spec: ContainerSpec, hasCgroups: boolean): string | undefined {
  if (plan.dns) return "an isolator sets name servers, which only a Docker container supports";
  if (plan.deviceRequest) return "an isolator requests devices from the Docker Engine, but the container has no image";
  const [limit] = Object.keys(plan.limits);
  if (limit !== undefined && !hasCgroups) return `an isolator requires a ${limit} limit, but this agent does not use cgroups`;
  for (const { hostPath, containerPath } of [...plan.mounts, ...plan.devices]) {
    if (!existsSync(hostPath)) return `an isolator requires ${hostPath}, which does not exist on the agent`;
    if (!existsSync(containerPath))
      return `an isolator mounts ${hostPath} at ${containerPath}, but that mount point does not exist on the agent. A process container requires an existing mount point`;
  }
  for (const [type, namespace] of Object.entries(plan.namespaces)) {
    if (namespace.kind === "join" && !existsSync(namespace.path))
      return `an isolator requires the ${type} namespace ${namespace.path}, which does not exist`;
    if (namespace.kind === "new" && spec.command.kind === "none")
      return `an isolator requires a new ${type} namespace, but this container runs no command. A namespace needs a running process`;
    if (type === "ipc" && namespace.kind === "join" && spec.linux?.ipc)
      return `an isolator requires the ipc namespace ${namespace.path}, but the task requests a private one`;
  }
  return undefined;
}

/** Returns what the statuses report about the network of a container. */
export function networkOfPlan({ addresses = [], joined }: Partial<ProcessPlan> = {}): ContainerNetwork | undefined {
  return addresses.length === 0 ? undefined : { ipAddresses: addresses, labels: [], ...(joined && { joined }) };
}
