import { watchProtocol } from "@mesolite/api";
import type { MarathonClient } from "@mesolite/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { WatchReporter } from "./watch-reporter.ts";

test("a report that is almost due sets no negative timeout, about which Node.js would warn", () => {
  const { reportIntervalMs } = watchProtocol;
  const connection = new AbortController();
  onTestFinished(() => {
    connection.abort();
    vi.restoreAllMocks();
  });
  const timers = vi.spyOn(globalThis, "setTimeout");
  vi.spyOn(performance, "now")
    .mockReturnValueOnce(0)
    .mockReturnValueOnce(reportIntervalMs - 1)
    .mockReturnValue(reportIntervalMs + 1);
  void new WatchReporter({} as MarathonClient, "watch", connection, () => ({ revision: 1, busyEndpoints: [] }));
  expect(timers.mock.calls.map(([, delayMs]) => delayMs)).toEqual([1]);
});
