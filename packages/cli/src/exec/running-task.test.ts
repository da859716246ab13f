import { expect, test } from "vitest";
import type { Task } from "../cluster/task.ts";
import { runningTask } from "./running-task.ts";

const of = (id: string, app: string, state = "running"): Task => ({
  id,
  app,
  framework: "f",
  frameworkId: "f-1",
  executorId: id,
  agentId: "a",
  host: `host-of-${id}`,
  ports: [],
  state,
  hasEnded: state === "failed",
  sinceMs: 0,
});
const tasks = [
  of("one", "/single"),
  of("gone", "/single", "failed"),
  of("a1", "/web"),
  of("a2", "/web"),
  of("b", "/bad", "failed"),
];

test("selects the running task of an app and ignores its earlier tasks", () => {
  expect(runningTask(tasks, "single")).toMatchObject({ id: "one" });
  expect(runningTask(tasks, "a2")).toMatchObject({ id: "a2" });
});

test("--any prefers a healthy task, and then one whose machine responds", () => {
  const impaired: Task[] = [
    { ...of("lost", "/web"), unconfirmedSinceMs: 1 },
    { ...of("sick", "/web"), health: "unhealthy" },
  ];
  expect(runningTask([...impaired, ...tasks], "web", true)).toMatchObject({ id: "a1" });
  expect(runningTask(impaired, "web", true)).toMatchObject({ id: "sick" });
});

test.each([
  ["web", "/web has 2 running tasks. Specify one of them:\n  a1  on host-of-a1\n  a2  on host-of-a2"],
  ["b", "b is not running: its state is failed"],
  ["none", 'Task none not found. Run "mesolite ps" to list tasks'],
])("%s: %s", (name, message) => {
  expect(runningTask(tasks, name)).toBe(message);
});
