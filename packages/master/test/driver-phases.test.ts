import type { DriverMessage } from "@mesolite/master";
import { describe, expect, test } from "vitest";
import type { FakeAgent } from "./kit/fake-agent.ts";
import type { FakeDriver } from "./kit/fake-driver.ts";
import { taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

// Tests every scheduler driver message against every state of its framework.

const id = "m0-0000";
const framework_id = { value: id };

/** The framework's phase and where its scheduler is: at the sending driver, at another driver, or on the v1 API. */
type Place =
  | "unknown"
  | "recovered"
  | "here"
  | "here, inactive"
  | "away"
  | "elsewhere"
  | "elsewhere, away"
  | "on v1"
  | "completed";

function placeOf({ state }: World, driver: FakeDriver): Place {
  if (state.completedFrameworks.has(id)) return "completed";
  const framework = state.frameworks.get(id);
  if (!framework) return "unknown";
  const { phase, connection } = framework;
  expect(state.frameworksByPid.get(driver.pid) === id).toBe(connection.kind === "driver" && connection.pid === driver.pid);
  if (phase === "recovered") return phase;
  if (connection.kind === "http") return "on v1";
  if (connection.kind === "none") return connection.lastPid === driver.pid ? "away" : "elsewhere, away";
  if (connection.pid !== driver.pid) return "elsewhere";
  return phase === "inactive" ? "here, inactive" : "here";
}

interface Scene {
  readonly world: World;
  readonly driver: FakeDriver;
  readonly agent: FakeAgent;
}

/** Builds a framework with one task in the given state. */
function sceneOf(place: Place): Scene {
  const world = new World();
  const agent = world.newAgent().register();
  const driver = world.newDriver().subscribe();
  world.settle();
  driver.launch(driver.lastOffer, taskOn(driver.lastOffer, "t1"));
  if (place === "unknown" || place === "recovered") world.elect();
  if (place === "recovered") agent.reregister();
  if (place === "away") driver.exit();
  if (place === "here, inactive") driver.sendMessage(messages.deactivates);
  if (place === "completed") driver.sendMessage(messages.unregisters);
  if (place.startsWith("elsewhere")) {
    const other = world.newDriver();
    other.id = id;
    other.subscribe(true);
    if (place === "elsewhere, away") other.exit();
  }
  if (place === "on v1") {
    const v1 = world.newScheduler({ capabilities: [], roles: ["*"] });
    v1.id = id;
    v1.subscribe();
  }
  return { world, driver, agent };
}

const framework = { user: "root", name: "old", failover_timeout: 60, checkpoint: true, id: framework_id };
const agent_id = { value: "m0-S0" };
const task_id = { value: "t1" };
const executor_id = { value: "e" };
const task = taskOn({ id: { value: "m0-O99" }, framework_id, agent_id, hostname: "h" }, "t2");
const acknowledgement = { agent_id, task_id, uuid: new Uint8Array(16) };

const messages = {
  subscribes: {
    name: "mesos.scheduler.Call",
    body: { type: "SUBSCRIBE", framework_id, subscribe: { framework_info: framework } },
  },
  subscribesByForce: {
    name: "mesos.scheduler.Call",
    body: { type: "SUBSCRIBE", framework_id, subscribe: { framework_info: framework, force: true } },
  },
  reregisters: { name: "mesos.internal.ReregisterFrameworkMessage", body: { framework, failover: false } },
  reregistersByForce: { name: "mesos.internal.ReregisterFrameworkMessage", body: { framework, failover: true } },
  tearsDown: { name: "mesos.scheduler.Call", body: { type: "TEARDOWN", framework_id } },
  unregisters: { name: "mesos.internal.UnregisterFrameworkMessage", body: { framework_id } },
  deactivates: { name: "mesos.internal.DeactivateFrameworkMessage", body: { framework_id } },
  launches: {
    name: "mesos.internal.LaunchTasksMessage",
    body: { framework_id, offer_ids: [{ value: "m0-O99" }], tasks: [task], filters: {} },
  },
  kills: { name: "mesos.internal.KillTaskMessage", body: { framework_id, task_id } },
  acknowledges: { name: "mesos.internal.StatusUpdateAcknowledgementMessage", body: { framework_id, ...acknowledgement } },
  talks: {
    name: "mesos.internal.FrameworkToExecutorMessage",
    body: { framework_id, agent_id, executor_id, data: new Uint8Array(1) },
  },
  reconciles: { name: "mesos.internal.ReconcileTasksMessage", body: { framework_id, statuses: [] } },
  revives: { name: "mesos.internal.ReviveOffersMessage", body: { framework_id } },
  requests: { name: "mesos.internal.ResourceRequestMessage", body: { framework_id } },
  authenticates: { name: "mesos.internal.AuthenticateMessage", body: { pid: "scheduler-0@10.0.1.1:4000" } },
} as const satisfies Record<string, DriverMessage>;

type Message = keyof typeof messages;

const comesBack = { subscribes: "here", subscribesByForce: "here", reregisters: "here", reregistersByForce: "here" } as const;
const takesOver = { subscribesByForce: "here", reregistersByForce: "here" } as const;
const isHeard = { tearsDown: "completed", unregisters: "completed", deactivates: "here, inactive" } as const;

/** Messages that are not listed change nothing. */
const table: Record<Place, Partial<Record<Message, Place>>> = {
  unknown: comesBack,
  recovered: comesBack,
  here: isHeard,
  "here, inactive": { ...comesBack, ...isHeard },
  away: comesBack,
  elsewhere: takesOver,
  "elsewhere, away": takesOver,
  "on v1": takesOver,
  completed: {},
};

describe.each(Object.keys(table) as Place[])("a framework whose driver is: %s", (place) => {
  test.each(Object.keys(messages) as Message[])("%s", (name) => {
    const { world, driver, agent } = sceneOf(place);
    expect(placeOf(world, driver)).toBe(place);
    const before = agent.received.length;
    driver.sendMessage(messages[name]);
    const after = table[place][name] ?? place;
    expect(placeOf(world, driver)).toBe(after);
    // Only the registered driver's messages reach the framework's agents.
    if (!place.startsWith("here") && after !== "here") expect(agent.received).toHaveLength(before);
    if (place.startsWith("here") && name === "kills") expect(agent.received.at(-1)?.name).toBe("mesos.internal.KillTaskMessage");
  });
});
