import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodeAllUtf8, encodeUtf8 } from "./text-codec.ts";

test("encoding strings in bulk gives the same bytes as encoding them one by one", async () => {
  const text = fc.oneof(fc.string(), fc.string({ unit: "binary" }), fc.constant("\ud83d")); // Includes a lone surrogate.
  await fc.assert(
    fc.property(fc.array(text), (texts) => {
      expect(encodeAllUtf8(texts)).toEqual(texts.map(encodeUtf8));
    }),
  );
});
