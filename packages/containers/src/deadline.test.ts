import { spawnSync } from "node:child_process";
import { afterEach, expect, test, vi } from "vitest";
import { timedOutAfterMs, unlessAborted, within } from "./deadline.ts";

afterEach(() => vi.useRealTimers());

const untilAborted = (signal: AbortSignal): Promise<string> =>
  new Promise((resolve) => signal.addEventListener("abort", () => resolve(`late after ${timedOutAfterMs(signal)} ms`)));

test("aborts the work on timeout or when the other signal aborts", async () => {
  expect(await within(5, untilAborted)).toBe("late after 5 ms");
  const other = new AbortController();
  const work = within(0, untilAborted, other.signal);
  other.abort();
  expect(await work).toBe("late after undefined ms");
  expect(await within(0, async (signal) => signal.aborted, other.signal)).toBe(true);
});

test("removes its timer and listener when the work finishes", async () => {
  vi.useFakeTimers();
  const other = new AbortController();
  const remove = vi.spyOn(other.signal, "removeEventListener");
  expect(await within(1000, async () => 1, other.signal)).toBe(1);
  expect(vi.getTimerCount()).toBe(0);
  expect(remove).toHaveBeenCalledOnce();
});

test("stops waiting when the signal aborts, without cancelling the work", async () => {
  const abort = new AbortController();
  const waiting = unlessAborted(new Promise(() => undefined), abort.signal);
  abort.abort(new Error("enough"));
  await expect(waiting).rejects.toThrow("enough");
  await expect(unlessAborted(new Promise(() => undefined), abort.signal)).rejects.toThrow("enough");
  expect(await unlessAborted(Promise.resolve(1), undefined)).toBe(1);
});

test("the timeout survives garbage collection", () => {
  const program = `
    import { within } from ${JSON.stringify(new URL("../dist/deadline.js", import.meta.url).href)};
    const collect = setInterval(() => globalThis.gc(), 5);
    const work = (signal) => new Promise((resolve) => signal.addEventListener("abort", () => resolve("ended")));
    const giveUp = setTimeout(() => process.exit(3), 20_000);
    console.log(await within(100, work, new AbortController().signal));
    clearInterval(collect);
    clearTimeout(giveUp);
  `;
  const args = ["--expose-gc", "--input-type=module", "--eval", program];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  expect({ stdout, stderr }).toEqual({ stdout: "ended\n", stderr: "" });
});
