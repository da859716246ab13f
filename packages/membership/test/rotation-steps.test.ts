import { assert } from "@mesolite/base";
import { expect, test } from "vitest";
import { judgeRotation, startRotation } from "../src/index.ts";
import { releasedState } from "./upgrade-fixtures.ts";

test.for([
  [1, 1],
  [2, 2],
  [3, 2],
  [4, 3],
  [5, 3],
] as const)("with %i masters, a step of a key rotation ends only if %i are running", ([masters, needed]) => {
  const started = startRotation(releasedState(masters), 0, { by: "admin", atMs: 0, ignoresFrameworks: false });
  assert(started.ok && started.value.rotation !== undefined, "the rotation has started");
  const { machines, rotation } = started.value;
  // The agents take part in this step, and must not count towards the majority.
  const judge = (running: number) =>
    judgeRotation(started.value, { ...rotation, step: "distribute" }, (id) =>
      machines.slice(running, masters).some((machine) => machine.id === id) ? "off" : { keysRevision: rotation.revision },
    );
  expect(judge(needed - 1)).toEqual({ kind: "blocked", waitsFor: expect.stringContaining("Most masters must be running") });
  expect(judge(needed).kind).toBe("stepEnded");
});
