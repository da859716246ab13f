import { afterEach, expect, test, vi } from "vitest";
import { Slots } from "./slots.ts";

afterEach(() => vi.useRealTimers());

test("callers wait for a free slot in order, unless they abort", async () => {
  const slots = new Slots(1, 1000);
  const got: string[] = [];
  const leaves: (() => void)[] = [];
  const enter = async (name: string, signal = new AbortController().signal) => {
    const leave = await slots.enter(signal);
    if (leave) leaves.push(leave);
    got.push(`${name} ${leave !== undefined}`);
  };
  const stop = new AbortController();
  await enter("first");
  const waiting = [enter("second"), enter("third", stop.signal), enter("fourth")];
  stop.abort();
  await waiting[1];
  expect(got).toEqual(["first true", "third false"]);
  leaves.shift()?.();
  await waiting[0];
  leaves.shift()?.();
  await waiting[2];
  leaves.shift()?.();
  await enter("fifth");
  await enter("sixth", stop.signal);
  expect(got.slice(2)).toEqual(["second true", "fourth true", "fifth true", "sixth false"]);
});

test("a long-running holder loses its slot, so that others do not keep waiting", async () => {
  vi.useFakeTimers();
  const slots = new Slots(1, 1000);
  const { signal } = new AbortController();
  const leaveSlow = await slots.enter(signal);
  const second = slots.enter(signal);
  await vi.advanceTimersByTimeAsync(1000);
  const leaveSecond = await second;
  leaveSlow?.(); // Its slot now belongs to the second caller.
  let isIn = false;
  const third = slots.enter(signal).then(() => (isIn = true));
  await vi.advanceTimersByTimeAsync(999);
  expect(isIn).toBe(false);
  leaveSecond?.();
  await third;
});
