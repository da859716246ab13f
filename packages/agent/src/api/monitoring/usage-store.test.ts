import { usageStepMs } from "@mesolite/api";
import { expect, test } from "vitest";
import type { SampledTask } from "./usage-sample.ts";
import { maxUsageSeries, type SeriesOwner, UsageStore } from "./usage-store.ts";

const usageRetentionMs = 24 * 3_600_000;
const startMs = 1_000_000 * usageStepMs;

function task(appId: string | undefined, used: SampledTask["used"], startedAtMs = 0): SampledTask {
  const ids = { taskId: "t", frameworkId: "f", executorId: "e", containerId: "c", user: "u" };
  return { ...ids, appId, startedAtMs, allocated: { cpus: 2, memMiB: 100 }, used, usage: undefined, readings: undefined };
}

function ofApp(id: string): (owner: SeriesOwner) => boolean {
  return ({ appId }) => appId === id;
}

test("a step is the average of its samples, weighted by the time that each covers", () => {
  const store = new UsageStore();
  store.record({ atMs: startMs + 60_000, tasks: [task("/a", { cpus: 1, memMiB: 40 }), task(undefined, { cpus: 1 })] }, 60);
  store.record({ atMs: startMs + 80_000, tasks: [task("/a", { cpus: 0, memMiB: 80 })] }, 20);
  const nowMs = startMs + 90_000;
  expect(store.points(nowMs, ofApp("/a"))).toEqual([
    { atMs: startMs, allocated: { cpus: 2, memMiB: 100 }, used: { cpus: 0.75, memMiB: 50 } },
  ]);
  expect(store.points(nowMs)).toMatchObject([{ allocated: { cpus: 3.5 }, used: { cpus: 1.5, memMiB: 50 } }]);
  expect(store.points(nowMs, ofApp("/other"))).toEqual([]);
});

test("a task counts only from its start, and a value that was not measured is absent", () => {
  const store = new UsageStore();
  store.record({ atMs: startMs + 60_000, tasks: [task("/a", { memMiB: 40 }, startMs + 45_000)] }, 60);
  expect(store.points(startMs + 60_000, ofApp("/a"))).toEqual([
    { atMs: startMs, allocated: { cpus: 0.5, memMiB: 25 }, used: { memMiB: 10 } },
  ]);
});

test("only the last 24 hours are kept", () => {
  const store = new UsageStore();
  store.record({ atMs: startMs, tasks: [task("/old", { cpus: 1 })] }, 60);
  const endMs = startMs + 2 * usageRetentionMs;
  for (let atMs = startMs + usageStepMs; atMs <= endMs; atMs += usageStepMs)
    store.record({ atMs, tasks: [task("/a", { cpus: 1 })] }, 60);
  const points = store.points(endMs, ofApp("/a"));
  expect([points.length, points[0]?.atMs]).toEqual([289, endMs - usageRetentionMs]);
  expect(new Set(points.map(({ used }) => used.cpus))).toEqual(new Set([1]));
  expect(store.seriesCount).toBe(1);
  expect(store.points(endMs + usageRetentionMs + usageStepMs)).toEqual([]);
});

test("at the limit, a new app replaces an idle app, but not a running one", () => {
  const store = new UsageStore();
  const tasks = Array.from({ length: maxUsageSeries + 1 }, (_, index) => task(`/${index}`, { cpus: 1 }));
  const has = (id: string): boolean => store.points(startMs + 2 * usageStepMs, ofApp(id)).length > 0;
  store.record({ atMs: startMs, tasks }, 60);
  expect([store.seriesCount, has("/0"), has(`/${maxUsageSeries}`)]).toEqual([maxUsageSeries, true, false]);
  store.record({ atMs: startMs + 2 * usageStepMs, tasks: [task("/0", { cpus: 1 }), task("/new", { cpus: 1 })] }, 60);
  expect([store.seriesCount, has("/0"), has("/1"), has("/new")]).toEqual([maxUsageSeries, true, false, true]);
});

test("traffic is what the proxy has counted since the last sample, also after the proxy restarts", () => {
  const store = new UsageStore();
  const first = { startedAtMs: 1, services: { "/a": [10, 1, 9, 2], "/idle": [1, 0, 1, 1] } } as const;
  const second = { startedAtMs: 1, services: { ...first.services, "/a": [15, 3, 14, 3] } } as const;
  store.recordTraffic(startMs, second, first);
  store.recordTraffic(startMs + 1, { startedAtMs: 2, services: { "/a": [20, 0, 20, 4] } }, second);
  store.record({ atMs: startMs, tasks: [] }, 60);
  const restored = new UsageStore();
  restored.restore(JSON.parse(JSON.stringify(store.stored(startMs))));
  expect(restored.traffic(startMs, ofApp("/a"))).toEqual([{ atMs: startMs, requests: 25, errors: 2, timed: 25, seconds: 5 }]);
  expect(restored.traffic(startMs, ofApp("/idle"))).toEqual([]);
  expect(restored.points(startMs, ofApp("/a"))).toEqual([]);
  expect(restored.traffic(startMs + 2 * usageRetentionMs, ofApp("/a"))).toEqual([]);
});
