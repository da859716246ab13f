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

test("the selected fields give the same tasks as the full list of apps", async () => {
  const running = { ...onAgent, state: "TASK_RUNNING", stagedAt: "2025-01-01T00:00:00Z", ports: [31000] };
  const tasks = [
    { ...running, id: "t2", startedAt: "2025-01-02T00:00:00Z", heldBack: "memory", healthCheckResults: [{ alive: true }] },
    { ...running, id: "t3", state: "TASK_STAGING" },
    { ...onAgent, id: "t4", state: "TASK_KILLED", localVolumes: [{ containerPath: "data" }] },
  ];
  const lastTaskFailure = { ...onAgent, taskId: "t1", state: "TASK_FAILED", message: "exit 1", timestamp };
  const list = { apps: [{ id: "/db", instances: 3, healthChecks: [{ path: "/" }], tasks, lastTaskFailure }] };
  const full = await serve((_, response) => response.end(JSON.stringify(list)));
  const selecting = await serve(({ url = "" }, response) => {
    const fields = new URL(url, full).searchParams.get("fields")?.split(",") ?? [];
    response.end(JSON.stringify(list, ["apps", ...fields]));
  });
  const expected = await marathonTasks({ marathon: full });
  expect(expected?.tasks).toHaveLength(4);
  expect(await marathonTasks({ marathon: selecting })).toEqual(expected);
});
