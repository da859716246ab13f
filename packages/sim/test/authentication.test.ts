import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

test.each([1, 2, 3, 4])("the invariants hold when agents must authenticate (seed %i)", (seed) => {
  const { tasks, cells } = runSeed(seed, { requiresAuthentication: true });
  expect(tasks).toBeGreaterThan(20);
  expect(cells).toContain("master: leading x authenticationEnded");
});
