import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Demand, divide, updateDemands } from "./receiving.ts";

interface Task {
  readonly share: number;
  /** The rate at which the task would receive on an uncontended link. */
  readonly wants: number;
  /** Without throttling, a link is divided in proportion to the number of connections. */
  readonly connections: number;
  /** The rate that the senders keep up beyond a limit, because they ignore packet loss, as BBR does. */
  readonly excess?: number;
}

/** Returns each task's inbound rate when only the given limits throttle the senders. */
function arrivals(speed: number, tasks: readonly Task[], limits: readonly number[]): readonly number[] {
  return divide(
    speed,
    tasks.map((one, i) => ({ share: one.connections, wants: Math.min(one.wants, (limits[i] ?? Infinity) + (one.excess ?? 0)) })),
  );
}

/** Simulates the given number of polls. Returns the final state and the resulting inbound rates. */
function after(polls: number, speed: number, tasks: readonly Task[], start: ReadonlyMap<string, Demand> = new Map()) {
  let demands = start;
  const limitsOf = () => tasks.map((_, i) => demands.get(String(i))?.throttledTo ?? Infinity);
  for (let poll = 0; poll < polls; poll++) {
    const limits = limitsOf();
    const arrived = arrivals(speed, tasks, limits);
    const receivers = tasks.map(({ share, wants }, i) => {
      const one = arrived[i] ?? 0;
      const limit = limits[i] ?? 0;
      const dropped = Math.min(wants, speed) > one && one >= limit ? Math.max(one * 0.02, one - limit) : 0;
      return { id: String(i), share, arrived: one, dropped };
    });
    demands = updateDemands(demands, { speed, arrived: arrived.reduce((a, b) => a + b, 0), receivers });
  }
  return { demands, arrived: arrivals(speed, tasks, limitsOf()).map((one) => Math.round(one)) };
}

const greedy = { share: 20, wants: Infinity, connections: 16 };

test.each([
  [
    "a greedy task cannot take the share of a task that needs it",
    [greedy, { share: 80, wants: Infinity, connections: 1 }],
    [19, 81],
  ],
  ["a single task gets the whole link", [greedy], [100]],
  ["a task gets the whole link while the others are idle", [greedy, { share: 80, wants: 0.1, connections: 1 }], [100, 0]],
  [
    "a task's unused share goes to others, except for some headroom",
    [greedy, { share: 80, wants: 10, connections: 1 }],
    [81, 10],
  ],
  [
    "two equally aggressive tasks are not throttled",
    [
      { ...greedy, share: 50 },
      { ...greedy, share: 50 },
    ],
    [50, 50],
  ],
  [
    "nothing is throttled on an uncongested link",
    [
      { ...greedy, wants: 40 },
      { share: 80, wants: 20, connections: 1 },
    ],
    [40, 20],
  ],
] as const)("%s", (_name, tasks, arrived) => {
  expect(after(20, 100, tasks).arrived).toEqual(arrived);
});

test("a task that becomes active next to a greedy one gets its share within two polls", () => {
  const before = after(20, 100, [greedy, { share: 80, wants: 0, connections: 1 }]);
  expect(before.arrived).toEqual([100, 0]);
  expect(after(2, 100, [greedy, { share: 80, wants: Infinity, connections: 1 }], before.demands).arrived).toEqual([19, 81]);
});

test.each([5, 15, 30])("a task regains its share from a greedy one whose senders exceed the limit by %d", (excess) => {
  const beside = (wants: number) => [
    { ...greedy, excess },
    { share: 80, wants, connections: 1 },
  ];
  for (const wants of [2, 10, 20]) {
    const before = after(30, 100, beside(wants));
    expect(before.arrived[0]).toBeGreaterThan(80 - wants);
    expect(after(20, 100, beside(Infinity), before.demands).arrived).toEqual([19 + excess, 81 - excess]);
  }
});

test("stops throttling a task once the other tasks have exited", () => {
  const held = after(5, 100, [greedy, { share: 80, wants: Infinity, connections: 1 }]);
  expect(held.demands.get("0")?.throttledTo).toBeCloseTo(19);
  expect(after(2, 100, [greedy], held.demands).arrived).toEqual([100]);
});

test("subtracts the host's own traffic, but leaves at least half of the link to containers", () => {
  const receivers = [
    { id: "greedy", share: 50, arrived: 35, dropped: 0 },
    { id: "modest", share: 50, arrived: 5, dropped: 0 },
  ];
  expect(updateDemands(new Map(), { speed: 100, arrived: 60, receivers }).size).toBe(0);
  expect(updateDemands(new Map(), { speed: 100, arrived: 75, receivers }).get("greedy")?.throttledTo).toBeCloseTo(30);
  expect(updateDemands(new Map(), { speed: 100, arrived: 100, receivers }).get("greedy")?.throttledTo).toBeCloseTo(25);
});

const amount = fc.double({ min: 0, max: 200, noNaN: true });
const share = fc.double({ min: 0.01, max: 100, noNaN: true });

test("divide never exceeds capacity or demand, and gives each party its fair share or its demand", async () => {
  const all = fc.array(fc.record({ share, wants: fc.oneof(amount, fc.constant(Infinity)) }), { minLength: 1, maxLength: 12 });
  await fc.assert(
    fc.property(all, fc.double({ min: 1, max: 1000, noNaN: true }), (ones, capacity) => {
      const parts = divide(capacity, ones);
      const total = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);
      const shares = total(ones.map((one) => one.share));
      expect(total(parts)).toBeLessThanOrEqual(capacity * 1.000001);
      // No capacity is left unused while there is unmet demand.
      expect(total(parts)).toBeGreaterThanOrEqual(Math.min(capacity, total(ones.map((one) => one.wants))) * 0.999999);
      for (const [i, one] of ones.entries()) {
        expect(parts[i]).toBeLessThanOrEqual(one.wants);
        expect(parts[i]).toBeGreaterThanOrEqual(Math.min(one.wants, (capacity * one.share) / shares) * 0.999999);
      }
    }),
  );
});

test("each task gets at least 80% of its fair share or its demand, whatever other tasks do", async () => {
  const task = fc.record({
    weight: fc.integer({ min: 1, max: 16 }),
    wants: fc.oneof(fc.double({ min: 0.5, max: 100, noNaN: true }), fc.constant(Infinity)),
    connections: fc.integer({ min: 1, max: 64 }),
  });
  await fc.assert(
    fc.property(fc.array(task, { minLength: 1, maxLength: 6 }), (drawn) => {
      const weights = drawn.reduce((sum, one) => sum + one.weight, 0);
      const tasks = drawn.map((one) => ({ ...one, share: (100 * one.weight) / weights }));
      const { demands } = after(30, 100, tasks);
      const limits = tasks.map((_, i) => demands.get(String(i))?.throttledTo ?? Infinity);
      for (const [i, arrived] of arrivals(100, tasks, limits).entries()) {
        const one = tasks[i];
        if (one) expect(arrived).toBeGreaterThanOrEqual(0.8 * Math.min(one.wants, one.share));
      }
    }),
  );
});
