/** Converts the limits of a launch plan to the kernel's units, and writes them to a container's cgroup. */
import type { Limits } from "../launch-plan.ts";
import { type Cgroups, parseLimit } from "./cgroups.ts";

/**
 * Sets the limits of a newly created cgroup.
 * @throws the system error if the kernel rejects a limit
 */
export function setLimits(cgroups: Cgroups, id: string, { cpu, memory, pids }: Limits): void {
  if (cpu) writeCpu(cgroups, id, cpu.cpus, cpuQuotaUs(cpu.maxCpus));
  if (memory) writeMemory(cgroups, id, memory);
  if (pids !== undefined) cgroups.write(id, "pids", "pids.max", String(pids));
}

/**
 * Updates the limits of a running container. A container that a previous agent started may have no cgroup, or no pids controller
 * (cgroup v1). Limits that have no cgroup to apply to are skipped.
 */
export function changeLimits(cgroups: Cgroups, id: string, { cpu, memory, pids }: Limits): void {
  if (cpu && cgroups.exists(id)) writeCpu(cgroups, id, cpu.cpus, cpuQuotaUs(cpu.maxCpus) ?? "none");
  if (memory && cgroups.exists(id)) writeMemory(cgroups, id, withoutOomKill(cgroups, id, memory));
  if (pids !== undefined && cgroups.read(id, "pids", "pids.max") !== undefined)
    cgroups.write(id, "pids", "pids.max", String(pids));
}

/** @param quotaUs "none" removes the quota, and undefined leaves it unchanged */
function writeCpu(cgroups: Cgroups, id: string, cpus: number, quotaUs: number | "none" | undefined): void {
  if (cpus === 0) return; // 0 means a nested container that has no CPU share of its own.
  if (cgroups.version === 2) {
    cgroups.write(id, "cpu", "cpu.weight", String(cpuWeight(cpus)));
    if (quotaUs !== undefined) cgroups.write(id, "cpu", "cpu.max", `${quotaUs === "none" ? "max" : quotaUs} ${cfsPeriodUs}`);
    return;
  }
  cgroups.write(id, "cpu", "cpu.shares", String(cpuShares(cpus)));
  if (quotaUs === undefined) return;
  if (quotaUs !== "none") cgroups.write(id, "cpu", "cpu.cfs_period_us", String(cfsPeriodUs));
  cgroups.write(id, "cpu", "cpu.cfs_quota_us", quotaUs === "none" ? "-1" : String(quotaUs));
}

type MemoryLimits = NonNullable<Limits["memory"]>;

/** The names of the memory control files, by cgroup version. */
export const memoryLimitFiles = {
  1: { guaranteed: "memory.soft_limit_in_bytes", limit: "memory.limit_in_bytes", noLimit: "-1", usage: "memory.usage_in_bytes" },
  2: { guaranteed: "memory.low", limit: "memory.max", noLimit: "max", usage: "memory.current" },
} as const;

function writeMemory(cgroups: Cgroups, id: string, { memMiB, memLimitMiB = memMiB }: MemoryLimits): void {
  if (memMiB === 0) return; // 0 means a nested container that has no memory limit of its own.
  const files = memoryLimitFiles[cgroups.version];
  cgroups.write(id, "memory", files.guaranteed, String(memoryBytes(memMiB)));
  cgroups.write(id, "memory", files.limit, memLimitMiB === Infinity ? files.noLimit : String(memoryBytes(memLimitMiB)));
}

/**
 * Keeps the old memory limit if the new limit is below the current usage. Applying the new limit would make the kernel kill the
 * container.
 */
function withoutOomKill(cgroups: Cgroups, id: string, memory: MemoryLimits): MemoryLimits {
  const files = memoryLimitFiles[cgroups.version];
  const used = parseLimit(cgroups.read(id, "memory", files.usage)) ?? 0;
  const limit = parseLimit(cgroups.read(id, "memory", files.limit)) ?? Infinity;
  const wanted = memoryBytes(memory.memLimitMiB ?? memory.memMiB);
  return wanted < limit && wanted <= used ? { ...memory, memLimitMiB: limit / 2 ** 20 } : memory;
}

/** Mesos gives 1024 shares per CPU. The kernel's minimum is 2. */
export function cpuShares(cpus: number): number {
  return Math.max(2, Math.floor(1024 * cpus));
}

/** One CPU gets the kernel's default weight of 100. The kernel accepts 1 to 10000. */
export function cpuWeight(cpus: number): number {
  return Math.min(10_000, Math.max(1, Math.round(100 * cpus)));
}

/** The CFS scheduling period, the same as in Mesos. */
export const cfsPeriodUs = 100_000;

/** Returns the CPU time per period, or undefined for no limit. The kernel's minimum is 1 ms. */
export function cpuQuotaUs(cpuLimit: number | undefined): number | undefined {
  if (cpuLimit === undefined || cpuLimit === Infinity) return undefined;
  return Math.max(1000, Math.floor(cfsPeriodUs * cpuLimit));
}

/** The lowest memory limit that a container gets, the same as in Mesos. Even `/bin/sh` cannot run with less. */
const minMemMiB = 32;

export function memoryBytes(memMiB: number): number {
  return Math.floor(Math.max(minMemMiB, memMiB) * 2 ** 20);
}
