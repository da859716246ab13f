import { expect, test } from "vitest";
import { usablePorts, weightedSlots } from "./balancer.ts";

const slotCounts = (...weights: number[]): number[] => {
  const items = weights.map((weight) => ({ weight }));
  const slots = weightedSlots(items);
  return items.map((item) => slots.filter((slot) => slot === item).length);
};

test("slots follow the weights", () => {
  expect(slotCounts()).toEqual([]);
  expect(slotCounts(2.5, 0, 2.5)).toEqual([1, 0, 1]);
  expect(slotCounts(0.45, 0.45, 0.1)).toEqual([9, 9, 2]);
  expect(slotCounts(1e12, 1)).toEqual([1000, 1]);
});

test("invalid ports and backends are dropped", () => {
  const good = { endpointId: "a", address: "10.0.0.1", port: 31_000, weight: 1 };
  const bad = [
    { address: "db.example" },
    { port: 0 },
    { port: 1.5 },
    { weight: Number.NaN },
    { container: { address: "::1", port: 80 } },
    { address: "127.0.0.1", agentAddress: "10.0.0.1" },
    { address: "0.0.0.0", agentAddress: "10.0.0.1" },
  ];
  const backends = [good, ...bad.map((change) => ({ ...good, ...change }))];
  expect(usablePorts([80, 70_000].map((port) => ({ protocol: "tcp", port, backends })))).toEqual([
    { protocol: "tcp", port: 80, backends: [good] },
  ]);
});
