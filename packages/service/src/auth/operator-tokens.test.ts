import { err, ok } from "@mesolite/base";
import { expect, test, vi } from "vitest";
import { forAMoment } from "./operator-tokens.ts";

test("a good token is looked at once in a moment, a bad one each time", () => {
  let nowMs = 0;
  let isExpired = false;
  const read = vi.fn((token: string) => (token === "good" && !isExpired ? ok("ann") : err("has expired")));
  const principalOf = forAMoment(read, () => nowMs);
  for (let i = 0; i < 5; i++) expect([principalOf("good"), principalOf("bad")]).toEqual([ok("ann"), err("has expired")]);
  expect(read).toHaveBeenCalledTimes(1 + 5);
  isExpired = true;
  nowMs = 999;
  expect(principalOf("good").ok).toBe(true);
  nowMs = 1_000;
  expect(principalOf("good").ok).toBe(false);
});

test("many tokens take no more room than some", () => {
  const read = vi.fn((token: string) => ok(token));
  const principalOf = forAMoment(read, () => 0);
  for (let i = 0; i < 2_002; i++) expect(principalOf(`${i % 1_001}`)).toEqual(ok(`${i % 1_001}`));
  expect(read.mock.calls.length).toBeGreaterThan(1_001);
});
