import { expect, test } from "vitest";
import { runSeed } from "../src/run-seed.ts";

test("images run only on machines with Docker, including the one that gets it later", () => {
  // An invariant checks the placement in every seed, but not every seed uses both machines.
  const usesBoth = (seed: number): boolean => {
    const { imageHosts } = runSeed(seed, { runsImages: true });
    return imageHosts.includes("host-0") && imageHosts.includes("host-1");
  };
  expect([1, 2, 3, 4, 5].some(usesBoth)).toBe(true);
});
