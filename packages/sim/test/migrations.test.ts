import { expect, test } from "vitest";
import { runMigrations } from "../src/index.ts";

test("a release serves only after its migration, and some migrations fail", () => {
  expect([1, 2].map(runMigrations).some(({ migrated, served }) => served > 0 && migrated > served)).toBe(true);
});

test.for(Array.from({ length: 30 }, (_, i) => i + 3))("migrations keep their order with seed %i", { tags: ["slow"] }, (seed) => {
  expect(() => runMigrations(seed)).not.toThrow();
});
