import { allocate, formatResources, limitsFromNumbers, quantitiesFromNumbers, unallocate } from "@mesolite/resources";
import { Random } from "@mesolite/base";
import { describe, expect, it } from "vitest";
import { agent, framework, res } from "../test/fixtures.ts";
import { Allocator } from "./allocator.ts";

/** Three agents: the second is mostly in use, and the third cannot be offered. */
function cluster(): Allocator {
  const allocator = new Allocator({ region: "here" });
  allocator.addFramework("web", framework(["web"]), true, 0);
  allocator.addAgent(agent("a", "cpus:4;mem:4096;ports:[1-9]"), 0);
  const used = new Map([["web", allocate(res("cpus:3"), "web")]]);
  allocator.addAgent({ ...agent("b", "cpus:4;mem:64;cpus(ops):8"), used }, 0);
  allocator.addAgent(agent("c", "cpus:4"), 0);
  allocator.setAgentActive("c", false);
  return allocator;
}

const of = (allocator: Allocator, more = {}) => {
  const found = allocator.availableCapacity({ frameworkId: "web", role: "web", limit: 10, ...more });
  return found && { ...found, agents: found.agents.map((a) => [a.agentId, formatResources(unallocate(a.resources))]) };
};

describe("the resources available to a framework", () => {
  it("are those free for the role, even if declined or suppressed", () => {
    const allocator = cluster();
    const free = {
      agents: [
        ["a", "cpus:4; mem:4096; ports:[1-9]"],
        ["b", "cpus:1; mem:64"],
      ],
      excluded: { agentInactive: 1 },
    };
    expect(of(allocator)).toMatchObject(free);
    const offers = allocator.allocate({ nowMs: 1000, random: new Random(1), scope: "all" });
    expect(offers.length).toBeGreaterThan(0);
    expect(of(allocator)?.agents).toEqual([
      ["a", "{}"],
      ["b", "{}"],
    ]);
    for (const offer of offers) allocator.recover({ ...offer, filters: { refuseSeconds: 120 } }, 1000);
    allocator.suppress("web", [], 1000);
    expect(of(allocator)).toMatchObject(free);
  });

  it("are reported for an unused role but not for an unknown framework", () => {
    expect(of(cluster(), { role: "new" })?.agents).toHaveLength(2);
    expect(of(cluster(), { frameworkId: "none" })).toBeUndefined();
  });

  it("are paginated", () => {
    expect(of(cluster(), { limit: 1 })).toMatchObject({ agents: [["a", expect.anything()]], next: 1 });
    const last = of(cluster(), { from: 1 });
    expect([last?.agents[0]?.[0], last?.next]).toEqual(["b", undefined]);
  });

  it("are limited cluster-wide by the role's quota and by other roles' guarantees", () => {
    const allocator = cluster();
    allocator.updateQuota("web", { guarantees: new Map(), limits: limitsFromNumbers({ cpus: 3.5 }) });
    allocator.updateQuota("ops", { guarantees: quantitiesFromNumbers({ mem: 4000 }), limits: new Map() });
    expect(of(allocator)).toMatchObject({
      agents: [
        ["a", "cpus:4; mem:4096; ports:[1-9]"],
        ["b", "cpus:1; mem:64"],
      ],
      limitLeft: { cpus: 0.5 },
      headroomLeft: { mem: 160 },
    });
  });
});
