import { expect, test } from "vitest";
import { usedFraction } from "./disk-usage.ts";

test("counts blocks reserved for root as free, as Mesos does", () => {
  // The statfs(2) result for an ext4 file system with the default 5% reserved for root.
  expect(usedFraction({ blocks: 1_000, bfree: 900, bavail: 850 } as { blocks: number; bfree: number })).toBeCloseTo(0.1);
  expect(usedFraction({ blocks: 0, bfree: 0 })).toBe(0);
});
