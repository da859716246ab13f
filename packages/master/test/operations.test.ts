import { must } from "@mesolite/base";
import { formatResources, reservationRole, type Resource, type Resources, unallocate } from "@mesolite/resources";
import type { Offer, Offer_Operation } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { type FakeScheduler, resources, type SchedulerOptions, taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

const ops = "ops";

function reserved(text: string, role = "web", principal = ops): Resources {
  return resources(text).map((one) => ({ ...one, reservations: [{ type: "DYNAMIC", role, principal }] }));
}

function volume(id: string, size = 100, change: Partial<Resource> = {}): Resource {
  const [disk] = reserved(`disk:${size}`);
  const of = { persistence: { id, principal: ops }, volume: { mode: "RW" as const, container_path: "data" } };
  return { ...must(disk, "disk"), disk: of, ...change };
}

const reserve = (...what: Resources): Offer_Operation => ({ type: "RESERVE", reserve: { resources: what } });
const unreserve = (...what: Resources): Offer_Operation => ({ type: "UNRESERVE", unreserve: { resources: what } });
const create = (...volumes: Resources): Offer_Operation => ({ type: "CREATE", create: { volumes } });
const grow = (volume: Resource, by: number): Offer_Operation => ({
  type: "GROW_VOLUME",
  grow_volume: { volume, addition: must(reserved(`disk:${by}`)[0], "disk") },
});
const shrink = (volume: Resource, by: number): Offer_Operation => ({
  type: "SHRINK_VOLUME",
  shrink_volume: { volume, subtract: { value: by } },
});
const destroy = (...volumes: Resources): Offer_Operation => ({ type: "DESTROY", destroy: { volumes } });

/** An agent without RESOURCE_PROVIDER receives the full set of checkpointed resources instead of individual operations. */
const plain = {
  agent_capabilities: (["MULTI_ROLE", "HIERARCHICAL_ROLE", "RESERVATION_REFINEMENT", "RESIZE_VOLUME"] as const).map((type) => ({
    type,
  })),
};

function start(options: SchedulerOptions = {}): { world: World; agent: FakeAgent; framework: FakeScheduler } {
  const world = new World();
  const agent = world.newAgent("cpus:4;mem:1024;disk:2048").register(plain);
  const framework = world.newScheduler({ info: { principal: ops }, ...options }).subscribe();
  world.settle();
  return { world, agent, framework };
}

function totalOf(world: World): string {
  const total = [...world.state.agents.values()][0]?.total ?? [];
  return total
    .map((one) => formatResources([one]))
    .sort()
    .join("; ");
}

/** Returns the resources that the agent was last told to checkpoint. */
function lastCheckpointed(agent: FakeAgent): Resources | undefined {
  return agent.messages("mesos.internal.CheckpointResourcesMessage").at(-1)?.resources;
}

/** Returns the rejections logged since the last call. */
function rejections(world: World): string[] {
  return world.log.splice(0).flatMap((line) => / rejected: (.*)/.exec(line)?.[1] ?? []);
}

/** Revives offers and returns the next one. */
function nextOffer(world: World, framework: FakeScheduler): Offer {
  framework.call({ type: "REVIVE" });
  world.settle();
  return framework.lastOffer;
}

describe("operations of a framework", () => {
  test("a task can use the results of earlier operations in the same ACCEPT", () => {
    const { world, agent, framework } = start();
    const offer = framework.lastOffer;
    const task = taskOn(offer, "db", "", { resources: [...reserved("cpus:1;mem:128"), volume("data")] });
    framework.accept(
      [offer],
      [
        reserve(...reserved("cpus:1;mem:128;disk:100")),
        create(volume("data")),
        { type: "LAUNCH", launch: { task_infos: [task] } },
      ],
    );
    expect(rejections(world)).toEqual([]);
    expect(framework.statuses).toEqual([]);
    expect(lastCheckpointed(agent)?.map(({ disk, name }) => disk?.persistence?.id ?? name)).toEqual(["cpus", "mem", "data"]);
    const order = agent.received.map(({ name }) => name);
    expect(order.indexOf("mesos.internal.CheckpointResourcesMessage")).toBeLessThan(
      order.indexOf("mesos.internal.RunTaskMessage"),
    );
    expect(order).toContain("mesos.internal.RunTaskMessage");
    agent.update("db", "TASK_FINISHED");
    const again = nextOffer(world, framework);
    expect(again.resources?.find(({ disk }) => disk?.persistence?.id === "data")).toBeDefined();
  });

  test("undoing the operations restores the original resources", () => {
    const { world, agent, framework } = start();
    const before = totalOf(world);
    framework.accept([framework.lastOffer], [reserve(...reserved("cpus:1;disk:100")), create(volume("data"))]);
    expect(totalOf(world)).not.toBe(before);
    framework.accept([nextOffer(world, framework)], [destroy(volume("data")), unreserve(...reserved("cpus:1;disk:100"))]);
    expect(rejections(world)).toEqual([]);
    expect(totalOf(world)).toBe(before);
    expect(lastCheckpointed(agent)).toEqual([]);
  });

  test("reserved resources are offered to their role only", () => {
    const { world, framework } = start();
    const other = world.newScheduler({ name: "other", roles: ["db"] }).subscribe();
    framework.accept([framework.lastOffer], [reserve(...reserved("cpus:3"))], 1_000);
    world.advance(2_000);
    expect(other.lastOffer.resources?.map(reservationRole)).toEqual([undefined, undefined, undefined]);
    expect(formatResources(unallocate(other.lastOffer.resources ?? []))).toBe("cpus:1; mem:1024; disk:2048");
    framework.call({ type: "REVIVE" });
    world.settle();
    expect(framework.lastOffer.resources?.map(reservationRole)).toEqual(["web"]);
  });

  test("a volume grows and shrinks within its reservation, and a task gets the new size", () => {
    const { world, agent, framework } = start();
    const offer = framework.lastOffer;
    const task = taskOn(offer, "db", "", { resources: [...resources("cpus:1"), volume("data", 170)] });
    framework.accept(
      [offer],
      [
        reserve(...reserved("disk:300")),
        create(volume("data", 100)),
        grow(volume("data", 100), 80),
        shrink(volume("data", 180), 10),
        { type: "LAUNCH", launch: { task_infos: [task] } },
      ],
    );
    expect(rejections(world)).toEqual([]);
    expect([...agent.tasks.keys()]).toEqual(["db"]);
    expect(
      lastCheckpointed(agent)
        ?.map(({ disk, scalar }) => [disk?.persistence?.id, scalar?.value])
        .sort(),
    ).toEqual([
      [undefined, 130],
      ["data", 170],
    ]);
    framework.accept([nextOffer(world, framework)], [grow(volume("data", 170), 10)]);
    expect(rejections(world)).toEqual([expect.stringContaining("is not contained in")]); // The volume is in use by its task.
  });

  test("resizing is rejected on an agent without the capability", () => {
    const world = new World();
    world.newAgent().register({ agent_capabilities: plain.agent_capabilities.slice(0, 3) });
    const framework = world.newScheduler({ info: { principal: ops } }).subscribe();
    world.settle();
    framework.accept([framework.lastOffer], [reserve(...reserved("disk:9")), create(volume("v", 5)), shrink(volume("v", 5), 1)]);
    expect(rejections(world)).toEqual([expect.stringContaining("cannot resize volumes")]);
  });

  test("a shared volume in use is still offered but cannot be destroyed", () => {
    const { world, agent, framework } = start({
      capabilities: ["MULTI_ROLE", "RESERVATION_REFINEMENT", "SHARED_RESOURCES"],
    });
    const shared = volume("data", 100, { shared: {} });
    const offer = framework.lastOffer;
    const task = taskOn(offer, "one", "", { resources: [...resources("cpus:1"), shared] });
    framework.accept(
      [offer],
      [reserve(...reserved("disk:100")), create(shared), { type: "LAUNCH", launch: { task_infos: [task] } }],
    );
    const again = nextOffer(world, framework);
    framework.accept([again], [destroy(shared)]);
    expect(rejections(world)).toEqual(["volume 'data' is in use by a task"]);
    agent.update("one", "TASK_FINISHED");
    framework.accept([nextOffer(world, framework)], [destroy(shared)]);
    expect(rejections(world)).toEqual([]);
    expect(lastCheckpointed(agent)?.map(({ disk }) => disk)).toEqual([undefined]);
  });

  test("a shared volume is resized only while no task uses it", () => {
    const { world, agent, framework } = start({ capabilities: ["MULTI_ROLE", "RESERVATION_REFINEMENT", "SHARED_RESOURCES"] });
    const shared = volume("data", 100, { shared: {} });
    const offer = framework.lastOffer;
    const task = taskOn(offer, "one", "", { resources: [...resources("cpus:1"), shared] });
    framework.accept(
      [offer],
      [reserve(...reserved("disk:150")), create(shared), { type: "LAUNCH", launch: { task_infos: [task] } }],
    );
    framework.accept([nextOffer(world, framework)], [grow(shared, 50), shrink(shared, 50)]);
    expect(rejections(world)).toEqual(Array(2).fill(expect.stringContaining("while a task uses it")));
    agent.update("one", "TASK_FINISHED");
    framework.accept([nextOffer(world, framework)], [grow(shared, 50)]);
    expect(rejections(world)).toEqual([]);
    expect(nextOffer(world, framework).resources?.filter((one) => one.shared)).toMatchObject([{ scalar: { value: 150 } }]);
  });

  test("tasks of one ACCEPT share a volume, even across several steps", () => {
    const { world, agent, framework } = start({
      capabilities: ["MULTI_ROLE", "RESERVATION_REFINEMENT", "SHARED_RESOURCES"],
    });
    const shared = volume("data", 100, { shared: {} });
    const launchAll = (offer: Offer, count: number, prefix: string): Offer_Operation => {
      const task_infos = Array.from({ length: count }, (_, i) =>
        taskOn(offer, `${prefix}${i}`, "", { resources: [...resources("cpus:0.01"), shared] }),
      );
      return { type: "LAUNCH", launch: { task_infos } };
    };
    const offer = framework.lastOffer;
    framework.accept([offer], [reserve(...reserved("disk:100")), create(shared), launchAll(offer, 2, "a")]);
    expect([...agent.tasks.keys()]).toEqual(["a0", "a1"]);
    const again = nextOffer(world, framework);
    framework.accept([again], [launchAll(again, 250, "b")]); // One step launches 200 tasks.
    world.settle();
    expect([framework.statuses, agent.tasks.size]).toEqual([[], 252]);
    framework.accept([nextOffer(world, framework)], [destroy(shared)]);
    expect(rejections(world)).toEqual(["volume 'data' is in use by a task"]);
  });

  test.each<[string, readonly Offer_Operation[], string]>([
    [
      "for another role",
      [reserve(...reserved("cpus:1", "db"))],
      "resources offered to role 'web' cannot be reserved for role 'db'",
    ],
    [
      "for another principal",
      [reserve(...reserved("cpus:1", "web", "eve"))],
      "the request is from principal 'ops', but the reservation specifies principal 'eve'",
    ],
    ["for more than is offered", [reserve(...reserved("cpus:9"))], "is not contained in"],
    ["for an empty resource list", [reserve()], "no resources are specified"],
    ["for another role's reservation", [unreserve(...reserved("cpus:1", "db"))], "is not contained in"],
    ["with a volume larger than the disk", [reserve(...reserved("disk:100")), create(volume("v", 101))], "is not contained in"],
    ["with a volume of plain disk", [create(volume("v"))], "is not contained in"],
    [
      "with a volume twice",
      [reserve(...reserved("disk:200")), create(volume("v"), volume("v"))],
      "volume 'v' of role 'web' already exists",
    ],
    ["with a volume ID that is a path", [reserve(...reserved("disk:100")), create(volume("../v"))], "the volume's ID is invalid"],
    [
      "with a path out of the sandbox",
      [
        reserve(...reserved("disk:100")),
        create(volume("v", 100, { disk: { persistence: { id: "v" }, volume: { mode: "RW", container_path: "a/../../b" } } })),
      ],
      "is outside the sandbox",
    ],
    [
      "with a shared volume, without the capability",
      [reserve(...reserved("disk:100")), create(volume("v", 100, { shared: {} }))],
      "SHARED_RESOURCES",
    ],
    ["with an id", [{ ...reserve(...reserved("cpus:1")), id: { value: "o" } }], "does not support operation feedback"],
    ["for an empty resize", [{ type: "GROW_VOLUME" }], "no resources are specified"],
    ["for growing a missing volume", [reserve(...reserved("disk:100")), grow(volume("v", 50), 10)], "is not contained in"],
    [
      "for growing a volume by more than is offered",
      [reserve(...reserved("disk:100")), create(volume("v", 90)), grow(volume("v", 90), 11)],
      "is not contained in",
    ],
    [
      "for growing a volume by another role's disk",
      [
        reserve(...reserved("disk:100")),
        { type: "GROW_VOLUME", grow_volume: { volume: volume("v"), addition: resources("disk:1")[0]! } },
      ],
      "which is a different kind of disk",
    ],
    [
      "for shrinking a volume to zero",
      [reserve(...reserved("disk:100")), create(volume("v")), shrink(volume("v"), 100)],
      "cannot shrink to zero: destroy it instead",
    ],
  ])("are rejected %s without losing resources", (_, operations, expectedMessage) => {
    const { world, framework } = start();
    framework.accept([framework.lastOffer], operations);
    expect(rejections(world)).toEqual([expect.stringContaining(expectedMessage)]);
    const offer = nextOffer(world, framework);
    expect(resources("cpus:4;mem:1024;disk:2048").map(({ name }) => sum(offer.resources, name))).toEqual([4, 1024, 2048]);
  });

  test("a task with a volume path outside its sandbox is rejected", () => {
    const { framework } = start();
    const bad = volume("v", 100, { disk: { persistence: { id: "v" }, volume: { mode: "RW", container_path: "../x" } } });
    const offer = framework.lastOffer;
    const task = taskOn(offer, "t", "", { resources: [...resources("cpus:1"), bad] });
    framework.accept(
      [offer],
      [reserve(...reserved("disk:100")), create(volume("v")), { type: "LAUNCH", launch: { task_infos: [task] } }],
    );
    expect(framework.lastStatus).toMatchObject({ state: "TASK_ERROR", message: expect.stringContaining("outside the sandbox") });
  });
});

function sum(all: Resources = [], name: string): number {
  return all.filter((one) => one.name === name).reduce((total, one) => total + (one.scalar?.value ?? 0), 0);
}

describe("an agent that reregisters", () => {
  test("is sent the checkpointed resources that it missed", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve(...reserved("cpus:1"))]);
    agent.disconnect();
    agent.received.length = 0;
    agent.reregister({ ...plain, checkpointed_resources: [] });
    expect(lastCheckpointed(agent)).toEqual(reserved("cpus:1"));
    expect(totalOf(world)).toContain("(DYNAMIC,web,ops)");
    agent.received.length = 0;
    agent.reregister({ ...plain, checkpointed_resources: reserved("cpus:1") });
    expect(lastCheckpointed(agent)).toBeUndefined();
  });

  test("keeps resources that this master never knew of, so that their data is not destroyed", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve(...reserved("cpus:1"))]);
    const others = [...reserved("disk:50"), volume("kept", 50)];
    agent.received.length = 0;
    agent.reregister({ ...plain, checkpointed_resources: others });
    expect(lastCheckpointed(agent)).toBeUndefined();
    expect(world.state.agents.get(agent.id ?? "")?.checkpointed).toEqual(others);
  });

  test("reports its reservations to a new master", () => {
    const { world, agent, framework } = start();
    framework.accept([framework.lastOffer], [reserve(...reserved("disk:100")), create(volume("data"))]);
    const checkpointed = lastCheckpointed(agent);
    world.elect();
    agent.reregister({ ...plain, checkpointed_resources: checkpointed });
    expect(world.state.agents.get(agent.id ?? "")?.checkpointed).toEqual(checkpointed);
  });
});

