/**
 * A backup with jobs that release 3a85261 wrote, before runs had ranks. `done` has succeeded, `first` runs its first task, `retried`
 * runs its second, and `waiting` waits for a retry. The last two may retry for 120 seconds.
 */
import { readFileSync } from "node:fs";
import { BackupReader } from "@mesolite/marathon";
import { expect, test } from "vitest";
import { agents, FakeCluster } from "../../packages/marathon/test/fake-cluster.ts";

const read = (name: string): string => readFileSync(new URL(`second-release/${name}`, import.meta.url), "utf8");

function open(): FakeCluster {
  const reader = new BackupReader();
  reader.take(read("jobs.backup"));
  const contents = reader.end();
  if (!contents.ok) throw new Error(contents.error);
  const { nowMs, tasks } = JSON.parse(read("job-tasks.json"));
  const cluster = new FakeCluster(agents(1));
  cluster.nowMs = nowMs + 1000;
  for (const [key, value] of contents.value) cluster.store.set(key, value);
  for (const info of tasks) cluster.tasks.set(info.task_id.value, { info, agent: cluster.agents[0]!, state: "TASK_RUNNING" });
  return cluster;
}

const history = (cluster: FakeCluster, id: string) => cluster.http("GET", `/v1/jobs/${id}?embed=history`).json.history;

test("stored runs keep their tasks, count each attempt once, and succeed", () => {
  const cluster = open();
  cluster.start(7).advance(30_000);
  expect([cluster.running().length, cluster.tasks.size]).toEqual([3, 3]);
  for (const { info } of cluster.running()) cluster.update(info.task_id.value, "TASK_FINISHED");
  for (const [id, taskCount] of Object.entries({ done: 1, first: 1, retried: 2, waiting: 2 }))
    expect(history(cluster, id), id).toMatchObject({ failureCount: 0, successfulFinishedRuns: [{ taskCount }] });
});

test("a stored run that waits for a retry keeps its deadline", () => {
  const cluster = open();
  cluster.away.add("agent-0");
  cluster.start(7).advance(130_000);
  expect(history(cluster, "waiting").failedFinishedRuns).toMatchObject([{ taskCount: 1, lastTask: { message: "exit 2" } }]);
  expect(cluster.running()).toHaveLength(2);
});
