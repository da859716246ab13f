import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

for (const seed of [1, 2, 3, 4])
  test(
    `the invariants hold for frameworks that use the legacy driver (seed ${seed})`,
    seed === 1 ? {} : { tags: ["slow"] },
    () => {
      expect(runSeed(seed, { onDrivers: true }).tasks).toBeGreaterThan(20);
    },
  );