describe("a Mesos agent", () => {
  test("receives each operation, and its status updates are acknowledged", () => {
    const world = new World();
    const agent = world.newAgent().register({ resource_version_uuid: { value: new Uint8Array(16).fill(1) } });
    const framework = world.newScheduler({ info: { principal: ops } }).subscribe();
    world.settle();
    framework.accept([framework.lastOffer], [reserve(...reserved("cpus:1"))]);
    const [applied] = agent.messages("mesos.internal.ApplyOperationMessage");
    const allocation_info = { role: "web" };
    expect(applied).toMatchObject({
      framework_id: { value: framework.id },
      operation_info: reserve(...reserved("cpus:1").map((one) => ({ ...one, allocation_info }))),
      resource_version_uuid: { uuid: { value: new Uint8Array(16).fill(1) } },
    });
    const operation_uuid = must(applied, "operation").operation_uuid;
    const uuid = { value: new Uint8Array(16).fill(2) };
    const answer = (state: "OPERATION_FINISHED" | "OPERATION_DROPPED") =>
      agent.sendMessage({
        name: "mesos.internal.UpdateOperationStatusMessage",
        body: { status: { state, uuid }, operation_uuid },
      });
    answer("OPERATION_FINISHED");
    expect(agent.messages("mesos.internal.AcknowledgeOperationStatusMessage")).toEqual([{ status_uuid: uuid, operation_uuid }]);
    expect(agent.pings.at(-1)?.connected).toBe(true);
    answer("OPERATION_DROPPED");
    expect(agent.pings.at(-1)?.connected).toBe(false);
    agent.reregister({ checkpointed_resources: [] });
    expect(totalOf(world)).not.toContain("DYNAMIC");
  });
});

