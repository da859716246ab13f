import { expect, test } from "vitest";
import { LoginThrottle } from "./login-throttle.ts";

function guess(limit: LoginThrottle, times: number, address = "10.0.0.1", name = "ann", nowMs = 0): boolean[] {
  return Array.from({ length: times }, () => limit.recordFailure(address, name, nowMs));
}

test("ten consecutive wrong passwords start a lockout that grows with each further failure", () => {
  const limit = new LoginThrottle();
  expect(guess(limit, 9)).not.toContain(true);
  expect(limit.pauseMs("10.0.0.1", "ann", 0)).toBe(0);
  expect(guess(limit, 1)).toEqual([true]);
  expect(limit.pauseMs("10.0.0.1", "ann", 0)).toBe(1_000);
  expect(limit.pauseMs("10.0.0.1", "ann", 1_000)).toBe(0);
  expect(limit.recordFailure("10.0.0.1", "ann", 1_000)).toBe(false);
  expect(limit.pauseMs("10.0.0.1", "ann", 1_000)).toBe(2_000);
  guess(limit, 100);
  expect(limit.pauseMs("10.0.0.1", "ann", 0)).toBe(30_000);
});

test("does not affect other addresses or other names", () => {
  const limit = new LoginThrottle();
  guess(limit, 20);
  expect(limit.pauseMs("10.0.0.2", "ann", 0)).toBe(0);
  expect(limit.pauseMs("10.0.0.1", "marathon", 0)).toBe(0);
});

test("resets the failure count after a correct password or after a timeout", () => {
  const limit = new LoginThrottle();
  guess(limit, 9);
  limit.recordSuccess("10.0.0.1", "ann");
  expect(guess(limit, 9)).not.toContain(true);
  expect(limit.recordFailure("10.0.0.1", "ann", 600_001)).toBe(false);
  expect(limit.pauseMs("10.0.0.1", "ann", 600_001)).toBe(0);
});

test("tracks at most ten thousand entries, however many names are tried", () => {
  const limit = new LoginThrottle();
  guess(limit, 10);
  for (let i = 0; i < 9_999; i++) limit.recordFailure("10.0.0.1", `name${i}`, 0);
  expect(limit.pauseMs("10.0.0.1", "ann", 0)).toBe(1_000);
  limit.recordFailure("10.0.0.1", "one more", 0);
  expect(limit.pauseMs("10.0.0.1", "ann", 0)).toBe(0);
  guess(limit, 10, "10.0.0.1", "x".repeat(101));
  expect(limit.pauseMs("10.0.0.1", "y".repeat(10_000), 0)).toBe(1_000); // Overlong names share one entry.
});
