import { expect, test } from "vitest";
import { noNotes, noteCheck } from "./check-notes.ts";

/** Returns the lines logged for results that arrive once per second. */
function linesOf(results: Iterable<string | undefined>): string[] {
  let notes = noNotes;
  let nowMs = Date.parse("2026-01-02T03:04:05Z");
  const lines: string[] = [];
  for (const reason of results) {
    const { next, line } = noteCheck(notes, "health check", reason, nowMs);
    if (line !== undefined) lines.push(line.replace(/^\S+ mesolite: health check /, ""));
    notes = next;
    nowMs += 1000;
  }
  return lines;
}

test("a line has a timestamp, the check's name and the failure reason", () => {
  const { line } = noteCheck(noNotes, "health check", "status 500", Date.parse("2026-01-02T03:04:05Z"));
  expect(line).toBe("2026-01-02T03:04:05.000Z mesolite: health check failed: status 500");
});

test("logs nothing for passing checks, logs changes, and counts repeated failures", () => {
  expect(linesOf([undefined, undefined])).toEqual([]);
  expect(linesOf([undefined, "a", "a", "b", "b", undefined, undefined])).toEqual([
    "failed: a",
    "failed: b (3 failures in a row)",
    "passes again",
  ]);
  expect(linesOf(Array.from({ length: 5000 }, () => "a"))).toEqual([
    "failed: a",
    "failed: a (10 failures in a row)",
    "failed: a (100 failures in a row)",
    "failed: a (1000 failures in a row)",
  ]);
});

test.each([
  ["failures with changing reasons", (second: number) => String(second)],
  ["flapping results", (second: number) => (second % 2 === 0 ? "a" : undefined)],
])("%s get ten lines, then one a minute", (_name, reason) => {
  const lines = linesOf(Array.from({ length: 3600 }, (_, second) => reason(second)));
  expect(lines.length).toBeGreaterThan(60);
  expect(lines.length).toBeLessThanOrEqual(70);
});
