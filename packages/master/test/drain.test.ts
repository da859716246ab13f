import type { DrainConfig, master, TaskState } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { type FakeScheduler, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const agent_id = { value: "m0-S0" };

function drain(world: World, options: Partial<master.Call_DrainAgent> = {}) {
  return world.operate({ type: "DRAIN_AGENT", drain_agent: { agent_id, ...options } });
}

function reactivate(world: World) {
  return world.operate({ type: "REACTIVATE_AGENT", reactivate_agent: { agent_id } });
}

function markGone(world: World, value = agent_id.value) {
  return world.operate({ type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id: { value } } });
}

/** One agent with one running task. */
function running(): { readonly world: World; readonly agent: FakeAgent; readonly framework: FakeScheduler } {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  framework.launchOne("t1");
  agent.update("t1", "TASK_RUNNING");
  framework.acknowledge(framework.lastStatus);
  return { world, agent, framework };
}

function end(framework: FakeScheduler, agent: FakeAgent, state: TaskState = "TASK_KILLED"): void {
  agent.update("t1", state);
  framework.acknowledge(framework.lastStatus);
}

function configs(agent: FakeAgent): DrainConfig[] {
  return agent.messages("mesos.internal.DrainSlaveMessage").map(({ config }) => config);
}

describe("DRAIN_AGENT", () => {
  test("notifies the agent, stops its offers, and completes when the last terminal update is acknowledged", () => {
    const { world, agent, framework } = running();
    world.advance(6_000);
    expect(world.state.offers.size).toBe(1);
    expect(drain(world, { max_grace_period: { seconds: 2, nanos: 5e8 } }).status).toBe(200);
    expect(configs(agent)).toEqual([{ max_grace_period: { nanoseconds: 2.5e9 }, mark_gone: false }]);
    expect(framework.eventTypes.at(-1)).toBe("RESCIND");
    const startedAtMs = world.nowMs;
    agent.update("t1", "TASK_KILLED");
    world.advance(10_000);
    expect(world.state.agents.get("m0-S0")).toMatchObject({ deactivated: true, drain: { state: "DRAINING", startedAtMs } });
    framework.acknowledge(framework.lastStatus);
    expect(world.state.agents.get("m0-S0")?.drain?.state).toBe("DRAINED");
    world.advance(10_000);
    expect(world.state.offers.size).toBe(0);
    expect(reactivate(world).status).toBe(200);
    world.settle();
    expect(world.state.offers.size).toBe(1);
    expect(world.state.agents.get("m0-S0")?.drain).toBeUndefined();
  });

  test("completes immediately on an empty agent", () => {
    const world = new World();
    world.newAgent().register();
    expect(drain(world).status).toBe(200);
    expect(world.state.agents.get("m0-S0")?.drain?.state).toBe("DRAINED");
  });

  test("cancels a multi-step launch, whose later tasks would escape the kills", () => {
    const world = new World({ mostPerSlice: 1 });
    const agent = world.newAgent().register();
    const framework = world.newScheduler().subscribe();
    world.settle();
    const offer = framework.lastOffer;
    framework.launch(offer, ...["a", "b", "c"].map((id) => taskOn(offer, id, "cpus:1;mem:128")));
    expect(agent.tasks.size).toBe(1);
    drain(world);
    world.advance(1_000);
    expect([...agent.tasks.keys()]).toEqual(["a"]);
    expect(framework.statuses.map(({ state }) => state)).toEqual(["TASK_DROPPED", "TASK_DROPPED"]);
  });

  test("continues under the next master, which notifies the agent again", () => {
    const { world, agent, framework } = running();
    drain(world);
    world.elect();
    framework.subscribe();
    expect(world.state.recoveredAgents.get("m0-S0")?.drain?.state).toBe("DRAINING");
    agent.reregister();
    expect(configs(agent)).toHaveLength(2);
    expect(world.state.agents.get("m0-S0")?.drain?.state).toBe("DRAINING");
    end(framework, agent);
    world.elect();
    expect(world.state.recoveredAgents.get("m0-S0")).toMatchObject({ deactivated: true, drain: { state: "DRAINED" } });
  });

  test("waits for an unreachable agent", () => {
    const { world, agent, framework } = running();
    agent.answersPings = false;
    world.advance(120_000);
    expect(drain(world).status).toBe(200);
    expect(configs(agent)).toEqual([]);
    world.elect();
    framework.subscribe();
    agent.answersPings = true;
    agent.reregister();
    expect(configs(agent)).toHaveLength(1);
    end(framework, agent);
    expect(world.state.agents.get("m0-S0")?.drain?.state).toBe("DRAINED");
  });

  test("completes when the framework of the last task is removed", () => {
    const { world, framework } = running();
    drain(world);
    framework.call({ type: "TEARDOWN" });
    world.advance(1_000);
    expect(world.state.agents.get("m0-S0")?.drain?.state).toBe("DRAINED");
  });

  test("with mark_gone marks the agent gone and shuts it down once it is empty", () => {
    const { world, agent, framework } = running();
    drain(world, { mark_gone: true });
    expect(world.state.agents.size).toBe(1);
    end(framework, agent, "TASK_GONE_BY_OPERATOR");
    expect([...world.state.goneAgents.keys()]).toEqual(["m0-S0"]);
    expect(world.state.agents.size).toBe(0);
    expect(agent.messages("mesos.internal.ShutdownMessage")).toEqual([{ message: "Agent has been marked gone" }]);
    expect([...world.store.keys()].sort()).toEqual(["registry/gone/m0-S0", "registry/master", "registry/migration"]);
  });

  test("cannot be cancelled, and is rejected for an unknown or incapable agent", () => {
    const { world } = running();
    drain(world);
    expect(reactivate(world)).toMatchObject({ status: 400, body: "Agent is still in the DRAINING state" });
    expect(world.operate({ type: "DRAIN_AGENT", drain_agent: { agent_id: { value: "nope" } } })).toMatchObject({
      status: 400,
      body: "Unknown agent",
    });
    expect(drain(world, { max_grace_period: { seconds: -1 } })).toMatchObject({
      status: 400,
      body: expect.stringMatching(/negative/),
    });
    const old = new World();
    old.newAgent().register({ agent_capabilities: [{ type: "MULTI_ROLE" }] });
    expect(drain(old)).toMatchObject({ status: 400, body: "Agent m0-S0 is not capable of draining" });
  });

  test("accepts a grace period in nanoseconds, which Mesos ignores", () => {
    const { world, agent } = running();
    drain(world, { max_grace_period: { nanoseconds: 2e9 } });
    expect(configs(agent)).toEqual([{ max_grace_period: { nanoseconds: 2e9 }, mark_gone: false }]);
  });
});