describe("operators", () => {
  const on = ({ id = "" }: FakeAgent) => ({ agent_id: { value: id } });

  test("reserve, create, destroy and unreserve resources that are free or only offered", () => {
    const { world, agent, framework } = start();
    const before = totalOf(world);
    const offered = framework.lastOffer;
    const what = reserved("cpus:4;disk:100", "db");
    const data = { ...volume("data"), reservations: what[0]?.reservations };
    expect(world.operate({ type: "RESERVE_RESOURCES", reserve_resources: { ...on(agent), resources: what } })).toMatchObject({
      status: 202,
    });
    expect(framework.offers).not.toContain(offered);
    expect(world.operate({ type: "CREATE_VOLUMES", create_volumes: { ...on(agent), volumes: [data] } }).status).toBe(202);
    expect(totalOf(world)).toContain("[data:data]");
    expect(world.operate({ type: "DESTROY_VOLUMES", destroy_volumes: { ...on(agent), volumes: [data] } }).status).toBe(202);
    expect(world.operate({ type: "UNRESERVE_RESOURCES", unreserve_resources: { ...on(agent), resources: what } }).status).toBe(
      202,
    );
    expect(totalOf(world)).toBe(before);
    expect(lastCheckpointed(agent)).toEqual([]);
  });

  test("move a reservation to another role atomically, without it being offered in between", () => {
    const { world, agent } = start();
    const reserve_resources = { ...on(agent), resources: reserved("cpus:4", "db") };
    expect(world.operate({ type: "RESERVE_RESOURCES", reserve_resources }).status).toBe(202);
    const moved = { ...on(agent), source: reserved("cpus:4", "db"), resources: reserved("cpus:4", "web") };
    expect(world.operate({ type: "RESERVE_RESOURCES", reserve_resources: moved }).status).toBe(202);
    expect(lastCheckpointed(agent)).toEqual(reserved("cpus:4", "web"));
    expect(world.operate({ type: "RESERVE_RESOURCES", reserve_resources: moved })).toMatchObject({ status: 409 });
    const more = { ...on(agent), source: reserved("cpus:1", "web"), resources: reserved("cpus:2", "db") };
    expect(world.operate({ type: "RESERVE_RESOURCES", reserve_resources: more })).toMatchObject({ status: 400 });
  });

  test("resize volumes that no task uses", () => {
    const { world, agent } = start();
    const what = reserved("disk:100", "db");
    const data = (size: number) => ({ ...volume("data", size), reservations: what[0]?.reservations });
    world.operate({ type: "RESERVE_RESOURCES", reserve_resources: { ...on(agent), resources: what } });
    world.operate({ type: "CREATE_VOLUMES", create_volumes: { ...on(agent), volumes: [data(60)] } });
    const addition = { ...must(what[0], "disk"), scalar: { value: 40 } };
    const ask = (volume: Resource) => world.operate({ type: "GROW_VOLUME", grow_volume: { ...on(agent), volume, addition } });
    expect(ask(data(60)).status).toBe(202);
    expect(totalOf(world)).toContain("[data:data]:100");
    expect(ask(data(100))).toMatchObject({ status: 409, body: expect.stringContaining("is not contained in") });
    const shrink_volume = { ...on(agent), volume: data(100), subtract: { value: 70 } };
    expect(world.operate({ type: "SHRINK_VOLUME", shrink_volume }).status).toBe(202);
    expect(totalOf(world)).toContain("[data:data]:30");
    expect(world.operate({ type: "SHRINK_VOLUME", shrink_volume: { volume: data(30), subtract: { value: 1 } } })).toMatchObject({
      status: 400,
      body: expect.stringContaining("Expecting 'agent_id' to be present"),
    });
  });

  test("get 409 for resources in use, without offers being rescinded, and 400 for invalid requests", () => {
    const { world, agent, framework } = start();
    framework.launch(framework.lastOffer, taskOn(framework.lastOffer, "t", "cpus:2;mem:128"));
    const offer = nextOffer(world, framework);
    const ask = (resources: Resources, id = agent.id ?? "") =>
      world.operate({ type: "RESERVE_RESOURCES", reserve_resources: { agent_id: { value: id }, resources } });
    expect(ask(reserved("cpus:3"))).toMatchObject({ status: 409, body: expect.stringContaining("in use by tasks") });
    expect(ask(reserved("cpus:30"))).toMatchObject({ status: 409, body: expect.stringContaining("is not contained in") });
    expect(framework.offers).toContain(offer);
    expect(ask(resources("cpus:1"))).toMatchObject({ status: 400, body: expect.stringContaining("not dynamically reserved") });
    expect(ask(reserved("cpus:1"), "nobody")).toMatchObject({ status: 400, body: "No agent found with specified ID" });
    agent.disconnect();
    expect(ask(reserved("cpus:1"))).toMatchObject({ status: 409 });
  });

  test("cannot destroy a volume that a task uses", () => {
    const { world, agent, framework } = start();
    const offer = framework.lastOffer;
    const task = taskOn(offer, "t", "", { resources: [...resources("cpus:1"), volume("data")] });
    framework.accept(
      [offer],
      [reserve(...reserved("disk:100")), create(volume("data")), { type: "LAUNCH", launch: { task_infos: [task] } }],
    );
    const reply = world.operate({ type: "DESTROY_VOLUMES", destroy_volumes: { ...on(agent), volumes: [volume("data")] } });
    expect(reply).toMatchObject({ status: 400, body: "Invalid DESTROY operation: volume 'data' is in use by a task" });
  });
});

