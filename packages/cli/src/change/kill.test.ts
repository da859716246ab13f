import { expect, test } from "vitest";
import type { Task } from "../cluster/task.ts";
import { taskToKill } from "./kill.ts";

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
