import { scalarTotal } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import { sandboxDiskMiB } from "../containers/container-spec.ts";
import { burstMemMiB, groupDiskLimitMiB } from "../containers/implied-limits.ts";
import { lowPrioritySettings, revocableCpus } from "../containers/revocable-cpus.ts";
import type { ContainerSize } from "../state/effect.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { isHostedBy, isOpen } from "../state/executor-table.ts";
import type { Turn } from "../state/turn.ts";

/**
 * Resizes an executor's container to the combined resources of the executor and its tasks. Only a running container can be
 * resized.
 */
export function resizeExecutor(turn: Turn, executor: ExecutorRecord): void {
  const { containerId, phase } = executor;
  if (phase === "running") turn.effects.push({ kind: "resizeContainer", containerId, ...containerSizeOf(turn, executor) });
}

/** Resizes a container that has just started, if tasks have been added or removed since its launch was requested. */
export function fitExecutor(turn: Turn, executor: ExecutorRecord): void {
  const { spec } = executor;
  const size = containerSizeOf(turn, executor);
  if (parts.some((part) => spec?.[part] !== size[part])) resizeExecutor(turn, executor);
}

const parts = ["cpus", "lowPriorityCpus", "memMiB", "memLimitMiB", "diskMiB", "networkMbits"] as const;

/**
 * Returns the combined resources of an executor and its tasks. This runs whenever one of up to a thousand tasks starts or stops,
 * so it avoids copying.
 */
export function containerSizeOf({ state }: Turn, { kind, frameworkId, executorId, info }: ExecutorRecord): ContainerSize {
  let [cpusMillis, revocableMillis, memMillis, diskMiB, burstMiB] = [0, 0, 0, 0, 0];
  let networkMbits: number | undefined; // Stays undefined if there is no bandwidth resource. The container's share of the bandwidth is then based on its CPUs.
  const add = (resources: readonly Resource[] = []): void => {
    cpusMillis += Math.round((scalarTotal(resources, "cpus") ?? 0) * 1000);
    revocableMillis += Math.round(revocableCpus(resources) * 1000);
    memMillis += Math.round((scalarTotal(resources, "mem") ?? 0) * 1000);
    diskMiB += sandboxDiskMiB(resources) ?? 0;
    const mbits = scalarTotal(resources, "network_bandwidth");
    if (mbits !== undefined) networkMbits = (networkMbits ?? 0) + mbits;
  };
  add(info.resources);
  for (const run of state.frameworks.get(frameworkId)?.runs.values() ?? []) {
    if (!isOpen(run) || !isHostedBy(run, executorId)) continue;
    add(run.task.info.resources);
    burstMiB += burstMemMiB(run.task.info);
  }
  const size = { cpus: cpusMillis / 1000, memMiB: memMillis / 1000, diskMiB, networkMbits };
  const priority = lowPrioritySettings(state.config, size, revocableMillis / 1000);
  const lowPriorityCpus = priority?.lowPriorityCpus;
  if (kind === "custom") return { ...size, lowPriorityCpus, cpuLimit: priority?.cpuLimit };
  const memLimitMiB = burstMiB > 0 ? size.memMiB + burstMiB : undefined;
  // The tasks of a default executor have their own CPU limits.
  return { ...size, lowPriorityCpus, cpuLimit: undefined, memLimitMiB, diskMiB: groupDiskLimitMiB(info, diskMiB) };
}
