import fc from "fast-check";
import { expect, it, test } from "vitest";
import { FakeCluster, sleepApp, type FakeAgent } from "./fake-cluster.ts";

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

it("never waits longer than an app without spread, for any set of agents", () => {
  const size = fc.integer({ min: 0, max: 3 });
  fc.assert(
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
