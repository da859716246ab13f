import type { ExecutorInfo, Offer, Resource, TaskInfo } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { replyOf, textOf } from "./ask.ts";
import { contextOf, requestOf } from "./cluster.ts";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { resources, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const cpus = (value: number): Resource => ({ name: "cpus", type: "SCALAR", scalar: { value }, revocable: {} });

function report(agent: FakeAgent, ...oversubscribed_resources: readonly Resource[]): void {
  const body = { agent_id: { value: "m0-S0" }, update_oversubscribed_resources: true, oversubscribed_resources };
  agent.sendMessage({ name: "mesos.internal.UpdateSlaveMessage", body });
}

/** An agent with 2 revocable CPUs, which have been offered to a framework. */
function cluster() {
  const world = new World();
  const agent = world.newAgent("cpus:1;mem:1024;disk:100;ports:[1-9]").register();
  report(agent, cpus(2));
  const framework = world
    .newScheduler({ capabilities: ["MULTI_ROLE", "RESERVATION_REFINEMENT", "REVOCABLE_RESOURCES"] })
    .subscribe();
  world.settle();
  return { world, agent, framework };
}

function revocableTask(offer: Offer, id: string, amount: number, change: Partial<TaskInfo> = {}): TaskInfo {
  return taskOn(offer, id, "mem:64", { resources: [cpus(amount), ...resources("mem:64")], ...change });
}

function revocableIn(list: readonly Resource[] = []): number {
  return list.reduce((sum, one) => sum + (one.revocable ? (one.scalar?.value ?? 0) : 0), 0);
}

describe("an agent's estimate of revocable resources", () => {
  test("rescinds an offer only when the offer no longer fits", () => {
    const { agent, framework } = cluster();
    report(agent, cpus(2));
    report(agent, cpus(3));
    report(agent, cpus(2));
    expect(framework.eventTypes).not.toContain("RESCIND");
    report(agent, cpus(1.9));
    expect(framework.eventTypes.at(-1)).toBe("RESCIND");
  });

  test("is reported by /explain, where offered CPUs count as free", () => {
    const { world, agent, framework } = cluster();
    const reported = (): unknown => {
      const context = contextOf(world.state, { nowMs: world.nowMs, allocator: world.master.allocator });
      const { body } = replyOf(requestOf(`GET /explain?framework_id=${framework.id}&cpus=1`), context);
      return JSON.parse(textOf(body)).room.revocableCpus;
    };
    expect(reported()).toEqual({ total: 2, free: 2, largest: 2 });
    const offer = framework.lastOffer;
    framework.accept([offer], [{ type: "LAUNCH", launch: { task_infos: [revocableTask(offer, "a", 0.5)] } }], 60);
    expect(reported()).toEqual({ total: 2, free: 1.5, largest: 1.5 });
    report(agent);
    expect(reported()).toBeUndefined();
  });

  test("may fall below what tasks use, and only the difference is offered afterwards", () => {
    const { world, agent, framework } = cluster();
    const offer = framework.lastOffer;
    const task_infos = [revocableTask(offer, "a", 1), revocableTask(offer, "b", 1)];
    framework.accept([offer], [{ type: "LAUNCH", launch: { task_infos } }], 0);
    report(agent, cpus(1.5));
    world.advance(2_000);
    expect(revocableIn(world.state.agents.get("m0-S0")?.offered)).toBe(0);
    expect(agent.messages("mesos.internal.KillTaskMessage")).toEqual([]);
    agent.update("a", "TASK_KILLED");
    world.advance(2_000);
    expect(revocableIn(world.state.agents.get("m0-S0")?.offered)).toBe(0.5);
  });

  test.each(["an agent restart", "a master failover"])(
    "is reported again after %s, and running tasks count against it",
    (fault) => {
      const { world, agent, framework } = cluster();
      framework.launch(framework.lastOffer, revocableTask(framework.lastOffer, "a", 1.5));
      agent.update("a", "TASK_RUNNING");
      if (fault === "a master failover") world.elect();
      else agent.disconnect();
      agent.reregister();
      framework.subscribe();
      world.advance(10_000);
      expect(revocableIn(world.state.agents.get("m0-S0")?.offered)).toBe(0);
      report(agent, cpus(2));
      world.advance(2_000);
      expect(revocableIn(world.state.agents.get("m0-S0")?.offered)).toBe(0.5);
    },
  );

  test("does not make the master reconcile operations that are in progress", () => {
    const { agent, framework } = cluster();
    const reserved = resources("mem:64").map((one) => ({ ...one, reservations: [{ type: "DYNAMIC", role: "web" } as const] }));
    framework.accept([framework.lastOffer], [{ type: "RESERVE", reserve: { resources: reserved } }]);
    expect(agent.messages("mesos.internal.ApplyOperationMessage")).toHaveLength(1);
    report(agent, cpus(2));
    expect(agent.messages("mesos.internal.ReconcileOperationsMessage")).toEqual([]);
  });

  test.each<[string, Resource]>([
    ["not a number", cpus(Number.NaN)],
    ["negative", cpus(-1)],
    ["already allocated", { ...cpus(1), allocation_info: { role: "web" } }],
    ["dynamically reserved", { ...cpus(1), reservations: [{ type: "DYNAMIC", role: "web" }] }],
    ["of the wrong type", { ...cpus(1), name: "ports" }],
  ])("is ignored if it is %s", (_, resource) => {
    const { world, agent } = cluster();
    report(agent, resource);
    expect(revocableIn(world.state.agents.get("m0-S0")?.total)).toBe(2);
    expect(world.log.at(-1)).toContain("Ignoring an update from agent m0-S0");
  });

  test("is ignored if another process sends it", () => {
    const { world } = cluster();
    report(world.newAgent(), cpus(100));
    expect(revocableIn(world.state.agents.get("m0-S0")?.total)).toBe(2);
  });
});

describe("revocable and non-revocable CPUs cannot be mixed", () => {
  const executor: ExecutorInfo = { executor_id: { value: "e" }, resources: resources("cpus:0.1;mem:32;disk:1") };

  test("in a task", () => {
    const { framework } = cluster();
    const offer = framework.lastOffer;
    framework.launch(offer, taskOn(offer, "a", "mem:64", { resources: [cpus(1), ...resources("cpus:1")] }));
    expect(framework.lastStatus.message).toBe("Task mixes revocable and non-revocable 'cpus'");
  });

  test("between a task and its executor", () => {
    const { framework } = cluster();
    const offer = framework.lastOffer;
    framework.launch(
      offer,
      revocableTask(offer, "a", 1, { command: undefined, executor: { ...executor, command: { value: "e" } } }),
    );
    expect(framework.lastStatus).toMatchObject({ state: "TASK_ERROR", message: expect.stringContaining("mix revocable") });
  });

  test("within a task group", () => {
    const { framework } = cluster();
    const offer = framework.lastOffer;
    const task_group = { tasks: [revocableTask(offer, "a", 1), taskOn(offer, "b", "cpus:0.5;mem:64")] };
    framework.accept(
      [offer],
      [{ type: "LAUNCH_GROUP", launch_group: { executor: { ...executor, type: "DEFAULT" }, task_group } }],
    );
    expect(framework.statuses.map(({ state }) => state)).toEqual(["TASK_ERROR", "TASK_ERROR"]);
  });
});
