import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { RenewalWindows } from "./renewal-windows.ts";

const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];
const windowOf = (startMs: number, endMs: number, retryAfter?: string) => ({
  headers: { "retry-after": retryAfter },
  text: JSON.stringify({ suggestedWindow: { start: new Date(startMs), end: new Date(endMs) } }),
});

function setUp(response: object | undefined) {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const fetch = vi.fn().mockResolvedValue(response);
  const windows = new RenewalWindows({ fetch, onChange: () => {}, signal: new AbortController().signal, log: silentLog });
  const at = async (nowMs: number, renewalId = "a.1", host = "a.test") => {
    const certificate = { renewalId, notBeforeMs: 0, expiresAtMs: 90 * day };
    vi.setSystemTime(nowMs);
    windows.suggestionFor(host, certificate, nowMs);
    await vi.advanceTimersByTimeAsync(0);
    return windows.suggestionFor(host, certificate, nowMs);
  };
  return { fetch, at };
}

test("each certificate keeps its own time within the window", async () => {
  const { at } = setUp(windowOf(50 * day, 51 * day));
  const times = [await at(0), await at(day), await at(day, "a.2", "b.test")].map(({ renewAtMs }) => renewAtMs);
  expect(times.map((timeMs) => Math.floor(timeMs / day))).toEqual([50, 50, 50]);
  expect(times.map((timeMs) => timeMs === times[0])).toEqual([true, true, false]);
});

test.each([
  [undefined, 6 * hour],
  ["7200", 2 * hour],
  ["1", minute],
  ["9".repeat(400), day],
])("the next request follows Retry-After within limits, until the certificate expires (%#)", async (retryAfter, delayMs) => {
  const { at, fetch } = setUp(windowOf(day, 2 * day, retryAfter));
  const counts: number[] = [];
  for (const nowMs of [0, delayMs - 1, delayMs, 90 * day]) counts.push(await at(nowMs).then(() => fetch.mock.calls.length));
  expect(counts).toEqual([1, 1, 2, 2]);
});

test("a CA whose windows are always in the past does not cause a loop of orders", async () => {
  const { at } = setUp(windowOf(0, hour));
  expect((await at(day)).renewAtMs).toBeLessThan(day);
  expect((await at(day, "a.2")).renewAtMs).toBe(day + 6 * hour);
});

test.each([undefined, windowOf(day, day), { text: "<html>" }, { text: '{"suggestedWindow":null}' }])(
  "ignores %j",
  async (response) => {
    expect(await setUp(response).at(0)).toEqual({ renewAtMs: Infinity, checkAtMs: 6 * hour });
  },
);

test("an outage keeps the last window, and backs off", async () => {
  const { at, fetch } = setUp(windowOf(50 * day, 51 * day));
  const { renewAtMs } = await at(0);
  fetch.mockRejectedValue(new Error("down"));
  expect(await at(day)).toEqual({ renewAtMs, checkAtMs: day + minute });
  expect(await at(day + minute)).toEqual({ renewAtMs, checkAtMs: day + 5 * minute });
});
