import { must } from "@mesolite/base";
import { Viewer } from "@mesolite/http-api";
import type { ExecutorInfo, Offer, TaskInfo } from "@mesolite/wire";
import { expect, test } from "vitest";
import { agentFilesRefusal } from "../src/permissions/agent-proxy.ts";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { type FakeScheduler, resources, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

function offered(): { world: World; agent: FakeAgent; framework: FakeScheduler; offer: Offer } {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  world.settle();
  return { world, agent, framework, offer: framework.lastOffer };
}

const executor: ExecutorInfo = { type: "DEFAULT", executor_id: { value: "e" }, resources: resources("cpus:0.5;mem:64;disk:32") };

function launchGroup(framework: FakeScheduler, offer: Offer, tasks: readonly TaskInfo[], by = executor): void {
  framework.accept([offer], [{ type: "LAUNCH_GROUP", launch_group: { executor: by, task_group: { tasks } } }]);
}

test("a group is sent as one message with its executor in each task, and is charged in full", () => {
  const { world, agent, framework, offer } = offered();
  launchGroup(framework, offer, [taskOn(offer, "a"), taskOn(offer, "b")]);
  const [run] = agent.messages("mesos.internal.RunTaskGroupMessage");
  expect(run).toMatchObject({
    framework: { id: { value: "m0-0000" } },
    executor: { executor_id: { value: "e" }, framework_id: { value: "m0-0000" } },
    launch_executor: true,
  });
  expect(run?.task_group.tasks.map((task) => [task.task_id.value, task.executor?.executor_id.value])).toEqual([
    ["a", "e"],
    ["b", "e"],
  ]);
  expect([...must(world.state.tasks.get("m0-0000")).active.values()].map((task) => task.executorId)).toEqual(["e", "e"]);
  expect(world.state.agents.get("m0-S0")?.used.find((r) => r.name === "cpus")?.scalar?.value).toBe(2.5);

  world.advance(6_000);
  launchGroup(framework, framework.lastOffer, [taskOn(framework.lastOffer, "c", "cpus:0.5;mem:64")]);
  expect(agent.messages("mesos.internal.RunTaskGroupMessage").map((message) => message.launch_executor)).toEqual([true, false]);
});

test("the executor is kept while its task may run, if the agent's report predates the launch", () => {
  const { world, agent, framework, offer } = offered();
  const by: ExecutorInfo = { ...executor, type: "CUSTOM", command: { value: "run" } };
  framework.accept(
    [offer],
    [{ type: "LAUNCH", launch: { task_infos: [taskOn(offer, "a", "cpus:1", { command: undefined, executor: by })] } }],
  );
  const launched = [...agent.tasks];
  agent.tasks.clear();
  agent.reregister();
  const used = () => world.state.agents.get("m0-S0")?.used.find((r) => r.name === "cpus")?.scalar?.value;
  expect(used()).toBe(1.5);
  for (const [id, task] of launched) agent.tasks.set(id, task);
  agent.update("a", "TASK_DROPPED");
  agent.reregister();
  expect(used()).toBeUndefined();
});

const refused: [string, (offer: Offer) => readonly TaskInfo[], ExecutorInfo | undefined, RegExp][] = [
  ["one invalid task", (o) => [taskOn(o, "a"), taskOn(o, "b", "cpus:1", { resources: [] })], executor, /Task 'b' .*no resources/],
  ["two tasks with the same ID", (o) => [taskOn(o, "a"), taskOn(o, "a")], executor, /two tasks with the same ID/],
  ["more than was offered", (o) => [taskOn(o, "a", "cpus:2"), taskOn(o, "b", "cpus:2")], executor, /more resources/],
  ["no command", (o) => [taskOn(o, "a", "cpus:1", { command: undefined })], executor, /'TaskInfo.command' must be set/],
  [
    "a Docker container",
    (o) => [taskOn(o, "a", "cpus:1", { container: { type: "DOCKER", docker: { image: "nginx" } } })],
    executor,
    /Docker containers are not supported/,
  ],
  [
    "another executor in a task",
    (o) => [taskOn(o, "a", "cpus:1", { executor: { ...executor, executor_id: { value: "x" } } })],
    executor,
    /must be the same as the executor of its group/,
  ],
];

test.each(refused)("%s: no task of the group is launched, and each gets the reason", (_case, tasksOn, by, why) => {
  const { world, agent, framework, offer } = offered();
  const tasks = tasksOn(offer);
  launchGroup(framework, offer, tasks, by);
  expect(agent.messages("mesos.internal.RunTaskGroupMessage")).toEqual([]);
  expect(framework.statuses.map((status) => [status.task_id.value, status.state, status.reason])).toEqual(
    tasks.map((task) => [task.task_id.value, "TASK_ERROR", "REASON_TASK_GROUP_INVALID"]),
  );
  expect(framework.lastStatus.message).toMatch(why);
  expect(world.state.executors.size).toBe(0);
  world.advance(6_000);
  expect(framework.lastOffer.resources.find((r) => r.name === "cpus")?.scalar?.value).toBe(4); // All resources are offered again.
});

test("a group for a disconnected agent is dropped", () => {
  const { agent, framework, offer } = offered();
  agent.disconnect();
  launchGroup(framework, offer, [taskOn(offer, "a"), taskOn(offer, "b")]);
  expect(framework.statuses.map((status) => status.state)).toEqual(["TASK_DROPPED", "TASK_DROPPED"]);
});

test("reading a group task's files through the master needs permission for that task's user", () => {
  const { world, framework, offer } = offered();
  const tasks = ["ann", "bob"].map((user) => taskOn(offer, user, "cpus:0.5;mem:64", { command: { value: "true", user } }));
  launchGroup(framework, offer, tasks);
  const rules = {
    access_sandboxes: [{ principals: ["ann"], objects: ["ann", must(world.state.frameworks.get("m0-0000")).info.user] }],
  };
  const viewer = new Viewer({ permissive: false, rules }, "ann");
  const refusalAt = (path: string) =>
    agentFilesRefusal({ state: world.state, viewer }, "m0-S0", `/frameworks/m0-0000/executors/e/runs/latest/${path}`);
  expect(refusalAt("tasks/ann/stdout")).toBeUndefined();
  for (const path of ["tasks/bob/stdout", "containers/unknown/stdout", "volume/file"])
    expect(refusalAt(path), path).toContain("of 'bob'");
});
