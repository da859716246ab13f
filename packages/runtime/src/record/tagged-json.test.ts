import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fromTaggedJson, toTaggedJson } from "./tagged-json.ts";

const leaf = fc.oneof(
  fc.string(),
  fc.double(),
  fc.integer(),
  fc.boolean(),
  fc.constant(null),
  fc.bigInt(),
  fc.uint8Array().map((bytes) => new Uint8Array(bytes)),
);
const key = fc.oneof(fc.string(), fc.constantFrom("$bytes", "$map", "$entries", "constructor"));
const data = fc.letrec((tie) => ({
  any: fc.oneof({ depthSize: "small" }, leaf, tie("list"), tie("record"), tie("map"), tie("set")),
  list: fc.array(tie("any"), { maxLength: 4 }),
  record: fc.dictionary(key, tie("any"), { maxKeys: 4, noNullPrototype: true }),
  map: fc.array(fc.tuple(fc.string(), tie("any")), { maxLength: 4 }).map((entries) => new Map(entries)),
  set: fc.array(leaf, { maxLength: 4 }).map((items) => new Set(items)),
})).any;

test("all plain data round-trips", async () => {
  await fc.assert(
    fc.property(data, (value) => {
      // Vitest's own comparison mistakes a property named "constructor" for the object's class.
      expect(isDeepStrictEqual(fromTaggedJson(toTaggedJson(value)), value)).toBe(true);
    }),
  );
});

test("encodes only the bytes of a subarray", () => {
  expect(fromTaggedJson(toTaggedJson(new Uint8Array([1, 2, 3, 4]).subarray(1, 3)))).toStrictEqual(new Uint8Array([2, 3]));
});

test("omits undefined properties but keeps undefined array items", () => {
  expect(fromTaggedJson(toTaggedJson({ a: undefined, b: [undefined] }))).toStrictEqual({ b: [undefined] });
});

test.each([[() => 1], [new Date(0)], [Symbol("s")]])("rejects values that are not plain data: %s", (value) => {
  expect(() => toTaggedJson({ value })).toThrow("cannot record");
});

test("rejects an unknown tag", () => {
  expect(() => fromTaggedJson('{"$later":1}')).toThrow("unknown tag $later");
});
