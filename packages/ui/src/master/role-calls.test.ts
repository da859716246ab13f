import * as fc from "fast-check";
import { expect, test } from "vitest";
import { roleCalls, type RoleShare } from "./role-calls.ts";

const amount = fc.integer({ min: 1, max: 3 });
const kinds = ["cpus", "mem", "disk", "gpus", "fpgas"];
const scalars = fc.dictionary(fc.constantFrom(...kinds), amount, { noNullPrototype: true });
const shares = fc.record({ weight: amount, guarantee: scalars, limit: scalars });

const valuesOf = ({ weight, guarantee, limit }: RoleShare) => [
  weight,
  ...kinds.flatMap((kind) => [guarantee[kind], limit[kind]]),
];
const plain = (wire: object) => Object.fromEntries(Object.entries(wire).map(([kind, { value }]) => [kind, value]));

test("the form of a role changes the edited values, and keeps what someone else has set meanwhile", async () => {
  await fc.assert(
    fc.property(shares, shares, shares, (base, edited, latest) => {
      const stored: RoleShare = { ...latest };
      for (const { update_weights, update_quota } of roleCalls("web", base, edited, latest, false)) {
        const [quota] = update_quota?.quota_configs ?? [];
        if (quota) Object.assign(stored, { guarantee: plain(quota.guarantees), limit: plain(quota.limits) });
        else Object.assign(stored, { weight: update_weights.weight_infos[0].weight });
      }
      const [before, now] = [valuesOf(base), valuesOf(latest)];
      expect(valuesOf(stored)).toEqual(valuesOf(edited).map((value, i) => (value === before[i] ? now[i] : value)));
      expect(roleCalls("web", base, base, latest, false)).toEqual([]);
    }),
  );
});
