import { expect, test } from "vitest";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { type FakeScheduler, resources, type SchedulerOptions, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

function start(options: SchedulerOptions = {}): { world: World; agent: FakeAgent; framework: FakeScheduler } {
  const world = new World();
  const agent = world.newAgent("cpus:4;mem:1024").register();
  const framework = world.newScheduler({ ...options, info: { checkpoint: false } }).subscribe();
  return { world, agent, framework };
}

function offeredCpus(world: World, framework: FakeScheduler): number {
  framework.call({ type: "REVIVE" });
  world.advance(2_000);
  const offered = [...world.state.offers.values()].flatMap((offer) => offer.resources);
  return offered.reduce((sum, { name, scalar }) => sum + (name === "cpus" ? (scalar?.value ?? 0) : 0), 0);
}

test.each<[string, SchedulerOptions]>([
  ["partition-aware", {}],
  ["not partition-aware", { capabilities: ["MULTI_ROLE"] }],
])("a task without checkpointing is lost as soon as its agent disconnects (%s)", (_, options) => {
  const { world, agent, framework } = start(options);
  framework.launchOne("t");
  agent.update("t", "TASK_RUNNING");
  agent.disconnect();
  expect(framework.lastStatus).toMatchObject({
    state: "TASK_LOST",
    reason: "REASON_AGENT_DISCONNECTED",
    source: "SOURCE_MASTER",
  });
  expect(framework.lastStatus.uuid).toBeUndefined();
  expect([...(world.state.tasks.get("m0-0000")?.completed ?? [])]).toMatchObject([{ id: "t", state: "TASK_LOST" }]);
  agent.tasks.clear();
  agent.reregister();
  expect(offeredCpus(world, framework)).toBe(4);
});

test("executors without checkpointing are removed too, and tasks of other frameworks stay", () => {
  const { world, agent, framework } = start();
  world.settle();
  const executor = { executor_id: { value: "e" }, command: { value: "./run" }, resources: resources("cpus:1;mem:32") };
  framework.launch(framework.lastOffer, taskOn(framework.lastOffer, "t", undefined, { command: undefined, executor }));
  const other = world.newScheduler().subscribe();
  other.launchOne("kept");
  expect(world.state.executors.size).toBe(1);
  agent.disconnect();
  expect(world.state.executors.size).toBe(0);
  expect(other.statuses).toEqual([]);
  expect([...(world.state.tasksByAgent.get("m0-S0")?.keys() ?? [])]).toEqual([other.id]);
});

test("a task whose terminal update was forwarded is not reported lost afterwards", () => {
  const { world, agent, framework } = start();
  framework.launchOne("t");
  agent.update("t", "TASK_FINISHED");
  agent.disconnect();
  expect(framework.statuses.map(({ state }) => state)).toEqual(["TASK_FINISHED"]);
  expect([...(world.state.tasks.get("m0-0000")?.completed ?? [])]).toMatchObject([{ state: "TASK_FINISHED" }]);
});

test("a lost task that returns with its agent is killed, and its resources are not offered until then", () => {
  const { world, agent, framework } = start();
  framework.launchOne("t");
  agent.update("t", "TASK_RUNNING");
  agent.disconnect();
  agent.reregister();
  expect(agent.messages("mesos.internal.KillTaskMessage")).toMatchObject([{ task_id: { value: "t" } }]);
  expect(offeredCpus(world, framework)).toBe(3);
  agent.update("t", "TASK_KILLED");
  framework.acknowledge(framework.lastStatus);
  expect(offeredCpus(world, framework)).toBe(4);
  expect([...(world.state.tasks.get("m0-0000")?.completed ?? [])]).toMatchObject([{ id: "t", state: "TASK_KILLED" }]);
});

test("reconciliation reports such a task lost, not gone, while its agent is disconnected", () => {
  const { agent, framework } = start();
  framework.launchOne("t");
  agent.update("t", "TASK_RUNNING");
  const { task_id, agent_id } = framework.lastStatus;
  const reconciled = () => {
    framework.call({ type: "RECONCILE", reconcile: { tasks: [{ task_id, agent_id }] } });
    return [framework.lastStatus.state, framework.lastStatus.reason];
  };
  agent.disconnect();
  expect(reconciled()).toEqual(["TASK_LOST", "REASON_RECONCILIATION"]);
  agent.tasks.clear();
  agent.reregister();
  expect(reconciled()).toEqual(["TASK_GONE", "REASON_RECONCILIATION"]);
});
