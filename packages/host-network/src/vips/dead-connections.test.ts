import { expect, it, onTestFinished, vi } from "vitest";
import { DeadConnections } from "./dead-connections.ts";

it.each([
  ["a dead backend", [true, true], 1],
  ["a draining backend", [false], 0],
  ["a backend that returns", [true, false], 0],
])("probes %s only until the result is clear, and removes only dead connections", async (_, silences, removals) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const remove = vi.fn(async () => {});
  let probes = 0;
  new DeadConnections({
    listStale: async () => [{ protocol: "tcp", address: "198.18.16.1", port: 80, target: "192.0.2.1:31000" }],
    isSilent: async () => silences[probes++] ?? true,
    remove,
  }).schedule();
  await vi.advanceTimersByTimeAsync(60_000);
  expect([probes, remove.mock.calls.length]).toEqual([silences.length, removals]);
});
