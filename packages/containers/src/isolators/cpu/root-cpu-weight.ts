/**
 * Sets the CPU weight of the cgroup that contains all tasks. Tasks as a group compete for CPU with everything else on the host,
 * and by default a cgroup has the weight of one busy process, however many processes it contains. As in Kubernetes, this cgroup
 * therefore gets the weight of all CPUs that the agent offers. Mesos leaves its weight at one CPU.
 */
import { existsSync } from "node:fs";
import { kernelCgroupFiles } from "../../cgroup/cgroups.ts";
import type { CgroupRoots } from "../../cgroup/cgroup-v1.ts";
import { cpuShares, cpuWeight } from "../../cgroup/cgroup-limits.ts";

/**
 * Call after `selectCgroups` has succeeded.
 * @throws the system error if the kernel rejects the weight
 */
export function setRootCpuWeight({ hierarchy, root }: CgroupRoots, cpus: number): void {
  if (root.replaceAll("/", "") === "") return; // The host's root cgroup has no siblings to compete with.
  const v2 = existsSync(`${hierarchy}/cgroup.controllers`);
  const directory = `${hierarchy}/${v2 ? "" : "cpu/"}${root}`;
  kernelCgroupFiles.mkdir(directory);
  if (v2) kernelCgroupFiles.write(`${directory}/cpu.weight`, String(cpuWeight(cpus)));
  else kernelCgroupFiles.write(`${directory}/cpu.shares`, String(cpuShares(cpus)));
}
