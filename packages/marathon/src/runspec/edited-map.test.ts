import * as fc from "fast-check";
import { expect, test } from "vitest";
import { EditedMap } from "./edited-map.ts";

const ids = fc.integer({ min: 0, max: 7 }).map((n) => `/a${n}`);
/** A number sets the key, and null deletes it. */
const edits = fc.array(fc.tuple(ids, fc.option(fc.integer({ min: 0, max: 2 }))), { maxLength: 30 });

test("reports the same changes as a full comparison of both maps", async () => {
  await fc.assert(
    fc.property(fc.dictionary(ids, fc.integer({ min: 0, max: 2 })), edits, (start, all) => {
      const before = new Map(Object.entries(start));
      const edited = new EditedMap(before);
      for (const [id, value] of all) {
        if (value === null) edited.delete(id);
        else edited.set(id, value);
      }
      const expected: Record<string, unknown> = {};
      for (const id of new Set([...before.keys(), ...edited.whole.keys()])) {
        const sides = { before: before.get(id) ?? null, after: edited.whole.get(id) ?? null };
        if (sides.before !== sides.after) expected[id] = sides;
      }
      expect(edited.changes()).toEqual(expected);
      expect(before).toEqual(new Map(Object.entries(start)));
    }),
  );
});
