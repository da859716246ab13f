import { expect, test } from "vitest";
import { CrashWatch } from "./crash-watch.ts";

/** Samples an app every second. It crashes at the given seconds. */
function watched(seconds: number, crashes: readonly number[]): CrashWatch {
  const watch = new CrashWatch();
  for (let now = 0; now <= seconds; now++) {
    const restarts = 7 + crashes.filter((at) => at <= now).length;
    watch.record([{ id: "/a", state: "running", running: 1, restarts }], now * 1000);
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
  expect(watched(12, [1, 6, 11]).isOverdue("/a", false)).toBe(true);
  expect(watched(12, [1, 6, 11]).isOverdue("/a", true)).toBe(false);
  expect(watched(62, [1, 30, 61]).isOverdue("/a", true)).toBe(true);
});

test("an app that completes after a retry is stable", () => {
  const watch = watched(1, [1]);
  watch.record([{ id: "/a", state: "complete", running: 0, restarts: 8 }], 2000);
  expect(watch.unstable(2000)).toEqual([]);
});
