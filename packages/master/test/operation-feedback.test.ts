import { must } from "@mesolite/base";
import type { Offer_Operation, Resource } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { replyOf, textOf } from "./ask.ts";
import { contextOf, requestOf } from "./cluster.ts";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { type FakeScheduler, resources } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

function reserve(id: string | undefined, text = "cpus:1"): Offer_Operation {
  const reserved = resources(text).map((one): Resource => ({ ...one, reservations: [{ type: "DYNAMIC", role: "web" }] }));
  return { type: "RESERVE", reserve: { resources: reserved }, ...(id === undefined ? {} : { id: { value: id } }) };
}

function start(): { world: World; agent: FakeAgent; framework: FakeScheduler } {
  const world = new World();
  const agent = world.newAgent();
  agent.register(agent.list);
  const framework = world.newScheduler().subscribe();
  world.settle();
  return { world, agent, framework };
}

/** Lists the tracked operations as ID (or "-") and state. */
function trackedOperations({ state }: World): readonly string[] {
  const operations = [...state.operations.values()].flatMap((ofAgent) => [...ofAgent.values()]);
  expect([...state.operationsByFramework.values()].flatMap((own) => [...own.values()])).toEqual(
    operations.filter(({ framework_id }) => framework_id),
  );
  return operations.map(({ info, latest_status }) => `${info.id?.value ?? "-"} ${latest_status.state.slice(10)}`);
}

function nextOffer(world: World, framework: FakeScheduler) {
  framework.call({ type: "REVIVE" });
  world.settle();
  return framework.lastOffer;
}

