import { describe, expect, it } from "vitest";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";

/** Together, these apps and agents need more match attempts than one batch allows. */
const [appCount, agentCount] = [25, 50];

/** Fires the timers that are due. Fails if Marathon never stops setting new ones. */
function finishBatches(c: FakeCluster): void {
  for (let steps = 0; c.fireDue(); steps++) expect(steps, "steps without a pause").toBeLessThan(50);
}

describe.each([
  ["without placement fields", {}],
  ["with spread", { spread: ["hostname"] }],
  ["with onEveryAgent", { onEveryAgent: true, instances: undefined }],
])("many apps %s that fit on no agent", (_name, fields) => {
  function crowdedCluster(): FakeCluster {
    const c = new FakeCluster(agents(agentCount)).start();
    const apps = Array.from({ length: appCount }, (_, i) => sleepApp(`/large-${i}`, 1, { cpus: 100, ...fields }));
    expect(c.http("PUT", "/v2/apps", apps).status).toBe(200);
    finishBatches(c);
    return c;
  }

  it("are matched against each offer once, and all offers are declined", () => {
    const c = crowdedCluster();
    c.offerFree();
    expect(c.marathon.state.offers.size).toBeGreaterThan(0);
    finishBatches(c);
    expect(c.calls.flatMap(({ decline }) => decline?.offer_ids ?? [])).toHaveLength(agentCount);
    const processed = [...c.marathon.state.queue.values()].map(({ stats }) => stats.processed);
    expect(processed).toEqual(Array.from({ length: appCount }, () => agentCount));
  });

  it.each([[{}], [{ spread: ["hostname"] }]])("do not keep an app with %j from launching", (more) => {
    const c = crowdedCluster();
    c.http("POST", "/v2/apps", sleepApp("/small", 1, more));
    c.offerFree();
    finishBatches(c);
    expect(c.running("/small")).toHaveLength(1);
  });

  it("use an offer that arrives between two batches", () => {
    const c = crowdedCluster();
    c.offerFree();
    c.agents.push({ id: "large", hostname: "large", cpus: 100, mem: 4096 });
    c.offerFree();
    finishBatches(c);
    expect(c.running()).toHaveLength(1);
  });
});

it("one app with spread finds the only agent that fits in a full offer queue", () => {
  const c = new FakeCluster([...agents(1_010), { id: "large", hostname: "large", cpus: 100, mem: 4096 }]).start();
  c.http("POST", "/v2/apps", sleepApp("/a", 1, { cpus: 100, spread: ["hostname"] }));
  c.offerFree();
  finishBatches(c);
  expect(c.running("/a")).toHaveLength(1);
  expect(c.marathon.state.offers.size).toBe(0);
});

describe("a long queue and many agents that are too small", () => {
  const [queued, small] = [120, 300];

  function cluster(fields: object): { c: FakeCluster; steps: number } {
    const c = new FakeCluster(agents(small)).start();
    const apps = Array.from({ length: queued }, (_, i) => sleepApp(`/large-${i}`, 1, fields));
    expect(c.http("PUT", "/v2/apps", apps).status).toBe(200);
    finishBatches(c);
    c.offerFree();
    let steps = 0;
    while (steps < 1_000 && c.fireDue()) steps++;
    return { c, steps };
  }

  it.each([
    [{ cpus: 100 }, "InsufficientCpus"],
    [{ mem: 100_000 }, "InsufficientMemory"],
  ])("need few batches for %j, and count every offer", (fields, reason) => {
    const { c, steps } = cluster(fields);
    expect(steps, "matching each app against each offer takes 35 batches").toBeLessThan(12);
    expect(c.calls.flatMap(({ decline }) => decline?.offer_ids ?? [])).toHaveLength(small);
    for (const { stats } of c.marathon.state.queue.values()) {
      expect(stats).toMatchObject({ processed: small, unused: small, declined: new Map([[reason, small]]) });
      expect(stats.lastOffers.size).toBe(32);
    }
  });

  it("do not hide an agent on which one task fits exactly", () => {
    const { c } = cluster({ cpus: 100 });
    c.agents.push({ id: "large", hostname: "large", cpus: 100, mem: 4096 });
    c.offerFree();
    finishBatches(c);
    expect(c.running()).toHaveLength(1);
  });
});
