import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defaultPorts } from "@mesolite/membership";
import { expect, onTestFinished, test } from "vitest";
import { extractPorts, listenersOf } from "../../../member-server/src/components/ports.ts";
import { checkCgroups, checkClock, checkPorts } from "./preflight.ts";

test("all port problems are reported together, each with its flag", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const problems = await checkPorts([
    { daemon: "master", ip: "127.0.0.1", port, flag: "--master.port" },
    { daemon: "agent", ip: "127.0.0.2", port, flag: "--agent.port" },
    { daemon: "proxy", ip: "127.0.0.2", port, flag: "--proxy.port" },
  ]);
  expect(problems).toEqual([
    expect.stringMatching(`^--master.port: 127.0.0.1:${port} is already in use \\(process ${process.pid}`),
    `--agent.port and --proxy.port are both ${port}; choose different ports`,
  ]);
});

test("port flags become the machine's ports, and the other flags stay", () => {
  expect(
    extractPorts({ marathon: ["--https_port=9443", "--max_apps=5"], member: ["--port=9444"], proxy: ["--port=81"] }),
  ).toEqual({
    ok: true,
    value: { ports: { marathon: 9443, cluster: 9444 }, flags: { marathon: ["--max_apps=5"], member: [], proxy: ["--port=81"] } },
  });
  expect(extractPorts({ agent: ["--port=0"] })).toEqual({ ok: false, error: "--agent.port=0: expected a port from 1 to 65535" });
});

test("an agent machine needs no master ports, and its unauthenticated HTTP ports are on loopback", () => {
  const flags = { proxy: ["--no-https", "--port=8000"] };
  const listeners = listenersOf({ role: "agent", ip: "10.0.0.5", ports: defaultPorts, flags, runsZooKeeper: false });
  expect(listeners.map(({ ip, port }) => `${ip}:${port}`)).toEqual([
    "10.0.0.5:8444",
    "10.0.0.5:5051",
    "10.0.0.5:53",
    "127.0.0.1:8123",
    "0.0.0.0:8000",
    "127.0.0.1:9090",
  ]);
});

test("a clock that was never set is a problem", () => {
  const builtMs = Date.parse("2026-01-10");
  expect(checkClock(builtMs - 3_600_000, builtMs)).toEqual([]);
  expect(checkClock(0, builtMs)).toEqual([expect.stringMatching(/1970.*timedatectl/)]);
});

test("a missing cgroup controller is named", () => {
  const hierarchy = mkdtempSync(join(tmpdir(), "cgroups-"));
  onTestFinished(() => rmSync(hierarchy, { recursive: true }));
  writeFileSync(join(hierarchy, "cgroup.controllers"), "cpu io pids\n");
  expect(checkCgroups(hierarchy)).toEqual([expect.stringContaining(`${hierarchy}: memory.`)]);
  writeFileSync(join(hierarchy, "cgroup.controllers"), "cpu memory pids\n");
  expect(checkCgroups(hierarchy)).toEqual([]);
});
