import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import { isSameJson } from "./is-same-json.ts";

it("agrees with isDeepStrictEqual on JSON values", () => {
  const values = [null, 0, "0", [], {}, [0], { 0: 0 }, [0, 0], { a: null }, { a: [{}] }, { a: [{ b: 1 }] }, { a: null, b: 1 }];
  for (const first of values)
    for (const second of structuredClone(values))
      expect(isSameJson(first, second), JSON.stringify([first, second])).toBe(isDeepStrictEqual(first, second));
});

it("treats an undefined field as missing", () => {
  expect([isSameJson({ a: undefined }, {}), isSameJson({}, { a: undefined })]).toEqual([true, true]);
});
