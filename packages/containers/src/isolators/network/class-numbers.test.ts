import { expect, test } from "vitest";
import { ClassNumbers } from "./class-numbers.ts";
import { minors } from "./rules.ts";

test("a container keeps its number, which is reused only after its class is removed", () => {
  const numbers = new ClassNumbers({ old: minors.first });
  const [old, young] = [numbers.of("old"), numbers.of("young")];
  expect([old, young, numbers.of("young")]).toEqual([minors.first, minors.first + 1, minors.first + 1]);
  expect([numbers.end("old"), numbers.end("old")]).toEqual([true, false]);
  expect(numbers.toRecord()).toEqual({ young });
  expect([...numbers.dead]).toEqual([old]);
  expect(numbers.of("next")).toBe(young + 1);
});

test("marks a class found in the kernel as dead if no container owns it", () => {
  const numbers = new ClassNumbers({ old: minors.first });
  numbers.found([minors.first, minors.first + 5]);
  expect([...numbers.dead]).toEqual([minors.first + 5]);
});

test("wraps around to reuse freed numbers, and throws if none is free", () => {
  const numbers = new ClassNumbers({});
  for (let i = minors.first; i <= minors.last; i++) numbers.of(String(i));
  expect(() => numbers.of("one more")).toThrow("no traffic class is left");
  numbers.end("100");
  numbers.free(100);
  expect(numbers.of("one more")).toBe(100);
});
