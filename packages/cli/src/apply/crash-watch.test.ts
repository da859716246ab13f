import { expect, test } from "vitest";
import { CrashWatch } from "./crash-watch.ts";

/** Samples an app every second. It crashes at the given seconds. */
function watched(seconds: number, crashes: readonly number[]): CrashWatch {
  const watch = new CrashWatch();
  for (let now = 0; now <= seconds; now++) {
    const restarts = 7 + crashes.filter((at) => at <= now).length;
    watch.record([{ id: "/a", state: restarts > 8 ? "crashing" : "running", running: 1, restarts }], now * 1000);
  }
  return watch;
}

test("earlier restarts do not count", () => {
  expect(watched(1, []).unstable(1000)).toEqual([]);
});

test("an app has recovered when it outlives its crashes", () => {
  expect(watched(21, [1, 8]).unstable(21_000)).toEqual(["/a"]);
  expect(watched(22, [1, 8]).unstable(22_000)).toEqual([]);
  expect(watched(30, [1, 5]).isOverdue("/a", false)).toBe(false);
});

test("an app with dependencies may crash for longer", () => {
  expect(watched(11, [1, 6, 11]).isOverdue("/a", false)).toBe(true);
  expect(watched(11, [1, 6, 11]).isOverdue("/a", true)).toBe(false);
  expect(watched(61, [1, 30, 61]).isOverdue("/a", true)).toBe(true);
});

test.each(["complete", "suspended"] as const)("an app that is %s after a crash is stable", (state) => {
  const watch = watched(1, [1]);
  watch.record([{ id: "/a", state, running: 0, restarts: 8 }], 2000);
  expect(watch.unstable(2000)).toEqual([]);
});

test("an app is not overdue while it runs, or while another version starts", () => {
  const watch = watched(12, [1, 6, 11]);
  expect(watch.isOverdue("/a", false)).toBe(false);
  watch.record([{ id: "/a", state: "deploying", running: 0, restarts: 10 }], 30_000);
  expect(watch.isOverdue("/a", false)).toBe(false);
});
