import { expect, test } from "vitest";
import { usedShare } from "./disk-usage.ts";

test("blocks that are kept for root are free, as in Mesos", () => {
  // What statfs(2) says of an ext4 file system with its usual 5 % for root.
  expect(usedShare({ blocks: 1_000, bfree: 900, bavail: 850 } as { blocks: number; bfree: number })).toBeCloseTo(0.1);
  expect(usedShare({ blocks: 0, bfree: 0 })).toBe(0);
});
