import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

for (const seed of [1, 2, 3, 4])
  test(`the invariants hold when agents must authenticate (seed ${seed})`, seed === 1 ? {} : { tags: ["slow"] }, () => {
    const { tasks, cells } = runSeed(seed, { requiresAuthentication: true });
    expect(tasks).toBeGreaterThan(20);
    expect(cells).toContain("master: leading x authenticationEnded");
  });
