import { expect, it } from "vitest";
import { SharedValues } from "./shared-values.ts";

it("limits the number of values and the length of their keys", () => {
  const values = new SharedValues<number>();
  for (let i = 0; i < 65_536; i++) values.add(String(i), i);
  expect(values.add("x".repeat(257), 1)).toBe(1);
  expect([values.get("0"), values.get("x".repeat(257))]).toEqual([0, undefined]);
  values.add("new", 2);
  expect([values.get("0"), values.get("new")]).toEqual([undefined, 2]);
});
