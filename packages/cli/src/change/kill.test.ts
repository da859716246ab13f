import { expect, test } from "vitest";
import type { Task } from "../cluster/task.ts";
import { stoppedOwner, taskToKill } from "./kill.ts";

const idOf = (app: string, digit: number, attempt = 1) =>
  `${app}.instance-${String(digit).repeat(8)}-0000-4000-8000-000000000000._app.${attempt}`;
const tasks = [
  { id: idOf("db", 1), app: "/db", hasEnded: true },
  { id: idOf("db", 1, 2), app: "/db" },
  { id: idOf("db", 2), app: "/db", hasEnded: true, idle: "waiting" },
  { id: idOf("web", 3), app: "/web" },
  { id: idOf("report_2026Kx", 4), app: "report" },
  { id: "executor-7", app: "primes 7", framework: "primes" },
] as Task[];

test.each([
  ["11111111", idOf("db", 1, 2)],
  ["22222222.1", idOf("db", 2)],
  ["/web", idOf("web", 3)],
])("%s selects the current task of one instance", (name, id) => {
  expect(taskToKill(tasks, name).id).toBe(id);
});

test.each([
  ["/db", "has 2 tasks"],
  ["11111111.1", "has already terminated"],
  ["report", "mesolite job stop report"],
  ["executor-7", "the framework primes"],
  ["", "not found"],
])("%j is refused", (name, message) => {
  expect(() => taskToKill(tasks, name)).toThrow(message);
});

test("a stopped instance is found by its volumes, even if the master does not know its task", () => {
  const volumes = [1, 2, 5, 6].map((digit) => ({
    instanceId: idOf("db", digit).replace("._app.1", ""),
    state: "missing" as const,
    retainedAt: digit === 6 ? "2026-01-31T08:00:00.000Z" : undefined,
  }));
  expect(stoppedOwner(volumes, tasks, "22222222.1")).toBe(volumes[1]);
  expect(stoppedOwner(volumes, tasks, idOf("db", 5, 7))).toBe(volumes[2]);
  for (const name of ["11111111.1", "66666666", "5", "", "/db"]) expect(stoppedOwner(volumes, tasks, name)).toBeUndefined();
});

test("the containers of a pod's instance are one target", () => {
  const containers = ["web", "log"].map((name) => ({ id: idOf("pod", 7).replace("_app", name), app: "/pod" })) as Task[];
  expect(taskToKill(containers, "/pod")).toBe(containers[0]);
});
