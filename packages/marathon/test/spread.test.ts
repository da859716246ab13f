import * as fc from "fast-check";
import { describe, expect, it, test } from "vitest";
import { agents, FakeCluster, sleepApp, type FakeAgent } from "./fake-cluster.ts";

/** Creates agents in zones a, b and c, with the counts given by `sizes`. */
function zones(sizes: readonly number[], cpus = 4): FakeAgent[] {
  return sizes.flatMap((size, zone) =>
    Array.from({ length: size }, (_, i) => ({
      id: `agent-${zone}-${i}`,
      hostname: `host-${zone}-${i}`,
      cpus,
      mem: 4096,
      attributes: [{ name: "zone", type: "TEXT" as const, text: { value: "abc"[zone] ?? "" } }],
    })),
  );
}

function byZone(c: FakeCluster, id = "/a"): number[] {
  const zonesOf = c.running(id).map(({ agent }) => agent.attributes?.[0]?.text?.value);
  return ["a", "b", "c"].map((zone) => zonesOf.filter((one) => one === zone).length);
}

test("instances are spread over zones, and over the hosts of each", () => {
  const c = new FakeCluster(zones([4, 2, 1])).start();
  c.http("POST", "/v2/apps", sleepApp("/a", 9, { spread: ["zone", "hostname"] }));
  c.advance(20_000);
  expect(byZone(c)).toEqual([3, 3, 3]);
  expect(new Set(c.running("/a").map(({ agent }) => agent.hostname)).size).toBe(3 + 2 + 1);
});

test("a full zone does not block launches, and scaling down keeps the spread even", () => {
  const c = new FakeCluster(zones([2, 2, 1], 0.4)).start();
  c.http("POST", "/v2/apps", sleepApp("/a", 14, { cpus: 0.1, spread: ["zone"] }));
  c.advance(20_000);
  expect(byZone(c).toSorted()).toEqual([4, 5, 5]);
  c.http("PUT", "/v2/apps//a", { instances: 6 });
  c.advance(20_000);
  expect(byZone(c)).toEqual([2, 2, 2]);
});

test("agents without the attribute are also used", () => {
  const c = new FakeCluster([{ id: "x", hostname: "x", cpus: 4, mem: 4096 }]).start();
  c.http("POST", "/v2/apps", sleepApp("/a", 3, { spread: ["zone"] }));
  c.advance(20_000);
  expect(c.running("/a")).toHaveLength(3);
});

test("a dry run predicts where the instances are placed", () => {
  const c = new FakeCluster(zones([3, 2, 1])).start();
  const { json } = c.http("POST", "/v2/apps?dryRun=true", sleepApp("/a", 6, { spread: ["zone"] }));
  const placement = json.apps[0].placement as { host: string; instances: number }[];
  const sum = (zone: number) =>
    placement.filter(({ host }) => host.startsWith(`host-${zone}`)).reduce((n, one) => n + one.instances, 0);
  expect([0, 1, 2].map(sum)).toEqual([2, 2, 2]);
});

it("never waits longer than an app without spread, for any set of agents", async () => {
  const size = fc.integer({ min: 0, max: 3 });
  await fc.assert(
    fc.property(fc.tuple(size, size, size), fc.integer({ min: 1, max: 12 }), fc.nat(), (sizes, instances, seed) => {
      const run = (more: object): FakeCluster => {
        const c = new FakeCluster(zones(sizes, 0.4)).start(seed);
        c.http("POST", "/v2/apps", sleepApp("/a", instances, { cpus: 0.1, ...more }));
        c.advance(5_000);
        return c;
      };
      const [even, any] = [run({ spread: ["zone"] }), run({})];
      expect(even.running("/a")).toHaveLength(any.running("/a").length);
      const counts = byZone(even);
      const roomy = counts.filter((_, zone) => (counts[zone] ?? 0) < 4 * (sizes[zone] ?? 0));
      if (roomy.length > 0) expect(Math.max(...counts) - Math.min(...roomy)).toBeLessThanOrEqual(1);
    }),
    { numRuns: 15 },
  );
});

