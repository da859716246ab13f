import type { JobRunTask } from "@mesolite/api";
import { expect, test } from "vitest";
import { failureOf } from "./run-result.ts";

test("suggests --mem for a run that is out of memory", () => {
  const lastTask = { message: "Memory limit exceeded: Requested: 128MB\n\nMEMORY STATISTICS:\nanon 1\n" } as JobRunTask;
  expect(failureOf({ lastTask })).toEqual({
    exitStatus: 125,
    problem: "the run failed: Memory limit exceeded: Requested: 128MB. Request more memory with --mem",
  });
});
