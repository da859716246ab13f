import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

for (const seed of [1, 2])
  test(`the invariants hold while failovers outlast their timeout (seed ${seed})`, { tags: ["slow"] }, () => {
    expect(runSeed(seed, { adaptsTimeouts: true }).cells).toContain("master: leading x recoveredAgentsTimedOut");
  });
