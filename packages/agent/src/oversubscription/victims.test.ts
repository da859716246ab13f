import { expect, it } from "vitest";
import { chooseVictims } from "./victims.ts";

it.each([
  ["the youngest of equal tasks", [2, 2, 2], 1, [2]],
  ["one old task instead of two young ones", [4, 2, 2], 3, [0]],
  ["a young small task if it suffices", [4, 2, 1], 2, [1]],
  ["the youngest pair that suffices", [4, 4, 3, 1], 6, [1, 2]],
  ["all tasks with CPUs if even they do not suffice", [1, 0, 1], 5, [0, 2]],
  ["no task if nothing is needed", [1], 0, []],
])("chooses %s", (_, sizesOldestFirst, needed, expected) => {
  const candidates = sizesOldestFirst.map((cpuMillis, launchedAtMs) => ({ cpuMillis, launchedAtMs }));
  const chosen = chooseVictims(candidates, needed).map(({ launchedAtMs }) => launchedAtMs);
  expect(chosen.toSorted((a, b) => a - b)).toEqual(expected);
});
