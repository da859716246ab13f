import { Random } from "@mesolite/base";
import { expect, test } from "vitest";
import { weightedSlots } from "./balancer.ts";
import { SlotTable } from "./slot-table.ts";

test("the reported changes add up to the slots of the current backends", () => {
  const [random, table, candidates, kernel] = [new Random(1), new SlotTable(), new Map(), new Map()];
  for (let step = 0; step < 400; step++) {
    const ids = [...new Set([`${random.int(5)}`, `${random.int(5)}`])];
    for (const endpointId of ids) {
      const weight = random.int(30) === 0 ? 2 : Math.min(1, random.int(5));
      if (random.int(4) === 0) candidates.delete(endpointId);
      else candidates.set(endpointId, { endpointId, target: `t${random.int(8)}`, weight, rank: random.int(2) });
    }
    const { slots, size } = table.update(
      ids.flatMap((id) => candidates.get(id) ?? []),
      ids,
    );
    expect(slots.filter(({ slot, before }) => kernel.get(slot) !== before)).toEqual([]);
    for (const { slot, after } of slots) kernel.set(slot, after);
    const expected = weightedSlots([...candidates.values()]).map(({ target }) => target);
    expect(Array.from({ length: size }, (_, slot) => kernel.get(slot)).sort()).toEqual(expected.sort());
    expect(table.has("t0")).toBe(expected.includes("t0"));
  }
});
