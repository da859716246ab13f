import * as fc from "fast-check";
import { expect, test } from "vitest";
import { bytesPerMbit, guarantees, hostGuarantee, type Sharer } from "./guarantees.ts";

const link = 100 * bytesPerMbit;

function mbits(...sharers: readonly Omit<Sharer, "id">[]): readonly number[] {
  const promised = guarantees(
    link,
    sharers.map((one, i) => ({ id: String(i), ...one })),
  );
  return [...Array(sharers.length).keys()].map((i) => Math.round((promised.get(String(i)) ?? 0) / bytesPerMbit));
}

test.each([
  ["in proportion to their cpus", [{ cpus: 4 }, { cpus: 1 }], [78, 20]],
  ["alone", [{ cpus: 0 }], [98]],
  ["one reserved 30 Mbit/s", [{ cpus: 1, mbits: 30 }, { cpus: 3 }, { cpus: 1 }], [30, 51, 17]],
  ["a container without a reservation gets a share of a fully reserved link", [{ cpus: 1, mbits: 100 }, { cpus: 1 }], [93, 5]],
  [
    "the reservations exceed the link speed",
    [
      { cpus: 1, mbits: 300 },
      { cpus: 1, mbits: 100 },
    ],
    [74, 25],
  ],
  ["an explicit reservation of 0 is respected", [{ cpus: 1, mbits: 0 }, { cpus: 1 }], [0, 98]],
] as const)("divides a 100 Mbit/s link among containers: %s", (_name, sharers, expected) => {
  expect(mbits(...sharers)).toEqual(expected);
});

test("the guarantees never add up to more than the link's capacity", async () => {
  const sharer = fc.record({
    cpus: fc.double({ min: 0, max: 64, noNaN: true }),
    mbits: fc.option(fc.integer({ min: 0, max: 2000 }), { nil: undefined }),
  });
  await fc.assert(
    fc.property(fc.array(sharer, { maxLength: 20 }), (drawn) => {
      const promised = guarantees(
        link,
        drawn.map((one, i) => ({ id: String(i), ...one })),
      );
      expect([...promised.values()].reduce((a, b) => a + b, 0)).toBeLessThanOrEqual(link * 0.98 * 1.000001);
      for (const [i, one] of drawn.entries()) if (one.mbits !== 0) expect(promised.get(String(i))).toBeGreaterThan(0);
    }),
  );
});

test("the host's class, which carries WireGuard, gets half the share of each container on the cluster network", () => {
  const sharers = [
    { id: "web", cpus: 1, isOnClusterNetwork: true },
    { id: "batch", cpus: 1 },
  ];
  expect(hostGuarantee(1000, sharers, guarantees(1000, sharers))).toBe(20 + 245);
});
