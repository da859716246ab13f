/** Tests checks against a container with its own network namespace, whose service responds only on loopback. */
import { expect, onTestFinished, test, vi } from "vitest";
import type { ScriptRunner } from "../process/script-runner.ts";
import type { DockerContainer } from "./docker-container.ts";
import { probeNetwork } from "./network-probe.ts";

test("probes from inside the container if the service listens only on its loopback interface", async () => {
  const asRoot = vi.spyOn(process, "getuid" as never).mockReturnValue(0 as never);
  onTestFinished(() => asRoot.mockRestore());
  const inside = { kind: "http", statusCode: 200 };
  const runTool = vi.fn(async () => ({ kind: "ended", output: `a warning\n${JSON.stringify(inside)}\n` }));
  // Nothing listens on the container's address.
  const container = { network: "own", addresses: ["127.0.0.9"], pid: 77 } as unknown as DockerContainer;
  const probe = { kind: "http", scheme: "http", host: "127.0.0.1", port: 1, path: "/" } as const;
  expect(await probeNetwork(container, probe, 10_000, { runTool } as unknown as ScriptRunner)).toEqual(inside);
  const argv: unknown = expect.arrayContaining(["--net=/proc/77/ns/net"]);
  expect(runTool).toHaveBeenCalledWith(
    expect.objectContaining({ command: expect.objectContaining({ argv }) as unknown }),
    expect.anything(),
  );
});