describe("an operation with an ID", () => {
  test("is reported once the agent applies it, and removed when the framework acknowledges", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    expect(agent.messages("mesos.internal.ApplyOperationMessage")[0]?.operation_info.id).toEqual({ value: "one" });
    expect([trackedOperations(world), framework.operationStatuses]).toEqual([["one PENDING"], []]);
    const { uuid } = agent.endOperation();
    const agent_id = { value: agent.id ?? "" };
    expect(framework.operationStatuses).toEqual([
      { operation_id: { value: "one" }, state: "OPERATION_FINISHED", uuid, agent_id, message: undefined },
    ]);
    expect(agent.messages("mesos.internal.AcknowledgeOperationStatusMessage")).toEqual([]);
    framework.acknowledgeOperation(must(framework.operationStatuses[0], "status"));
    expect(agent.messages("mesos.internal.AcknowledgeOperationStatusMessage")).toMatchObject([{ status_uuid: uuid }]);
    expect([trackedOperations(world), agent.open.size]).toEqual([[], 0]);
  });

  test("is forwarded on every agent retry, including after the framework resubscribes", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    framework.disconnect();
    agent.endOperation();
    framework.subscribe();
    expect(framework.operationStatuses).toEqual([]);
    agent.endOperation();
    agent.endOperation();
    expect(framework.operationStatuses).toHaveLength(2);
    expect(trackedOperations(world)).toEqual(["one FINISHED"]);
  });

  test("is removed when it is terminal and the agent no longer lists it", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    agent.endOperation();
    expect(trackedOperations(world)).toEqual(["one FINISHED"]);
    const body = { agent_id: { value: agent.id ?? "" } };
    agent.sendMessage({ name: "mesos.internal.UpdateSlaveMessage", body });
    expect(trackedOperations(world)).toEqual(["one FINISHED"]);
    agent.sendMessage({ name: "mesos.internal.UpdateSlaveMessage", body: { ...body, operations: { operations: [] } } });
    expect(trackedOperations(world)).toEqual([]);
  });

  test("is not recorded again when the agent retries an acknowledged status", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    const status = agent.endOperation();
    framework.acknowledgeOperation(must(framework.operationStatuses[0], "status"));
    const { framework_id, operation_uuid } = must(agent.messages("mesos.internal.ApplyOperationMessage")[0], "operation");
    agent.sendMessage({
      name: "mesos.internal.UpdateOperationStatusMessage",
      body: { framework_id, operation_uuid, status, latest_status: status },
    });
    expect(trackedOperations(world)).toEqual([]);
    expect(agent.messages("mesos.internal.AcknowledgeOperationStatusMessage")).toHaveLength(2);
  });

  test("is not recorded again when the agent missed the acknowledgement and lists it on reregistration", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    const status = agent.endOperation();
    const { list } = agent;
    framework.acknowledgeOperation(must(framework.operationStatuses[0], "status"));
    const { framework_id, operation_uuid } = must(agent.messages("mesos.internal.ApplyOperationMessage")[0], "operation");
    agent.disconnect();
    agent.reregister(list);
    agent.sendMessage({
      name: "mesos.internal.UpdateOperationStatusMessage",
      body: { framework_id, operation_uuid, status, latest_status: status },
    });
    expect(trackedOperations(world)).toEqual([]);
    expect(agent.messages("mesos.internal.AcknowledgeOperationStatusMessage")).toHaveLength(2);
  });

  test("that is already in use is applied normally, and each status is acknowledged separately", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("same")]);
    agent.endOperation();
    framework.accept([nextOffer(world, framework)], [reserve("same")]);
    agent.endOperation();
    expect(framework.operationStatuses.map(({ state }) => state)).toEqual(["OPERATION_FINISHED", "OPERATION_FINISHED"]);
    for (const status of framework.operationStatuses) framework.acknowledgeOperation(status);
    expect([trackedOperations(world), agent.open.size]).toEqual([[], 0]);
  });

  test("that is invalid is rejected immediately with the reason", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("greedy", "cpus:40")]);
    expect(framework.operationStatuses).toEqual([
      {
        operation_id: { value: "greedy" },
        state: "OPERATION_ERROR",
        message: expect.stringContaining("is not contained in"),
        agent_id: { value: agent.id },
      },
    ]);
    expect(trackedOperations(world)).toEqual([]);
  });

  test("is not removed by an unrelated acknowledgement", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    const { agent_id, operation_id } = agent.endOperation();
    const ids = { operation_id: must(operation_id, "id"), uuid: new Uint8Array(16).fill(99) };
    for (const agentId of [must(agent_id, "agent"), { value: "nobody" }]) {
      const acknowledge_operation_status = { ...ids, agent_id: agentId };
      expect(framework.call({ type: "ACKNOWLEDGE_OPERATION_STATUS", acknowledge_operation_status }).status).toBe(202);
    }
    expect(trackedOperations(world)).toEqual(["one FINISHED"]);
    expect(world.state.counters.byName.invalid_operation_status_update_acknowledgements).toBe(2);
  });

  test("is rejected on an agent without operation feedback", () => {
    const world = new World();
    world.newAgent().register({ agent_capabilities: [{ type: "MULTI_ROLE" }, { type: "RESERVATION_REFINEMENT" }] });
    const framework = world.newScheduler().subscribe();
    world.settle();
    framework.accept([framework.lastOffer], [reserve("one")]);
    expect(framework.operationStatuses[0]?.message).toContain("does not support operation feedback");
  });

  test("aborts a scheduler driver, which does not support feedback", () => {
    const world = new World();
    world.newAgent().register();
    const driver = world.newDriver({ roles: ["web"], capabilities: [{ type: "MULTI_ROLE" }] }).subscribe();
    world.settle();
    driver.call({ type: "ACCEPT", accept: { offer_ids: [driver.lastOffer.id], operations: [reserve("one")] } });
    expect(driver.messages("mesos.internal.FrameworkErrorMessage")[0]?.message).toContain("use the HTTP scheduler API");
    expect(trackedOperations(world)).toEqual([]);
  });

  test("that fails on the agent is reported with its reason, and the agent must reregister", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    agent.endOperation("one", "OPERATION_FAILED", "no space left");
    expect(framework.operationStatuses).toMatchObject([{ state: "OPERATION_FAILED", message: "no space left" }]);
    expect(agent.pings.at(-1)?.connected).toBe(false);
    agent.checkpointed = [];
    agent.reregister(agent.list);
    expect(world.state.agents.get(agent.id ?? "")?.checkpointed).toEqual([]);
  });
});

