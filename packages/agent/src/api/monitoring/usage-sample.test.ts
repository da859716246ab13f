import { expect, test } from "vitest";
import type { MeasuredTask } from "./measured-tasks.ts";
import { takeSample, totalUsed, type UsageSample } from "./usage-sample.ts";

const ids = { taskId: "t", frameworkId: "f", executorId: "e", containerId: "c", user: "u", appId: "/a" };
const task: MeasuredTask = { ...ids, startedAtMs: 0, allocated: { cpus: 1 } };

/** Returns the CPU rate after each reading, which is a time and the CPU time until then, both in seconds. */
function rates(...readings: readonly (readonly [number, number])[]): (number | undefined)[] {
  let sample: UsageSample | undefined;
  return readings.map(([seconds, cpusUserSecs]) => {
    const timestampMs = seconds * 1000;
    sample = takeSample(sample, [task], new Map([["c", { timestampMs, cpusUserSecs }]]), timestampMs);
    return sample.tasks[0]?.used.cpus;
  });
}

test("the first CPU rate of a new task is the average since its start", () => {
  expect(rates([0.5, 0.5], [4, 2])).toEqual([undefined, 0.5]);
});

test("a recovered task has no CPU rate until its second sample", () => {
  expect(rates([1000, 900], [1060, 915])).toEqual([undefined, 0.25]);
});

test("frequent samples do not shorten the period of the CPU rate", () => {
  expect(rates([1000, 0], [1018, 9], [1020, 9])).toEqual([undefined, 0.5, 0.45]);
});

test("a counter or a clock that goes back gives no negative rate", () => {
  expect(rates([1000, 50], [1060, 10], [500, 20], [560, 50])).toEqual([undefined, 0, undefined, 0.5]);
});

test("used memory includes shared memory, such as a database's buffers", () => {
  const usages = new Map([["c", { timestampMs: 1, memRssBytes: 4 * 2 ** 20, memSharedBytes: 140 * 2 ** 20 }]]);
  expect(takeSample(undefined, [task], usages, 1).tasks).toMatchObject([{ used: { memMiB: 144 } }]);
});

test("the first task of a group reports the shared network and sandbox", () => {
  const usages = new Map([
    ["c", { timestampMs: 1, memRssBytes: 2 ** 20 }],
    ["parent", { timestampMs: 1, memRssBytes: 2 ** 30, netRxBytes: 7, diskUsedBytes: 2 ** 21 }],
  ]);
  const [sampled] = takeSample(undefined, [{ ...task, isInGroup: true, sharedContainerId: "parent" }], usages, 1).tasks;
  expect(sampled).toMatchObject({ usage: { netRxBytes: 7 }, used: { memMiB: 1, diskMiB: 2 } });
});

test("the Docker containers of a group count their network and sandboxes once, and each its own writable layer", () => {
  const mib = 2 ** 20;
  const usages = new Map([
    ["c", { timestampMs: 1, netRxBytes: 7, diskUsedBytes: 3 * mib, diskOutsideSandboxBytes: 2 * mib }],
    ["d", { timestampMs: 1, netRxBytes: 7, diskUsedBytes: 12 * mib, diskOutsideSandboxBytes: 4 * mib }],
    // Both sandboxes, and a volume that the containers share.
    ["parent", { timestampMs: 1, netRxBytes: 7, diskUsedBytes: 25 * mib }],
  ]);
  const members = [
    { ...task, isInGroup: true, sharedContainerId: "parent" },
    { ...task, isInGroup: true, containerId: "d" },
  ];
  const { tasks } = takeSample(undefined, members, usages, 1);
  expect(tasks.map(({ usage }) => usage?.netRxBytes)).toEqual([7, undefined]);
  expect(tasks.map(({ used }) => used.diskMiB)).toEqual([27, 4]);
});

test("an idle agent uses nothing, and the usage of unmeasured tasks is unknown", () => {
  expect(totalUsed(takeSample(undefined, [], new Map(), 1))).toEqual({ cpus: 0, memMiB: 0 });
  expect(totalUsed(takeSample(undefined, [task], new Map(), 1))).toEqual({});
});
