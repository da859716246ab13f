/** Measures the memory of the machine, and of a container by its cgroup. A machine that is itself a container has a cgroup limit. */
import { memoryLimitFiles } from "./cgroup-limits.ts";
import { type CgroupFiles, kernelCgroupFiles, parseCounters, parseLimit, pidsBelow } from "./cgroups.ts";

export interface MachineMemory {
  readonly totalBytes: number;
  /** What programs can allocate without swapping. It includes the page cache that the kernel can drop. */
  readonly availableBytes: number;
  readonly freeSwapBytes: number;
}

export class MemoryMeter {
  readonly #files: CgroupFiles;
  readonly #version: 1 | 2;
  readonly #root: string;

  constructor(hierarchy = "/sys/fs/cgroup", files = kernelCgroupFiles) {
    this.#files = files;
    this.#version = files.read(`${hierarchy}/cgroup.controllers`) === undefined ? 1 : 2;
    this.#root = this.#version === 2 ? hierarchy : `${hierarchy}/memory`;
  }

  machine(): MachineMemory | undefined {
    const info = this.#files.read("/proc/meminfo") ?? "";
    const bytesOf = (name: string): number => Number(new RegExp(`^${name}:\\s*(\\d+)`, "m").exec(info)?.[1]) * 1024;
    const host = { totalBytes: bytesOf("MemTotal"), availableBytes: bytesOf("MemAvailable"), freeSwapBytes: bytesOf("SwapFree") };
    if (Object.values(host).some(Number.isNaN)) return undefined;
    const { limit, usage } = memoryLimitFiles[this.#version];
    const totalBytes = parseLimit(this.#files.read(`${this.#root}/${limit}`)) ?? Infinity;
    if (totalBytes > host.totalBytes) return host;
    const used = Number(this.#files.read(`${this.#root}/${usage}`)) - this.#sum(this.#root, ["inactive_file", "active_file"]);
    return { ...host, totalBytes, availableBytes: Math.min(host.availableBytes, Math.max(0, totalBytes - used)) };
  }

  /** Returns the directory of the cgroup that has the container's limit, or undefined if the container has no cgroup of its own. */
  cgroupOf(containerId: string, pid: number): string | undefined {
    const pathOf = (process: number | "self"): string | undefined =>
      (this.#version === 2 ? /^0::(.*)/m : /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)/m).exec(
        this.#files.read(`/proc/${process}/cgroup`) ?? "",
      )?.[1];
    const names = pathOf(pid)?.split("/") ?? [];
    // An engine names the cgroup after its own ID of the container.
    const index = names.includes(containerId)
      ? names.indexOf(containerId)
      : names.findLastIndex((name) => /[\da-f]{64}/.test(name));
    const path = names.slice(0, index + 1).join("/");
    return `${pathOf("self")}/`.startsWith(`${path}/`) ? undefined : `${this.#root}${path}`;
  }

  /** Returns the memory of a cgroup that the kernel cannot drop, including what is swapped out. */
  usedBytes(cgroup: string): number {
    return this.#version === 1
      ? this.#sum(cgroup, ["rss", "shmem", "swap"])
      : this.#sum(cgroup, ["anon", "shmem"]) + Number(this.#files.read(`${cgroup}/memory.swap.current`) ?? 0);
  }

  pids(cgroup: string): readonly number[] {
    return pidsBelow(this.#files, cgroup, "cgroup.procs");
  }

  #sum(cgroup: string, names: readonly string[]): number {
    const counters = parseCounters(this.#files.read(`${cgroup}/memory.stat`));
    return names.reduce((sum, name) => sum + (counters.get(this.#version === 1 ? `total_${name}` : name) ?? 0), 0);
  }
}
