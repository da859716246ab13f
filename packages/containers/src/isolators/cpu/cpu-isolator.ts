/** Gives a container its share of the CPUs, and a CFS quota if it has a hard limit. */
import { type ContainerResources, type ContainerUsage, ok } from "@mesolite/base";
import { type Cgroups, parseCounters } from "../../cgroup/cgroups.ts";
import type { Limits } from "../../launch-plan.ts";
import type { Isolator } from "../isolator.ts";

/** @param cgroups undefined for Docker containers, because the Docker Engine reports their CPU time */
export function cpuIsolator(cgroups: Cgroups | undefined, enableCfs: boolean): Isolator {
  const limitsOf = (resources: ContainerResources): Limits => ({
    cpu: { cpus: weightedCpus(resources), maxCpus: hardCpuLimit(resources, enableCfs).cpusLimit },
  });
  return {
    prepare: ({ spec }) => ok({ limits: limitsOf(spec) }),
    update: (_containerId, resources) => limitsOf(resources),
    recover: limitsOf,
    usage(container) {
      if (!cgroups) return hardCpuLimit(container, enableCfs);
      const { containerId, cpus } = container;
      const limits = cpus === 0 ? {} : hardCpuLimit(container, enableCfs);
      if (!cgroups.exists(containerId)) return limits;
      const timesOf = cgroups.version === 2 ? timesV2 : timesV1;
      const throttling = limits.cpusLimit === undefined ? {} : throttlingOf(cgroups, containerId);
      return { ...limits, ...timesOf(cgroups, containerId), ...throttling, ...cgroups.count(containerId) };
    },
  };
}

/** A revocable CPU gets 10 shares instead of 1024, as in Mesos. */
const lowPriorityWeight = 10 / 1024;

function weightedCpus({ cpus, lowPriorityCpus = 0 }: ContainerResources): number {
  return cpus - lowPriorityCpus + lowPriorityCpus * lowPriorityWeight;
}

/** Linux's USER_HZ, the unit of cpuacct.stat. It is 100 on every architecture that Node supports. */
const ticksPerSec = 100;

function timesV1(cgroups: Cgroups, id: string): Times {
  const cpu = parseCounters(cgroups.read(id, "cpuacct", "cpuacct.stat"));
  return { cpusUserSecs: over(cpu.get("user"), ticksPerSec), cpusSystemSecs: over(cpu.get("system"), ticksPerSec) };
}

function timesV2(cgroups: Cgroups, id: string): Times {
  const cpu = parseCounters(cgroups.read(id, "cpu", "cpu.stat"));
  return { cpusUserSecs: over(cpu.get("user_usec"), 1e6), cpusSystemSecs: over(cpu.get("system_usec"), 1e6) };
}

function throttlingOf(cgroups: Cgroups, id: string): Omit<ContainerUsage, "timestampMs"> {
  const cpu = parseCounters(cgroups.read(id, "cpu", "cpu.stat"));
  return {
    cpusPeriods: cpu.get("nr_periods"),
    cpusThrottledPeriods: cpu.get("nr_throttled"),
    cpusThrottledSecs: cgroups.version === 2 ? over(cpu.get("throttled_usec"), 1e6) : over(cpu.get("throttled_time"), 1e9),
  };
}

interface Times {
  readonly cpusUserSecs: number | undefined;
  readonly cpusSystemSecs: number | undefined;
}

function over(count: number | undefined, unit: number): number | undefined {
  return count === undefined ? undefined : count / unit;
}

/** Returns the limit that CFS enforces, for the container's statistics. The field is omitted if there is no limit. */
export function hardCpuLimit(
  { cpus, cpuLimit }: { readonly cpus: number; readonly cpuLimit?: number | undefined },
  enableCfs: boolean,
): { readonly cpusLimit?: number } {
  const limit = cpuLimit ?? (enableCfs ? cpus : undefined);
  return limit !== undefined && Number.isFinite(limit) ? { cpusLimit: limit } : {};
}
