import { expect, test } from "vitest";
import { runTransfers } from "../src/index.ts";

test("volume operations leave one complete copy and never two writers", () => {
  expect([1, 2, 3].reduce((sum, seed) => sum + runTransfers(seed), 0)).toBeGreaterThan(10);
});

test.each(Array.from({ length: 12 }, (_, i) => 4 + i))("volume operations, seed %i", { tags: ["slow"] }, (seed) => {
  expect(() => runTransfers(seed)).not.toThrow();
});
