/**
 * Implements --min_free_memory. The kernel kills only after the machine has stalled, and it looks at single processes. So the guard
 * kills a task shortly before that, and keeps the kernel's scores in the same order for a leak that is faster than the guard.
 */
import { readFile, writeFile } from "node:fs/promises";
import { formatBytes, machineOutOfMemory } from "@mesolite/base";
import type { MachineMemory, MemoryMeter } from "@mesolite/containers";
import type { EvictableContainers, GuardedContainer } from "../eviction/evictable-containers.ts";
import { furthestAbove, oomAdjustment, type TaskMemory } from "./rank-tasks.ts";

export interface MemoryGuardOptions {
  readonly minFreeBytes: number;
  readonly containers: Pick<EvictableContainers, "running" | "evict">;
  readonly meter: Pick<MemoryMeter, "machine" | "cgroupOf" | "usedBytes" | "pids">;
  /** Called when the machine becomes short of memory, and when it has enough again. */
  readonly onShortage: (isShort: boolean) => void;
  readonly warn: (message: string) => void;
  readonly procDir?: string;
}

/** A top-level container with its nested ones. */
interface MeasuredTask extends TaskMemory {
  readonly root: GuardedContainer;
  readonly cgroups: readonly string[];
}

const mib = 2 ** 20;
/** Limits the minimum on a small machine. */
const maxProtectedShare = 0.05;
/** The available share of the memory below which new tasks avoid the machine, and above which they return. */
const shortShare = { from: 0.1, until: 0.15 };
/** All tasks are measured when the available memory has changed by this share. Otherwise only the new tasks are. */
const driftShare = 1 / 8;
/** The pause after a measurement, as a multiple of its duration. It is skipped while the memory is below the minimum. */
const idlePerCost = 19;
/** Smaller changes of a score are not written. */
const minScoreChange = 5;

export class MemoryGuard {
  readonly #options: MemoryGuardOptions;
  /** A container whose resources change is replaced by a new object. */
  readonly #seen = new WeakSet<GuardedContainer>();
  /** The adjustment that each task's processes have. */
  readonly #adjustments = new WeakMap<GuardedContainer, number>();
  #measuredAvailable = Infinity;
  #notBeforeMs = 0;
  #isShort = false;
  #isBusy = false;

  constructor(options: MemoryGuardOptions) {
    this.#options = options;
  }

  async check(nowMs = performance.now()): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      const machine = this.#options.meter.machine();
      if (machine) await this.#protect(machine, nowMs);
    } catch (error) {
      if (nowMs >= this.#notBeforeMs) this.#options.warn(`Cannot check the memory of the tasks: ${(error as Error).message}`);
      this.#notBeforeMs = nowMs + 5_000;
    }
    this.#isBusy = false;
  }

  async #protect({ totalBytes, availableBytes, freeSwapBytes }: MachineMemory, nowMs: number): Promise<void> {
    const { containers, minFreeBytes, onShortage } = this.#options;
    const isShort = availableBytes < totalBytes * shortShare[this.#isShort ? "until" : "from"];
    if (isShort !== this.#isShort) onShortage((this.#isShort = isShort));
    const minBytes = Math.min(minFreeBytes, totalBytes * maxProtectedShare);
    const left = availableBytes + freeSwapBytes;
    const isExhausted = left < minBytes;
    if (!isExhausted && nowMs < this.#notBeforeMs) return;
    const hasDrifted = Math.abs(left - this.#measuredAvailable) > left * driftShare;
    if (hasDrifted) this.#measuredAvailable = left;
    const startedMs = performance.now();
    const tasks = await this.#measure((one) => isExhausted || hasDrifted || !this.#seen.has(one));
    const victim = isExhausted ? furthestAbove(tasks, minBytes / 2) : undefined;
    if (victim) {
      const [used, reserved] = [victim.usedBytes, victim.reservedBytes].map((bytes) =>
        formatBytes(Math.round(bytes / mib) * mib),
      );
      const message = `${machineOutOfMemory}, and this task was the furthest above its reservation: it used ${used} and reserves ${reserved}`;
      return containers.evict(victim.root.containerId, { reason: "REASON_CONTAINER_LIMITATION_MEMORY", message });
    }
    for (const task of tasks) await this.#adjust(task, totalBytes);
    this.#notBeforeMs = nowMs + idlePerCost * Math.min(performance.now() - startedMs, 100);
  }

  async #measure(isDue: (container: GuardedContainer) => boolean): Promise<readonly MeasuredTask[]> {
    const { containers, meter } = this.#options;
    const families = new Map<string, GuardedContainer[]>();
    for (const one of containers.running()) families.set(one.rootId, [...(families.get(one.rootId) ?? []), one]);
    const tasks: MeasuredTask[] = [];
    for (const [rootId, family] of families) {
      const root = family.find(({ containerId }) => containerId === rootId);
      if (!root || !family.some(isDue)) continue;
      if (family.some((one) => !this.#seen.has(one))) this.#adjustments.delete(root);
      for (const one of family) this.#seen.add(one);
      const cgroups = [...new Set(family.flatMap(({ pid }) => (pid && meter.cgroupOf(rootId, pid)) || []))];
      const nestedMiB = family.reduce((sum, one) => sum + (one === root ? 0 : one.memMiB), 0);
      tasks.push({
        root,
        cgroups,
        reservedBytes: Math.max(root.memMiB, nestedMiB) * mib,
        canExceed: family.some(({ memMiB, memLimitMiB = memMiB }) => memLimitMiB > memMiB),
        usedBytes: cgroups.reduce((sum, cgroup) => sum + meter.usedBytes(cgroup), 0),
      });
      if (tasks.length % 50 === 0) await new Promise(setImmediate);
    }
    return tasks;
  }

  /** A process may exit at any time, so failures to read or write its files are ignored. */
  async #adjust(task: MeasuredTask, totalBytes: number): Promise<void> {
    const { meter, procDir = "/proc" } = this.#options;
    const { root, cgroups } = task;
    if (root.hasOwnOomScore) return;
    const pids = (): readonly number[] => cgroups.flatMap((cgroup) => meter.pids(cgroup));
    let largestBytes = 0;
    for (const pid of task.usedBytes > task.reservedBytes ? pids() : []) {
      const status = await readFile(`${procDir}/${pid}/status`, "latin1").catch(() => "");
      largestBytes = Math.max(largestBytes, Number(/^VmRSS:\s*(\d+)/m.exec(status)?.[1] ?? 0) * 1024);
    }
    const adjustment = oomAdjustment(task, largestBytes, totalBytes);
    if (Math.abs(adjustment - (this.#adjustments.get(root) ?? NaN)) < minScoreChange) return;
    this.#adjustments.set(root, adjustment);
    for (const pid of pids()) {
      const write = (value: number): Promise<void> => writeFile(`${procDir}/${pid}/oom_score_adj`, `${value}`);
      // A negative value needs a capability that the root user of a container lacks.
      await write(adjustment).catch(() => write(Math.max(0, adjustment)).catch(() => {}));
    }
  }
}