describe("default spreading", () => {
  const byAgent = (c: FakeCluster, id?: string): number[] =>
    c.agents.map((one) => c.running(id).filter(({ agent }) => agent === one).length).toSorted();

  /** Makes the master offer the agents one after the other, in separate events. */
  function offerSeparately(c: FakeCluster): void {
    const offerFree = c.offerFree.bind(c);
    c.offerFree = () => {
      const dispatch = c.dispatch.bind(c);
      c.dispatch = (event) => {
        const offers = event.kind === "schedulerEvent" ? event.event.offers?.offers : undefined;
        if (!offers) return dispatch(event);
        for (const offer of offers) dispatch({ kind: "schedulerEvent", event: { type: "OFFERS", offers: { offers: [offer] } } });
      };
      offerFree();
      c.dispatch = dispatch;
    };
  }

  test.each([
    ["in one event", {}, false],
    ["in separate events", {}, true],
    ["in separate events and are never suppressed", { suppressOffers: false }, true],
  ])("holds through scaling, updates and crashes when offers arrive %s", (_name, config, isSeparate) => {
    const c = new FakeCluster(agents(3), config).start();
    if (isSeparate) offerSeparately(c);
    c.advance(1_000);
    const after = (change: object, ms = 6_000): number[] => {
      c.http("PUT", "/v2/apps//a", change);
      c.advance(ms);
      return byAgent(c);
    };
    expect(after(sleepApp("/a", 3))).toEqual([1, 1, 1]);
    expect(after({ instances: 4 })).toEqual([1, 1, 2]);
    expect(after({ instances: 9 })).toEqual([3, 3, 3]);
    expect(after({ instances: 3 })).toEqual([1, 1, 1]);
    expect(after({ cmd: "sleep 2" }, 20_000)).toEqual([1, 1, 1]);
    expect(after({ cmd: "sleep 3", upgradeStrategy: { maximumOverCapacity: 0 } }, 60_000)).toEqual([1, 1, 1]);
    c.update(c.running("/a")[1]!.info.task_id.value, "TASK_FAILED");
    c.advance(10_000);
    expect(byAgent(c)).toEqual([1, 1, 1]);
    expect(c.http("GET", "/v2/apps//a").json.app).not.toHaveProperty("spread");
    expect(c.marathon.state.offers.size).toBe(0);
  });

  test("an agent takes 1% of a large app before emptier agents are preferred", () => {
    const c = new FakeCluster(agents(120), { launchTokens: 200 }).start();
    const app = sleepApp("/a", 200, { portDefinitions: [] });
    expect(c.http("POST", "/v2/apps?dryRun=true", app).json.apps[0].placement).toHaveLength(100);
    c.http("POST", "/v2/apps", app);
    c.advance(1_000);
    expect(byAgent(c).filter((count) => count > 0)).toEqual(Array.from({ length: 100 }, () => 2));
  });

  test("agents that do not fit cause no delay", () => {
    const c = new FakeCluster([...agents(1), { id: "small", hostname: "small", cpus: 0.05, mem: 4096 }]).start();
    c.http("POST", "/v2/apps", sleepApp("/a", 4));
    c.offerFree();
    expect(byAgent(c)).toEqual([0, 4]);
  });

  test("an agent that sends no offer delays one launch briefly, and later launches not at all", () => {
    const c = new FakeCluster(agents(2)).start();
    c.listsReservations = false;
    c.away.add("agent-1");
    c.http("POST", "/v2/apps", sleepApp("/a", 2));
    c.advance(1_500);
    expect(byAgent(c)).toEqual([0, 2]);
    c.advance(20_000);
    c.http("POST", "/v2/apps", sleepApp("/b", 2));
    c.offerFree();
    expect(byAgent(c, "/b")).toEqual([0, 2]);
  });

  test.each([
    ["spread: []", {}, { spread: [] }],
    ["--disable_spread_instances", { spreadInstances: false }, {}],
  ])("%s turns it off", (_name, config, fields) => {
    const c = new FakeCluster(agents(3), config).start();
    expect(c.http("POST", "/v2/apps?dryRun=true", sleepApp("/a", 3, fields)).json.apps[0].placement).toHaveLength(1);
    c.http("POST", "/v2/apps", sleepApp("/a", 3, fields));
    c.advance(5_000);
    expect(byAgent(c)).toEqual([0, 0, 3]);
  });

  test.each([
    [undefined, [1, 1, 1]],
    [[], [0, 0, 3]],
  ])("a pod with spread %j is placed as %j", (spread, expected) => {
    const c = new FakeCluster(agents(3)).start();
    const containers = [{ name: "a", exec: { command: { shell: "sleep 1" } }, resources: { cpus: 0.1, mem: 32 } }];
    c.http("POST", "/v2/pods", {
      id: "/p",
      containers,
      scaling: { kind: "fixed", instances: 3 },
      scheduling: { placement: { spread } },
    });
    c.advance(5_000);
    expect(byAgent(c)).toEqual(expected);
  });

  it("is as even as the capacity allows, places as much as packing, and matches the dry run", async () => {
    const capacities = fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 1, maxLength: 5 });
    await fc.assert(
      fc.property(capacities, fc.integer({ min: 1, max: 20 }), fc.boolean(), (slots, instances, isSeparate) => {
        const c = new FakeCluster(agents(slots.length).map((agent, i) => ({ ...agent, cpus: slots[i]! / 10 }))).start();
        if (isSeparate) offerSeparately(c);
        const { placement } = c.http("POST", "/v2/apps?dryRun=true", sleepApp("/a", instances)).json.apps[0];
        c.http("POST", "/v2/apps", sleepApp("/a", instances));
        c.advance(10_000);
        expect(c.running("/a")).toHaveLength(
          Math.min(
            instances,
            slots.reduce((a, b) => a + b),
          ),
        );
        const predicted = placement.map((one: { instances: number }) => one.instances).toSorted();
        expect(byAgent(c).filter((count) => count > 0)).toEqual(predicted);
        const counts = c.agents.map((one) => c.running("/a").filter(({ agent }) => agent === one).length);
        expect(Math.max(...counts) - Math.min(...counts.filter((count, i) => count < slots[i]!))).toBeLessThanOrEqual(1);
      }),
      { numRuns: 20 },
    );
  });
});

test.each([true, false])(
  "a machine that is short of memory gets only what fits nowhere else (spreading: %s)",
  (spreadInstances) => {
    const [short, roomy] = agents(2, 0.5);
    const attributes = [{ name: "mesolite_memory", type: "TEXT" as const, text: { value: "low" } }];
    const c = new FakeCluster([{ ...short!, attributes }, roomy!], { spreadInstances }).start();
    const onShort = () => c.running("/a").filter(({ agent }) => agent.id === short!.id).length;
    c.http("POST", "/v2/apps", sleepApp("/a", 4, { cpus: 0.1 }));
    c.advance(20_000);
    expect([c.running("/a").length, onShort()]).toEqual([4, 0]);
    c.http("PUT", "/v2/apps//a", { instances: 8 });
    c.advance(20_000);
    expect([c.running("/a").length, onShort()]).toEqual([8, 3]);
  },
);
