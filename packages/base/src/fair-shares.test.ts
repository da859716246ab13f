import { expect, test } from "vitest";
import { FairShares, fairSurplus, inTurns } from "./fair-shares.ts";

test("one holder gets the limit, and leaves room for the others", () => {
  const shares = new FairShares(8);
  const takeAll = (holder: string) => Array.from({ length: 20 }, () => shares.take(holder)).filter(Boolean);
  const [a, b, c] = ["a", "b", "c"].map(takeAll);
  expect([a.length, b.length, c.length]).toEqual([8, 4, 2]);
  for (const release of a) release();
  expect(takeAll("a")).toHaveLength(5);
});

test("holders take turns, and the one with the most loses its oldest", () => {
  const items = ["b1", "a1", "a2", "a3", "a4", "b2"];
  expect(inTurns(items, (item) => item[0])).toEqual(["b1", "a1", "a2", "b2", "a3", "a4"]);
  expect(fairSurplus(items, 4, (item) => item[0])).toEqual(["a2", "a1"]);
});
