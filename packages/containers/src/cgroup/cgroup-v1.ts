/** cgroup v1 backend. Each container has one directory per controller: `<hierarchy>/<controller>/<root>/<container id>`. */
import {
  type CgroupFiles,
  type Cgroups,
  type Controller,
  kernelCgroupFiles,
  membersBelow,
  pidsBelow,
  removeDirectories,
  type OptionalController,
} from "./cgroups.ts";
import { Nesting } from "./nesting.ts";

export interface CgroupRoots {
  /** The cgroup mount point, e.g. /sys/fs/cgroup. */
  readonly hierarchy: string;
  /** The parent directory of all container cgroups, e.g. `mesos`. */
  readonly root: string;
  /**
   * The mount directory of each controller that shares a mount with another controller, as `cpu` and `cpuacct` do on most hosts.
   * All other controllers are mounted under their own names.
   */
  readonly mounts?: Readonly<Record<string, string>> | undefined;
}

/**
 * The controllers that can track a container's processes. Each container uses one of them, called its "home": `pids` if that
 * controller is enabled, and `freezer` otherwise. One is enough, because either can stop a container from forking while it is
 * being killed. Using both would slow down launches.
 */
const homes = ["freezer", "pids"] as const;
/** A container is added to this controller only after it has been running for a while. */
const deferredController = "net_cls";
const allControllers: readonly Controller[] = ["cpu", "cpuacct", "memory", "blkio", "devices", deferredController, ...homes];

/** @param wanted the controllers to use in addition to cpu and memory */
export function cgroupsV1(
  roots: CgroupRoots,
  files: CgroupFiles = kernelCgroupFiles,
  wanted: readonly OptionalController[] = [],
): Cgroups {
  const nesting = new Nesting();
  const home = wanted.includes("pids") ? "pids" : "freezer";
  const controllers = allControllers.filter(
    (one) =>
      one === home || (one === "blkio" || one === "devices" ? wanted.includes(one) : one !== deferredController && !isHome(one)),
  );
  /**
   * The containers that this process created. Containers from a previous agent may be in other hierarchies, depending on that
   * agent's flags.
   */
  const created = new Set<string>();

  const mountOf = (controller: Controller) => `${roots.hierarchy}/${roots.mounts?.[controller] ?? controller}`;
  const path = (controller: Controller, id: string) => `${mountOf(controller)}/${roots.root}/${nesting.pathOf(id)}`;
  const paths = (of: readonly Controller[], id: string) => [...new Set(of.map((controller) => path(controller, id)))];
  const read: Cgroups["read"] = (id, controller, file) => files.read(`${path(controller, id)}/${file}`);
  const write: Cgroups["write"] = (id, controller, file, text) => files.write(`${path(controller, id)}/${file}`, text);
  const isIn = (controller: Controller, id: string) => read(id, controller, "cgroup.procs") !== undefined;
  const controllersOf = (id: string): readonly Controller[] => {
    if (!created.has(id)) return allControllers.filter((controller) => isIn(controller, id));
    return wanted.includes(deferredController) && isIn(deferredController, id)
      ? [...controllers, deferredController]
      : controllers;
  };
  const homeOf = (id: string) => (created.has(id) ? home : (homes.find((one) => isIn(one, id)) ?? home));
  const nestedIn = (id: string): readonly string[] => nesting.childrenOf(id).flatMap((child) => [child, ...nestedIn(child)]);

  return {
    version: 1,
    nest: (id, parent) => nesting.add(id, parent),
    create(id) {
      const parent = nesting.parentOf(id);
      // Kernels before 5.11 may leave child cgroups out of memory accounting. The setting can only be changed while the cgroup
      // has no children.
      if (parent !== undefined && read(parent, "memory", "memory.use_hierarchy")?.trim() === "0")
        write(parent, "memory", "memory.use_hierarchy", "1");
      for (const one of paths(controllers, id)) files.mkdir(one);
      created.add(id);
    },
    exists: (id) => isIn(homeOf(id), id),
    read,
    write,
    // A thread that moves itself through `tasks` needs no system-wide lock (since Linux 6.0). A write to `cgroup.procs` waits for an
    // RCU grace period, and meanwhile blocks every fork, every exit and the creation of cgroups.
    joins: (id) => paths(controllersOf(id), id).map((one) => `${one}/tasks`),
    pids(id) {
      const directory = homeOf(id);
      const nested = nesting.childrenOf(id).map((child) => path(directory, child));
      return membersBelow(files, path(directory, id), nested);
    },
    count(id) {
      const directory = path(homeOf(id), id);
      return {
        processes: pidsBelow(files, directory, "cgroup.procs").length,
        threads: pidsBelow(files, directory, "tasks").length,
      };
    },
    nestedIn,
    freeze(id, frozen) {
      if (homeOf(id) === "freezer") write(id, "freezer", "freezer.state", frozen ? "FROZEN" : "THAWED");
      // Without the freezer, prevent forks by setting the process limit to 0. The limit is never restored, because a container that
      // is being killed needs no new processes.
      else if (frozen) write(id, "pids", "pids.max", "0");
    },
    async remove(id) {
      if (!(await removeDirectories(files, paths(controllersOf(id), id)))) return false;
      nesting.forget(id);
      created.delete(id);
      return true;
    },
    list: () => [...new Set(homes.flatMap((one) => files.directories(`${mountOf(one)}/${roots.root}`)))],
  };
}

function isHome(controller: Controller): boolean {
  return homes.some((home) => home === controller);
}
