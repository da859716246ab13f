import { must, Random } from "@mesolite/base";
import {
  addQuantities,
  allocate,
  type Quantities,
  formatResources,
  limitsFromNumbers,
  quantitiesFromNumbers,
  resourcesEqual,
  unallocate,
} from "@mesolite/resources";
import { describe, expect, it } from "vitest";
import { agent, CAPABLE, framework, res } from "../test/fixtures.ts";
import { Allocator } from "./allocator.ts";
import { evaluationsPerAgent } from "./candidates.ts";
import { addFramework } from "./framework-entries.ts";
import { DEFAULT_ALLOCATOR_OPTIONS } from "./options.ts";
import { makePool } from "./pool.ts";
import type { Allocation } from "./round.ts";

function cluster(agents: number, frameworks: number) {
  const allocator = new Allocator();
  const random = new Random(5);
  for (let i = 0; i < agents; i++) allocator.addAgent(agent(`agent${i}`, "cpus:4;mem:4096;ports:[1-9]"), 0);
  for (let i = 0; i < frameworks; i++) allocator.addFramework(`framework${i}`, framework(["web"]), true, 0);
  const round = (nowMs: number, scope: "urgent" | "all" = "all"): readonly Allocation[] =>
    allocator.allocate({ nowMs, random, scope });
  return { allocator, round };
}

const numbered = (agents: number): string[] => Array.from({ length: agents }, (_, i) => `agent${i}`);

/** Returns the sum of the free resources on these agents. */
function freeOf(allocator: Allocator, agentIds: readonly string[]): Quantities {
  return agentIds.map((id) => must(allocator.freeOn(id), id)).reduce(addQuantities, new Map());
}

