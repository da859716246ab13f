import { expect, test } from "vitest";
import { afterMeasuring, firstDueMs, type Measured, nextBatch } from "./measuring.ts";

const one: Measured = { directory: "/a", limitBytes: undefined, usedBytes: 0, measuredAtMs: 0, dueMs: 0, costMs: 0 };
const times = (costMs: number) => ({ startedMs: 10_000, nowMs: 10_000 + costMs, costMs, intervalMs: 15_000 });

test("measures small sandboxes in batches of at most 100 or one second of work", () => {
  const many = Array.from({ length: 3000 }, () => one);
  expect(nextBatch(many, "quick", 0)).toHaveLength(100);
  expect(
    nextBatch(
      many.map((each) => ({ ...each, costMs: 300 })),
      "quick",
      0,
    ),
  ).toHaveLength(3);
  expect(nextBatch([{ ...one, dueMs: 5 }], "quick", 4)).toEqual([]);
});

test("measures large sandboxes one at a time, without delaying small ones", () => {
  const large = { ...one, costMs: 60_000 };
  expect(nextBatch([large, large, one], "slow", 0)).toEqual([large]);
  expect(nextBatch([large, large, one], "quick", 0)).toEqual([one]);
});

test("measures again after the interval, or after nine times the duration of a slow measurement", () => {
  expect(firstDueMs(0, 15_000)).toBe(1000);
  expect(afterMeasuring(one, 5, times(10))).toEqual({ usedBytes: 5, measuredAtMs: 10_000, costMs: 10, dueMs: 25_000 });
  expect(afterMeasuring(one, 5, times(60_000)).dueMs).toBe(70_000 + 540_000);
});

test("measures a sandbox sooner as it approaches its limit, at most once per second", () => {
  const limited = { ...one, limitBytes: 30_000 };
  expect(afterMeasuring(limited, 10_000, times(1)).dueMs).toBe(20_000); // At one byte per ms, 20 s remain.
  expect(afterMeasuring(limited, 29_999, times(1)).dueMs).toBe(11_000);
  expect(afterMeasuring(limited, 40_000, times(1)).dueMs).toBe(11_000);
  expect(afterMeasuring({ ...limited, usedBytes: 20_000 }, 10_000, times(1)).dueMs).toBe(25_000);
});
