import { failedPartAttributes, type Resource, scalarTotal } from "@mesolite/resources";
import { describe, expect, it } from "vitest";
import { resolveFilesPath } from "../sandboxes/files-path.ts";
import { agentId, commandTask, free, masterPid, scalar, World } from "../../test/world.ts";
import { volumesOnDisk } from "./volumes-on-disk.ts";

const agentInfo = { hostname: "host", port: 5051, resources: [free("cpus", 4), free("mem", 4096), free("disk", 1000)] };

/** Uses the pre-refinement reservation format, as masters do when they send resources to agents. */
function reserved(name: string, value: number, role = "web"): Resource {
  return { ...free(name, value), role, reservation: { principal: "ops" } };
}

function volume(id: string, value = 100, role = "web"): Resource {
  return { ...reserved("disk", value, role), disk: { persistence: { id }, volume: { mode: "RW", container_path: "db" } } };
}

function checkpoint(world: World, ...resources: readonly Resource[]) {
  return world.master({ name: "mesos.internal.CheckpointResourcesMessage", body: { resources } });
}

const up = (): World => new World({ agentInfo }).up();

/** Performs the volume steps that the agent has requested since the last call, and reports them as done. */
function arrange(world: World): readonly string[] {
  const steps = world.of("arrangeVolumes").flatMap((effect) => effect.steps);
  world.effects = world.effects.filter((effect) => effect.kind !== "arrangeVolumes");
  world.feed({ kind: "volumesArranged", done: steps.map(({ id }) => id), problems: [] });
  return steps.map(({ kind, path }) => `${kind} ${path}`);
}

const data = "/var/lib/agent/volumes/roles/web/data";

describe("reservations and volumes of an agent", () => {
  it("are persisted before their directories are created, and sent with every registration", () => {
    const world = up();
    const effects = checkpoint(world, reserved("cpus", 2), volume("data"));
    expect(effects.map(({ kind }) => kind)).toEqual(["persist", "arrangeVolumes"]);
    expect(arrange(world)).toEqual([`make ${data}`]);
    world.crash().up();
    expect(world.sent("ReregisterSlaveMessage")[0]?.checkpointed_resources).toEqual([reserved("cpus", 2), volume("data")]);
    expect(world.of("arrangeVolumes")).toEqual([]);
  });

  it("have their directories created or removed again after a crash", () => {
    const world = up();
    checkpoint(world, volume("data"));
    world.crash().up();
    expect(arrange(world)).toEqual([`make ${data}`]);
    checkpoint(world);
    world.crash().up();
    expect(arrange(world)).toEqual([`remove ${data}`]);
    const [destroyed] = world.of("removePath").map(({ path }) => path);
    expect(destroyed).toMatch(/^\/var\/lib\/agent\/volumes\/destroyed\/.{36}$/);
    world.crash().up();
    expect(world.of("removePath").map(({ path }) => path)).toEqual([destroyed]);
    world.feed({ kind: "pathRemoved", path: destroyed ?? "" });
    world.crash().up();
    expect(world.of("removePath")).toEqual([]);
  });

  it("keep their data when they are resent or resized", () => {
    const world = up();
    checkpoint(world, volume("data", 100));
    arrange(world);
    checkpoint(world, volume("data", 100));
    checkpoint(world, volume("data", 200), volume("more", 10));
    expect(arrange(world)).toEqual(["make /var/lib/agent/volumes/roles/web/more"]);
  });

  it("are kept when the agent gets a new ID, because they belong to the host", () => {
    const world = up();
    checkpoint(world, volume("data"));
    arrange(world);
    world.overrides = { agentInfo, isForgotten: true };
    world.crash().start().recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(1_000);
    expect(world.sent("RegisterSlaveMessage")[0]?.checkpointed_resources).toEqual([volume("data")]);
    expect(world.of("arrangeVolumes")).toEqual([]);
  });

  it("prevent the agent from starting with too few resources for them, unless any reconfiguration is allowed", () => {
    const world = up();
    checkpoint(world, volume("data", 900));
    world.overrides = { agentInfo: { ...agentInfo, resources: [free("cpus", 4), free("disk", 500)] } };
    world.bootId = "boot-2";
    world.crash().start();
    expect(world.of("exit")[0]?.message).toContain("do not cover its reservations and volumes");
    world.overrides = { ...world.overrides, config: { ...world.agent.state.config, reconfigurationPolicy: "any" } };
    expect(world.crash().up().sent("ReregisterSlaveMessage")[0]?.agent.attributes?.[0]?.text?.value).toBe("disk:400");
  });

  it("are not changed by a master with a stale view, and the agent reregisters instead", () => {
    const world = up();
    checkpoint(world, volume("data"));
    arrange(world);
    const body = { resources: [reserved("cpus", 1)], before: { resources: [] } };
    world.master({ name: "mesos.internal.CheckpointResourcesMessage", body });
    expect(arrange(world)).toEqual([]);
    expect(world.agent.state.kept.resources).toHaveLength(1);
    world.register();
    expect(world.sent("ReregisterSlaveMessage").at(-1)?.checkpointed_resources).toEqual([volume("data")]);
    const next = { resources: [volume("data"), reserved("cpus", 1)], before: { resources: [volume("data")] } };
    world.master({ name: "mesos.internal.CheckpointResourcesMessage", body: next });
    expect(world.agent.state.kept.resources).toHaveLength(2);
  });

  it.each([
    ["larger than the disk", volume("data", 5_000)],
    ["whose ID is a path traversal", volume("../../../etc")],
    ["with an invalid role", { ...free("disk", 5), disk: { persistence: { id: "data" } }, role: "/etc" }],
  ])("are not changed by a volume %s", (_, bad) => {
    const world = up();
    checkpoint(world, volume("mine"));
    arrange(world);
    checkpoint(world, bad);
    expect(arrange(world)).toEqual([]);
    expect(world.agent.state.kept.resources[0]?.disk?.persistence?.id).toBe("mine");
  });
});

