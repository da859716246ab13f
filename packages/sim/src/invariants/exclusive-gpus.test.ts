import { expect, test } from "vitest";
import { checkExclusiveGpus, checkGpuAssignments } from "./exclusive-gpus.ts";

const accessOf = (access: Record<string, string[]>) => new Map(Object.entries(access));

function stateWith(gpus: readonly string[] | undefined) {
  const info = { task_id: { value: "t" }, resources: [{ name: "gpus", type: "SCALAR", scalar: { value: 1 } }] };
  const runs = new Map([["t", { phase: "running", containerId: "c1", gpus, task: { info } }]]);
  return { frameworks: new Map([["f", { runs }]]) } as never;
}

test("rejects a GPU in two containers", () => {
  expect(() => checkExclusiveGpus("m", accessOf({ c1: ["a"], c2: ["b"] }))).not.toThrow();
  expect(() => checkExclusiveGpus("m", accessOf({ c1: ["a"], c2: ["b", "a"] }))).toThrow("a is in containers c1 and c2");
});

test("rejects an assignment that was lost or changed", () => {
  const access = accessOf({ c1: ["a"] });
  expect(() => checkGpuAssignments("m", stateWith(["a"]), access)).not.toThrow();
  expect(() => checkGpuAssignments("m", stateWith(undefined), access)).toThrow("requested 1 GPUs, is assigned []");
  expect(() => checkGpuAssignments("m", stateWith(["b"]), access)).toThrow("is assigned [b] and can access [a]");
});
