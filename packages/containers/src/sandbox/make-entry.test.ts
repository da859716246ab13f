import { expect, test } from "vitest";
import { adaptiveMakeEntry } from "./make-entry.ts";

test("switches to the async operation for a second after a slow sync one", async () => {
  let nowMs = 0;
  const makeEntry = adaptiveMakeEntry(() => nowMs);
  /** Returns whether the sync or the async path was used for an operation of this duration. */
  const pathTaken = async (tookMs: number): Promise<string> => {
    let found = "";
    const createAsync = async () => void (found = "elsewhere");
    await makeEntry(() => {
      nowMs += tookMs;
      found = "at once";
    }, createAsync);
    return found;
  };
  expect([await pathTaken(0.02), await pathTaken(8), await pathTaken(8)]).toEqual(["at once", "at once", "elsewhere"]);
  nowMs += 1000;
  expect([await pathTaken(0.02), await pathTaken(0.02)]).toEqual(["at once", "at once"]);
});

test("propagates the error of a failed operation", async () => {
  const fail = (): never => {
    throw new Error("no space");
  };
  await expect(adaptiveMakeEntry(() => 0)(fail, async () => undefined)).rejects.toThrow("no space");
});
