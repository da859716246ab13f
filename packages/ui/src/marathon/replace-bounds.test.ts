import { expect, test } from "vitest";
import { replaceBounds } from "./replace-bounds.ts";

test.each([
  [
    { minimumHealthCapacity: 1, maximumOverCapacity: 1 },
    { minHealthy: 6, maxRunning: 12 },
  ],
  [
    { minimumHealthCapacity: 0.5, maximumOverCapacity: 0.2 },
    { minHealthy: 3, maxRunning: 7 },
  ],
  [
    { minimumHealthCapacity: 1, maximumOverCapacity: 0 },
    { minHealthy: 6, maxRunning: 7 },
  ],
  [undefined, { minHealthy: 6, maxRunning: 12 }],
])("with %j six instances are replaced within %j", (upgradeStrategy, bounds) => {
  expect(replaceBounds({ instances: 6, ...(upgradeStrategy ? { upgradeStrategy } : {}) })).toEqual(bounds);
});

test("stops an old instance before starting a new one if the app numbers its instances or runs on every agent", () => {
  expect(replaceBounds({ instances: 3, instanceNumbers: true })).toEqual({ minHealthy: 2, maxRunning: 3 });
  expect(replaceBounds({ instances: 3, onEveryAgent: true })).toEqual({ minHealthy: 2, maxRunning: 3 });
});
