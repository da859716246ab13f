import { expect, test } from "vitest";
import { type ContainerUsage, sampleOf } from "./usage.ts";

const usage = (executor_id: string, timestamp: number, cpuSeconds: number, mib = 0): ContainerUsage => ({
  executor_id,
  framework_id: "F",
  statistics: { timestamp, cpus_user_time_secs: cpuSeconds, cpus_system_time_secs: 0, mem_rss_bytes: mib * 2 ** 20 },
});

test("computes CPU usage from the processor time between two samples, and counts a new container from the next sample on", () => {
  const before = [usage("a", 100, 10), usage("ended", 100, 90)];
  expect(sampleOf(before, [usage("a", 102, 13, 64), usage("new", 102, 50, 36)], 102)).toEqual({ at: 102, cpus: 1.5, mem: 100 });
  expect(sampleOf(before, before, 100).cpus).toBe(0);
});