describe("the filter of an ACCEPT", () => {
  const disk = reserved("disk:100");

  test.each([
    ["RESERVE", [], [reserve(...disk)]],
    ["CREATE", [reserve(...disk)], [create(volume("v"))]],
    ["DESTROY", [reserve(...disk), create(volume("v"))], [destroy(volume("v"))]],
    ["UNRESERVE", [reserve(...disk)], [unreserve(...disk)]],
    ["SHRINK_VOLUME", [reserve(...disk), create(volume("v"))], [shrink(volume("v"), 10)]],
  ])("does not hide the result of %s", (_, before, operations) => {
    const { world, framework } = start();
    framework.accept([framework.lastOffer], before);
    const offer = nextOffer(world, framework);
    framework.accept([offer], operations, 3_600);
    world.advance(2_000);
    expect(rejections(world)).toEqual([]);
    expect(framework.lastOffer.id).not.toEqual(offer.id);
  });

  test("does not hide a reservation that was made in an earlier slice", () => {
    const world = new World({ mostPerSlice: 1 });
    world.newAgent("cpus:4;mem:1024;disk:2048").register(plain);
    const framework = world.newScheduler({ info: { principal: ops } }).subscribe();
    world.settle();
    const offer = framework.lastOffer;
    framework.accept([offer], [reserve(...disk), { type: "LAUNCH", launch: { task_infos: [taskOn(offer, "t")] } }], 3_600);
    world.advance(2_000);
    expect(framework.lastOffer.resources?.map((one) => reservationRole(one))).toContain("web");
  });

  test("hides the unused rest when a task has used the new reservation", () => {
    const { world, framework } = start();
    const offer = framework.lastOffer;
    const own = reserved("cpus:1;mem:128");
    const task = taskOn(offer, "t", undefined, { resources: own });
    framework.accept([offer], [reserve(...own), { type: "LAUNCH", launch: { task_infos: [task] } }], 3_600);
    world.advance(60_000);
    expect([rejections(world), framework.statuses, framework.offers]).toEqual([[], [], [offer]]);
  });
});
