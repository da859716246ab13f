import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { exitOf, memoryLimitationOf } from "./docker-exit.ts";
import { type Engine, EngineError, type InspectResponse } from "./engine.ts";

const exited = { Id: "c1", State: { ExitCode: 0, FinishedAt: "2026-01-02T00:00:00Z" } } as InspectResponse;
const kill = (signal: string): string => JSON.stringify({ Action: "kill", Actor: { ID: "c1", Attributes: { signal } } });

test.each([
  ["by itself", "", "2026-01-01", undefined],
  ["after a reload", kill("1"), "2026-01-01", undefined],
  ["on an engine without events", new EngineError("disabled", 500), "2026-01-01", undefined],
  ["after docker stop", kill("15"), "2026-01-01", true],
  ["before the engine started", "", "2026-01-03", true],
  ["while the engine shuts down", new EngineError("no socket", undefined), "2026-01-01", true],
])("a container that exits %s", async (_when, events, Created, isInterrupted) => {
  const engine = {
    stream: () => (typeof events === "string" ? Promise.resolve(Readable.from([events])) : Promise.reject(events)),
    call: () => Promise.resolve({ Created, Options: { "com.docker.network.bridge.default_bridge": "true" } }),
  };
  expect(await exitOf(engine as unknown as Engine, exited)).toEqual({ kind: "exited", code: 0, isInterrupted });
});

test.each([
  ["its own limit", [{ victimOf: "docker-id.scope", limitOf: "docker-id.scope" }], 0, /^Memory limit exceeded: Requested: 400MB/],
  ["the host", [{ victimOf: "id", limitOf: undefined }], 9000, /^The machine ran out of memory, and the kernel/],
  ["a machine that is a container", [{ victimOf: "id", limitOf: "machine" }], 9000, /^The machine ran out of memory/],
  ["an unknown cause on a large machine", [], 9000, /^Memory limit exceeded/],
  ["an unknown cause on a full machine", [], 500, /reached its limit of 400MB or the machine ran out of memory$/],
])("an OOM kill by %s is reported as that", (_, kills, availableMiB, message) => {
  const response = { Id: "id", State: { OOMKilled: true, ExitCode: 137 }, HostConfig: { Memory: 400 * 2 ** 20 } };
  const machine = () => ({ totalBytes: 10_000 * 2 ** 20, availableBytes: availableMiB * 2 ** 20, freeSwapBytes: 0 });
  expect(memoryLimitationOf(response as never, () => kills, { machine })?.message).toMatch(message);
});

test.each([
  [137, "id", "REASON_CONTAINER_LIMITATION_MEMORY"],
  [137, "other", undefined],
  [1, "id", undefined],
])("the kernel's log shows an OOM kill that the engine has missed (status %i, victim %s)", (ExitCode, victimOf, reason) => {
  const response = { Id: "id", State: { OOMKilled: false, ExitCode }, HostConfig: { Memory: 2 ** 30 } };
  expect(memoryLimitationOf(response as never, () => [{ victimOf, limitOf: victimOf }])?.reason).toBe(reason);
});
