import { silentLog } from "@mesolite/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { abandonable, Loops } from "./loops.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("loops wake together, and never later than their interval", async () => {
  const [loops, times] = [new Loops(silentLog), []];
  for (const name of ["a", "b"]) {
    await vi.advanceTimersByTimeAsync(700);
    loops.start(name, 2_000, async () => times.push(performance.now()));
  }
  await vi.advanceTimersByTimeAsync(3_000);
  expect(times).toEqual([700, 1_400, 2_000, 2_000, 4_000, 4_000]);
});

test("a loop on demand retries a failure promptly, and then rests until it is woken", async () => {
  const step = vi.fn().mockRejectedValueOnce(new Error("no quorum"));
  const wake = new Loops(silentLog).startOnDemand("work", 100, () => false, step);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(step).toHaveBeenCalledTimes(2);
  wake();
  await vi.advanceTimersByTimeAsync(1);
  expect(step).toHaveBeenCalledTimes(3);
});

test("stopping does not wait for an abandonable step", async () => {
  const [loops, stopped] = [new Loops(silentLog), vi.fn()];
  loops.start(
    "hang",
    100,
    abandonable(() => new Promise(() => {})),
  );
  void loops.stop().then(stopped);
  await vi.advanceTimersByTimeAsync(10);
  expect(stopped).toHaveBeenCalled();
});
