// Runs the master's core in virtual time, with the flags of a cluster from `mesolite init`.
import { expect, test } from "vitest";
import type { MasterFlags } from "../../packages/master/src/index.ts";
import type { FakeAgent } from "../../packages/master/test/kit/fake-agent.ts";
import { World } from "../../packages/master/test/kit/world.ts";
import { initFlags } from "./init-flags.ts";

async function cluster(size: number, flags: Partial<MasterFlags> = {}) {
  const world = new World({ ...(await initFlags()).core, probesAgents: false, ...flags });
  return { world, agents: Array.from({ length: size }, () => world.newAgent().register()) };
}

function reregister(world: World, agents: readonly FakeAgent[], intervalMs: number): void {
  for (const agent of agents) {
    world.advance(intervalMs);
    agent.reregister();
  }
}

/** Lets most of 100 agents return early, so that --agent_removal_pause_threshold does not protect the others. It takes 60 s. */
function failOverSlowly(world: World, agents: readonly FakeAgent[], meanwhile = (): void => {}): void {
  world.elect();
  reregister(world, agents.slice(0, 70), 0);
  meanwhile();
  reregister(world, agents.slice(70), 2_000);
}

const removals = (world: World): number => world.state.counters.byName.slave_removals;

test("no agent is marked unreachable while agents keep reregistering", async () => {
  const { world, agents } = await cluster(100);
  failOverSlowly(world, agents);
  expect(removals(world)).toBe(0);
});

test("agents that miss pings or lose their connection during the failover have time to recover", async () => {
  const { world, agents } = await cluster(100);
  const [silent, disconnected, dead] = agents as [FakeAgent, FakeAgent, FakeAgent];
  failOverSlowly(world, agents, () => {
    for (const agent of [silent, disconnected, dead]) agent.answersPings = false;
    disconnected.disconnect();
  });
  world.advance(10_000);
  expect(removals(world)).toBe(0);
  silent.answersPings = disconnected.answersPings = true;
  disconnected.reregister();
  world.advance(55_000);
  expect([removals(world), [...world.state.unreachableAgents.keys()]]).toEqual([1, [dead.id]]);
});

test("offers stay paused for quotas while agents keep reregistering, and resume when they stop", async () => {
  const { world, agents } = await cluster(100);
  world.operate({ type: "UPDATE_QUOTA", update_quota: { quota_configs: [{ role: "a", limits: { cpus: { value: 1 } } }] } });
  world.elect();
  reregister(world, agents.slice(0, 50), 1_000);
  expect(world.master.allocator.isPaused).toBe(true);
  world.advance(51_000);
  expect(world.master.allocator.isPaused).toBe(false);
});

test("a framework without a failover timeout can resubscribe until the failover is over", async () => {
  const { world, agents } = await cluster(100);
  const frameworks = [{ id: { value: "f" }, name: "f", user: "root" }];
  failOverSlowly(world, agents, () => agents[0]!.reregister({ frameworks }));
  expect(world.state.frameworks.has("f")).toBe(true);
  world.advance(61_000);
  expect(world.state.frameworks.has("f")).toBe(false);
});

test.each([
  { size: 3, intervalMs: 1_000, atMs: 20_000 },
  { size: 3, intervalMs: 9_500, atMs: 23_000 },
  { size: 101, intervalMs: 50, atMs: 20_000 },
  { size: 101, intervalMs: 300, atMs: 60_000 },
  { size: 101, intervalMs: 1_000, atMs: 121_000 },
])("if $size agents return every $intervalMs ms, a dead one is removed after $atMs ms", async ({ size, intervalMs, atMs }) => {
  const { world, agents } = await cluster(size);
  world.elect();
  reregister(world, agents.slice(1), intervalMs);
  world.advance(atMs - (size - 1) * intervalMs - 1);
  expect(removals(world)).toBe(0);
  world.advance(1);
  expect(removals(world)).toBe(1);
});

test("an agent that reregisters repeatedly does not delay the removal of a dead one", async () => {
  const { world, agents } = await cluster(100);
  world.elect();
  reregister(world, agents.slice(1), 0);
  reregister(world, Array<FakeAgent>(20).fill(agents[1]!), 1_000);
  expect(removals(world)).toBe(1);
});

test("a timeout that --adaptive_timeouts does not list is fixed", async () => {
  const { world, agents } = await cluster(100, { adaptiveTimeouts: ["agent_ping_timeout"] });
  failOverSlowly(world, agents.slice(0, 80));
  expect(removals(world)).toBe(1);
});