describe("rounds", () => {
  it("offer all resources of an agent, once", () => {
    const { allocator, round } = cluster(3, 2);
    const offers = round(0);
    expect(offers.map((o) => o.agentId).sort()).toEqual(["agent0", "agent1", "agent2"]);
    for (const offer of offers)
      expect(formatResources(offer.resources)).toBe(
        "cpus(allocated: web):4; mem(allocated: web):4096; ports(allocated: web):[1-9]",
      );
    expect(round(1000)).toEqual([]);
    expect(freeOf(allocator, ["agent0", "agent1", "agent2"])).toEqual(new Map());
  });

  it("offer freed resources immediately, and declined ones to others in the next batch", () => {
    const { allocator, round } = cluster(1, 2);
    const [first] = round(0) as [Allocation];
    allocator.recover({ ...first, filters: { refuseSeconds: 100 } }, 10);
    expect(allocator.hasUrgentWork).toBe(false);
    expect(round(20, "urgent")).toEqual([]);
    const [second] = round(1000) as [Allocation];
    expect(second.frameworkId).not.toBe(first.frameworkId);
    allocator.recover(second, 1010);
    expect(allocator.hasUrgentWork).toBe(true);
    expect(round(1030, "urgent")).toMatchObject([{ frameworkId: second.frameworkId }]);
  });

  it("offer again only when more is free than was declined", () => {
    const { allocator, round } = cluster(1, 1);
    const [all] = round(0) as [Allocation];
    const part = all.resources.filter((r) => r.name !== "mem");
    allocator.recover({ ...all, resources: part, filters: { refuseSeconds: 1000 } }, 0);
    expect(round(1000)).toEqual([]);
    allocator.recover({ ...all, resources: all.resources.filter((r) => r.name === "mem") }, 1500);
    const [again] = round(2000) as [Allocation];
    expect(resourcesEqual(again.resources, all.resources)).toBe(true);
  });

  it("offer again to many frameworks that declined once more is free", () => {
    const { allocator, round } = cluster(1, 20);
    const [first] = round(0) as [Allocation];
    const kept = allocate(res("cpus:1"), "web");
    const rest = allocate(res("cpus:3;mem:4096;ports:[1-9]"), "web");
    allocator.recover({ ...first, resources: rest, filters: { refuseSeconds: 1e6 } }, 0);
    const refusers = new Set<string>();
    for (let nowMs = 1000; nowMs < 20_000; nowMs += 1000) {
      const [offer] = round(nowMs) as [Allocation];
      refusers.add(offer.frameworkId);
      allocator.recover({ ...offer, filters: { refuseSeconds: 1e6 } }, nowMs);
    }
    expect(refusers.size).toBe(19);
    expect(round(20_000)).toEqual([]);
    allocator.recover({ ...first, resources: kept }, 20_000);
    allocator.suppress(first.frameworkId, [], 20_000);
    const [again] = round(21_000) as [Allocation];
    expect(formatResources(unallocate(again.resources))).toBe("cpus:4; mem:4096; ports:[1-9]");
  });

  it("clear filters on revive and deactivation, and otherwise keep them for at least one interval", () => {
    const { allocator, round } = cluster(1, 1);
    const [offer] = round(0) as [Allocation];
    allocator.recover({ ...offer, filters: { refuseSeconds: 0.1 } }, 0);
    expect(round(999)).toEqual([]);
    expect(round(1000)).toHaveLength(1);
    allocator.recover({ ...offer, filters: { refuseSeconds: -3 } }, 1000);
    expect(round(5999)).toEqual([]);
    allocator.revive("framework0", ["web"]);
    expect(allocator.hasUrgentWork).toBe(true);
    expect(round(5999, "urgent")).toHaveLength(1);
    allocator.recover({ ...offer, filters: { refuseSeconds: 1e12 } }, 6000);
    allocator.setFrameworkActive("framework0", false, 6000);
    expect(round(7000)).toEqual([]);
    allocator.setFrameworkActive("framework0", true, 7000);
    expect(round(7000)).toHaveLength(1);
  });

  it("keep a single filter for a framework that declines the same resources repeatedly", () => {
    const { allocator, round } = cluster(1, 1);
    for (let nowMs = 0; nowMs < 50_000; nowMs += 1000) {
      const [offer] = round(nowMs) as [Allocation | undefined];
      if (offer !== undefined) allocator.recover({ ...offer, filters: { refuseSeconds: 3 } }, nowMs);
      allocator.updateAgent("agent0", { total: res(`cpus:${5 + nowMs / 1000};mem:4096;ports:[1-9]`) });
      expect(allocator.activeFilters("web")).toBe(1);
    }
  });

  it("offer an agent again to frameworks that declined it when its attributes change", () => {
    const { allocator, round } = cluster(1, 1);
    const [offer] = round(0) as [Allocation];
    allocator.recover({ ...offer, filters: { refuseSeconds: 1000 } }, 0);
    expect(round(1000)).toEqual([]);
    allocator.updateAgent("agent0", { attributesChanged: true });
    expect(round(2000)).toHaveLength(1);
  });

  it("free a removed framework's resources and drop a removed agent's", () => {
    const { allocator, round } = cluster(2, 1);
    const offers = round(0);
    allocator.removeFramework("framework0");
    expect(freeOf(allocator, ["agent0", "agent1"])).toEqual(
      new Map([
        ["cpus", 8000],
        ["mem", 8_192_000],
      ]),
    );
    allocator.recover(offers[0]!, 10);
    allocator.addFramework("late", framework(["web"]), true, 10);
    expect(round(20)).toHaveLength(2);
    allocator.removeAgent("agent0");
    allocator.removeAgent("agent1");
    expect([allocator.freeOn("agent0"), allocator.freeOn("agent1")]).toEqual([undefined, undefined]);
    allocator.recover({ frameworkId: "late", agentId: "agent0", resources: offers[0]!.resources }, 30);
    allocator.addAgent(agent("agent0", "cpus:1"), 40);
    expect(round(50)).toMatchObject([{ agentId: "agent0" }]);
  });

  it("account for resources in use on reregistered agents", () => {
    const allocator = new Allocator();
    const random = new Random(1);
    const used = allocate(res("cpus:3;mem:4000"), "web");
    allocator.addFramework("old", framework(["web"]), false, 0);
    allocator.addAgent({ ...agent("one", "cpus:4;mem:4096"), used: new Map([["old", used]]) }, 0);
    allocator.addFramework("new", framework(["web"]), true, 0);
    const [offer] = allocator.allocate({ nowMs: 0, random, scope: "all" });
    expect(formatResources(unallocate(offer!.resources))).toBe("cpus:1; mem:96");
    allocator.setFrameworkActive("old", true, 1);
    expect(freeOf(allocator, ["one"])).toEqual(new Map());
    allocator.recover({ frameworkId: "old", agentId: "one", resources: used }, 2);
    expect(allocator.allocate({ nowMs: 3, random, scope: "urgent" })).toMatchObject([{ frameworkId: "old" }]);
  });

  it("free nothing on an agent whose total shrank below its holdings", () => {
    const { allocator, round } = cluster(1, 1);
    const [offer] = round(0) as [Allocation];
    allocator.updateAgent("agent0", { total: res("cpus:1;mem:1024") });
    allocator.recover({ ...offer, resources: offer.resources.filter((r) => r.name === "ports") }, 0);
    expect(round(1000)).toEqual([]);
    allocator.recover({ ...offer, resources: offer.resources.filter((r) => r.name !== "ports") }, 1000);
    expect(formatResources(unallocate(round(2000)[0]!.resources))).toBe("cpus:1; mem:1024");
  });

  it("offer a shared volume to one framework per round, and eventually to all", () => {
    const allocator = new Allocator({ minAllocatable: [] });
    const random = new Random(1);
    const volume = {
      name: "disk",
      type: "SCALAR" as const,
      scalar: { value: 10 },
      reservations: [{ type: "STATIC" as const, role: "web" }],
      disk: { persistence: { id: "v" }, volume: { mode: "RW" as const, container_path: "data" } },
      shared: {},
    };
    allocator.addAgent({ ...agent("one", ""), total: [volume] }, 0);
    for (const id of ["x", "y"]) allocator.addFramework(id, framework(["web"]), true, 0);
    allocator.addFramework("z", framework(["web"], { traits: { ...CAPABLE, sharedResources: false } }), true, 0);
    const seen = [0, 1].flatMap((nowMs) => allocator.allocate({ nowMs, random, scope: "all" }).map((o) => o.frameworkId));
    expect(seen.sort()).toEqual(["x", "y"]);
  });

  it("can be split into slices that together offer everything once", () => {
    const { allocator } = cluster(25, 3);
    const random = new Random(2);
    const slice = () => allocator.allocate({ nowMs: 0, random, scope: "all", maxEvaluations: 10 * evaluationsPerAgent }).length;
    const slices = [slice()];
    while (allocator.isRoundInProgress) slices.push(slice());
    expect(slices.length).toBeGreaterThan(2);
    expect(Math.max(...slices)).toBeLessThanOrEqual(10);
    expect(slices.reduce((sum, n) => sum + n)).toBe(25);
    expect(freeOf(allocator, numbered(25))).toEqual(new Map());
  });

  it("pick up changes between slices and revisit agents that change after their slice", () => {
    const { allocator } = cluster(20, 1);
    const random = new Random(2);
    const slice = (nowMs: number) => allocator.allocate({ nowMs, random, scope: "all", maxEvaluations: 5 * evaluationsPerAgent });
    const [first] = slice(0);
    expect(allocator.isRoundInProgress).toBe(true);
    allocator.recover(first!, 0);
    allocator.addAgent(agent("late", "cpus:2;mem:1024"), 0);
    const offered: string[] = [];
    while (allocator.isRoundInProgress) offered.push(...slice(0).map((o) => o.agentId));
    expect(offered).not.toContain(first!.agentId);
    expect(allocator.hasUrgentWork).toBe(true);
    const next = slice(1).map((o) => o.agentId);
    expect(next.sort()).toEqual([first!.agentId, "late"].sort());
    expect(freeOf(allocator, [...numbered(20), "late"])).toEqual(new Map());
  });

  it("tolerate removed agents and frameworks and an unsliced round between slices", () => {
    const { allocator } = cluster(20, 2);
    const random = new Random(2);
    const gone = allocator.allocate({ nowMs: 0, random, scope: "all", maxEvaluations: 5 * evaluationsPerAgent })[0]!;
    allocator.removeFramework(gone.frameworkId);
    allocator.removeAgent(gone.agentId);
    const whole = allocator.allocate({ nowMs: 1, random, scope: "urgent" });
    expect(allocator.isRoundInProgress).toBe(false);
    expect(whole.every((o) => o.frameworkId !== gone.frameworkId && o.agentId !== gone.agentId)).toBe(true);
    expect(
      freeOf(
        allocator,
        numbered(20).filter((id) => id !== gone.agentId),
      ),
    ).toEqual(new Map());
  });

  it("stay paused until resumed", () => {
    const { allocator, round } = cluster(1, 1);
    allocator.pause();
    expect(round(0)).toEqual([]);
    allocator.resume();
    expect(round(0)).toHaveLength(1);
  });

  it("add no column for a resource that only a framework names, and resolve it once an agent has it", () => {
    const pool = makePool(DEFAULT_ALLOCATOR_OPTIONS);
    const least = Array.from({ length: 1000 }, (_, i) => quantitiesFromNumbers({ [`wish${i}`]: 1 }));
    addFramework(pool, "wishful", framework(["web"], { minAllocatable: new Map([["web", least]]) }), true, 0);
    expect(pool.names.names).toEqual(["cpus", "mem"]);
    const allocator = new Allocator();
    const random = new Random(1);
    allocator.addFramework("wishful", framework(["web"], { minAllocatable: new Map([["web", least]]) }), true, 0);
    allocator.addAgent(agent("plain", "cpus:4"), 0);
    expect(allocator.allocate({ nowMs: 0, random, scope: "all" })).toEqual([]);
    expect(allocator.explain({ frameworkId: "wishful" }, 0)?.[0]?.agents[0]?.changes).toEqual([
      { kind: "enlarge", amounts: { wish0: 1 }, least: { wish0: 1 }, total: { wish0: 0 } },
    ]);
    allocator.addAgent(agent("granting", "cpus:4;wish7:1"), 0);
    expect(allocator.allocate({ nowMs: 1, random, scope: "all" })).toMatchObject([{ agentId: "granting" }]);
  });

  it("offer more of an agent once a limit is raised or consumption drops", () => {
    const { allocator, round } = cluster(1, 1);
    allocator.updateQuota("web", { guarantees: new Map(), limits: limitsFromNumbers({ cpus: 1, mem: 1024 }) });
    expect(formatResources(unallocate(round(0)[0]!.resources))).toBe("cpus:1; mem:1024; ports:[1-9]");
    expect(round(1000)).toEqual([]);
    allocator.updateQuota("web", { guarantees: new Map(), limits: limitsFromNumbers({ cpus: 3, mem: 1024 }) });
    expect(formatResources(unallocate(round(2000)[0]!.resources))).toBe("cpus:2");
  });
});