describe("a task with a persistent volume", () => {
  const held = { ...scalar("disk", 100), reservations: [{ type: "DYNAMIC" as const, role: "web", principal: "ops" }] };
  const task = (id: string) =>
    commandTask("t", { agent_id: { value: agentId }, resources: [scalar("cpus", 1), { ...held, disk: volume(id).disk }] });

  it("has the volume in its container spec", () => {
    const world = up();
    checkpoint(world, volume("data"));
    world.run(task("data"));
    expect(world.box("t").spec.volumes).toMatchObject([{ hostPath: data, containerPath: "db", isPersistent: true }]);
  });

  it.each([
    ["a command", undefined, false],
    ["a Docker container", { type: "DOCKER", docker: { image: "db" } } as const, true],
  ])("in %s: a restarted agent knows whether other users than the owner may be using it", (_name, container, hasOtherUsers) => {
    const config = { ...up().agent.state.config, containerizers: ["docker", "mesos"] as const };
    const world = new World({ agentInfo, config }).up();
    checkpoint(world, volume("data"), volume("idle"));
    world.run({ ...task("data"), container });
    world.containerStarted("t");
    world.crash().up();
    expect(volumesOnDisk(world.agent.state)).toEqual([
      { path: data, hasOtherUsers },
      { path: data.replace(/data$/, "idle"), hasOtherUsers: false },
    ]);
  });

  it("lists the volume among the files of its sandbox", () => {
    const world = up();
    checkpoint(world, volume("data"));
    world.run(task("data"));
    const sandbox = "/frameworks/f-1/executors/t/runs/latest";
    const files = (path: string) => resolveFilesPath(world.agent.state, sandbox + path);
    const root = world.box("t").spec.sandboxDir;
    expect(files("")).toEqual({ kind: "sandbox", root, relative: "", volumes: [data] });
    expect(files("/db")).toEqual({ kind: "sandbox", root: data, relative: "" });
    expect(files("/db/base/1")).toEqual({ kind: "sandbox", root: data, relative: "base/1" });
    expect(files("/dbx")).toMatchObject({ root });
    expect(files("/db/../..")).toBeUndefined();
    checkpoint(world); // A master that has forgotten the task destroys the volume.
    expect(files("/db")).toEqual({ kind: "sandbox", root, relative: "db" });
  });

  it("is dropped if the volume does not exist, and the agent reregisters", () => {
    const world = up();
    checkpoint(world, volume("data"));
    world.run(task("other"));
    expect(world.boxes.size).toBe(0);
    expect(world.agent.state.phase).toBe("registering");
    world.register();
    expect(world.last("t")).toMatchObject({ state: "TASK_DROPPED", reason: "REASON_RESOURCES_UNKNOWN" });
  });
});

it("drops a task whose unreserved port is still reserved on the agent, because the master would offer that port twice", () => {
  const ports = (begin: number, end = begin): Resource => ({
    name: "ports",
    type: "RANGES",
    ranges: { range: [{ begin, end }] },
  });
  const world = new World({ agentInfo: { ...agentInfo, resources: [...agentInfo.resources, ports(1, 9)] } }).up();
  checkpoint(world, { ...ports(5), role: "web", reservation: { principal: "ops" } });
  for (const port of [4, 5])
    world.run(
      commandTask(`t${port}`, { resources: [scalar("cpus", 1), { ...scalar("cpus", 1), scalar: undefined, ...ports(port) }] }),
    );
  expect(world.boxes.size).toBe(1);
  world.register();
  expect(world.last("t5")).toMatchObject({ state: "TASK_DROPPED", reason: "REASON_RESOURCES_UNKNOWN" });
});

describe("a failed part, under the reconfiguration policy equal", () => {
  const reported = (world: World) => world.sent("ReregisterSlaveMessage").at(-1)?.agent;
  const failed = { ...agentInfo, attributes: [failedPartAttributes.gpus] };

  it.each([false, true])("GPUs leave and return with the agent's ID and their reservation (reboot: %s)", (reboots) => {
    const working = { ...agentInfo, resources: [...agentInfo.resources, free("gpus", 4)] };
    const world = new World({ agentInfo: working }).up();
    checkpoint(world, reserved("gpus", 1));
    for (const [info, count] of [
      [failed, 1],
      [working, 4],
    ] as const) {
      world.overrides = { agentInfo: info };
      if (reboots) world.bootId += "+";
      expect(world.crash().up().of("exit")).toEqual([]);
      expect([reported(world)?.id?.value, scalarTotal(reported(world)?.resources ?? [], "gpus")]).toEqual([agentId, count]);
      expect(world.agent.state.kept.resources).toHaveLength(1);
    }
  });

  it("does not excuse another change", () => {
    const world = up();
    world.overrides = { agentInfo: { ...failed, resources: [free("cpus", 1)] } };
    expect(world.crash().start().of("exit")[0]?.message).toContain("does not allow this change");
  });

  it("the master learns that Docker has returned during a registration", () => {
    const world = up().crash().start();
    world.feed({ kind: "dockerChanged", isFailing: true });
    world.recover();
    world.feed({ kind: "masterDetected", pid: masterPid });
    world.advance(1_000);
    expect(reported(world)?.attributes).toEqual([failedPartAttributes.docker]);
    world.feed({ kind: "dockerChanged", isFailing: false });
    world.master({ name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: agentId } } });
    world.advance(1_000);
    expect(reported(world)?.attributes ?? []).toEqual([]);
  });
});
