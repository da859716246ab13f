import { writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { defaultPorts } from "@mesolite/membership";
import { scratchDir } from "../../../../tests/support/scratch.ts";
import { FakeNetworkHost } from "../../test/fake-network-host.ts";
import { layoutOf } from "../machine/layout.ts";
import type { MachineConfig } from "../machine/machine-config.ts";
import { makeMachineDirectories } from "../machine/machine-files.ts";
import { WireGuardDevice } from "./wireguard-device.ts";

async function open(supervisor = "foreground") {
  const dir = scratchDir("wireguard");
  onTestFinished(() => dir.remove());
  const [layout, host] = [layoutOf(dir.path), new FakeNetworkHost()];
  await makeMachineDirectories(layout);
  const config = { ip: "192.0.2.1", ports: defaultPorts, supervisor } as MachineConfig;
  return { layout, host, device: new WireGuardDevice({ layout, config }, host) };
}

const peer = (n: number) => ({ name: `m${n}`, key: `key${n}`, ip: `ip${n}`, port: 8444, subnet: `subnet${n}`, mtu: 1_420 });

test("of 1,500 peers, only those that differ are changed", async () => {
  const { host, device } = await open();
  const peers = Array.from({ length: 1_500 }, (_, n) => peer(n));
  await device.ensure(peers);
  expect(host.subnets).toHaveLength(1_500);
  host.commands.length = 0;
  await device.ensure([{ ...peer(1), ip: "moved" }, ...peers.slice(2)]);
  expect(host.commands.join("\n").match(/peer .*/g)).toEqual([
    "peer key0 remove peer key1 endpoint moved:8444 allowed-ips subnet1",
  ]);
});

test("the machine reports its own MTU, and the device has the smallest of the cluster", async () => {
  const { host, device } = await open();
  host.interfaceMtu = 9_001;
  expect(await device.ensure([peer(1), { ...peer(2), mtu: 1_380 }])).toMatchObject({ mtu: 8_921 });
  expect(host.device?.mtu).toBe(1_380);
});

test("the key is kept, unless its file is damaged", async () => {
  const { layout, device } = await open();
  const { key } = await device.ensure([]);
  expect((await device.ensure([])).key).toBe(key);
  writeFileSync(layout.linkKey, "\0\0");
  expect((await device.ensure([])).key).not.toBe(key);
});

test.each([
  ["foreground", [], /^wireguard-go mesolite-wg/],
  ["foreground", ["wireguard-go"], /^wireguard mesolite-wg/],
  ["systemd", [], /^systemd-run --unit=mesolite-wg.* wireguard-go mesolite-wg/],
])(
  "without the kernel module, wireguard-go creates the device (%s, %j missing)",
  async (supervisor, missingPrograms, command) => {
    const { host, device } = await open(supervisor);
    Object.assign(host, { hasKernelModule: false, missingPrograms });
    await device.ensure([]);
    expect(host.commands[1]).toMatch(command);
  },
);

test("without any WireGuard, the error names the package", async () => {
  const { host, device } = await open();
  Object.assign(host, { hasKernelModule: false, missingPrograms: ["wireguard-go", "wireguard"] });
  await expect(device.ensure([])).rejects.toThrow(/apt install .*wireguard-go/);
});
