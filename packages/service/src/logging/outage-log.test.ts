import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { OutageLog } from "./outage-log.ts";

beforeEach(() => void vi.useFakeTimers({ now: Date.UTC(2026, 0, 31, 8) }));
afterEach(() => void vi.useRealTimers());

test("logs a lasting outage once a minute with its latest reason and start time, but not a short one", () => {
  const lines: string[] = [];
  const log = new OutageLog((line) => lines.push(line));
  log.report("no leader is elected");
  vi.advanceTimersByTime(4_000);
  log.clear();
  vi.advanceTimersByTime(60_000);
  expect(lines).toEqual([]);
  log.report("no leader is elected");
  vi.advanceTimersByTime(3_000);
  log.report("connection refused");
  vi.advanceTimersByTime(2_000);
  expect(lines).toEqual(["connection refused (since 2026-01-31T08:01:04.000Z); retrying"]);
  vi.advanceTimersByTime(120_000);
  expect(lines).toHaveLength(3);
});
