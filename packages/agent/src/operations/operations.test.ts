import type { Resource } from "@mesolite/resources";
import type { internal, Offer_Operation } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { contextOf, replyOf, requestOf, textOf } from "../../test/api-request.ts";
import { agentId, free, masterPid, World } from "../../test/world.ts";
import { uuidBytes } from "../updates/task-status.ts";

const agentInfo = { hostname: "host", port: 5051, resources: [free("cpus", 4), free("mem", 4096), free("disk", 1000)] };
const up = (): World => new World({ agentInfo }).up();

function reserved(name: string, value: number): Resource {
  // As a framework sends it, with the allocation info of the offer.
  return { ...free(name, value), reservations: [{ type: "DYNAMIC", role: "web" }], allocation_info: { role: "web" } };
}

function volume(id: string, value = 100): Resource {
  return { ...reserved("disk", value), disk: { persistence: { id }, volume: { mode: "RW", container_path: "db" } } };
}

const reserve = (...resources: Resource[]): Offer_Operation => ({ type: "RESERVE", reserve: { resources }, id: { value: "r" } });
const create = (...volumes: Resource[]): Offer_Operation => ({ type: "CREATE", create: { volumes }, id: { value: "c" } });

const uuidOf = (number: number) => ({ value: new Uint8Array(16).fill(number) });

function apply(world: World, number: number, operation_info: Offer_Operation, version = world.agent.state.resourceVersion) {
  return world.master({
    name: "mesos.internal.ApplyOperationMessage",
    body: {
      framework_id: { value: "f-1" },
      operation_info,
      operation_uuid: uuidOf(number),
      resource_version_uuid: { uuid: { value: uuidBytes(version) } },
    },
  });
}

const statuses = (world: World): readonly internal.UpdateOperationStatusMessage[] => world.sent("UpdateOperationStatusMessage");

function acknowledge(world: World, number: number, status = statuses(world).at(-1)?.status): void {
  const body = { operation_uuid: uuidOf(number), status_uuid: status?.uuid ?? uuidOf(0) };
  world.master({ name: "mesos.internal.AcknowledgeOperationStatusMessage", body });
}

const kept = ({ agent }: World): readonly string[] =>
  agent.state.kept.resources.map(({ name, disk, scalar }) => `${disk?.persistence?.id ?? name}:${scalar?.value}`);

