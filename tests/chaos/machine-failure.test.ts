// Runs the real cores in virtual time, with the flags of a cluster from `mesolite init`.
import { describe, expect, test } from "vitest";
import { appIdOfTask } from "../../packages/marathon/src/index.ts";
import type { AgentNode } from "../../packages/sim/src/index.ts";
import { initFlags } from "./init-flags.ts";
import { VirtualCluster } from "./virtual-cluster.ts";

/** More than ZooKeeper's `syncLimit` of 3 s, its election, and the tick by which it rounds up a session's expiry. */
const zookeeperOutageMs = 9_000;
/** The part of the minute that is left for a task to start. */
const taskStartMs = 10_000;
const instances = 3;

/** Starts three machines and an app. A quota makes a new master pause its offers until most agents are back. */
async function cluster(seed: number): Promise<VirtualCluster> {
  const { core, marathonConfig } = await initFlags();
  const world = new VirtualCluster(seed, core, marathonConfig);
  world.run(20_000);
  const statuses: unknown[] = [];
  const update_quota = { quota_configs: [{ role: "batch", limits: { cpus: { value: 1 } } }] };
  world.leadingMaster?.request({ type: "UPDATE_QUOTA", update_quota }, (status) => statuses.push(status));
  const body = { id: "/web", cmd: "run", cpus: 0.5, mem: 64, instances };
  world.leadingMarathon?.request({ method: "POST", path: "/v2/apps", body }, (status) => statuses.push(status));
  world.run(20_000 + 1_700 * seed); // The offset varies the time since the last ping.
  expect([new Set(statuses), tasksOn(world.agents).length]).toEqual([new Set([200, 201]), instances]);
  return world;
}

function tasksOn(agents: readonly AgentNode[]): string[] {
  const ids = agents.flatMap(({ host }) => host.tasks().map(({ taskId }) => taskId));
  return ids.filter((id) => appIdOfTask(id) === "/web");
}

/** Returns the agents, starting with the one that has the most instances. */
function busiestFirst({ agents }: VirtualCluster): AgentNode[] {
  return agents.toSorted((a, b) => tasksOn([b]).length - tasksOn([a]).length);
}

function setPartition({ network, masters }: VirtualCluster, agents: readonly AgentNode[], isCut: boolean): void {
  for (const { address: agent } of agents)
    for (const { address: master } of masters)
      for (const [from, to] of [[agent, master] as const, [master, agent] as const]) {
        if (isCut) network.cut(from, to);
        else network.heal(from, to, "breaks");
      }
}

type Leader = "master" | "Marathon" | "ZooKeeper";

/** Stops leaders without closing their connections, as a power failure does. */
function stopLeaders(world: VirtualCluster, leaders: readonly Leader[]): void {
  const { leadingMaster: master, leadingMarathon: marathon, ensemble, network } = world;
  if (leaders.includes("Marathon")) marathon?.contender?.stop();
  if (master && leaders.includes("master")) {
    master.contender?.stop();
    for (const { address } of world.agents) {
      network.cut(address, master.address);
      network.cut(master.address, address);
    }
  }
  if (!leaders.includes("ZooKeeper")) return;
  ensemble.stop();
  world.queue.after(zookeeperOutageMs, () => ensemble.start());
}

function killAgent(world: VirtualCluster): readonly AgentNode[] {
  const [dead, ...others] = busiestFirst(world) as [AgentNode, ...AgentNode[]];
  setPartition(world, [dead], true);
  dead.reboot();
  return others;
}

function msUntil(world: VirtualCluster, isDone: () => boolean): number {
  let ms = 0;
  for (; ms < 120_000 && !isDone(); ms += 250) world.run(250);
  return ms;
}

const leadersOfMachine: readonly (readonly Leader[])[] = [
  [],
  ["master"],
  ["Marathon", "ZooKeeper"],
  ["master", "Marathon", "ZooKeeper"],
];

describe.each(leadersOfMachine.map((leaders) => ({ leaders })))("a machine that has the leaders $leaders dies", ({ leaders }) => {
  test.each([1, 2, 3])("its instances run elsewhere within a minute, and the others keep running (seed %i)", async (seed) => {
    const world = await cluster(seed);
    stopLeaders(world, leaders);
    const survivors = killAgent(world);
    const before = tasksOn(survivors);
    const ms = msUntil(world, () => tasksOn(survivors).length === instances);
    expect(ms).toBeLessThan(60_000 - taskStartMs);
    world.run(60_000);
    expect(tasksOn(survivors)).toEqual(expect.arrayContaining(before));
    expect(tasksOn(survivors)).toHaveLength(instances);
  });
});

test("an instance is replaced promptly if Marathon connects only after its agent was marked unreachable", async () => {
  const world = await cluster(1);
  const survivors = killAgent(world);
  world.leadingMaster?.streams.silenceOne(40_000, "breaks");
  expect(msUntil(world, () => tasksOn(survivors).length === instances)).toBeLessThan(60_000 - taskStartMs);
});

test.each([false, true])("a partition of two of three agents replaces nothing (master failover: %s)", async (failsOver) => {
  const world = await cluster(2);
  const before = tasksOn(world.agents);
  const hidden = busiestFirst(world).slice(0, 2);
  if (failsOver) stopLeaders(world, ["master"]);
  setPartition(world, hidden, true);
  world.run(300_000);
  expect(world.leadingMaster?.master?.state.removalPause).toEqual({ missing: 2, total: 3 });
  setPartition(world, hidden, false);
  world.run(150_000);
  const { agents, removalPause } = world.leadingMaster?.master?.state ?? {};
  expect([tasksOn(world.agents), agents?.size, removalPause]).toEqual([before, 3, undefined]);
});
