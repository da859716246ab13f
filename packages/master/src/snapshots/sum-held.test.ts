import { type Resource, resourcesEqual, sumResources } from "@mesolite/resources";
import { expect, it } from "vitest";
import { sumHeld } from "./sum-held.ts";

import fc from "fast-check";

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

it("returns the same sum as sumResources", () => {
  fc.assert(
    fc.property(fc.array(fc.array(scalar as fc.Arbitrary<Resource>, { maxLength: 4 }), { maxLength: 8 }), (lists) => {
      expect(resourcesEqual(sumHeld(lists), sumResources(lists))).toBe(true);
    }),
  );
});
