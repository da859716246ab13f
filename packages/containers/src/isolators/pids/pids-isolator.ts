/**
 * Limits the processes and threads of a container. At the limit, forks fail and the container keeps running. Without a limit, a
 * fork bomb uses up all process ids on the host, and nothing else can start.
 */
import { readFileSync } from "node:fs";
import { type ContainerSpec, ok } from "@mesolite/base";
import { type Cgroups, parseCounters } from "../../cgroup/cgroups.ts";
import type { Limits } from "../../launch-plan.ts";
import type { Isolator, RunningContainer } from "../isolator.ts";

/**
 * @param cgroups undefined for Docker containers, whose cgroups are found through their pids
 * @param limit see `pidsLimit`
 * @param hierarchy `--cgroups_hierarchy`
 */
export function pidsIsolator(cgroups: Cgroups | undefined, limit: number, hierarchy = "/sys/fs/cgroup"): Isolator {
  /** The `pids.events` file of each Docker container. */
  const eventFiles = new Map<string, string>();
  /** For each container, the number of rejected forks that its last throttling notice reported. */
  const reported = new Map<string, number>();
  // A nested process container counts against the limit of its parent.
  const limitsOf = ({ parent }: ContainerSpec): Limits => (cgroups && parent !== undefined ? {} : { pids: limit });

  function started({ containerId }: ContainerSpec, { pid }: RunningContainer): void {
    const file = cgroups || pid === undefined ? undefined : eventFileOf(pid, hierarchy);
    if (file !== undefined) eventFiles.set(containerId, file);
  }

  function rejectedForks(id: string): number {
    const file = eventFiles.get(id);
    if (!cgroups) return file === undefined ? 0 : rejectionsIn(readText(file));
    // With cgroup v1 or a kernel before 6.11, a rejected fork is counted in the cgroup of the forking process, not in the cgroup
    // that has the limit. With cgroup v2, processes run in the `leaf` cgroup, so its counter is read too.
    const names = cgroups.version === 2 ? ["pids.events", "leaf/pids.events"] : ["pids.events"];
    return Math.max(...names.map((name) => rejectionsIn(cgroups.read(id, "pids", name))));
  }

  return {
    prepare: ({ spec }) => ok({ limits: limitsOf(spec) }),
    started,
    recover(spec, container) {
      started(spec, container);
      return limitsOf(spec);
    },
    /** Reports the first rejected fork, and then each tenfold increase. */
    throttleNotice(containerId) {
      const rejected = rejectedForks(containerId);
      if (rejected === 0 || rejected < 10 * (reported.get(containerId) ?? 0)) return undefined;
      reported.set(containerId, rejected);
      const times = rejected === 1 ? "1 fork was" : `${rejected} forks were`;
      return `throttled: the task reached its limit of ${limit} processes and threads, and ${times} rejected (--cgroups_pids_limit)`;
    },
    release(containerId) {
      eventFiles.delete(containerId);
      reported.delete(containerId);
    },
  };
}

function rejectionsIn(events: string | undefined): number {
  return parseCounters(events).get("max") ?? 0;
}

/**
 * Returns the path of the `pids.events` file for a process's cgroup. Each line of /proc/PID/cgroup has the form
 * `ID:CONTROLLERS:PATH`. In the line for cgroup v2, the controller list is empty.
 */
export function eventFileOf(pid: number, hierarchy: string, read = readText): string | undefined {
  const lines = (read(`/proc/${pid}/cgroup`) ?? "").split("\n").map((line) => /^\d+:([^:]*):(.*)$/.exec(line) ?? []);
  const ofPids = lines.find(([, controllers]) => controllers?.split(",").includes("pids"));
  const unified = lines.find(([, controllers]) => controllers === "");
  if (ofPids) return `${hierarchy}/pids${ofPids[2]}/pids.events`;
  return unified && `${hierarchy}${unified[2]}/pids.events`;
}

function readText(file: string): string | undefined {
  try {
    return readFileSync(file, "latin1");
  } catch {
    return undefined;
  }
}
