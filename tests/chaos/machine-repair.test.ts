// Runs the real cores in virtual time. A machine with a database returns with another hostname, less memory or a damaged checkpoint.
import { describe, expect, test } from "vitest";
import { agentInfoKey, type AgentStarted, identityKeys } from "../../packages/agent/src/index.ts";
import { must } from "../../packages/base/src/index.ts";
import { defaultMasterFlags } from "../../packages/master/src/index.ts";
import { scalarTotal } from "../../packages/resources/src/index.ts";
import { checkReservations } from "../../packages/sim/src/invariants/kept-volumes.ts";
import { VirtualCluster } from "./virtual-cluster.ts";

const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] };

function start(seed: number, failsOver: boolean) {
  const world = new VirtualCluster(seed, defaultMasterFlags, {});
  const writers = () => world.agents.flatMap(({ host }) => host.alive());
  const run = (seconds: number): void => {
    for (let i = 0; i < seconds * 4; i++) {
      world.run(250);
      if (writers().length > 1) throw new Error("the database runs twice");
      const state = world.leadingMaster?.master?.state;
      if (state) checkReservations(state);
    }
  };
  const deploy = (mem: number): void => {
    world.leadingMarathon?.request(
      { method: "PUT", path: "/v2/apps/db", body: { cmd: "run", cpus: 1, mem, container } },
      () => {},
    );
    run(30);
  };
  run(20);
  deploy(2048);
  const node = must(
    world.agents.find(({ host }) => host.alive().length > 0),
    "the database's agent",
  );
  const first = must(writers()[0], "the database");
  const agentId = node.agent?.state.info.id?.value ?? "";
  const volumeDirectories = first.volumes.map(({ hostPath = "" }) => hostPath.split("/roles/")[1] ?? "");
  const restart = (
    how: "crash" | "reboot",
    change: (started: AgentStarted) => Partial<AgentStarted>,
    keptKeys?: readonly string[],
  ): void => {
    node[how]();
    const { disk } = node.process;
    if (keptKeys)
      disk.commit([...disk.read().keys()].filter((key) => !keptKeys.includes(key)).map((key) => ({ key, value: undefined })));
    if (failsOver) world.leadingMaster?.crash();
    node.reconfigure = (started) => ({
      ...started,
      config: { ...started.config, reconfigurationPolicy: "any" },
      volumeDirectories,
      ...change(started),
    });
    node.start();
    run(120);
  };
  const info = () => world.leadingMaster?.master?.state.agents.get(agentId)?.info;
  const expectRelaunched = (): void => {
    expect(node.host.alive().map(({ volumes, taskId }) => [volumes, taskId === first.taskId])).toEqual([[first.volumes, false]]);
    expect(node.agent?.state.info.id?.value).toBe(agentId);
  };
  return { marathon: () => world.leadingMarathon?.marathon?.state, writers, deploy, restart, info, expectRelaunched };
}

const withMemory =
  (value: number) =>
  ({ agentInfo }: AgentStarted) => ({
    agentInfo: {
      ...agentInfo,
      resources: agentInfo.resources?.map((one) => (one.name === "mem" ? { ...one, scalar: { value } } : one)),
    },
  });

describe.each([
  [1, false],
  [2, true],
])("seed %i, master failover: %s", (seed, failsOver) => {
  test("the database restarts on its volume with the new hostname", () => {
    const c = start(seed, failsOver);
    c.restart("crash", ({ agentInfo }) => ({ agentInfo: { ...agentInfo, hostname: "moved" } }));
    c.expectRelaunched();
    expect(c.writers()[0]?.environment["HOST"]).toBe("moved");
  });

  test.each([
    ["its tasks", identityKeys],
    ["its tasks and reservations", [agentInfoKey]],
  ])("the database restarts on its volume after the agent has lost %s", (_name, keptKeys) => {
    const c = start(seed, failsOver);
    c.restart("crash", () => ({}), keptKeys);
    c.expectRelaunched();
    expect(c.info()?.attributes ?? []).toEqual([]);
  });

  test("a volume whose directory is lost too is not replaced by an empty one", () => {
    const c = start(seed, failsOver);
    c.restart("reboot", () => ({ volumeDirectories: ["*/other"] }), [agentInfoKey]);
    expect(c.writers()).toEqual([]);
  });

  test("the database runs with slightly less memory than it reserved", () => {
    const c = start(seed, failsOver);
    c.restart("reboot", withMemory(2040));
    c.expectRelaunched();
    expect(c.info()?.attributes).toMatchObject([{ name: "mesolite_overcommitted", text: { value: "mem:8" } }]);
  });

  test("with half the memory, the database waits until it is made smaller, and the rest is no longer advertised", () => {
    const c = start(seed, failsOver);
    c.restart("reboot", withMemory(1024));
    expect(c.writers()).toEqual([]);
    expect(c.marathon()?.failures.get("/db")?.message).toContain(
      "needs 2048 MiB of memory, but the machine now has only 1024 MiB",
    );
    c.deploy(512);
    c.expectRelaunched();
    expect([scalarTotal(c.info()?.resources ?? [], "mem"), c.info()?.attributes ?? []]).toEqual([1024, []]);
  });
});
