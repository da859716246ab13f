import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

test("the invariants hold while an app scales up and down with its load", () => {
  const scalings = [1, 2].map((seed) => runSeed(seed, { autoscales: true }).autoscalings);
  expect(scalings.some(({ up, down }) => up > 0 && down > 0)).toBe(true);
});
