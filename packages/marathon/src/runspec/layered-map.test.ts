import * as fc from "fast-check";
import { expect, test } from "vitest";
import { LayeredMap } from "./layered-map.ts";

const keys = fc.integer({ min: 0, max: 200 });
/** A number sets the key, and null deletes it. The boolean decides whether the map is replaced by a copy. */
const edits = fc.array(fc.tuple(keys, fc.option(fc.integer({ min: 0, max: 9 })), fc.boolean()), { maxLength: 600 });

test("has the same entries and order as a Map, and does not modify its source", async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(keys), edits, (start, all) => {
      const expected = new Map(start.map((key) => [key, 0]));
      let map = new LayeredMap(new Map(expected));
      for (const [key, value, isCopied] of all) {
        if (isCopied) {
          const [former, entries] = [map, [...map]];
          map = new LayeredMap(map);
          map.set(key, 10);
          map.delete(key);
          expect([...former]).toEqual(entries);
          expected.delete(key);
        }
        if (value === null) {
          map.delete(key);
          expected.delete(key);
        } else {
          map.set(key, value);
          expected.set(key, value);
        }
        expect([map.size, map.get(key), map.has(key)]).toEqual([expected.size, expected.get(key), expected.has(key)]);
      }
      expect([[...map], [...map.keys()], [...map.values()]]).toEqual([
        [...expected],
        [...expected.keys()],
        [...expected.values()],
      ]);
      expect(JSON.stringify(map)).toBe(JSON.stringify([...expected]));
    }),
  );
});
