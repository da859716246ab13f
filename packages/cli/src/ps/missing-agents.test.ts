import { expect, test } from "vitest";
import type { Task } from "../cluster/task.ts";
import { missingWarning, withUnconfirmed } from "./missing-agents.ts";
import { rowsOf, taskTable } from "./task-table.ts";

function task(id: string, agentId: string, change: Partial<Task> = {}): Task {
  const framework = { framework: "marathon", frameworkId: "f", executorId: id };
  const running = { state: "running", hasEnded: false, sinceMs: 1_000, health: "healthy" } as const;
  return { id, app: "/web", agentId, host: agentId, ports: [], ...framework, ...running, ...change };
}

const missing = {
  missing_agents: ["b", "c"].map((id) => ({ id, hostname: id, missing_since: 50 })),
  removal_pause: { missing: 2, total: 3, text: "2 of 3 agents are missing" },
};

test("ps shows the tasks of missing agents as unconfirmed, including those that only Marathon knows", () => {
  const ofMaster = [task("t1", "a"), task("t2", "b"), task("old", "b", { state: "killed", hasEnded: true })];
  const tasks = withUnconfirmed(ofMaster, [task("t2", "b"), task("t3", "c"), task("t4", "a")], missing);
  const lines = taskTable(rowsOf(tasks, {}, 60_000), 60_000)
    .trimEnd()
    .split("\n")
    .slice(1);
  expect(lines.map((line) => line.split(/ {2,}/).slice(2, 6))).toEqual([
    ["t1", "running", "59 s", "healthy"],
    ["t2", "unconfirmed", "10 s", "-"],
    ["t3", "unconfirmed", "10 s", "-"],
  ]);
  expect(tasks[1]).toMatchObject({ state: "running", unconfirmedSinceMs: 50_000 });
});

test("the warning names the agents and the pause, and is empty for Apache Mesos", () => {
  expect(missingWarning(missing, 60_000)).toMatch(/^Agent b has been missing for 10 s.*\nAgent c .*\n2 of 3 agents/);
  expect(missingWarning({}, 60_000)).toBe("");
});
