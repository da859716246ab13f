import { type Resource, type Resources, resourcesEqual, sumResources } from "@mesolite/resources";
import { expect, it } from "vitest";
import { sumHeld } from "./sum-held.ts";

import * as fc from "fast-check";

const scalar = fc.record(
  {
    name: fc.constantFrom("cpus", "mem"),
    type: fc.constant("SCALAR" as const),
    scalar: fc.record({ value: fc.integer({ min: 1, max: 5000 }).map((millis) => millis / 1000) }),
    allocation_info: fc.constantFrom({ role: "a" }, { role: "b" }),
    reservations: fc.constantFrom([], [{ type: "STATIC" as const, role: "a" }]),
    revocable: fc.constant({}),
  },
  { requiredKeys: ["name", "type", "scalar"] },
);

function run(lists: readonly Resources[]): { readonly sum: Resources; readonly slices: number } {
  const work = sumHeld(lists);
  for (let slices = 1; ; slices++) {
    const step = work.next();
    if (step.done) return { sum: step.value, slices };
  }
}

it("sums the ports and scalars of many tasks in slices", () => {
  const lists = Array.from({ length: 1_100 }, (_, i): Resources => [
    { name: "cpus", type: "SCALAR", scalar: { value: 0.1 } },
    { name: "mem", type: "SCALAR", scalar: { value: 1 }, revocable: {} },
    { name: "ports", type: "RANGES", ranges: { range: [{ begin: 2 * i, end: 2 * i }] } },
  ]);
  expect(run(lists)).toEqual({ sum: sumResources(lists), slices: 5 });
});

it("returns the same sum as sumResources", async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(scalar as fc.Arbitrary<Resource>, { maxLength: 4 }), { maxLength: 8 }), (lists) => {
      expect(resourcesEqual(run(lists).sum, sumResources(lists))).toBe(true);
    }),
  );
});
