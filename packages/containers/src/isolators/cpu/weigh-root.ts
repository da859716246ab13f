/**
 * All tasks together compete with what else runs on the machine. A cgroup without a weight of its own counts as one busy process, however
 * many are in it: their root has the weight of the processors that the agent offers, as Kubernetes has it too. Mesos leaves it at one.
 */
import { existsSync } from "node:fs";
import { kernelCgroupFiles } from "../../cgroup/cgroups.ts";
import type { CgroupRoots } from "../../cgroup/cgroup-v1.ts";
import { cpuShares, cpuWeight } from "../../cgroup/cgroup-limits.ts";

/** After `selectCgroups` has found them. @throws the system's error when the kernel refuses */
export function weighRoot({ hierarchy, root }: CgroupRoots, cpus: number): void {
  if (root.replaceAll("/", "") === "") return; // Nothing is beside the machine's own root.
  const v2 = existsSync(`${hierarchy}/cgroup.controllers`);
  const directory = `${hierarchy}/${v2 ? "" : "cpu/"}${root}`;
  kernelCgroupFiles.mkdir(directory);
  if (v2) kernelCgroupFiles.write(`${directory}/cpu.weight`, String(cpuWeight(cpus)));
  else kernelCgroupFiles.write(`${directory}/cpu.shares`, String(cpuShares(cpus)));
}
