import { expect, test } from "vitest";
import { recordedMaster } from "./recorded-master.ts";

// Private # fields cannot be read from outside, so a snapshot would silently lose them.
test.each(recordedMaster.classes.map((one) => [one.name, String(one)] as const))("%s has no # fields", (_, source) => {
  expect(source).toMatch(/^(abstract )?class /);
  expect(source).not.toMatch(/\bthis\.#|^\s*(static )?#/m);
});

test("the class names are unique", () => {
  const names = recordedMaster.classes.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
});
