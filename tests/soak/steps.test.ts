import { expect, test } from "vitest";
import { drawSteps, formatSteps, parseSteps, shrink, type Step } from "./steps.ts";

const actions = ["crash", "move", "pull", "scale"];

function firstBatch(seed: number): Step[] {
  const steps = drawSteps(actions, seed);
  return actions.map(() => steps.next().value);
}

test("a seed determines the steps, and draws every action before it repeats one", () => {
  expect(firstBatch(1)).toEqual(firstBatch(1));
  expect(firstBatch(1)).not.toEqual(firstBatch(2));
  expect(new Set(firstBatch(1).map(({ action }) => action))).toEqual(new Set(actions));
});

test("printed steps can be replayed", () => {
  const steps = [{ action: "create", seed: 7 }, ...firstBatch(1)];
  expect(parseSteps(formatSteps(steps), { create: actions })).toEqual(steps);
});

test.each(["", "crash:1", "create:1,crash", "create:1,unknown:2", "other:1,crash:2"])("the steps %j are rejected", (text) => {
  expect(() => parseSteps(text, { create: actions, other: [] })).toThrow("is not ACTION:SEED");
});

test.each(["", "b", "h", "cg", "bcdefgh"])("shrinking keeps only the necessary steps %j", async (needed) => {
  const fails = async (steps: readonly string[]): Promise<boolean> => [...needed].every((step) => steps.includes(step));
  expect((await shrink([..."abcdefghi"], fails)).join("")).toBe(`a${needed}i`);
});
