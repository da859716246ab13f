// These tests start no daemon, but the preflight check of a master needs ZooKeeper to be installed.
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterState, formatJoinToken } from "@mesolite/membership";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../../../../tests/support/needs.ts";
import { Systemd } from "../components/systemd.ts";
import { sha256 } from "../machine/certificates.ts";
import { layoutOf } from "../machine/layout.ts";
import { readWelcome, type SetupRequest, setUpMachine } from "./set-up-machine.ts";
import { tearDown } from "./tear-down.ts";

const anyPorts = { dns: ["--port=0", "--http_port=0"], proxy: ["--port=0", "--https_port=0", "--admin_port=0"] };

function machine() {
  const layout = layoutOf(mkdtempSync(join(tmpdir(), "set-up-")));
  onTestFinished(() => rmSync(layout.dir, { recursive: true }));
  const common = { layout, systemd: new Systemd(layout.dir, "false"), report: () => {} };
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
  expect(await run({ flags: anyPorts })).toEqual({ ...config, flags: anyPorts });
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
  await expect(run({ name: "b" })).rejects.toThrow("--name b");
  await expect(run({ ip: "127.0.34.2" })).rejects.toThrow("--ip 127.0.34.2");
  await expect(run({ flags: { master: ["--port=5050"] } })).rejects.toThrow("--master.port cannot be changed");
  expect(await run()).toEqual(config);
  const kept = await tearDown({ ...common, config, isRemoved: false });
  expect(existsSync(join(kept, "private/cluster-keys.json"))).toBe(true);
  expect((await init()).clusterId).not.toBe(config.clusterId);
});
