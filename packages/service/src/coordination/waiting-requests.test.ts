import type { ServerResponse } from "node:http";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { maxWaitMs, WaitingRequests } from "./waiting-requests.ts";

const open = { destroyed: false } as ServerResponse;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("holds 1,000 requests, and resumes them in order", async () => {
  const waiting = new WaitingRequests();
  const resumed: (number | false)[] = [];
  let isReady = false;
  for (let i = 0; i <= 1_000; i++) void waiting.until(() => isReady, open).then((result) => resumed.push(result && i));
  await vi.advanceTimersByTimeAsync(100);
  expect(resumed.splice(0)).toEqual([false]);
  isReady = true;
  await vi.runAllTimersAsync();
  expect(resumed).toEqual([...Array(1_000).keys()]);
});

test("stops waiting at the time limit", async () => {
  const sinceMs = performance.now();
  const result = new WaitingRequests().until(() => false, open);
  await vi.runAllTimersAsync();
  expect([await result, performance.now() - sinceMs]).toEqual([false, maxWaitMs]);
});

test("does not wait during a lasting outage, and does not resume a request whose client is gone", async () => {
  expect(await new WaitingRequests(() => false).until(() => false, open)).toBe(false);
  expect(await new WaitingRequests().until(() => true, { destroyed: true } as ServerResponse)).toBe(false);
});
