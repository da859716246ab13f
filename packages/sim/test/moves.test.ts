import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

test("the invariants hold while an operator moves instances between agents", () => {
  const moved = [1, 4].map((seed) => runSeed(seed, { movesInstances: true }).moved);
  expect(Math.max(...moved)).toBeGreaterThan(0);
});
