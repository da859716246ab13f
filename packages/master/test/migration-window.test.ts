import type { scheduler } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import type { FakeAgent } from "./kit/fake-agent.ts";
import type { FakeScheduler, SchedulerOptions } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const windowMs = 600_000;

/** A task runs, then a master with an empty registry takes over. The framework has resubscribed; the agent has not reregistered. */
function migrated(options: SchedulerOptions = {}): { world: World; agent: FakeAgent; framework: FakeScheduler } {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler(options).subscribe();
  framework.launchOne("t");
  agent.update("t", "TASK_RUNNING");
  world.store.clear();
  world.elect();
  return { world, agent, framework: framework.subscribe() };
}

/** The task states that the master sends in response to the call. */
function statesAfter(framework: FakeScheduler, call: scheduler.Call): readonly string[] {
  const before = framework.statuses.length;
  framework.call(call);
  return framework.statuses.slice(before).map(({ state }) => state);
}

function reconcile(agentId: string | undefined, taskId = "t"): scheduler.Call {
  const agent_id = agentId === undefined ? undefined : { value: agentId };
  return { type: "RECONCILE", reconcile: { tasks: [{ task_id: { value: taskId }, agent_id }] } };
}

function lostAgents(framework: FakeScheduler): readonly string[] {
  return framework.events.flatMap(({ failure }) => failure?.agent_id?.value ?? []);
}

describe("after a start with an empty registry", () => {
  const task_id = { value: "t" };
  const calls: [string, scheduler.Call][] = [
    ["RECONCILE with an agent ID", reconcile("m0-S0")],
    ["RECONCILE without an agent ID", reconcile(undefined)],
    ["implicit RECONCILE", { type: "RECONCILE", reconcile: {} }],
    ["KILL with an agent ID", { type: "KILL", kill: { task_id, agent_id: { value: "m0-S0" } } }],
    ["KILL without an agent ID", { type: "KILL", kill: { task_id } }],
  ];

  test.each(calls)("%s does not report a task as unknown or lost before its agent reregisters", (_, call) => {
    for (const options of [{}, { capabilities: [] }]) {
      const { agent, framework } = migrated(options);
      expect(statesAfter(framework, call)).toEqual([]);
      agent.reregister();
      expect(framework.statuses.map(({ state }) => state)).toEqual(["TASK_RUNNING"]);
    }
  });

  test("a large deferred reconciliation logs ten tasks and counts the others", () => {
    const { world, framework } = migrated();
    const effects = world.collectEffects();
    const tasks = Array.from({ length: 500 }, (_, i) => ({ task_id: { value: `t${i}` } }));
    framework.call({ type: "RECONCILE", reconcile: { tasks } });
    const lines = effects.flatMap((effect) => (effect.kind === "log" ? [effect.message] : []));
    expect(lines).toHaveLength(11);
    expect(lines.at(-1)).toContain("490 more tasks");
  });

  test("operations are reported as recovering until their agent reregisters", () => {
    const { agent, framework } = migrated();
    const operation_id = { value: "o" };
    const operations = [{ operation_id, agent_id: { value: "m0-S0" } }, { operation_id }];
    const call: scheduler.Call = { type: "RECONCILE_OPERATIONS", reconcile_operations: { operations } };
    framework.call(call);
    agent.reregister();
    framework.call(call);
    expect(framework.operationStatuses.map(({ state }) => state)).toEqual([
      "OPERATION_RECOVERING",
      "OPERATION_RECOVERING",
      "OPERATION_UNKNOWN",
      "OPERATION_RECOVERING",
    ]);
  });

  test("a task that a reregistered agent does not have is reported as gone", () => {
    const { agent, framework } = migrated();
    agent.reregister();
    expect(statesAfter(framework, reconcile("m0-S0", "other"))).toEqual(["TASK_GONE"]);
  });

  test("when the window ends, the framework is notified of the agents that it waits for, and their tasks are unknown", () => {
    const { world, agent, framework } = migrated();
    for (const agentId of ["m0-S0", "m0-S7", "m0-S7"]) framework.call(reconcile(agentId, "other"));
    agent.reregister();
    world.advance(windowMs - 1);
    expect(lostAgents(framework)).toEqual([]);
    world.advance(1);
    expect(lostAgents(framework)).toEqual(["m0-S7"]);
    expect(statesAfter(framework, reconcile("m0-S7", "other"))).toEqual(["TASK_UNKNOWN"]);
    expect(statesAfter(framework, reconcile(undefined, "other"))).toEqual(["TASK_UNKNOWN"]);
  });

  test("a failover during the window restarts it, and a failover after the window does not", () => {
    const { world, framework } = migrated();
    world.advance(windowMs - 1);
    world.elect();
    world.advance(windowMs - 1);
    expect(statesAfter(framework.subscribe(), reconcile("m0-S0"))).toEqual([]);
    world.advance(1);
    world.elect();
    expect(statesAfter(framework.subscribe(), reconcile("m0-S0"))).toEqual(["TASK_UNKNOWN"]);
  });

  test("a task on an agent that the new masters registered and removed is unknown immediately", () => {
    const { world, framework } = migrated();
    const agent = world.newAgent().register();
    agent.unregister();
    expect(statesAfter(framework, reconcile(agent.id, "other"))).toEqual(["TASK_UNKNOWN"]);
  });

  test("frameworks of a new cluster do not wait, even after a failover", () => {
    const world = new World();
    const framework = world.newScheduler().subscribe();
    for (let term = 0; term < 3; term++) {
      for (const agentId of [undefined, "other-S0"]) expect(statesAfter(framework, reconcile(agentId))).toEqual(["TASK_UNKNOWN"]);
      world.elect();
      framework.subscribe();
    }
  });
});