describe("an operation from the master", () => {
  it("is persisted, applied and reported, in that order", () => {
    const world = up();
    apply(world, 1, reserve(reserved("disk", 100)));
    const effects = apply(world, 2, create(volume("data")));
    expect(effects.map(({ kind }) => kind).filter((kind) => kind !== "log")).toEqual([
      "persist",
      "arrangeVolumes",
      "send",
      "setTimer",
    ]);
    expect(kept(world)).toEqual(["data:100"]);
    expect(world.agent.state.kept.resources[0]?.allocation_info).toBeUndefined();
    expect(statuses(world)[1]).toMatchObject({
      framework_id: { value: "f-1" },
      agent_id: { value: agentId },
      status: { operation_id: { value: "c" }, state: "OPERATION_FINISHED", agent_id: { value: agentId } },
      operation_uuid: uuidOf(2),
    });
  });

  it("is reported until it is acknowledged, even across a restart", () => {
    const world = up();
    apply(world, 1, reserve(reserved("cpus", 1)));
    world.advance(10_000);
    world.advance(20_000);
    expect(statuses(world)).toHaveLength(3);
    const [first] = statuses(world);
    world.crash().up();
    expect(world.sent("ReregisterSlaveMessage")[0]?.operations?.operations).toHaveLength(1);
    expect(world.sent("UpdateSlaveMessage")[0]?.operations?.operations).toHaveLength(1);
    expect(statuses(world)).toEqual([first]);
    acknowledge(world, 1, { state: "OPERATION_FINISHED", uuid: uuidOf(7) });
    expect(world.agent.state.operations.size).toBe(1);
    acknowledge(world, 1);
    world.advance(3_600_000);
    expect(statuses(world)).toHaveLength(1);
    world.crash().up();
    expect([statuses(world), kept(world)]).toEqual([[], ["cpus:1"]]);
  });

  it("is applied once, however often it is sent", () => {
    const world = up();
    apply(world, 1, reserve(reserved("cpus", 1)));
    apply(world, 1, reserve(reserved("cpus", 1)));
    acknowledge(world, 1);
    apply(world, 1, reserve(reserved("cpus", 1)));
    expect([statuses(world).length, kept(world)]).toEqual([1, ["cpus:1"]]);
  });

  it("is dropped when 2,000 other operations are unacknowledged", () => {
    const world = up();
    const sendOperation = (i: number): void => {
      const operation_uuid = { value: Uint8Array.from({ length: 16 }, (_, at) => (at < 2 ? (i >> (8 * at)) & 255 : 0)) };
      const version = { uuid: { value: uuidBytes(world.agent.state.resourceVersion) } };
      const body = { operation_info: reserve(reserved("cpus", 0.001)), operation_uuid, resource_version_uuid: version };
      world.master({ name: "mesos.internal.ApplyOperationMessage", body });
    };
    for (let i = 0; i < 2_000; i++) sendOperation(i);
    expect([world.agent.state.operations.size, kept(world)]).toEqual([2_000, ["cpus:2"]]);
    sendOperation(2_000);
    expect([world.agent.state.operations.size, kept(world)]).toEqual([2_000, ["cpus:2"]]);
    expect(statuses(world).at(-1)?.status).toMatchObject({ state: "OPERATION_DROPPED" });
    expect(statuses(world).at(-1)?.status.uuid).toBeUndefined();
  });

  it("is ignored if it has a stale resource version", () => {
    const world = up();
    const outdated = world.agent.state.resourceVersion;
    world.register();
    apply(world, 1, reserve(reserved("cpus", 1)), outdated);
    expect([statuses(world), kept(world)]).toEqual([[], []]);
    world.master({
      name: "mesos.internal.ReconcileOperationsMessage",
      body: { operations: [{ operation_uuid: uuidOf(1) }] },
    });
    expect(statuses(world)).toMatchObject([{ status: { state: "OPERATION_DROPPED" }, operation_uuid: uuidOf(1) }]);
    expect(world.agent.state.phase).toBe("registering");
  });

  it.each<[string, Offer_Operation, string, string]>([
    ["exceeds the agent's resources", reserve(reserved("cpus", 40)), "OPERATION_DROPPED", "is not contained in"],
    ["creates a volume whose ID is a path traversal", create(volume("../v", 50)), "OPERATION_ERROR", "not a valid volume ID"],
    [
      "is not a supported resource conversion",
      { type: "CREATE_DISK" },
      "OPERATION_ERROR",
      "is not a reservation or volume operation",
    ],
  ])("changes nothing when it %s, and the agent reports the reason and reregisters", (_, operation, state, message) => {
    const world = up();
    apply(world, 1, reserve(reserved("disk", 50)));
    apply(world, 2, operation);
    expect(world.agent.state.phase).toBe("registering");
    world.register();
    expect(statuses(world).at(-1)).toMatchObject({ status: { state, message: expect.stringContaining(message) } });
    expect(kept(world)).toEqual(["disk:50"]);
  });

  it("resizes a volume in place and keeps its data", () => {
    const world = up();
    apply(world, 1, reserve(reserved("disk", 200)));
    apply(world, 2, create(volume("data")));
    const grow_volume = { volume: volume("data"), addition: reserved("disk", 60) };
    apply(world, 3, { type: "GROW_VOLUME", grow_volume });
    expect(kept(world).toSorted()).toEqual(["data:160", "disk:40"]);
    apply(world, 4, { type: "SHRINK_VOLUME", shrink_volume: { volume: volume("data", 160), subtract: { value: 150 } } });
    expect(kept(world).toSorted()).toEqual(["data:10", "disk:190"]);
    expect(world.of("arrangeVolumes")).toHaveLength(1);
  });
});

it("GET_OPERATIONS lists unacknowledged operations", () => {
  const world = up();
  const request = requestOf("POST /api/v1", { "Content-Type": "application/json" }, '{"type":"GET_OPERATIONS"}');
  const read = () => JSON.parse(textOf(replyOf(request, contextOf(world)).body)) as unknown;
  expect(read()).toEqual({ type: "GET_OPERATIONS", get_operations: {} });
  apply(world, 1, reserve(reserved("cpus", 1)));
  const operation = { info: { type: "RESERVE", id: { value: "r" } }, latest_status: { state: "OPERATION_FINISHED" } };
  expect(read()).toMatchObject({ get_operations: { operations: [operation] } });
});

it("an agent that is shut down deletes its operations, because it restarts with a new ID", () => {
  const world = up();
  apply(world, 1, reserve(reserved("cpus", 1)));
  world.master({ name: "mesos.internal.ShutdownMessage", body: {} });
  expect([...world.store.keys()].filter((key) => key.startsWith("operations/"))).toEqual([]);
});

it("reconciliation of a resource provider's operation returns OPERATION_UNKNOWN", () => {
  const world = up();
  const operation_id = { value: "x" };
  const body = { framework_id: { value: "f-1" }, operations: [{ operation_id, resource_provider_id: { value: "p" } }] };
  world.master({ name: "mesos.internal.ReconcileOperationsMessage", body }, masterPid);
  expect(statuses(world)).toMatchObject([
    { framework_id: { value: "f-1" }, status: { operation_id, state: "OPERATION_UNKNOWN" } },
  ]);
  expect(world.agent.state.phase).toBe("running");
});
