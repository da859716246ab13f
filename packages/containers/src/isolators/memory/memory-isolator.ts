/** A container's memory: limited by its cgroup. What the kernel kills for it ends the container, and its statistics tell why. */
import { type ContainerResources, formatBytes, type Limitation, ok } from "@mesolite/base";
import { memoryLimitFiles } from "../../cgroup/cgroup-limits.ts";
import { type Cgroups, parseCounters, parseLimit } from "../../cgroup/cgroups.ts";
import type { Limits } from "../../launch-plan.ts";
import type { Isolator } from "../isolator.ts";
import { kernelOomKills, type OomKills } from "./oom-kills.ts";

const limiting: Isolator = {
  prepare: ({ spec }) => ok({ limits: limitsOf(spec) }),
  update: (_containerId, resources) => limitsOf(resources),
  recover: limitsOf,
};

function limitsOf({ memMiB, memLimitMiB }: ContainerResources): Limits {
  return { memory: { memMiB, memLimitMiB } };
}

/** @param cgroups undefined for Docker containers, whose usage and OOM kills the engine reports */
export function memoryIsolator(cgroups: Cgroups | undefined, oomKills: OomKills = kernelOomKills): Isolator {
  if (!cgroups) return limiting;
  const files = { ...memoryLimitFiles[cgroups.version], ...(cgroups.version === 2 ? filesV2 : filesV1) };
  if (cgroups.version === 1) oomKills(); // A long log takes a second: it is known when the first container ends.
  const read = (id: string, file: string) => cgroups.read(id, "memory", file);
  return {
    ...limiting,
    limitation(id) {
      // The cheap question first: every container that ends is asked, and few were killed.
      if (!files.wasKilled(cgroups, id, oomKills)) return undefined;
      return memoryLimitation({
        limitBytes: parseLimit(read(id, files.limit)),
        maxUsageBytes: parseLimit(read(id, files.maxUsage)),
        statistics: (read(id, "memory.stat") ?? "").trim(),
      });
    },
    usage({ containerId }) {
      const statistics = read(containerId, "memory.stat");
      if (statistics === undefined) return {};
      return {
        memRssBytes: parseCounters(statistics).get(files.anonymous),
        memTotalBytes: parseLimit(read(containerId, files.usage)),
        memLimitBytes: parseLimit(read(containerId, files.limit)),
      };
    },
  };
}

/** What the two versions call the same things. */
interface MemoryFiles {
  readonly maxUsage: string;
  /** The counter in memory.stat. */
  readonly anonymous: string;
  /** Whether the kernel killed a process of it, or of one nested in it, because it met its own limit. */
  readonly wasKilled: (cgroups: Cgroups, id: string, oomKills: OomKills) => boolean;
}

const filesV1: MemoryFiles = {
  maxUsage: "memory.max_usage_in_bytes",
  anonymous: "total_rss",
  /**
   * `oom_kill` counts any killer's victims, also when the whole machine is short. The limit's own always finds it met before; so may
   * another, of a task that once filled it with files. Then the kernel's log decides, if it tells of every victim.
   */
  wasKilled(cgroups, id, oomKills) {
    const inside = [id, ...cgroups.nestedIn(id)];
    const killsIn = (one: string) => parseCounters(cgroups.read(one, "memory", "memory.oom_control")).get("oom_kill") ?? 0;
    const kills = inside.reduce((sum, one) => sum + killsIn(one), 0);
    if (kills === 0 || Number(cgroups.read(id, "memory", "memory.failcnt") ?? 1) === 0) return false;
    const told = oomKills().filter(({ victimOf }) => inside.includes(victimOf));
    return told.length < kills || told.some(({ limitOf }) => limitOf === id);
  },
};

const filesV2: MemoryFiles = {
  maxUsage: "memory.peak", // Since Linux 5.19.
  anonymous: "anon",
  /** `oom_kill` as above. `oom` counts calls of the killer for a limit: this cgroup's own in the file for itself (since Linux 5.2). */
  wasKilled(cgroups, id) {
    const events = parseCounters(cgroups.read(id, "memory", "memory.events"));
    if ((events.get("oom_kill") ?? 0) === 0) return false;
    const own = cgroups.read(id, "memory", "memory.events.local");
    return ((own === undefined ? events : parseCounters(own)).get("oom") ?? 0) > 0;
  },
};

interface MemoryState {
  readonly limitBytes?: number | undefined;
  readonly maxUsageBytes?: number | undefined;
  readonly statistics: string;
}

/** memory.stat has some hundred lines; a status message should not. */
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
