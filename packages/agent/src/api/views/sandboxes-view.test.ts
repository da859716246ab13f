import { Viewer } from "@mesolite/http-api";
import { expect, test } from "vitest";
import { contextOf, replyOf, requestOf, textOf } from "../../../test/api-request.ts";
import { commandTask, config, framework, free, scalar, World } from "../../../test/world.ts";
import { resolveFilesPath } from "../../sandboxes/files-path.ts";
import type { ApiContext } from "../context.ts";
import { filesRefusal } from "../permissions/files-refusal.ts";

interface Listed {
  readonly task_id: string;
  readonly state: string;
  readonly path: string;
}

/** The agent keeps the details of only one completed executor. */
const newWorld = (): World => new World({ config: { ...config, maxCompletedExecutorsPerFramework: 1 } }).up();

function fail(world: World, id: string, user?: string): void {
  world.run(commandTask(id, {}, { value: "false", ...(user && { user }) }));
  world.containerStarted(id);
  world.containerExited(id, { kind: "exited", code: 3 });
  world.ackAll(id);
}

function startPod(world: World): void {
  const tasks = [commandTask("a"), commandTask("b", {}, { value: "true", user: "daemon" })];
  const executor = { type: "DEFAULT", executor_id: { value: "pod" }, resources: [scalar("cpus", 0.1)] } as const;
  world.master({
    name: "mesos.internal.RunTaskGroupMessage",
    body: { framework, executor, task_group: { tasks }, launch_executor: true },
  });
  for (const id of ["pod", "a", "b"]) world.containerStarted(id);
}

function list(context: ApiContext, pattern = "*"): readonly Listed[] {
  const { body } = replyOf(requestOf(`GET /files/sandboxes?task_id=${pattern}`), context);
  return (JSON.parse(textOf(body)) as { tasks: Listed[] }).tasks;
}

const idsOf = (tasks: readonly Listed[]): string[] => tasks.map(({ task_id }) => task_id);

/** The caller may read only the sandboxes of the framework's user. */
function restricted(world: World): ApiContext {
  const rules = { access_sandboxes: [{ principals: ["ann"], objects: ["nobody"] }] };
  return contextOf(world, { viewer: new Viewer({ permissive: false, rules }, "ann") });
}

test("lists a task after its details were dropped and the agent restarted, until its sandbox is removed", () => {
  const world = newWorld();
  for (const id of ["web.1", "web.2", "db.1"]) fail(world, id);
  world.run(commandTask("web.3"));
  world.crash().up();
  const path = "/frameworks/f-1/executors/web.1/runs/latest";
  expect(list(contextOf(world), "web.*")).toMatchObject([
    { task_id: "web.2" },
    { task_id: "web.1", state: "TASK_FAILED", message: "Command exited with status 3", path },
  ]);
  const root = world.box("web.1").spec.sandboxDir;
  expect(resolveFilesPath(world.agent.state, path)).toMatchObject({ root });
  world.feed({ kind: "diskUsage", fraction: 1 });
  world.feed({ kind: "pathRemoved", path: root });
  expect([list(contextOf(world), "web.1"), resolveFilesPath(world.agent.state, path)]).toEqual([[], undefined]);
});

test.each([
  ["web.1", ["web.1"]],
  ["web", []],
  ["*.1", ["db.1", "web.1"]],
  ["w*b*2", ["web.2"]],
  ["web.1*1", []],
])("the pattern %s matches %j", (pattern, ids) => {
  const world = newWorld();
  for (const id of ["web.1", "web.2", "db.1"]) fail(world, id);
  expect(idsOf(list(contextOf(world), pattern))).toEqual(ids);
});

test("a caller can list and read only the sandboxes of the users that its ACLs allow", () => {
  const world = newWorld();
  fail(world, "own");
  fail(world, "other", "root");
  fail(world, "newest", "root");
  expect(idsOf(list(restricted(world)))).toEqual(["own"]);
  const isDenied = ({ path }: Listed): boolean => filesRefusal(restricted(world), `${path}/stdout`) !== undefined;
  expect(list(contextOf(world)).map(isDenied)).toEqual([true, true, false]);
});

test("the tasks of a pod are listed and authorized separately after the agent has registered with a new ID", () => {
  const world = newWorld();
  startPod(world);
  world.bootId = "boot-2";
  world.overrides = { agentInfo: { hostname: "host", port: 5051, resources: [free("cpus", 2), free("mem", 4096)] } };
  world.crash().up().crash().up();
  const tasks = list(contextOf(world));
  expect(tasks).toMatchObject([
    { task_id: "a", state: "TASK_GONE" },
    { task_id: "b", state: "TASK_GONE" },
  ]);
  expect(resolveFilesPath(world.agent.state, `${tasks[0]?.path}/stdout`)).toMatchObject({
    root: world.box("pod").spec.sandboxDir,
    relative: `containers/${world.box("a").spec.containerId}/stdout`,
  });
  expect(idsOf(list(restricted(world)))).toEqual(["a"]);
  expect(tasks.map(({ path }) => filesRefusal(restricted(world), path) !== undefined)).toEqual([false, true]);
});
