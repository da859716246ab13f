import { describe, expect, test } from "vitest";
import { replyOf, textOf } from "./ask.ts";
import { contextOf, requestOf } from "./cluster.ts";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { World } from "./kit/world.ts";

const flags = { agentRemovalIntervalMs: 600_000 };

/** Registers agents that stop answering pings at the same time. */
function silent(world: World, count: number): readonly FakeAgent[] {
  const agents = Array.from({ length: count }, () => world.newAgent().register());
  for (const agent of agents) agent.answersPings = false;
  return agents;
}

describe("--agent_removal_rate_limit=1/10mins", () => {
  test("marks unresponsive agents unreachable one at a time", () => {
    const world = new World(flags);
    silent(world, 3);
    world.advance(90_000);
    expect(world.state.agents.size).toBe(2);
    world.advance(590_000);
    expect(world.state.agents.size).toBe(2);
    world.advance(20_000);
    expect(world.state.agents.size).toBe(1);
    const counts = world.state.counters.byName;
    expect([counts.slave_unreachable_scheduled, counts.slave_unreachable_completed]).toEqual([3, 2]);
  });

  test("cancels the removal of an agent that responds in time", () => {
    const world = new World(flags);
    const [, second] = silent(world, 2);
    world.advance(90_000);
    second!.answersPings = true;
    world.advance(15_000);
    expect(world.state.removals.size).toBe(0);
    world.advance(1_200_000);
    expect([...world.state.agents.keys()]).toEqual([second!.id]);
    expect(world.state.counters.byName.slave_unreachable_canceled).toBe(1);
  });

  test("applies to disconnected agents, and is cancelled when one reregisters", () => {
    const world = new World(flags);
    const agents = Array.from({ length: 3 }, () => world.newAgent().register());
    for (const agent of agents) agent.disconnect();
    world.advance(600_000);
    expect([world.state.agents.size, world.state.removals.size]).toEqual([2, 2]);
    agents[1]!.reregister();
    world.advance(600_000);
    expect([...world.state.agents.keys()]).toEqual([agents[1]!.id]);
  });

  test("applies to agents in the registry that do not reregister with a new master", () => {
    const world = new World(flags);
    const agents = Array.from({ length: 3 }, () => world.newAgent().register());
    world.elect();
    world.advance(600_000);
    expect([world.state.recoveredAgents.size, world.state.unreachableAgents.size]).toEqual([2, 1]);
    agents[1]!.reregister();
    expect(world.state.removals.size).toBe(1);
    world.advance(600_000);
    expect([world.state.agents.size, world.state.unreachableAgents.size]).toEqual([1, 2]);
  });

  test("is reported by /explain for a lost agent whose tasks still count", () => {
    const world = new World(flags);
    silent(world, 2);
    world.newScheduler().subscribe();
    world.advance(90_000);
    const { master, nowMs } = world;
    const context = contextOf(master.state, { nowMs, allocator: master.allocator });
    const { frameworks } = JSON.parse(textOf(replyOf(requestOf("GET /explain?role=web"), context).body));
    expect(frameworks[0].roles[0].agents[0].text).toMatch(/the agent did not respond to 5 pings, but --agent_removal_rate_limit/);
  });
});
