import type { LogLevel } from "@mesolite/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { LoggingRoute } from "./logging-route.ts";

test("/logging changes the log level permanently or temporarily", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const log: { level: LogLevel } = { level: "info" };
  const route = new LoggingRoute(log);
  const bodyOf = (text: string) => JSON.parse(String(route.change(text).body)) as unknown;
  expect(bodyOf('{"level": "warn", "logger": "ROOT"}')).toEqual({ ROOT: "warn" });
  bodyOf('{"level": "debug", "durationSeconds": 60}');
  bodyOf('{"level": "trace", "durationSeconds": 90}');
  vi.advanceTimersByTime(89_000);
  expect(log.level).toBe("debug");
  vi.advanceTimersByTime(1000);
  expect(log.level).toBe("warn");
});

test.each([
  ["{", 400, /Invalid JSON/],
  ["null", 422, /"\/level","errors":\["expected one of trace, debug/],
  ['{"level": "constructor"}', 422, /\/level/],
  ['{"level": "info", "durationSeconds": -1}', 422, /\/durationSeconds/],
])("%s changes nothing: %i", (body, status, text) => {
  const log: { level: LogLevel } = { level: "info" };
  const answer = new LoggingRoute(log).change(body);
  expect([answer.status, answer.body, log.level]).toEqual([status, expect.stringMatching(text), "info"]);
});
