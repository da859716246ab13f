import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { marathonTasks, withMarathon } from "./marathon-tasks.ts";

const onAgent = { slaveId: "S1", host: "node-a" };
const timestamp = "2026-01-01T00:00:00.000Z";

/** Returns the tasks of an app whose last failure is that the task `t1` became unreachable. */
async function tasksAfterPartition(tasks: readonly object[]) {
  const lastTaskFailure = { ...onAgent, taskId: "t1", state: "TASK_UNREACHABLE", message: "", timestamp };
  const app = { id: "/db", instances: tasks.length, healthChecks: [{}], tasks, lastTaskFailure };
  const marathon = await serve((_, response) => response.end(JSON.stringify({ frameworkId: "f", apps: [app] })));
  return (await marathonTasks({ marathon }))!;
}

test("lists unreachable tasks that a newly elected master does not know", async () => {
  const unreachable = ["t1", "t2"].map((id) => ({
    ...onAgent,
    id,
    state: "TASK_UNREACHABLE",
    startedAt: "2025-01-01T00:00:00Z",
  }));
  expect(withMarathon([], await tasksAfterPartition(unreachable))).toMatchObject([
    { id: "t2", state: "unreachable", hasEnded: false, host: "node-a", sinceMs: 0 },
    { id: "t1", state: "unreachable", hasEnded: false, host: "node-a", sinceMs: Date.parse(timestamp) },
  ]);
  expect(withMarathon([], await tasksAfterPartition([]))).toEqual([]);
});

test("a task that has returned from a partition is running and healthy, although it is the app's last failure", async () => {
  const { tasks } = await tasksAfterPartition([
    { ...onAgent, id: "t1", state: "TASK_RUNNING", healthCheckResults: [{ alive: true }] },
  ]);
  expect(tasks).toMatchObject([{ id: "t1", state: "running", hasEnded: false, health: "healthy" }]);
});
