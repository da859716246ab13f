import { expect, test } from "vitest";
import { accountFreeAtMs, keepUntilMs, nextOrderMs, renewalTimeMs, retryDelayMs, withOrderAt } from "./acme-schedule.ts";

const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];

test("the backoff allows four failures in the first hour, and respects Retry-After", () => {
  expect([1, 2, 3, 4, 5, 6, 1_000].map((count) => retryDelayMs(count) / minute)).toEqual([1, 4, 16, 64, 256, 720, 720]);
  expect([retryDelayMs(1, 2 * day), retryDelayMs(1, Infinity), retryDelayMs(2, 1)]).toEqual([2 * day, 7 * day, 4 * minute]);
});

test("a certificate is renewed at two thirds of its lifetime, and not immediately if the clock is far ahead", () => {
  const certificate = { notBeforeMs: 0, expiresAtMs: 90 * day };
  expect([renewalTimeMs(certificate, hour), renewalTimeMs(certificate, 100 * day)]).toEqual([60 * day, 130 * day]);
});

test("a certificate or a failure from another directory does not delay an order", () => {
  const certificate = { directory: "staging", renewAtMs: 60 * day, expiresAtMs: 90 * day };
  const failure = { directory: "staging", retryAtMs: 61 * day };
  expect(nextOrderMs({ certificate }, "staging", true)).toBe(60 * day);
  expect(nextOrderMs({ certificate }, "staging", false)).toBe(0);
  expect(nextOrderMs({ certificate, failure }, "staging", true)).toBe(61 * day);
  expect(nextOrderMs({ certificate, failure }, "production", true)).toBe(0);
  expect([keepUntilMs({ certificate }), keepUntilMs({ failure })]).toEqual([90 * day, 61 * day + hour]);
});

test("an account places at most 250 orders in three hours", () => {
  let times: readonly number[] = [];
  for (let i = 0; i < 249; i++) times = withOrderAt(times, day + i);
  expect([accountFreeAtMs(times), accountFreeAtMs(withOrderAt(times, day + 500))]).toEqual([0, day + 3 * hour]);
  expect(withOrderAt(times, 2 * day)).toEqual([2 * day]);
});

test("a certificate for less than ten days is renewed halfway, and a backdated one before it expires", () => {
  expect(renewalTimeMs({ notBeforeMs: 0, expiresAtMs: 160 * hour }, hour)).toBe(80 * hour);
  expect(renewalTimeMs({ notBeforeMs: 0, expiresAtMs: 70 * minute }, hour)).toBe(65 * minute);
});

test("the backoff leaves several attempts before the certificate expires", () => {
  expect([30 * day, 8 * hour, 2 * hour, -1].map((leftMs) => retryDelayMs(6, 0, leftMs) / hour)).toEqual([12, 2, 1, 12]);
  expect(retryDelayMs(6, day, hour)).toBe(day);
});
