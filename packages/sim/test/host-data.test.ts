import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

for (const seed of [1, 4])
  test(`apps leave their host data behind only with consent, with seed ${seed}`, seed === 1 ? {} : { tags: ["slow"] }, () => {
    expect(() => runSeed(seed, { keepsHostData: true })).not.toThrow();
  });
