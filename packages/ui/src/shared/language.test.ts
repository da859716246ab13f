import * as fc from "fast-check";
import { expect, test } from "vitest";
import { numberText } from "./language.ts";

const hundredths = fc.integer({ min: -10_000_000, max: 1_000_000_000_000 }).map((amount) => amount / 100);

test("formats numbers as the browser does", async () => {
  await fc.assert(
    fc.property(hundredths, (value) => {
      expect(numberText(value)).toBe(value.toLocaleString("en", { maximumFractionDigits: 2 }));
    }),
  );
  expect(numberText(1 / 3)).toBe("0.33");
  expect(numberText(1999.999)).toBe("2,000");
});
