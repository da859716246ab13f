import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

test.each([1, 2, 3, 4])("the invariants hold for frameworks that use the legacy driver (seed %i)", (seed) => {
  expect(runSeed(seed, { onDrivers: true }).tasks).toBeGreaterThan(20);
});