describe("MARK_AGENT_GONE", () => {
  test("terminates the tasks of a registered agent, which may not return", () => {
    const { world, agent, framework } = running();
    expect(markGone(world).status).toBe(200);
    expect(framework.lastStatus).toMatchObject({
      state: "TASK_GONE_BY_OPERATOR",
      reason: "REASON_AGENT_REMOVED_BY_OPERATOR",
      source: "SOURCE_MASTER",
    });
    world.elect();
    agent.reregister();
    expect(agent.messages("mesos.internal.ShutdownMessage")).toHaveLength(2);
    expect(world.state.agents.size).toBe(0);
    expect(markGone(world).status).toBe(200); // The call is idempotent.
  });

  test("reports the tasks of an unreachable agent as gone", () => {
    const { world, agent, framework } = running();
    agent.answersPings = false;
    world.advance(120_000);
    expect(framework.lastStatus.state).toBe("TASK_UNREACHABLE");
    markGone(world);
    expect(framework.lastStatus.state).toBe("TASK_GONE_BY_OPERATOR");
    expect(world.registryKeys.sort()).toEqual(["registry/gone/m0-S0", "registry/master", "registry/migration"]);
    expect(world.state.tasks.get(framework.id ?? "")?.unreachable.size).toBe(0);
  });

  test("reports tasks as lost to a framework that is not partition-aware", () => {
    const world = new World();
    const agent = world.newAgent().register();
    const framework = world.newScheduler({ capabilities: [] }).subscribe();
    framework.launchOne("t1");
    agent.update("t1", "TASK_RUNNING");
    markGone(world);
    expect(framework.lastStatus).toMatchObject({ state: "TASK_LOST", reason: "REASON_AGENT_REMOVED" });
  });

  test("applies to a recovered agent after an election, and rejects an unknown one", () => {
    const { world } = running();
    world.elect();
    expect(markGone(world).status).toBe(200);
    expect(world.state.recoveredAgents.size).toBe(0);
    expect(markGone(world, "nope")).toMatchObject({ status: 404, body: "Agent 'nope' not found" });
    world.advance(700_000);
    expect(world.state.unreachableAgents.size).toBe(0);
  });
});
