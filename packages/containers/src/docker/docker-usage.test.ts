import { expect, test } from "vitest";
import { usageFrom } from "./docker-usage.ts";

test("converts the engine's block I/O statistics to the format of process containers, and omits null statistics", () => {
  const line = (op: string, value: number) => ({ major: 8, minor: 0, op, value });
  const blkio_stats = { io_serviced_recursive: [line("Read", 2)], io_service_bytes_recursive: [line("read", 8192)] };
  expect(usageFrom({ blkio_stats }).transfers).toEqual([{ device: [8, 0], requests: { read: 2 }, bytes: { read: 8192 } }]);
  expect(usageFrom({ blkio_stats: { io_serviced_recursive: null, io_service_bytes_recursive: null } })).not.toHaveProperty(
    "transfers",
  );
});

test("reports CPU throttling only for a container with a hard limit", () => {
  const usage = (periods: number) =>
    usageFrom({ cpu_stats: { throttling_data: { periods, throttled_periods: 2, throttled_time: 5e8 } } });
  expect(usage(10)).toMatchObject({ cpusPeriods: 10, cpusThrottledPeriods: 2, cpusThrottledSecs: 0.5 });
  expect(usage(0)).not.toHaveProperty("cpusThrottledSecs");
});

test.for([
  { total_rss: 4, total_active_anon: 100, total_inactive_anon: 44 },
  { anon: 4, shmem: 140 },
])("reports the shared memory in %j", (stats) => {
  expect(usageFrom({ memory_stats: { stats } })).toMatchObject({ memRssBytes: 4, memSharedBytes: 140 });
});
