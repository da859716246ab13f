import { expect, it } from "vitest";
import type { Condition } from "./condition.ts";
import { conditionOfAll } from "./containers.ts";

it.each<[readonly Condition[], Condition]>([
  [["Provisioned", "Provisioned"], "Provisioned"],
  [["Running", "Staging"], "Staging"],
  [["Running", "Starting"], "Starting"],
  [["Running", "Running"], "Running"],
  [["Running", "Finished"], "Running"],
  [["Running", "Failed"], "Killing"],
  [["Running", "Killed"], "Killing"],
  [["Killing", "Running"], "Killing"],
  [["Unreachable", "Running"], "Unreachable"],
  [["Unreachable", "Failed"], "Unreachable"],
  [["Killed", "Failed"], "Failed"],
  [["Killed", "Finished"], "Killed"],
  [["Finished", "Finished"], "Finished"],
  [["Gone", "Gone"], "Gone"],
])("combines the container conditions %j into %s", (conditions, whole) => {
  expect([conditionOfAll(conditions), conditionOfAll([...conditions].reverse())]).toEqual([whole, whole]);
});
