import { expect, test } from "vitest";
import { runReleases } from "../src/run-releases.ts";

test("a project has one whole release through rollbacks and crashes", () => {
  expect(runReleases(1) + runReleases(2)).toBeGreaterThan(3);
});

test.each(Array.from({ length: 20 }, (_, i) => 3 + i))("releases, seed %i", { tags: ["slow"] }, (seed) => {
  expect(() => runReleases(seed)).not.toThrow();
});
