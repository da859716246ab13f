import { describe, expect, test, vi } from "vitest";
import { resources } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

describe("agent removal and updates", () => {
  test("UnregisterSlaveMessage removes an agent completely, and is ignored from another pid", () => {
    const world = new World();
    const agent = world.newAgent().register();
    const other = world.newAgent();
    other.id = "m0-S0";
    other.unregister();
    expect(world.state.agents.size).toBe(1);
    agent.unregister();
    expect(world.state.agents.size).toBe(0);
    expect([...world.store.keys()]).toEqual(["registry/migration", "registry/master"]);
  });

  // Releasing the resources of thousands of tasks one by one takes about 200 ms.
  test("a removed agent's holdings are dropped in bulk", () => {
    const world = new World();
    const agent = world.newAgent().register();
    const framework = world.newScheduler().subscribe();
    for (const id of ["t1", "t2", "t3"]) {
      framework.launchOne(id);
      world.advance(6_000);
    }
    const { allocator } = world.master;
    const wasKnown: boolean[] = [];
    vi.spyOn(allocator, "recover").mockImplementation(
      ({ agentId }) => void wasKnown.push(allocator.freeOn(agentId) !== undefined),
    );
    agent.unregister();
    expect(framework.eventTypes.slice(-5)).toEqual(["RESCIND", "UPDATE", "UPDATE", "UPDATE", "FAILURE"]);
    expect(wasKnown).not.toContain(true); // The agent was removed from the allocator first.
  });

  test("removing an agent does not unlink another agent that took over its address", () => {
    const world = new World();
    const [first, second] = [world.newAgent().register(), world.newAgent().register()];
    world.elect();
    first.reregister();
    first.disconnect();
    const effects = world.collectEffects();
    // The second agent's work directory, and with it its ID, has moved to the first agent's machine.
    world.step({
      kind: "messageReceived",
      from: first.pid,
      message: {
        name: "mesos.internal.ReregisterSlaveMessage",
        body: { agent: { ...second.info, id: { value: second.id ?? "" } }, version: "1.12.0" },
      },
    });
    world.advance(601_000);
    expect([...world.state.agents.keys()]).toEqual([second.id]);
    expect(effects).not.toContainEqual({ kind: "unlink", to: first.pid });
  });

  test("oversubscribed resources are added and removed together with their offers", () => {
    const world = new World();
    const agent = world.newAgent("cpus:1;mem:128").register();
    const framework = world
      .newScheduler({ capabilities: ["MULTI_ROLE", "RESERVATION_REFINEMENT", "REVOCABLE_RESOURCES"] })
      .subscribe();
    const report = (text: string): void => {
      const oversubscribed_resources = resources(text).map((r) => ({ ...r, revocable: {} }));
      agent.sendMessage({
        name: "mesos.internal.UpdateSlaveMessage",
        body: { agent_id: { value: "m0-S0" }, update_oversubscribed_resources: true, oversubscribed_resources },
      });
    };
    report("cpus:2");
    world.settle();
    expect(framework.lastOffer.resources?.filter((r) => r.revocable)).toHaveLength(1);
    report("cpus:1");
    expect(framework.eventTypes.at(-1)).toBe("RESCIND");
    expect(world.state.agents.get("m0-S0")?.total.find((r) => r.revocable)?.scalar?.value).toBe(1);
  });
});
