import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

test("the invariants hold when each new master has an adopted registry", { tags: ["slow"] }, () => {
  // Every new feature changes what a seed does, so this searches for two in which the master's wait for the agents ends.
  let found = 0;
  for (let seed = 1; seed <= 10 && found < 2; seed++) {
    const { tasks, cells } = runSeed(seed, { adoptsRegistry: true });
    if (tasks > 20 && [...cells].includes("master: leading x recoveredAgentsTimedOut")) found++;
  }
  expect(found).toBe(2);
});
