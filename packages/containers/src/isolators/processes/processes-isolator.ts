/** Measures the resource usage of containers without cgroups by summing values from /proc. */
import { readFileSync } from "node:fs";
import type { ContainerUsage } from "@mesolite/base";
import type { Cgroups } from "../../cgroup/cgroups.ts";
import type { Isolator } from "../isolator.ts";

/**
 * @param cgroups used to skip containers that have a cgroup, because their cgroup's statistics are more accurate and cheaper to
 * read. Even if cgroups are enabled, a container that an earlier agent started may not have one.
 */
export function processesIsolator(cgroups: Cgroups | undefined): Isolator {
  return {
    usage: async ({ containerId, pids }) => (!pids || cgroups?.exists(containerId) ? {} : processesUsage(await pids())),
  };
}

/**
 * Linux's USER_HZ and page size on the architectures that Node supports. On a kernel with 64 KiB pages, memory is under-reported.
 */
const ticksPerSec = 100;
const pageBytes = 4096;

function processesUsage(pids: readonly number[]): Omit<ContainerUsage, "timestampMs"> {
  let [user, system, rss, threads, processes] = [0, 0, 0, 0, 0];
  for (const pid of pids) {
    const fields = readStat(pid);
    if (!fields) continue;
    processes++;
    user += Number(fields[11]);
    system += Number(fields[12]);
    threads += Number(fields[17]);
    rss += Number(fields[21]);
  }
  const memRssBytes = rss * pageBytes;
  return {
    cpusUserSecs: user / ticksPerSec,
    cpusSystemSecs: system / ticksPerSec,
    memRssBytes,
    memTotalBytes: memRssBytes,
    processes,
    threads,
  };
}

/** Returns the fields of /proc/PID/stat that follow the command name. Index 0 is the state (field 3 in proc(5)). */
function readStat(pid: number): readonly string[] | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "latin1");
    return text.slice(text.lastIndexOf(")") + 2).split(" ");
  } catch {
    return undefined;
  }
}
