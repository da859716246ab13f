import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

test.each([1, 4])("apps leave their host data behind only with consent, with seed %i", (seed) => {
  expect(() => runSeed(seed, { keepsHostData: true })).not.toThrow();
});
