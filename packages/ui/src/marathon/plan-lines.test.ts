import type { AppPlan } from "@mesolite/api";
import { expect, test } from "vitest";
import { planLines } from "./plan-lines.ts";

const update: AppPlan = { id: "/web", change: "update", differences: [], restarts: true, start: 4, stop: 4, keep: 0 };
const textsOf = (plan: Partial<AppPlan>): string[] => planLines({ ...update, ...plan }).map(({ text }) => text);
const pause = "The update pauses until you promote it; the other instances keep the old version";

test("an update without canaries has no pause", () => {
  expect(textsOf({})).toEqual([
    "4 new instances start alongside the old ones",
    "4 old instances stop, each after its replacement is ready",
  ]);
});

test("canaries start first, and the other instances follow after the pause", () => {
  expect(textsOf({ canary: { instances: 1 } })).toEqual([
    "1 canary instance of the new version starts first",
    pause,
    "After the promotion, 3 new instances start and the remaining old ones stop",
  ]);
});

test("a timed pause shows its duration", () => {
  expect(textsOf({ canary: { instances: 2, pauseSeconds: 900 } })[1]).toContain("pauses for 15 min");
});

test("scaling during the pause starts no further canary", () => {
  expect(textsOf({ canary: { instances: 1 }, start: 5, stop: 3, keep: 1 })).toEqual([
    "1 canary instance keeps running",
    pause,
    "After the promotion, 5 new instances start and the remaining old ones stop",
  ]);
});

test("a plan that scales down to no canary does not announce one", () => {
  expect(textsOf({ canary: { instances: 0 }, start: 0, stop: 3, keep: 1 })).toEqual([pause]);
});

test("Marathon's warnings come last", () => {
  expect(textsOf({ warnings: ["it is ignored"] }).at(-1)).toBe("Warning: it is ignored");
});
