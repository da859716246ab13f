import { expect, test } from "vitest";
import { reserveBytes } from "./guard-disk.ts";

const gib = 2 ** 30;

test.each([
  ["1% of the disk free", 50, 20, 0.5],
  ["1 GiB of a large disk free", 1000, 500, 1],
  ["half of the remaining space free on a nearly full disk", 1000, 0.5, 0.25],
])("a fetch leaves %s", (_what, total, free, reserve) => {
  expect(reserveBytes({ totalBytes: total * gib, freeBytes: free * gib })).toBe(reserve * gib);
});
