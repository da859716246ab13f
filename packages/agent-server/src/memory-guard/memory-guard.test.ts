import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { MemoryGuard } from "./memory-guard.ts";

const mib = 2 ** 20;
interface Task {
  memMiB: number;
  memLimitMiB?: number;
  /** The size of each process in MiB. */
  sizes: number[];
  rootId?: string;
}

/** A machine with 1,000 MiB, so that a process's size in MiB is also the kernel's score for it. */
function machineWith(tasks: Record<string, Task>) {
  const procDir = mkdtempSync(`${tmpdir()}/memory-guard-`);
  onTestFinished(() => rmSync(procDir, { recursive: true }));
  const ids = Object.keys(tasks);
  const pids = (id: string) => tasks[id]!.sizes.map((_, i) => 100 * (ids.indexOf(id) + 1) + i);
  for (const id of ids)
    for (const [i, pid] of pids(id).entries()) {
      mkdirSync(`${procDir}/${pid}`);
      writeFileSync(`${procDir}/${pid}/status`, `VmRSS:\t ${tasks[id]!.sizes[i]! * 1024} kB\n`);
    }
  const running = ids.map((id) => ({ containerId: id, rootId: id, pid: pids(id)[0], ...tasks[id] }));
  const memory = { totalBytes: 1000 * mib, availableBytes: 0, freeSwapBytes: 0 };
  const events: string[] = [];
  const guard = new MemoryGuard({
    minFreeBytes: 100 * mib,
    containers: { running: () => running as never, evict: async (id, { message }) => void events.push(`${id}: ${message}`) },
    meter: {
      machine: () => memory,
      cgroupOf: (_id, pid) => ids[Math.floor(pid / 100) - 1],
      usedBytes: (id) => tasks[id]!.sizes.reduce((sum, size) => sum + size * mib, 0),
      pids,
    },
    onShortage: (isShort) => events.push(isShort ? "short" : "enough"),
    warn: (message) => events.push(message),
    procDir,
  });
  let nowMs = 0;
  return {
    async check(availableMiB: number, swapMiB = 0) {
      Object.assign(memory, { availableBytes: availableMiB * mib, freeSwapBytes: swapMiB * mib });
      await guard.check((nowMs += 10_000));
      return events.splice(0);
    },
    /** The order in which the kernel would kill. */
    order() {
      const score = (id: string) =>
        Math.max(...tasks[id]!.sizes) + Number(readFileSync(`${procDir}/${pids(id)[0]}/oom_score_adj`, "utf8"));
      return ids.toSorted((a, b) => score(b) - score(a));
    },
  };
}

const tasks = {
  db: { memMiB: 400, memLimitMiB: Infinity, sizes: [390] },
  cache: { memMiB: 300, sizes: [299] },
  web: { memMiB: 32, memLimitMiB: Infinity, sizes: [90] },
  workers: { memMiB: 32, memLimitMiB: Infinity, sizes: Array(15).fill(10) },
};

test("the kernel's scores follow the excess over the reservation, and not the size of a process", async () => {
  const machine = machineWith(tasks);
  expect(await machine.check(200)).toEqual([]);
  expect(machine.order()).toEqual(["workers", "web", "db", "cache"]);
});

test("kills the task that is furthest above its reservation, once memory and swap are used up", async () => {
  const machine = machineWith(tasks);
  expect(await machine.check(60)).toEqual(["short"]);
  expect(await machine.check(40, 500)).toEqual([]);
  expect(await machine.check(40)).toEqual([
    "workers: The machine ran out of memory, and this task was the furthest above its reservation: it used 150MB and reserves 32MB",
  ]);
  expect(await machine.check(120)).toEqual([]);
  expect(await machine.check(160)).toEqual(["enough"]);
});

test("kills no task within its reservation, and counts the containers of a pod together", async () => {
  const machine = machineWith({
    db: tasks.db,
    pod: { memMiB: 32, sizes: [1] },
    large: { rootId: "pod", memMiB: 50, memLimitMiB: 500, sizes: [140] },
    small: { rootId: "pod", memMiB: 100, sizes: [5] },
  });
  expect(await machine.check(1)).toEqual(["short"]);
});