test("is listed by GET_OPERATIONS until it is acknowledged", () => {
  const { world, agent, framework } = start();
  framework.accept([framework.lastOffer], [reserve("one")]);
  const body = JSON.stringify({ type: "GET_OPERATIONS" });
  const read = () => {
    const answer = replyOf(requestOf("POST /api/v1", { "content-type": "application/json" }, body), contextOf(world.state));
    return JSON.parse(textOf(answer.body ?? "")) as unknown;
  };
  expect(read()).toMatchObject({
    get_operations: {
      operations: [{ info: { type: "RESERVE", id: { value: "one" } }, latest_status: { state: "OPERATION_PENDING" } }],
    },
  });
  agent.endOperation();
  framework.acknowledgeOperation(must(framework.operationStatuses[0], "status"));
  expect(read()).toEqual({ type: "GET_OPERATIONS", get_operations: {} });
});

describe("an operation without an ID", () => {
  test("is acknowledged by the master", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve(undefined)]);
    agent.endOperation();
    expect([trackedOperations(world), agent.open.size, framework.operationStatuses]).toEqual([[], 0, []]);
  });

  test("counts toward the limit of 1,000 pending operations per agent", () => {
    const { world, agent } = start();
    const resources = reserve(undefined, "cpus:0.001").reserve?.resources;
    const ask = () =>
      world.operate({ type: "RESERVE_RESOURCES", reserve_resources: { agent_id: { value: agent.id ?? "" }, resources } });
    world.inBulk(() => {
      for (let i = 0; i < 1_000; i++) expect(ask().status).toBe(202);
    });
    expect(ask()).toMatchObject({ status: 409, body: expect.stringContaining("1000 operations on agent") });
  });
});

describe("operations of an agent that was disconnected", () => {
  test("are resent if they never reached it", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one"), reserve("two")]);
    const { checkpointed } = must(world.state.agents.get(agent.id ?? ""), "agent");
    agent.disconnect();
    agent.open.clear();
    agent.checkpointed = [];
    agent.reregister({ ...agent.list, resource_version_uuid: { value: new Uint8Array(16).fill(9) } });
    const again = agent.messages("mesos.internal.ApplyOperationMessage").slice(2);
    expect(again.map(({ operation_info }) => operation_info.id?.value)).toEqual(["one", "two"]);
    expect(again[0]?.resource_version_uuid.uuid.value[0]).toBe(9);
    expect(agent.checkpointed).toEqual(checkpointed);
    expect(trackedOperations(world)).toEqual(["one PENDING", "two PENDING"]);
  });

  test("are reported dropped if they no longer fit its resources", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one", "cpus:3")]);
    agent.disconnect();
    agent.open.clear();
    const others = reserve(undefined, "cpus:2").reserve?.resources ?? [];
    agent.checkpointed = others;
    agent.reregister(agent.list);
    expect(framework.operationStatuses).toMatchObject([{ operation_id: { value: "one" }, state: "OPERATION_DROPPED" }]);
    expect([trackedOperations(world), agent.checkpointed]).toEqual([[], others]);
  });

  test("are recovered by a new master and reported to a framework that resubscribes later", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    agent.endOperation();
    world.elect();
    agent.reregister(agent.list);
    agent.endOperation();
    expect(trackedOperations(world)).toEqual(["one FINISHED"]);
    framework.subscribe();
    agent.endOperation();
    framework.acknowledgeOperation(must(framework.operationStatuses.at(-1), "status"));
    expect([trackedOperations(world), agent.open.size]).toEqual([[], 0]);
  });

  test("are acknowledged by the master if their framework is removed or never resubscribes", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    framework.call({ type: "TEARDOWN" });
    agent.endOperation();
    expect([trackedOperations(world), agent.open.size]).toEqual([[], 0]);
    const other = world.newScheduler().subscribe();
    world.settle();
    other.accept([other.lastOffer], [reserve("two")]);
    world.elect();
    agent.reregister(agent.list);
    agent.endOperation();
    expect(agent.open.size).toBe(1);
    world.advance(world.flags.agentReregisterTimeoutMs);
    agent.endOperation();
    expect([trackedOperations(world), agent.open.size]).toEqual([[], 0]);
  });

  test("are reported unreachable if the agent does not return", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    agent.answersPings = false;
    world.advance(90_000);
    expect(framework.operationStatuses).toMatchObject([
      { state: "OPERATION_UNREACHABLE", message: "Agent was marked unreachable" },
    ]);
    expect(trackedOperations(world)).toEqual([]);
    agent.reregister(agent.list);
    agent.endOperation();
    expect(framework.operationStatuses.at(-1)).toMatchObject({ state: "OPERATION_FINISHED" });
  });
});

