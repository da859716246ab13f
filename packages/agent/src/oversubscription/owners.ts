import { nonRevocable, scalarTotal } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import type { AgentState } from "../state/agent-state.ts";
import { isOpen } from "../state/executor-table.ts";
import type { CpuSample, OwnerUsage } from "../state/oversubscription.ts";

/** Returns the non-revocable CPUs of each top-level container that has any, by container ID. */
export function ownerAllocations({ frameworks }: AgentState): ReadonlyMap<string, number> {
  const allocations = new Map<string, number>();
  const add = (containerId: string, resources: readonly Resource[] = []): void => {
    const cpus = scalarTotal(nonRevocable(resources), "cpus") ?? 0;
    if (cpus > 0) allocations.set(containerId, (allocations.get(containerId) ?? 0) + cpus);
  };
  for (const { executors, runs } of frameworks.values()) {
    for (const executor of executors.values()) if (isOpen(executor)) add(executor.containerId, executor.info.resources);
    for (const run of runs.values()) if (isOpen(run)) add(run.parentId ?? run.containerId, run.task.info.resources);
  }
  return allocations;
}

export interface Smoothing {
  readonly halfLifeMs: number;
  /** The number of the agent's CPUs that one CPU of the host stands for. It exceeds 1 if the agent offers more than the host has. */
  readonly scale: number;
}

const noUsage: OwnerUsage = { allocated: 0, sample: undefined, latest: 0, sustained: 0, peak: 0, average: 0 };

/**
 * Adds a sample to an owner's history. CPUs whose usage is unknown count as busy for the estimate, but cause no eviction. Usage is
 * unknown if the CPUs were just allocated, if the measurement failed, or if the counter or the clock went backwards.
 */
export function withSample(
  previous: OwnerUsage | undefined,
  allocated: number,
  sample: CpuSample | undefined,
  { halfLifeMs, scale }: Smoothing,
): OwnerUsage {
  const before = previous ?? noUsage;
  const elapsedMs = sample && before.sample ? sample.atMs - before.sample.atMs : 0;
  const usedSecs = (sample?.cpuSecs ?? 0) - (before.sample?.cpuSecs ?? 0);
  if (elapsedMs <= 0 || usedSecs < 0)
    return { ...before, allocated, sample, latest: 0, sustained: 0, peak: Math.max(before.peak, allocated) };
  const latest = (scale * usedSecs * 1000) / elapsedMs;
  const decay = (value: number): number => latest + (value - latest) * 0.5 ** (elapsedMs / halfLifeMs);
  return {
    allocated,
    sample,
    latest,
    sustained: Math.min(latest, before.latest, allocated),
    peak: Math.max(latest, decay(before.peak)) + Math.max(0, allocated - before.allocated),
    average: decay(before.average),
  };
}

/**
 * Returns the number of CPUs to offer as revocable. An owner that exceeds its allocation reduces the estimate only when it has
 * used up the agent's unallocated CPUs. The result is rounded down to 0.1, so that noise does not rescind offers.
 */
export function estimateCpus(owners: Iterable<OwnerUsage>, agentCpus: number, margin: number): number {
  let [unusedAllocation, unusedOnAgent] = [0, agentCpus];
  for (const { allocated, peak } of owners) {
    unusedAllocation += Math.max(0, allocated - peak);
    unusedOnAgent -= peak;
  }
  const cpus = Math.max(0, Math.min(unusedAllocation, unusedOnAgent)) * (1 - margin);
  // The tolerance lets a decaying peak reach the last step.
  return Math.floor(cpus * 10 + 0.05) / 10;
}

/**
 * Returns how many CPUs revocable tasks may keep. Only half of the margin applies, so usage must rise noticeably before a task
 * that fitted the estimate is evicted. The remaining half detects an owner that gets only what the revocable tasks leave.
 */
export function toleratedCpus(owners: Iterable<OwnerUsage>, agentCpus: number, margin: number): number {
  let unused = agentCpus;
  for (const { sustained } of owners) unused -= sustained;
  return Math.max(0, unused) * (1 - margin / 2);
}
