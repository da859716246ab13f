/** Tests checks against a container with its own network namespace, whose service responds only on loopback. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ScriptRunner } from "../process/script-runner.ts";
import type { DockerContainer } from "./docker-container.ts";
import { probeNetwork } from "./network-probe.ts";

const inside = { kind: "http", statusCode: 200 };
const probe = { kind: "http", scheme: "http", host: "127.0.0.1", port: 1, path: "/" } as const;

function setUp() {
  const asRoot = vi.spyOn(process, "getuid" as never).mockReturnValue(0 as never);
  onTestFinished(() => asRoot.mockRestore());
  const runTool = vi.fn(async () => ({ kind: "ended", output: `a warning\n${JSON.stringify(inside)}\n` }));
  // Nothing listens on the container's address.
  const container = { network: "own", addresses: ["127.0.0.9"], pid: 77 } as unknown as DockerContainer;
  return { container, runTool, runner: { runTool } as unknown as ScriptRunner };
}

test("starts no more processes for a service that began to listen between the two probes of a check", async () => {
  const { container, runTool, runner } = setUp();
  await probeNetwork(container, probe, 10_000, runner);
  const server = createServer((_, response) => response.end()).listen(0, "127.0.0.9");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  expect(await probeNetwork(container, { ...probe, port }, 10_000, runner)).toEqual(inside);
  expect(runTool).toHaveBeenCalledTimes(1);
});

test("starts no process for an extra check", async () => {
  const { container, runner } = setUp();
  expect(await probeNetwork(container, { ...probe, isExtra: true }, 10_000, runner)).toMatchObject({ kind: "failed" });
});

test("probes from inside the container if the service listens only on its loopback interface", async () => {
  const { container, runTool, runner } = setUp();
  expect(await probeNetwork(container, probe, 10_000, runner)).toEqual(inside);
  const argv: unknown = expect.arrayContaining(["--net=/proc/77/ns/net"]);
  expect(runTool).toHaveBeenCalledWith(
    expect.objectContaining({ command: expect.objectContaining({ argv }) as unknown }),
    expect.anything(),
  );
});
