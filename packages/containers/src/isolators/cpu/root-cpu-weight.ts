/**
 * Tasks as a group compete for CPU with everything else on the host. By default, a cgroup weighs as much as one busy process,
 * however many it contains. As in Kubernetes, the root cgroup of all tasks therefore gets the weight of the CPUs that the agent
 * offers. Mesos leaves it at one CPU.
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
