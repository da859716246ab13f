/**
 * Sets the CPU weight of the cgroup that contains all tasks. This cgroup competes for CPU with everything else on the host. By
 * default, it would have the same weight as a single busy process, no matter how many tasks it contains. It is therefore given
 * the combined weight of all CPUs that the agent offers, as in Kubernetes. Mesos keeps the default weight. CPUs that
 * the host does not have add no weight, because the tasks would then starve the daemons and the Docker Engine.
 */
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { kernelCgroupFiles } from "../../cgroup/cgroups.ts";
import type { CgroupRoots } from "../../cgroup/cgroup-v1.ts";
import { cpuShares, cpuWeight } from "../../cgroup/cgroup-limits.ts";

/**
 * Call after `selectCgroups` has succeeded.
 * @throws the system error if the kernel rejects the weight
 */
export function setRootCpuWeight({ hierarchy, root }: CgroupRoots, offeredCpus: number): void {
  // Skip the host's root cgroup. It has no siblings to compete with, so it needs no weight.
  if (root.replaceAll("/", "") === "") return;
  const cpus = Math.min(offeredCpus, availableParallelism());
  const v2 = existsSync(`${hierarchy}/cgroup.controllers`);
  const directory = `${hierarchy}/${v2 ? "" : "cpu/"}${root}`;
  kernelCgroupFiles.mkdir(directory);
  if (v2) kernelCgroupFiles.write(`${directory}/cpu.weight`, String(cpuWeight(cpus)));
  else kernelCgroupFiles.write(`${directory}/cpu.shares`, String(cpuShares(cpus)));
}
