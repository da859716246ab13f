// An agent of the first release announces the version and capabilities of Mesos 1.12.0, but ignores all operations.
import { hexText, must } from "@mesolite/base";
import type { Resource, Resources } from "@mesolite/resources";
import type { Offer, Offer_Operation } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { replyOf, textOf } from "./ask.ts";
import { contextOf, requestOf } from "./cluster.ts";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { type FakeScheduler, resources, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const version = "1.12.0";
const firstRelease = { version, checkpointed_resources: [] };
const marker = "mesolite_persistent_volumes";
const upgradeAdvice = expect.stringMatching(/does not support .*persistent volumes.*upgrade the agent/i);

const disk: Resources = resources("disk:100").map((one) => ({ ...one, reservations: [{ type: "DYNAMIC", role: "web" }] }));
const volume: Resource = {
  ...must(disk[0], "disk"),
  disk: { persistence: { id: "data" }, volume: { mode: "RW", container_path: "data" } },
};
const reserve: Offer_Operation = { type: "RESERVE", id: { value: "reserve" }, reserve: { resources: disk } };
const create: Offer_Operation = { type: "CREATE", id: { value: "create" }, create: { volumes: [volume] } };

function launch(offer: Offer, id = "db"): Offer_Operation {
  return { type: "LAUNCH", launch: { task_infos: [taskOn(offer, id, "", { resources: [...resources("cpus:1"), volume] })] } };
}

function launchWithNewVolume(framework: FakeScheduler): void {
  framework.accept([framework.lastOffer], [reserve, create, launch(framework.lastOffer)]);
}

/** Agents of Mesos and of Mesolite both send this message after each registration. */
function sendUpdate(agent: FakeAgent): void {
  agent.sendMessage({ name: "mesos.internal.UpdateSlaveMessage", body: { agent_id: { value: agent.id ?? "" }, operations: {} } });
}

function probes(agent: FakeAgent): readonly Uint8Array[] {
  const asked = agent.messages("mesos.internal.ReconcileOperationsMessage").flatMap(({ operations = [] }) => operations);
  return asked.flatMap(({ operation_uuid }) => operation_uuid?.value ?? []);
}

/** Responds as a Mesos agent does when it does not know an operation. */
function respondToProbe(agent: FakeAgent): void {
  const agent_id = { value: agent.id ?? "" };
  const operation_uuid = { value: must(probes(agent).at(-1), "a probe") };
  const body = { agent_id, operation_uuid, status: { state: "OPERATION_DROPPED", agent_id } } as const;
  agent.sendMessage({ name: "mesos.internal.UpdateOperationStatusMessage", body });
}

function isMarked({ attributes = [] }: Offer): boolean {
  return attributes.some(({ name }) => name === marker);
}

function start(register = (agent: FakeAgent): FakeAgent => agent.register(firstRelease), world = new World()) {
  const agent = register(world.newAgent());
  sendUpdate(agent);
  const framework = world.newScheduler().subscribe();
  world.settle();
  return { world, agent, framework };
}

describe("an agent of the first release", () => {
  test("receives no operation and no task with a volume, and the framework is told to upgrade it", () => {
    const { agent, framework } = start();
    launchWithNewVolume(framework);
    expect([agent.operations, [...agent.tasks.keys()]]).toEqual([0, []]);
    const rejected = { state: "OPERATION_ERROR", message: upgradeAdvice };
    expect(framework.operationStatuses).toMatchObject([rejected, rejected]);
    expect(framework.statuses).toMatchObject([{ state: "TASK_ERROR", message: upgradeAdvice }]);
  });

  test.each(["executor", "task"])("receives no task group whose %s has a volume", (holder) => {
    const { agent, framework } = start();
    const held = (by: string): Resources => [...resources("cpus:1;mem:64;disk:32"), ...(by === holder ? [volume] : [])];
    const executor = { type: "DEFAULT", executor_id: { value: "e" }, resources: held("executor") } as const;
    const tasks = [taskOn(framework.lastOffer, "db", "", { resources: held("task") })];
    const group: Offer_Operation = { type: "LAUNCH_GROUP", launch_group: { executor, task_group: { tasks } } };
    framework.accept([framework.lastOffer], [reserve, create, group]);
    expect(agent.messages("mesos.internal.RunTaskGroupMessage")).toEqual([]);
    expect(framework.statuses).toMatchObject([{ state: "TASK_ERROR", message: upgradeAdvice }]);
  });

  test("receives no operation from an operator", () => {
    const { world, agent } = start();
    const agent_id = { value: agent.id ?? "" };
    const replies = [
      world.operate({ type: "RESERVE_RESOURCES", reserve_resources: { agent_id, resources: disk } }),
      world.operate({ type: "CREATE_VOLUMES", create_volumes: { agent_id, volumes: [volume] } }),
    ];
    const rejected = { status: 400, body: upgradeAdvice };
    expect([replies, agent.operations]).toMatchObject([[rejected, rejected], 0]);
  });

  test("still runs tasks without volumes", () => {
    const { agent, framework } = start();
    framework.launchOne("web");
    expect([...agent.tasks.keys()]).toEqual(["web"]);
  });

  test("is marked in offers, in /prospects and in /slaves", () => {
    const { world, framework } = start();
    expect(isMarked(framework.lastOffer)).toBe(true);
    const context = { ...contextOf(world.state), allocator: world.master.allocator };
    for (const path of [`/prospects?framework_id=${framework.id}&role=web`, "/slaves", "/slaves?view=reservations"])
      expect(textOf(replyOf(requestOf(`GET ${path}`), context).body ?? ""), path).toContain(marker);
  });

  test.each(["before", "after"])("is offered again promptly if its offer was declined %s its upgrade", (when) => {
    const { world, agent, framework } = start();
    const marked = framework.lastOffer;
    if (when === "before") framework.decline(marked, 3_600);
    agent.reregister({ version, ...agent.list });
    if (when === "after") framework.decline(marked, 3_600);
    world.advance(2_000);
    expect([isMarked(marked), isMarked(framework.lastOffer)]).toEqual([true, false]);
    launchWithNewVolume(framework);
    expect([...agent.tasks.keys()]).toEqual(["db"]);
  });

  test("is not offered again while a decline filter lasts", () => {
    const { world, agent, framework } = start();
    framework.decline(framework.lastOffer, 3_600);
    agent.reregister(firstRelease);
    world.advance(2_000);
    expect(framework.offers).toHaveLength(1);
  });

  test("is treated as before while a recording of an earlier release is replayed", () => {
    const { agent, framework } = start(undefined, new World({ revision: undefined }));
    expect([probes(agent), isMarked(framework.lastOffer)]).toEqual([[], false]);
  });
});

describe.each(["the same master", "a new master"])("an agent that is downgraded and registers with %s", (which) => {
  test("receives no task for its volume until it is upgraded again", () => {
    const { world, agent, framework } = start((one) => one.register({ version, ...one.list }));
    launchWithNewVolume(framework);
    agent.endOperation("reserve");
    agent.endOperation("create");
    if (which === "a new master") {
      world.elect();
      framework.subscribe();
    } else agent.disconnect();
    // The running task holds a volume that the agent no longer reports, so the totals agree again only after the task exits.
    world.inBulk(() => {
      agent.reregister(firstRelease);
      agent.update("db", "TASK_FINISHED");
    });
    framework.acknowledge(framework.lastStatus);
    world.advance(10_000);
    framework.accept([framework.lastOffer], [launch(framework.lastOffer, "db-2")]);
    expect(framework.lastStatus).toMatchObject({ state: "TASK_ERROR", message: upgradeAdvice });

    agent.disconnect();
    agent.reregister({ version, ...agent.list });
    world.advance(2_000);
    framework.accept([framework.lastOffer], [launch(framework.lastOffer, "db-3")]);
    expect([...agent.tasks.keys()]).toEqual(["db-3"]);
  });
});

describe("a Mesos 1.12.0 agent", () => {
  test("is probed with a valid UUID and without a framework id, and gets volumes after it responds", () => {
    const { world, agent, framework } = start();
    expect(agent.messages("mesos.internal.ReconcileOperationsMessage").map(({ framework_id }) => framework_id)).toEqual([
      undefined,
    ]);
    expect(probes(agent).map(hexText)).toEqual([expect.stringMatching(/^.{12}4.{3}[89ab].{15}$/)]);
    framework.decline(framework.lastOffer, 3_600);
    respondToProbe(agent);
    world.advance(2_000);
    expect(isMarked(framework.lastOffer)).toBe(false);
    launchWithNewVolume(framework);
    expect([...agent.tasks.keys()]).toEqual(["db"]);
  });

  test("keeps an offer valid that was made before it responded", () => {
    const { world, agent, framework } = start();
    respondToProbe(agent);
    respondToProbe(agent);
    launchWithNewVolume(framework);
    expect([...agent.tasks.keys()]).toEqual(["db"]);
    expect(world.state.counters.byName.invalid_operation_status_updates).toBe(0);
  });

  test("is probed again after each registration, because another program may have taken its place", () => {
    const { world, agent, framework } = start();
    respondToProbe(agent);
    agent.disconnect();
    agent.reregister(firstRelease);
    sendUpdate(agent);
    world.advance(2_000);
    expect([probes(agent).length, isMarked(framework.lastOffer)]).toEqual([2, true]);
  });
});

test.each<[string, (agent: FakeAgent) => FakeAgent]>([
  ["a later Mesolite release", (agent) => agent.register({ version, ...agent.list })],
  ["Mesos 1.11.0", (agent) => agent.register({ version: "1.11.0" })],
  ["Mesos 1.12.0 with a reservation", (agent) => agent.register({ version, checkpointed_resources: disk })],
])("an agent of %s gets volumes without a probe", (_, register) => {
  const { agent, framework } = start(register);
  expect([probes(agent), isMarked(framework.lastOffer)]).toEqual([[], false]);
  launchWithNewVolume(framework);
  expect([...agent.tasks.keys()]).toEqual(["db"]);
});
