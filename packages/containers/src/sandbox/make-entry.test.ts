import { expect, test } from "vitest";
import { adaptiveMakeEntry } from "./make-entry.ts";

/** Returns which operation, sync or async, creates each entry if the sync one takes the given time. */
async function pathsTaken(durationsMs: readonly number[], pauseMs = 0): Promise<readonly string[]> {
  let nowMs = 0;
  const makeEntry = adaptiveMakeEntry(() => nowMs);
  const paths: string[] = [];
  for (const durationMs of durationsMs) {
    const createSync = (): void => {
      nowMs += durationMs;
      paths.push("sync");
    };
    await makeEntry(createSync, async () => paths.push("async"));
    nowMs += pauseMs;
  }
  return paths;
}

test("switches to the async operation for a second after slow sync ones", async () => {
  expect(await pathsTaken([0.02, 8, 8, 8, 0.02, 0.02], 600)).toEqual(["sync", "sync", "sync", "async", "sync", "sync"]);
  expect(await pathsTaken([8, 0.02, 8, 0.02])).toEqual(["sync", "sync", "sync", "async"]);
  expect(await pathsTaken([20, 0.02])).toEqual(["sync", "async"]);
});

test("stays synchronous if only an occasional call is slow", async () => {
  const durationsMs = Array.from({ length: 100 }, (_, index) => (index % 10 === 0 ? 8 : 0.02));
  expect(await pathsTaken(durationsMs)).not.toContain("async");
});

test("propagates the error of a failed operation", async () => {
  const fail = (): never => {
    throw new Error("no space");
  };
  await expect(adaptiveMakeEntry(() => 0)(fail, async () => undefined)).rejects.toThrow("no space");
});