describe("a Mesos agent, which lists its operations in UpdateSlaveMessage", () => {
  const update = (agent: FakeAgent) => ({ agent_id: { value: agent.id ?? "" }, ...agent.list });

  test("is asked to reconcile unlisted operations and reports them dropped", () => {
    const { world, agent, framework } = start();
    agent.reregister();
    framework.accept([nextOffer(world, framework)], [reserve("one")]);
    const operation_uuid = must(agent.messages("mesos.internal.ApplyOperationMessage")[0], "operation").operation_uuid;
    agent.open.clear();
    agent.checkpointed = [];
    agent.reregister();
    agent.sendMessage({ name: "mesos.internal.UpdateSlaveMessage", body: update(agent) });
    expect(agent.messages("mesos.internal.ReconcileOperationsMessage")).toEqual([{ operations: [{ operation_uuid }] }]);
    const agent_id = { value: agent.id ?? "" };
    const body = { agent_id, status: { state: "OPERATION_DROPPED", agent_id } as const, operation_uuid };
    agent.sendMessage({ name: "mesos.internal.UpdateOperationStatusMessage", body });
    expect(framework.operationStatuses).toMatchObject([{ operation_id: { value: "one" }, state: "OPERATION_DROPPED" }]);
    expect(trackedOperations(world)).toEqual([]);
  });

  test("reports its operations to a new master", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one")]);
    world.elect();
    agent.reregister();
    expect(trackedOperations(world)).toEqual([]);
    agent.sendMessage({ name: "mesos.internal.UpdateSlaveMessage", body: update(agent) });
    expect(trackedOperations(world)).toEqual(["one PENDING"]);
  });
});

describe("RECONCILE_OPERATIONS", () => {
  test("reports all open operations, or the requested ones, without a UUID", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve("one"), reserve(undefined), reserve("two")]);
    agent.endOperation("one");
    framework.events.length = 0;
    const ask = (...operations: { operation_id: { value: string }; agent_id?: { value: string } }[]) => {
      framework.events.length = 0;
      expect(framework.call({ type: "RECONCILE_OPERATIONS", reconcile_operations: { operations } }).status).toBe(202);
      world.settle();
      return framework.operationStatuses.map(({ operation_id, state, uuid }) => [operation_id?.value, state, uuid]);
    };
    expect(ask()).toEqual([
      ["one", "OPERATION_FINISHED", undefined],
      ["two", "OPERATION_PENDING", undefined],
    ]);
    const on = (agent_id: string) => ({ operation_id: { value: "x" }, agent_id: { value: agent_id } });
    expect(ask({ operation_id: { value: "two" } }, { operation_id: { value: "x" } }, on("nobody"), on(agent.id ?? ""))).toEqual([
      ["two", "OPERATION_PENDING", undefined],
      ["x", "OPERATION_UNKNOWN", undefined],
      ["x", "OPERATION_UNKNOWN", undefined],
      ["x", "OPERATION_UNKNOWN", undefined],
    ]);
    agent.answersPings = false;
    world.advance(90_000);
    expect(ask(on(agent.id ?? ""))).toEqual([["x", "OPERATION_UNREACHABLE", undefined]]);
    world.elect();
    framework.subscribe();
  });

  test("reports OPERATION_RECOVERING for a recovered agent after a failover", () => {
    const { world, agent, framework } = start();
    world.elect();
    framework.subscribe();
    const operations = [{ operation_id: { value: "x" }, agent_id: { value: agent.id ?? "" } }];
    framework.call({ type: "RECONCILE_OPERATIONS", reconcile_operations: { operations } });
    expect(framework.operationStatuses).toMatchObject([{ state: "OPERATION_RECOVERING" }]);
  });
});
