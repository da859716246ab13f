import { expect, test } from "vitest";
import type { Task } from "../cluster/task.ts";
import { presentTasks, targetOf } from "./find-tasks.ts";

const uuid = (start: string) => `${start}-4e7e-401e-a804-1f1b1887f774`;

function task(id: string, app: string, state: string, sinceMs = 0): Task {
  const hasEnded = state !== "running";
  const common = { framework: "f", frameworkId: "F", executorId: id, agentId: "S0", host: "h", ports: [] };
  return { ...common, id, app, state, hasEnded, sinceMs };
}

const first = task(`shop_web.instance-${uuid("ca76825c")}._app.1`, "/shop/web", "failed", 1);
const second = task(`shop_web.instance-${uuid("ca76825c")}._app.2`, "/shop/web", "failed", 2);
const other = task(`shop_web.instance-${uuid("ca000000")}._app.1`, "/shop/web", "running", 3);
const job = task("job-17", "job", "finished", 4);
const tasks = [second, first, other, job];

const present = (name: string) => {
  const target = targetOf(tasks, name);
  return typeof target === "object" ? presentTasks(tasks, target) : target;
};

test.each([
  ["an app ID selects its running tasks", "/shop/web", [other]],
  ["an app ID without the leading slash", "shop/web", [other]],
  ["a task ID", first.id, [first]],
  ["a short task ID", "ca76825c.1", [first]],
  ["part of an instance ID selects its last task", "ca76825c", [second]],
  ["part of a task ID of another framework", "17", [job]],
])("%s", (_, name, expected) => {
  expect(present(name)).toEqual(expected);
});

test("lists the candidates for an ambiguous ID fragment, and finds nothing for an unknown one", () => {
  expect(present("ca")).toBe(`ca matches the IDs of 2 tasks. Specify one of them:
  ca76825c.1  /shop/web, failed
  ca000000.1  /shop/web, running`);
  expect(present("unknown")).toBeUndefined();
});

test("selects the last task of an app that has no running tasks", () => {
  const target = targetOf([second, first], "/shop/web");
  expect(typeof target === "object" && presentTasks([second, first], target)).toEqual([second]);
});
