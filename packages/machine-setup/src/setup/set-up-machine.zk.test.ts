// @module-tag slow
// These tests start no daemon, but the preflight check of a master needs ZooKeeper to be installed.
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterState, formatJoinToken } from "@mesolite/membership";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../../../../tests/support/needs.ts";
import { Systemd } from "../../../member-server/src/components/systemd.ts";
import { sha256 } from "../../../member-server/src/machine/certificates.ts";
import { layoutOf } from "../../../member-server/src/machine/layout.ts";
import { readWelcome, setUpMachine } from "./set-up-machine.ts";
import type { SetupRequest } from "./setup-request.ts";
import { tearDown } from "./tear-down.ts";

const anyPorts = {
  agent: ["--docker_socket=/dev/null"],
  dns: ["--port=0", "--http_port=0"],
  proxy: ["--port=0", "--https_port=0", "--admin_port=0"],
};

function machine() {
  const layout = layoutOf(mkdtempSync(join(tmpdir(), "set-up-")));
  onTestFinished(() => rmSync(layout.dir, { recursive: true }));
  const common = { layout, systemd: new Systemd(layout.dir, "false"), report: () => {}, confirmDroppedFlags: async () => {} };
  const run = (request: Partial<SetupRequest> = {}) =>
    setUpMachine({ ...common, goal: { command: "init" }, supervisor: "foreground", mayInstall: async () => false, ...request });
  const init = () => run({ name: "a", ip: "127.0.34.1", flags: { ...anyPorts, master: ["--port=15050", "--roles=web"] } });
  return { ...common, run, init };
}

test("a repeated init keeps the password, the identity, the ports and the flags", async (context) => {
  need(context, "zookeeper");
  const { layout, run, init } = machine();
  await init();
  const password = (await readWelcome(layout))?.adminPassword ?? "";
  rmSync(layout.machine); // The state after a kill just before the last write.
  const config = await init();
  expect(await run()).toEqual(config);
  expect(config).toMatchObject({ ports: { master: 15_050 }, flags: { master: ["--roles=web"] } });
  expect(await readWelcome(layout)).toEqual({ adminPassword: password });
  expect((JSON.parse(readFileSync(layout.state, "utf8")) as ClusterState).users).toMatchObject([
    { passwordSha256: sha256(password) },
  ]);
  expect(await run({ flags: anyPorts })).toEqual({ ...config, flagsRevision: 1, flags: anyPorts });
});

test("a run that would change the machine's identity is refused until the machine has left", async (context) => {
  need(context, "zookeeper");
  const { run, init, ...common } = machine();
  const config = await init();
  const token = formatJoinToken({
    role: "master",
    id: "1",
    secret: "2",
    caSha256: "0".repeat(64),
    addresses: [{ ip: "127.0.34.2", port: 8444 }],
  });
  await expect(run({ goal: { command: "join", token, hasExternalZooKeeper: false } })).rejects.toThrow("another cluster");
  await expect(run({ goal: { command: "init", clusterName: "shop" } })).rejects.toThrow("--cluster-name shop");
  const unexpected = () => Promise.reject(new Error("not called"));
  const summary = async () => ({ clusterId: "another", createdAtMs: 0 });
  const backup = { path: "/backup", summary, open: unexpected, confirmInPlace: unexpected };
  await expect(run({ goal: { command: "init", backup } })).rejects.toThrow("the backup is of another cluster");
  // Older releases did not record the backup from which they created a master. It precedes the master.
  writeFileSync(common.layout.machine, JSON.stringify({ ...config, zookeeperId: 2 }));
  const earlier = { ...backup, summary: async () => ({ clusterId: config.clusterId, createdAtMs: config.joinedAtMs - 1 }) };
  expect(await run({ goal: { command: "init", backup: earlier } })).toEqual({ ...config, zookeeperId: 2 });
  writeFileSync(common.layout.machine, JSON.stringify(config));
  await expect(run({ name: "b" })).rejects.toThrow("--name b");
  await expect(run({ flags: { master: ["--port=5050"] } })).rejects.toThrow("--master.port cannot be changed");
  expect(await run()).toEqual(config);
  const kept = await tearDown({ ...common, config, isRemoved: false });
  expect(existsSync(join(kept, "private/cluster-keys.json"))).toBe(true);
  expect((await init()).clusterId).not.toBe(config.clusterId);
});

test("a run while Docker is down keeps the Docker containerizer, which has running tasks", async (context) => {
  need(context, "zookeeper");
  const { layout, run } = machine();
  const socket = join(layout.dir, "docker.sock");
  const engine = createServer((_request, response) => response.end("OK"));
  onTestFinished(() => void engine.close());
  await once(engine.listen(socket), "listening");
  const flags = { ...anyPorts, agent: [`--docker_socket=${socket}`] };
  expect(await run({ name: "a", ip: "127.0.34.1", flags })).toMatchObject({ hasDocker: true });
  await once(engine.close(), "close");
  expect(await run()).toMatchObject({ hasDocker: true });
});

test("a failed join leaves no file behind, and a loopback address is refused for a cluster on other hosts", async () => {
  const { layout, run } = machine();
  const joinAt = (ip: string, flags = anyPorts) => {
    const token = formatJoinToken({
      role: "agent",
      id: "1",
      secret: "2",
      caSha256: "0".repeat(64),
      addresses: [{ ip, port: 8444 }],
    });
    return run({ goal: { command: "join", token, hasExternalZooKeeper: false }, name: "b", ip: "127.0.34.1", flags });
  };
  await expect(joinAt("127.0.34.2")).rejects.toThrow("No master in the join token responds");
  expect(readdirSync(layout.dir)).toEqual([]);
  // The port conflict stops the command before it connects to that address, even if the check is missing.
  await expect(joinAt("192.0.2.1", { ...anyPorts, proxy: ["--port=5051"] })).rejects.toThrow("loopback");
});

test("leave keeps both copies if the agent has run again since an interrupted leave", async (context) => {
  need(context, "zookeeper");
  const { run: _, init, ...common } = machine();
  const config = await init();
  const earlier = join(common.layout.dir, `left-a-${config.id.slice(0, 8)}`, "agent");
  for (const path of [earlier, common.layout.workDir("agent")]) {
    mkdirSync(path, { recursive: true });
    writeFileSync(join(path, "file"), path);
  }
  await tearDown({ ...common, config, isRemoved: false });
  expect([earlier, `${earlier}.2`].map((path) => readFileSync(join(path, "file"), "utf8"))).toEqual([
    earlier,
    common.layout.workDir("agent"),
  ]);
  expect(existsSync(common.layout.workDir("agent"))).toBe(false);
});
