import type { ContainerNetwork } from "@mesolite/base";
import type { NetworkInfo, TaskInfo } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { commandTask, scalar, World } from "../../test/world.ts";
import { hasExecutorAt } from "../index.ts";

const labelled = (value: string) => ({ labels: [{ key: "mesolite.network", value }] });
const joined = ["a", "b"].map((name) => ({ name, id: `/data/${name}`, labels: [] }));
const network: ContainerNetwork = { ipAddresses: ["10.89.1.5"], labels: [], joined };
const at = (ip_address: string): NetworkInfo => ({ ip_addresses: [{ protocol: "IPv4", ip_address }] });
const reported = joined.map(({ name, id }) => ({ ...at("10.89.1.5"), name, labels: labelled(id) }));

function launch(network_infos: readonly NetworkInfo[] = [{ name: "a" }, { name: "b" }], role = "data") {
  const world = new World().up();
  const container = { type: "MESOS", mesos: { image: { type: "DOCKER", docker: { name: "i" } } }, network_infos } as const;
  const ports = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 31_000, end: 31_000 }] } } as const;
  const resources = [scalar("cpus", 1), ports].map((one) => ({ ...one, allocation_info: { role } }));
  world.run(commandTask("t", { container, resources }));
  return { world, ...world.box("t").spec };
}

describe("a task on the cluster network", () => {
  it.each([
    [{ name: "a" }, "data", "/data/a"],
    [{ name: "a" }, "*", "/a"],
    [{ name: "a", labels: labelled("/data/shop/a") }, "data", "/data/shop/a"],
    [{ name: "/shop/a", labels: labelled("/other") }, "data", "/shop/a"],
    [{ name: "../a" }, "data", undefined],
  ])("resolves %j in the role %s to %s", (info, role, id) => {
    expect(launch([info], role).docker?.networks).toEqual([{ name: info.name, id, labels: [] }]);
  });

  it("has the port mappings of all its networks", () => {
    const { docker } = launch([{ name: "a" }, { name: "b", port_mappings: [{ host_port: 31_000, container_port: 80 }] }]);
    expect(docker?.portMappings).toEqual([{ hostPort: 31_000, containerPort: 80, protocol: "tcp" }]);
  });

  it("reports its address before it starts, and in every later status, also after a restart", () => {
    const { world, containerId } = launch();
    world.feed({ kind: "containerAddressed", containerId, network });
    expect(world.last("t")).toMatchObject({ state: "TASK_STARTING", container_status: { network_infos: reported } });
    world.box("t").phase = "running";
    world.crash().up();
    expect(world.sent("ReregisterSlaveMessage")[0]?.tasks?.[0]?.statuses?.at(-1)?.container_status?.network_infos).toEqual(
      reported,
    );
    world.containerExited("t", { kind: "exited", code: 0 });
    world.ackAll("t");
    expect(world.states("t")).toEqual(["TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED"]);
    for (const { status } of world.updates("t")) expect(status.container_status?.network_infos).toEqual(reported);
  });

  it("gets its address from recovery if the agent crashed before storing it", () => {
    const { world, containerId } = launch();
    world.crash().start();
    world.feed({ kind: "containersRecovered", containers: [{ containerId, state: { kind: "running", network } }] });
    expect(world.register().last("t").container_status?.network_infos).toEqual(reported);
  });

  it("fails if the launch fails after the address was reported", () => {
    const { world, containerId } = launch();
    world.feed({ kind: "containerAddressed", containerId, network });
    world.feed({ kind: "containerLaunchFailed", containerId, message: "no such program" });
    world.ackAll("t");
    expect(world.states("t")).toEqual(["TASK_STARTING", "TASK_FAILED"]);
  });
});

describe("the address in a custom executor's status", () => {
  function report(info: NetworkInfo, own?: ContainerNetwork) {
    const world = new World().up();
    const ids = { frameworkId: "f-1", executorId: "e" };
    const executor: TaskInfo["executor"] = { executor_id: { value: "e" }, command: { value: "run" } };
    world.feed({ kind: "clusterRangeChanged", range: "10.89.0.0/16" });
    world.run(commandTask("t", { command: undefined, executor }));
    if (own) world.feed({ kind: "containerAddressed", containerId: world.box("e").spec.containerId, network: own });
    const connection = { kind: "stream", streamId: "s" } as const;
    world.feed({ kind: "executorSubscribed", ...ids, connection, unacknowledgedTasks: [], unacknowledgedUpdates: [] });
    const status = { task_id: { value: "t" }, state: "TASK_RUNNING", uuid: new Uint8Array(16).fill(1) } as const;
    world.feed({ kind: "executorUpdated", ...ids, status: { ...status, container_status: { network_infos: [info] } } });
    return { infos: world.last("t").container_status?.network_infos, isExecutor: hasExecutorAt(world.agent.state, "10.89.1.5") };
  }

  it.each([at("10.89.1.5"), at("::ffff:10.89.1.5"), at("10.89.261"), { ...at("192.0.2.1"), labels: labelled("/shop/a") }])(
    "is replaced with the agent's if it is %j",
    (info) => expect(report(info)).toEqual({ infos: [at("10.0.0.2")], isExecutor: false }),
  );

  it.each([at("192.0.2.1"), at("2001:db8::1")])("is kept if it is %j", (info) => expect(report(info).infos).toEqual([info]));

  it("is always the assigned one on the cluster network", () => {
    expect(report(at("192.0.2.1"), network)).toEqual({ infos: reported, isExecutor: true });
  });
});