describe("a port that two tasks hold", () => {
  // Two successive leaders can each have launched one of the tasks. The agent reports both when it registers with the next
  // leader.
  const held = (role: string) => allocate(res("cpus:1;ports:[5-5]"), role);
  const ended = (allocator: Allocator, frameworkId: string): void =>
    allocator.recover({ frameworkId, agentId: "agent", resources: held("web") }, 0);

  it("is freed once both tasks terminate, if they belong to different frameworks", () => {
    const { allocator, round } = cluster(0, 3);
    const used = new Map(["framework0", "framework1"].map((id) => [id, held("web")]));
    allocator.addAgent({ ...agent("agent", "cpus:4;ports:[1-9]"), used }, 0);
    ended(allocator, "framework0");
    const [first] = round(0);
    expect(formatResources(unallocate(must(first, "an offer").resources))).toBe("cpus:3; ports:[1-4, 6-9]");
    allocator.recover({ ...must(first, "an offer"), filters: { refuseSeconds: 0 } }, 0);
    ended(allocator, "framework1");
    expect(formatResources(unallocate(must(round(5_000)[0], "an offer").resources))).toBe("cpus:4; ports:[1-9]");
  });

  it("is released without error if both tasks belong to the same framework", () => {
    const { allocator, round } = cluster(0, 1);
    const used = new Map([["framework0", allocate(res("cpus:2;ports:[5-5]"), "web")]]);
    allocator.addAgent({ ...agent("agent", "cpus:4;ports:[1-9]"), used }, 0);
    for (let i = 0; i < 2; i++) ended(allocator, "framework0");
    expect(formatResources(unallocate(must(round(0)[0], "an offer").resources))).toBe("cpus:4; ports:[1-9]");
  });
});
