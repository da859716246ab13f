import { expect, test } from "vitest";
import type { Task } from "../cluster/task.ts";
import type { Target } from "./find-tasks.ts";
import { noOutputText, ranksText } from "./messages.ts";

const target: Target = { kind: "app", name: "fill", includes: ({ app }) => app === "fill" };

function task(id: string, rank: number | undefined, state = "running"): Task {
  const common = { app: "fill", framework: "f", frameworkId: "F", executorId: id, agentId: "S0", host: "h", ports: [] };
  return { ...common, id, rank, state, hasEnded: state !== "running", sinceMs: 0 };
}

test.each([
  [[2, 0, 1], 3, "Its tasks have ranks 0 to 2"],
  [[0], 1, "Its only rank with a task is 0"],
  [[0, 2], 1, "The task has not started yet, or the master no longer lists it"],
  [[undefined], 0, "Only jobs with parallelism or gang have ranks, from 0 upwards"],
])("with the ranks %j, the error for rank %i says: %s", (ranks, rank, text) => {
  const tasks = [...ranks.map((one) => task(`t${one}`, one)), { ...task("other", 9), app: "other" }];
  expect(ranksText(target, tasks, rank)).toBe(text);
});

const preempted = { ...task("old", 7, "killed"), message: "Preempted for /web" };

test("does not refer to a terminated task as its own previous task", () => {
  expect(noOutputText(target, [preempted], [preempted], {})).toBe("fill has printed nothing");
});

test("refers to the previous task if the running task has no output", () => {
  const running = task("new", 7);
  expect(noOutputText(target, [running], [preempted, running], {})).toMatch(
    /The previous task old of fill was killed .*: Preempted for/,
  );
});
