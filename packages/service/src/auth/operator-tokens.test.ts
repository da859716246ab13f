import { err, ok } from "@mesolite/base";
import { expect, test, vi } from "vitest";
import { withTokenCache } from "./operator-tokens.ts";

test("caches a valid token briefly, and verifies an invalid one every time", () => {
  let nowMs = 0;
  let isExpired = false;
  const read = vi.fn((token: string) => (token === "good" && !isExpired ? ok("ann") : err("has expired")));
  const principalOf = withTokenCache(read, () => nowMs);
  for (let i = 0; i < 5; i++) expect([principalOf("good"), principalOf("bad")]).toEqual([ok("ann"), err("has expired")]);
  expect(read).toHaveBeenCalledTimes(1 + 5);
  isExpired = true;
  nowMs = 999;
  expect(principalOf("good").ok).toBe(true);
  nowMs = 1_000;
  expect(principalOf("good").ok).toBe(false);
});

test("limits the size of the cache", () => {
  const read = vi.fn((token: string) => ok(token));
  const principalOf = withTokenCache(read, () => 0);
  for (let i = 0; i < 2_002; i++) expect(principalOf(`${i % 1_001}`)).toEqual(ok(`${i % 1_001}`));
  expect(read.mock.calls.length).toBeGreaterThan(1_001);
});
