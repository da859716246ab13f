import { expect, test } from "vitest";
import { type Statistics, usageOf } from "./usage.ts";

const sample = (timestamp: number, cpuSeconds: number): Statistics => ({
  executor_id: "x",
  statistics: { timestamp, cpus_user_time_secs: cpuSeconds, cpus_system_time_secs: 1, mem_rss_bytes: 2 ** 21 },
});

test("computes CPU usage from the second sample on, and keeps it when a sample repeats", () => {
  expect(usageOf(undefined, sample(10, 5), undefined)).toEqual({ cpus: undefined, memMiB: 2 });
  const usage = usageOf(sample(10, 5), sample(12, 6), undefined);
  expect(usage).toEqual({ cpus: 0.5, memMiB: 2 });
  expect(usageOf(sample(12, 6), sample(12, 6), usage)).toEqual(usage);
});
