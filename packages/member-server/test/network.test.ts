import { rmSync, writeFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import type { SettingsRequest } from "@mesolite/api";
import type { MachineNetwork } from "@mesolite/base";
import { FakeNetworkHost } from "./fake-network-host.ts";
import { type TestCluster, withFakeZooKeeper } from "./test-cluster.ts";

type Machine = TestCluster["machines"][number];

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 15_000 });
const fileOf = (machine: Machine) => JSON.parse(machine.read("network")) as MachineNetwork | null;

async function restart(machine: Machine, host = new FakeNetworkHost()): Promise<FakeNetworkHost> {
  await machine.stop();
  machine.networkHost = host;
  await machine.start();
  return host;
}

async function linkedCluster() {
  const { cluster, a } = await withFakeZooKeeper();
  const hostA = await restart(a);
  await eventually(() => expect(fileOf(a)).toMatchObject({ isReady: true, isolation: true, mtu: 1_420 }));
  const b = await cluster.add("b", "agent", a);
  const hostB = await restart(b);
  await eventually(() => expect([hostA.subnets, hostB.subnets]).toEqual([[fileOf(b)?.subnet], [fileOf(a)?.subnet]]));
  return { cluster, a, b, hostA, hostB };
}

test("a machine keeps its subnet with a new key, boots without a master, and loses the link when it is removed", async () => {
  const { a, b, hostA } = await linkedCluster();
  const [{ subnet } = {}, [key = ""] = []] = [fileOf(b) ?? undefined, hostA.device?.peers.keys()];
  const register = (name: string, link = a.state.machines[0]!.link!) =>
    a.client(b.credential).call("POST /machines/{name}/link", { params: { name }, body: link });
  await expect(register("a")).rejects.toMatchObject({ code: "forbidden" });
  await expect(register("b")).rejects.toMatchObject({ code: "invalidKey" });
  await expect(register("b", { key: "remove", mtu: 1_420 })).rejects.toMatchObject({ code: "invalidField" });

  writeFileSync(b.layout.linkKey, a.read("linkKey"));
  await restart(b);
  await eventually(() => expect(hostA.device?.peers.has(key)).toBe(false));
  expect(hostA.subnets).toEqual([subnet]);

  await Promise.all([a.stop(), b.stop()]);
  rmSync(b.layout.network);
  const hostB = await restart(b);
  expect(fileOf(b)?.subnet).toBe(subnet);
  await eventually(() => expect(hostB.subnets).toEqual([fileOf(a)?.subnet]));

  await (
    await a.start()
  ).ready;
  await a.client().call("DELETE /machines/{name}", { params: { name: "b" }, query: { force: true } });
  await eventually(() => expect([hostA.subnets, hostB.device]).toEqual([[], undefined]));
});

test("isolation changes without restarts, and turning it on names the projects on host ports", async () => {
  const { cluster, a, b } = await linkedCluster();
  const set = (...edits: SettingsRequest["edits"]) => a.client().call("POST /settings/changes", { body: { edits } });
  const key = "network.isolation";
  expect(await set({ key, value: "false" })).toMatchObject({ state: "applied" });
  await eventually(() => expect(fileOf(b)).toMatchObject({ isolation: false, machines: [{ name: "a" }, { name: "b" }] }));
  const service = (id: string, mode: string) => ({ id, compose: { service: "db" }, networks: [{ mode }] });
  const apps = [service("/old/db", "container/bridge"), service("/new/db", "container"), { id: "/other/app" }];
  cluster.override = ({ url }) => (url?.startsWith("/v2/apps") ? { apps } : undefined);
  expect((await set({ key })).notes).toEqual([expect.stringContaining("reach: /old. Apply")]);
  await expect(set({ key, value: "true", machine: "a" })).rejects.toThrow("whole cluster");
  await expect(set({ key: "network.range", value: "file:///range" })).rejects.toThrow("expected a private IPv4 range");

  const networkHost = Object.assign(new FakeNetworkHost(), { routes: `${fileOf(a)?.subnet} dev tun0 table 7` });
  await expect(cluster.machine("c").join(await a.token("agent"), { networkHost })).rejects.toThrow(
    "overlaps the cluster network",
  );
});

test("a machine on a loopback address has no network, and one without the programs says so", async () => {
  const { a } = await withFakeZooKeeper();
  expect((await a.client().status()).network).toBeUndefined();
  await restart(a, Object.assign(new FakeNetworkHost(), { missingPrograms: ["wg"] }));
  await eventually(async () =>
    expect(await a.client().status()).toMatchObject({
      machines: [{ health: "ready" }],
      network: { isReady: false, waitsFor: ["a repair of the network on a"] },
      warnings: expect.arrayContaining([expect.objectContaining({ text: expect.stringContaining("wireguard-tools") })]),
    }),
  );
  expect(fileOf(a)).toBeNull();
});
