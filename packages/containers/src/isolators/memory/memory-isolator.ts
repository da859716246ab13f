/**
 * Limits a container's memory with its cgroup. If the limit causes an OOM kill, the whole container is terminated, and the status
 * message includes its memory statistics.
 */
import { type ContainerResources, formatBytes, type Limitation, ok } from "@mesolite/base";
import { memoryLimitFiles } from "../../cgroup/cgroup-limits.ts";
import { type Cgroups, parseCounters, parseLimit } from "../../cgroup/cgroups.ts";
import type { Limits } from "../../launch-plan.ts";
import type { Isolator } from "../isolator.ts";
import { kernelOomKills, killedForMachine, type OomKills } from "./oom-kills.ts";

const limiting: Isolator = {
  prepare: ({ spec }) => ok({ limits: limitsOf(spec) }),
  update: (_containerId, resources) => limitsOf(resources),
  recover: limitsOf,
};

function limitsOf({ memMiB, memLimitMiB }: ContainerResources): Limits {
  return { memory: { memMiB, memLimitMiB } };
}

/** @param cgroups undefined for Docker containers, because the Docker Engine reports their usage and OOM kills */
export function memoryIsolator(cgroups: Cgroups | undefined, oomKills: OomKills = kernelOomKills): Isolator {
  oomKills(); // A long kernel log takes about a second to read, which must have happened when the first container exits.
  if (!cgroups) return limiting;
  const files = { ...memoryLimitFiles[cgroups.version], ...(cgroups.version === 2 ? filesV2 : filesV1) };
  const read = (id: string, file: string) => cgroups.read(id, "memory", file);
  return {
    ...limiting,
    limitation(id) {
      // Do the cheap check first, because this runs for every exiting container and few were OOM-killed.
      if (!files.wasKilled(cgroups, id, oomKills)) return undefined;
      return memoryLimitation({
        limitBytes: parseLimit(read(id, files.limit)),
        maxUsageBytes: parseLimit(read(id, files.maxUsage)),
        statistics: (read(id, "memory.stat") ?? "").trim(),
      });
    },
    causeOfFailure: (id) => (files.wasKilledForMachine(cgroups, id) ? killedForMachine : undefined),
    usage({ containerId }) {
      const statistics = read(containerId, "memory.stat");
      if (statistics === undefined) return {};
      const counters = parseCounters(statistics);
      return {
        memRssBytes: counters.get(files.anonymous),
        memSharedBytes: counters.get("total_shmem") ?? counters.get("shmem"),
        memTotalBytes: parseLimit(read(containerId, files.usage)),
        memLimitBytes: parseLimit(read(containerId, files.limit)),
      };
    },
  };
}

/** The file and counter names that differ between cgroup v1 and v2. */
interface MemoryFiles {
  readonly maxUsage: string;
  /** The name of the anonymous memory counter in memory.stat. */
  readonly anonymous: string;
  /** Whether the kernel killed a process in this container, or in a nested one, because this container reached its own limit. */
  readonly wasKilled: (cgroups: Cgroups, id: string, oomKills: OomKills) => boolean;
  /** Whether the machine's memory was the cause of a kill, given that the limits of the container and its ancestors were not. */
  readonly wasKilledForMachine: (cgroups: Cgroups, id: string) => boolean;
}

const filesV1: MemoryFiles = {
  maxUsage: "memory.max_usage_in_bytes",
  anonymous: "total_rss",
  /**
   * The cgroup v1 counters alone cannot show whether the container's own limit caused a kill. `oom_kill` also counts processes that
   * were killed because the whole host ran out of memory. A nonzero `memory.failcnt` means that the container reached its limit at
   * some point, but page cache alone can cause that. If both counters are nonzero, the kernel log is checked for the cause. If the
   * log does not list every killed process, the container's limit is assumed to be the cause.
   */
  wasKilled(cgroups, id, oomKills) {
    const inside = [id, ...cgroups.nestedIn(id)];
    const killsIn = (one: string) => parseCounters(cgroups.read(one, "memory", "memory.oom_control")).get("oom_kill") ?? 0;
    const kills = inside.reduce((sum, one) => sum + killsIn(one), 0);
    if (kills === 0 || Number(cgroups.read(id, "memory", "memory.failcnt") ?? 1) === 0) return false;
    const logged = oomKills().filter(({ victimOf }) => inside.includes(victimOf));
    return logged.length < kills || logged.some(({ limitOf }) => limitOf === id);
  },
  wasKilledForMachine: (cgroups, id) =>
    (parseCounters(cgroups.read(id, "memory", "memory.oom_control")).get("oom_kill") ?? 0) > 0,
};

const filesV2: MemoryFiles = {
  maxUsage: "memory.peak", // Since Linux 5.19.
  anonymous: "anon",
  /**
   * `oom_kill` counts the killed processes, as in cgroup v1. `oom` counts how often a memory limit triggered the OOM killer. It
   * is read from memory.events.local if possible (Linux 5.2 and later), because that file counts only this cgroup's own limit.
   */
  wasKilled(cgroups, id) {
    const events = parseCounters(cgroups.read(id, "memory", "memory.events"));
    if ((events.get("oom_kill") ?? 0) === 0) return false;
    const own = cgroups.read(id, "memory", "memory.events.local");
    return ((own === undefined ? events : parseCounters(own)).get("oom") ?? 0) > 0;
  },
  wasKilledForMachine(cgroups, id) {
    const events = parseCounters(cgroups.read(id, "memory", "memory.events"));
    return (events.get("oom_kill") ?? 0) > 0 && !events.get("oom");
  },
};

interface MemoryState {
  readonly limitBytes?: number | undefined;
  readonly maxUsageBytes?: number | undefined;
  readonly statistics: string;
}

/** memory.stat can have a hundred lines or more, which is too long for a status message. */
const maxStatisticsLines = 12;

function memoryLimitation(memory: MemoryState): Limitation {
  const requested = memory.limitBytes === undefined ? "unlimited" : formatBytes(memory.limitBytes);
  const used = memory.maxUsageBytes === undefined ? "unknown" : formatBytes(memory.maxUsageBytes);
  const statistics = memory.statistics.split("\n").slice(0, maxStatisticsLines).join("\n");
  return {
    reason: "REASON_CONTAINER_LIMITATION_MEMORY",
    message: `Memory limit exceeded: Requested: ${requested} Maximum Used: ${used}\n\nMEMORY STATISTICS:\n${statistics}\n`,
  };
}
