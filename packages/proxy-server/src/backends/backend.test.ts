import { expect, onTestFinished, test, vi } from "vitest";
import { tcpBackend } from "../../test/proxy-lab.ts";
import type { BackendConnection } from "./backend.ts";

test("idle connections expire in the order of their last use, across backends", async () => {
  vi.resetModules(); // An earlier test may have left the module's real timer running.
  const { Backend } = await import("./backend.ts");
  const { port } = await tcpBackend(() => {});
  const open = () =>
    new Promise<BackendConnection>((resolve) => {
      const connection = new Backend("127.0.0.1", port).connect(60_000, false, () => resolve(connection));
      onTestFinished(() => connection.close());
    });
  const connections = [await open(), await open(), await open()];
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const idleAfter = (ms: number): number[] => {
    vi.advanceTimersByTime(ms);
    return connections.map(({ backend }) => backend.idleConnections);
  };
  for (const connection of connections) connection.release(performance.now());
  expect(idleAfter(20_000)).toEqual([1, 1, 1]);
  connections[1]!.backend.takeIdle(performance.now(), true)!.release(performance.now());
  expect(idleAfter(15_000)).toEqual([0, 1, 0]);
  expect(idleAfter(20_000)).toEqual([0, 0, 0]);
});
