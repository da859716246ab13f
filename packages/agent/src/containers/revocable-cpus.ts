import type { ContainerResources } from "@mesolite/base";
import { revocable, scalarTotal } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import type { AgentConfig } from "../state/config.ts";

export function revocableCpus(resources: readonly Resource[] = []): number {
  return resources.some((resource) => resource.revocable) ? (scalarTotal(revocable(resources), "cpus") ?? 0) : 0;
}

/**
 * Returns the settings that give a container's revocable CPUs a low priority. A container that has only revocable CPUs is also
 * limited to them. CPU weights compare only cgroups with the same parent, so a weight alone does not protect a Docker container from
 * a process container, or the reverse.
 */
export function lowPrioritySettings(
  config: AgentConfig,
  { cpus, cpuLimit }: Pick<ContainerResources, "cpus" | "cpuLimit">,
  lowPriorityCpus: number,
): Pick<ContainerResources, "lowPriorityCpus" | "cpuLimit"> | undefined {
  if (!config.revocableCpuLowPriority || lowPriorityCpus === 0) return undefined;
  return { lowPriorityCpus, cpuLimit: cpuLimit ?? (lowPriorityCpus < cpus ? undefined : cpus) };
}
