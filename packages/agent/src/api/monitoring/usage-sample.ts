/** Turns the counters of containers into the usage of tasks. */
import { sumAmounts, type UsageAmounts } from "@mesolite/api";
import type { ContainerUsage } from "@mesolite/base";
import type { MeasuredTask } from "./measured-tasks.ts";

interface CpuReading {
  readonly atMs: number;
  readonly seconds: number;
}

export interface SampledTask extends MeasuredTask {
  /** Undefined if the container could not be measured. */
  readonly usage: ContainerUsage | undefined;
  readonly used: UsageAmounts;
  /** Two earlier readings. The CPU rate is the average since `older`. */
  readonly readings: { readonly older: CpuReading; readonly newer: CpuReading } | undefined;
}

export interface UsageSample {
  readonly atMs: number;
  readonly tasks: readonly SampledTask[];
}

/** The CPU rate covers at least this long if the task is old enough, so that frequent samples do not make it noisy. */
const cpuWindowMs = 10_000;
/** The kernel counts CPU time in ticks of 10 ms, so a shorter period gives no useful rate. */
const minCpuWindowMs = 1_000;
/** The first rate of a task that is at most this old is the average since its start. */
const maxNewTaskAgeMs = 120_000;

export function takeSample(
  previous: UsageSample | undefined,
  tasks: readonly MeasuredTask[],
  usages: ReadonlyMap<string, ContainerUsage>,
  atMs: number,
): UsageSample {
  const earlier = new Map(previous?.tasks.map(({ containerId, readings }) => [containerId, readings]));
  const sampleTask = (task: MeasuredTask): SampledTask => {
    const own = usages.get(task.containerId);
    const usage = own && task.isInGroup ? withShared(own, usages.get(task.sharedContainerId ?? "")) : own;
    const seconds = cpuSecondsOf(usage);
    const now = usage && seconds !== undefined ? { atMs: usage.timestampMs, seconds } : undefined;
    const readings = now ? nextReadings(earlier.get(task.containerId), now, task.startedAtMs) : earlier.get(task.containerId);
    const cpus = now && readings && cpuRate(readings.older, now);
    const memBytes = usage?.memRssBytes === undefined ? undefined : usage.memRssBytes + (usage.memSharedBytes ?? 0);
    const used = sumAmounts([{ cpus, memMiB: mebibytes(memBytes), diskMiB: mebibytes(diskUsedBytesOf(usage)) }]);
    return { ...task, usage, used, readings };
  };
  return { atMs, tasks: tasks.map(sampleTask) };
}

function nextReadings(known: SampledTask["readings"], now: CpuReading, startedAtMs: number): SampledTask["readings"] {
  // If the clock was set back, the known readings are useless.
  if (known && known.newer.atMs <= now.atMs)
    return now.atMs - known.newer.atMs < cpuWindowMs ? known : { older: known.newer, newer: now };
  const isNew = !known && now.atMs - startedAtMs <= maxNewTaskAgeMs;
  return { older: isNew ? { atMs: startedAtMs, seconds: 0 } : now, newer: now };
}

/** Without cgroups, the counter is a sum over the current processes, so it decreases when a process exits. */
function cpuRate(from: CpuReading, to: CpuReading): number | undefined {
  const elapsedMs = to.atMs - from.atMs;
  return elapsedMs < minCpuWindowMs ? undefined : (Math.max(0, to.seconds - from.seconds) * 1000) / elapsedMs;
}

/**
 * Returns the usage of a task in a group, such that the sum over the group counts everything once. A nested Docker container
 * measures the group's network too, and its sandbox is a part of the group's sandbox.
 * @param shared the usage of the group's container, which only the first task reports
 */
function withShared(own: ContainerUsage, shared: ContainerUsage | undefined): ContainerUsage {
  const ownVolumes = own.volumes?.filter(({ id }) => !shared?.volumes?.some((volume) => volume.id === id));
  return {
    ...own,
    diskUsedBytes: sumKnown([shared?.diskUsedBytes, own.diskOutsideSandboxBytes]),
    volumes: [...(shared?.volumes ?? []), ...(ownVolumes ?? [])],
    netRxBytes: shared?.netRxBytes,
    netTxBytes: shared?.netTxBytes,
  };
}

export function cpuSecondsOf(usage: ContainerUsage | undefined): number | undefined {
  return sumKnown([usage?.cpusUserSecs, usage?.cpusSystemSecs]);
}

export function diskUsedBytesOf(usage: ContainerUsage | undefined): number | undefined {
  return sumKnown([usage?.diskUsedBytes, ...(usage?.volumes ?? []).map(({ usedBytes }) => usedBytes)]);
}

function sumKnown(values: readonly (number | undefined)[]): number | undefined {
  return values.reduce((sum, value) => (value === undefined ? sum : (sum ?? 0) + value), undefined);
}

function mebibytes(bytes: number | undefined): number | undefined {
  return bytes === undefined ? undefined : bytes / 2 ** 20;
}

/** An agent without tasks uses nothing, which differs from an agent whose tasks could not be measured. */
export function totalUsed({ tasks }: UsageSample): UsageAmounts {
  return tasks.length === 0 ? { cpus: 0, memMiB: 0 } : sumAmounts(tasks.map(({ used }) => used));
}
