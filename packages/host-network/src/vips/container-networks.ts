/** The settings outside the nftables table that containers on a bridge need in order to use virtual IPs. */
import { readdir, readFile, writeFile } from "node:fs/promises";
import { type Ipv4Range, isLoopback, ok, parseIpv4, type Result } from "@mesolite/base";
import { forEachInSlices } from "@mesolite/runtime";
import { runTool } from "../run-tool.ts";
import { tableName } from "./nft-script.ts";
import type { VipBackend } from "./virtual-ips.ts";

/** The IPv4 addresses of this machine. */
export type LocalAddresses = ReadonlyMap<string, { readonly device: string; readonly prefixLength: number }>;

export async function readLocalAddresses(): Promise<Result<LocalAddresses>> {
  const listed = await runTool("ip", ["-4", "-o", "address", "show"]);
  if (!listed.ok) return listed;
  const matches = [...listed.value.matchAll(/^\d+: (\S+) +inet ([\d.]+)(?:\/(\d+))?/gm)];
  return ok(new Map(matches.map(([, device = "", address = "", length = 32]) => [address, { device, prefixLength: +length }])));
}

/**
 * Returns the `ADDRESS:PORT` to send a backend's connections to, and the bridge if it is a container on this machine. The kernel
 * translates a destination only once, so Docker's rule for a published port would not apply after ours.
 */
export function targetOf(backend: VipBackend, local: LocalAddresses): { readonly target: string; readonly bridge?: string } {
  const isLocal = (address: string): boolean => isLoopback(address) || local.has(address);
  const { address, port } = backend.container ?? backend;
  const isLocalContainer = isLocal(backend.agentAddress ?? backend.address) && !isLocal(address);
  const bridge = isLocalContainer ? deviceFor(address, local) : undefined;
  return bridge === undefined ? { target: `${backend.address}:${backend.port}` } : { target: `${address}:${port}`, bridge };
}

/** Returns the devices that have a default route, or whose subnet has one of the agents. */
export async function readUplinks(agentAddresses: Iterable<string>, local: LocalAddresses): Promise<readonly string[]> {
  const routes = await readFile("/proc/net/route", "utf8").catch(() => "");
  const devices = new Set(Array.from(routes.matchAll(/^(\S+)\t0{8}\t/gm), ([, device = ""]) => device));
  await forEachInSlices(agentAddresses, (address) => void devices.add(deviceFor(address, local) ?? ""));
  return [...devices].filter((device) => /^[\w.-]+$/.test(device) && !containerBridge.test(device));
}

function deviceFor(address: string, local: LocalAddresses): string | undefined {
  const network = (text: string, prefixLength: number): number => Math.floor((parseIpv4(text) ?? 0) / 2 ** (32 - prefixLength));
  for (const [own, { device, prefixLength }] of local)
    if (network(own, prefixLength) === network(address, prefixLength)) return device;
  return undefined;
}

/** Lets the containers on a bridge receive their own packets, which a container needs in order to reach itself through a VIP. */
export async function enableHairpin(bridge: string): Promise<Result<unknown>> {
  const ports = await runTool("ip", ["-o", "-d", "link", "show", "master", bridge, "type", "veth"]);
  if (!ports.ok) return ports;
  const names = [...ports.value.matchAll(/^\d+: ([^@:\s]+).* hairpin off /gm)].map(([, name]) => name);
  if (names.length === 0) return ok(undefined);
  const commands = names.map((name) => `link set dev ${name} type bridge_slave hairpin on\n`);
  const changed = await runTool("ip", ["-force", "-batch", "-"], commands);
  return changed.ok || changed.error.includes("Cannot find device") ? ok(undefined) : changed; // A container has just exited.
}

/**
 * Makes Docker's firewall accept the connections to virtual IPs. Docker drops packets between two of its networks, and no other
 * table can override that. Only the ports of VIPs are opened.
 * @param destinations the ranges to accept, in CIDR notation. An empty list removes the rules.
 */
export async function allowInDockerFirewall(range: Ipv4Range, destinations: readonly string[]): Promise<Result<unknown>> {
  const listed = await runTool("iptables", ["-w", "-S", "DOCKER-USER"]);
  if (!listed.ok) return ok(undefined); // This machine has no Docker firewall.
  const ownRules = listed.value.split("\n").filter((line) => line.includes(`--comment ${tableName(range)} `));
  const present = ownRules.map((line) => /--ctorigdst (\S+)/.exec(line)?.[1] ?? "");
  const wanted = destinations.map((destination) => destination.replace(/\/32$/, ""));
  const changes = [
    ...present.filter((destination) => !wanted.includes(destination)).map((destination) => ["-D", destination] as const),
    ...wanted.filter((destination) => !present.includes(destination)).map((destination) => ["-I", destination] as const),
  ];
  for (const [action, destination] of changes) {
    const match = ["-m", "conntrack", "--ctstate", "DNAT", "--ctorigdst", destination, "-m", "comment", "--comment"];
    const changed = await runTool("iptables", ["-w", action, "DOCKER-USER", ...match, tableName(range), "-j", "ACCEPT"]);
    if (!changed.ok) return changed;
  }
  return ok(undefined);
}

const settingsDir = "/proc/sys/net/ipv4/conf";
export const containerBridge = /^(docker\d+|br-[\da-f]{12}|(cni-)?podman\d+)$/;

/** The kernel treats every value except 0 as "on". This value marks the bridges that Mesolite has changed. */
const enabledByMesolite = "2";

/**
 * Sets `route_localnet` on container bridges, so that containers can reach backends on 127.0.0.x, as under `mesolite up`. The
 * table's chain `protect_loopback` must exist meanwhile: it drops the packets that containers send to loopback addresses directly.
 */
export async function routeToLoopback(isEnabled: boolean, otherDevices: readonly string[] = []): Promise<void> {
  const [from, to] = isEnabled ? ["0", enabledByMesolite] : [enabledByMesolite, "0"];
  for (const device of await readdir(settingsDir).catch(() => [])) {
    if (isEnabled && !containerBridge.test(device) && !otherDevices.includes(device)) continue;
    const file = `${settingsDir}/${device}/route_localnet`;
    try {
      if ((await readFile(file, "utf8")).trim() === from) await writeFile(file, to);
    } catch {
      // The bridge has just been removed, or /proc/sys is read-only.
    }
  }
}
