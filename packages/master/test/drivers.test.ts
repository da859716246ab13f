import { describe, expect, test } from "vitest";
import type { FakeAgent } from "./kit/fake-agent.ts";
import type { FakeDriver } from "./kit/fake-driver.ts";
import { taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const id = "m0-0000";
const framework_id = { value: id };

function withAgent(): { world: World; agent: FakeAgent } {
  const world = new World();
  return { world, agent: world.newAgent().register() };
}

/** Launches a task on the driver's next offer. */
function launchOne(driver: FakeDriver, name = "t1"): void {
  driver.world.settle();
  driver.launch(driver.lastOffer, taskOn(driver.lastOffer, name));
}

describe("a task launched through a driver", () => {
  test("produces the same messages as Mesos, in the same order", () => {
    const { world, agent } = withAgent();
    const driver = world.newDriver().subscribe();
    launchOne(driver);
    expect(driver.receivedNames).toEqual(["FrameworkRegistered", "ResourceOffers"]);
    expect(driver.received[0]?.body).toMatchObject({ framework_id, master_info: { id: "m0", pid: "master@127.0.0.1:5050" } });
    expect(driver.received[1]?.body).toMatchObject({ offers: [{ framework_id }], pids: [agent.pid] });
    const [run] = agent.messages("mesos.internal.RunTaskMessage");
    expect(run).toMatchObject({ pid: driver.pid, launch_executor: true, task: { task_id: { value: "t1" } } });
    for (const state of ["TASK_RUNNING", "TASK_FINISHED"] as const) {
      const uuid = agent.update("t1", state);
      const said = driver.updates.at(-1);
      expect(said).toMatchObject({
        pid: agent.pid,
        update: { framework_id, agent_id: { value: agent.id }, uuid, status: { state, uuid } },
      });
      const acknowledge = { agent_id: { value: agent.id ?? "" }, task_id: { value: "t1" }, uuid };
      driver.call({ type: "ACKNOWLEDGE", acknowledge });
      expect(agent.messages("mesos.internal.StatusUpdateAcknowledgementMessage").at(-1)).toEqual({
        ...acknowledge,
        framework_id,
      });
    }
    driver.call({ type: "TEARDOWN" });
    expect(world.state.completedFrameworks.has(id)).toBe(true);
  });

  test("works with each legacy message of drivers before 0.24", () => {
    const { world, agent } = withAgent();
    const driver = world.newDriver().register();
    world.settle();
    const offer = driver.lastOffer;
    const task = taskOn(offer, "t1", undefined, {
      command: undefined,
      executor: { executor_id: { value: "e" }, command: { value: "./run" } },
    });
    driver.sendMessage({
      name: "mesos.internal.LaunchTasksMessage",
      body: { framework_id, offer_ids: [offer.id], tasks: [task], filters: {} },
    });
    expect(agent.messages("mesos.internal.RunTaskMessage")).toHaveLength(1);
    const uuid = agent.update("t1", "TASK_RUNNING");
    const about = { framework_id, agent_id: offer.agent_id, task_id: task.task_id };
    driver.sendMessage({ name: "mesos.internal.StatusUpdateAcknowledgementMessage", body: { ...about, uuid } });
    expect(agent.messages("mesos.internal.StatusUpdateAcknowledgementMessage")).toEqual([{ ...about, uuid }]);
    const words = { framework_id, agent_id: offer.agent_id, executor_id: { value: "e" }, data: new Uint8Array([1]) };
    driver.sendMessage({ name: "mesos.internal.FrameworkToExecutorMessage", body: words });
    expect(agent.messages("mesos.internal.FrameworkToExecutorMessage")).toEqual([words]);
    agent.sendMessage({ name: "mesos.internal.ExecutorToFrameworkMessage", body: words });
    expect(driver.messages("mesos.internal.ExecutorToFrameworkMessage")).toEqual([words]);
    const known = driver.updates.length;
    const asked = [{ task_id: task.task_id, state: "TASK_RUNNING" } as const];
    driver.sendMessage({ name: "mesos.internal.ReconcileTasksMessage", body: { framework_id, statuses: asked } });
    driver.sendMessage({ name: "mesos.internal.ReconcileTasksMessage", body: { framework_id } });
    // Updates that the master generates must not be acknowledged.
    const latest = { pid: "@0.0.0.0:0", update: { status: { state: "TASK_RUNNING", reason: "REASON_RECONCILIATION" } } };
    expect(driver.updates.slice(known)).toMatchObject([latest, latest]);
    driver.sendMessage({ name: "mesos.internal.KillTaskMessage", body: { framework_id, task_id: task.task_id } });
    expect(agent.messages("mesos.internal.KillTaskMessage")).toMatchObject([{ task_id: task.task_id }]);
    const exited = { framework_id, agent_id: offer.agent_id, executor_id: { value: "e" }, status: 9 };
    agent.sendMessage({ name: "mesos.internal.ExitedExecutorMessage", body: exited });
    expect(driver.messages("mesos.internal.ExitedExecutorMessage")).toEqual([exited]);
    driver.sendMessage({ name: "mesos.internal.UnregisterFrameworkMessage", body: { framework_id } });
    expect(world.state.completedFrameworks.has(id)).toBe(true);
  });

  test("an empty launch declines the offer, and REVIVE clears the filter", () => {
    const { world } = withAgent();
    const driver = world.newDriver().register();
    world.settle();
    const body = { framework_id, offer_ids: [driver.lastOffer.id], filters: { refuse_seconds: 1000 } };
    driver.sendMessage({ name: "mesos.internal.LaunchTasksMessage", body });
    world.advance(10_000);
    expect(driver.receivedNames.filter((name) => name === "ResourceOffers")).toHaveLength(1);
    driver.sendMessage({ name: "mesos.internal.ReviveOffersMessage", body: { framework_id } });
    world.settle();
    expect(driver.receivedNames.filter((name) => name === "ResourceOffers")).toHaveLength(2);
  });

  test("the offers of a lost agent are rescinded", () => {
    const { world, agent } = withAgent();
    const driver = world.newDriver().subscribe();
    world.settle();
    agent.unregister();
    expect(driver.receivedNames.slice(2)).toEqual(["RescindResourceOffer", "LostSlave"]);
    expect(driver.offers).toEqual([]);
  });
});

describe("a driver that subscribes", () => {
  test("again before receiving the response gets the same ID", () => {
    const driver = new World().newDriver().subscribe();
    driver.id = undefined;
    driver.subscribe();
    driver.id = undefined;
    driver.register();
    expect(driver.messages("mesos.internal.FrameworkRegisteredMessage").map((body) => body.framework_id.value)).toEqual([
      id,
      id,
      id,
    ]);
    expect(driver.world.state.frameworks.size).toBe(1);
  });

  test("again with its id gets new offers for its old ones", () => {
    const { world } = withAgent();
    const driver = world.newDriver().subscribe();
    world.settle();
    driver.subscribe();
    world.settle();
    expect(driver.receivedNames.slice(2)).toEqual(["RescindResourceOffer", "FrameworkReregistered", "ResourceOffers"]);
  });

  test("from another pid with force takes over the framework, and the old driver cannot reclaim it", () => {
    const { world, agent } = withAgent();
    const old = world.newDriver().subscribe();
    launchOne(old);
    const successor = world.newDriver();
    successor.id = old.id;
    successor.subscribe(true);
    const failedOver = { name: "mesos.internal.FrameworkErrorMessage", body: { message: "Framework failed over" } };
    expect(old.received.at(-1)).toEqual(failedOver);
    expect(successor.receivedNames).toEqual(["FrameworkRegistered"]);
    expect(agent.messages("mesos.internal.UpdateFrameworkMessage").at(-1)).toMatchObject({ pid: successor.pid });
    old.subscribe();
    old.call({ type: "TEARDOWN" });
    successor.exit();
    old.register();
    expect(old.received.slice(-2)).toEqual([failedOver, failedOver]);
    agent.update("t1", "TASK_RUNNING");
    successor.subscribe();
    expect(successor.receivedNames.at(-1)).toBe("FrameworkReregistered");
    agent.update("t1", "TASK_RUNNING");
    expect(successor.updates).toHaveLength(1);
  });

  test("can take over from a v1 API scheduler, and vice versa", () => {
    const { world, agent } = withAgent();
    const v1 = world.newScheduler({ capabilities: [], roles: ["*"] }).subscribe();
    v1.launchOne("t1");
    const driver = world.newDriver();
    driver.id = v1.id;
    driver.subscribe();
    expect(driver.receivedNames).toEqual(["FrameworkError"]);
    driver.register(true);
    expect(v1.events.at(-1)).toEqual({ type: "ERROR", error: { message: "Framework failed over" } });
    agent.update("t1", "TASK_RUNNING");
    expect(driver.updates).toHaveLength(1);
    v1.subscribe();
    expect(driver.receivedNames.at(-1)).toBe("FrameworkError");
    agent.update("t1", "TASK_RUNNING");
    expect(v1.lastStatus.state).toBe("TASK_RUNNING");
    expect(agent.messages("mesos.internal.UpdateFrameworkMessage").map(({ pid }) => pid)).toEqual([driver.pid, ""]);
  });

  test("to a new master is registered with its ID, task and address", () => {
    const { world, agent } = withAgent();
    const driver = world.newDriver().subscribe();
    launchOne(driver);
    world.elect();
    agent.reregister();
    driver.received = [];
    driver.subscribe();
    expect(driver.receivedNames).toEqual(["FrameworkRegistered"]);
    expect(driver.id).toBe(id);
    expect(agent.messages("mesos.internal.UpdateFrameworkMessage").at(-1)).toMatchObject({ pid: driver.pid });
    driver.call({ type: "RECONCILE", reconcile: {} });
    expect(driver.updates).toHaveLength(1);
  });

  test("at another framework's address disconnects that framework", () => {
    const { world } = withAgent();
    const driver = world.newDriver().subscribe();
    const next = world.newDriver({ name: "next" }, driver.pid);
    next.id = "m9-0009";
    next.subscribe(true);
    expect(world.state.frameworks.get(id)?.phase).toBe("disconnected");
    expect(world.state.frameworks.get("m9-0009")?.phase).toBe("active");
  });

  const subscribeAs = (world: World, value: string): void => {
    const driver = world.newDriver({ id: { value: "x" } });
    driver.call({ type: "SUBSCRIBE", framework_id: { value }, subscribe: { framework_info: driver.info } });
  };
  const refusals: [string, (world: World) => void, RegExp][] = [
    ["an invalid role", (world) => world.newDriver({ role: "a b" }).subscribe(), /invalid role/],
    ["another id in the call", (world) => subscribeAs(world, "y"), /'framework_id' differs/],
    [
      "an agent's address",
      (world) => world.newDriver({}, world.newAgent().register().pid).register(),
      /in use by a registered agent/,
    ],
  ];
  test.each(refusals)("with %s gets an error message", (_, subscribe, expectedMessage) => {
    const world = new World();
    subscribe(world);
    const [driver] = world.drivers.values();
    expect(driver?.receivedNames).toEqual(["FrameworkError"]);
    expect(driver?.messages("mesos.internal.FrameworkErrorMessage")[0]?.message).toMatch(expectedMessage);
    expect(world.state.frameworks.size).toBe(0);
  });
});

test("a driver whose link breaks may resubscribe within its failover timeout", () => {
  const { world } = withAgent();
  const driver = world.newDriver().subscribe();
  world.settle();
  driver.exit();
  expect(world.state.offers.size).toBe(0);
  world.advance(59_000);
  driver.subscribe();
  expect(driver.receivedNames.at(-1)).toBe("FrameworkReregistered");
  driver.exit();
  world.advance(61_000);
  driver.subscribe();
  expect(driver.messages("mesos.internal.FrameworkErrorMessage")).toEqual([{ message: "Framework has been removed" }]);
});

test("a driver that survives a broken link gets new offers", () => {
  const { world } = withAgent();
  const driver = world.newDriver().subscribe();
  world.settle();
  driver.breakLink();
  world.settle();
  expect(driver.receivedNames.slice(2)).toEqual(["RescindResourceOffer", "ResourceOffers"]);
  expect(world.state.frameworks.get(id)?.phase).toBe("active");
});

test("a driver gets an error when an operator tears down its framework", () => {
  const driver = new World().newDriver().subscribe();
  driver.world.operate({ type: "TEARDOWN", teardown: { framework_id } });
  expect(driver.messages("mesos.internal.FrameworkErrorMessage")).toEqual([{ message: "Framework has been removed" }]);
});

test("an aborted driver gets no offers, and its tasks keep running until its process exits", () => {
  const { world, agent } = withAgent();
  const driver = world.newDriver().subscribe();
  launchOne(driver);
  const before = driver.receivedNames.length;
  driver.sendMessage({ name: "mesos.internal.DeactivateFrameworkMessage", body: { framework_id } });
  world.advance(100_000);
  expect(driver.receivedNames.slice(before)).toEqual([]);
  expect([world.state.frameworks.get(id)?.phase, agent.tasks.size]).toEqual(["inactive", 1]);
  driver.exit();
  world.advance(61_000);
  expect(world.state.completedFrameworks.has(id)).toBe(true);
});

test("a rejected framework update is reported as an error", () => {
  const driver = new World().newDriver().subscribe();
  const framework_info = { ...driver.infoWithId, user: "other" };
  driver.call({ type: "UPDATE_FRAMEWORK", update_framework: { framework_info } });
  expect(driver.messages("mesos.internal.FrameworkErrorMessage")[0]?.message).toMatch(/'FrameworkInfo.user'/);
});
