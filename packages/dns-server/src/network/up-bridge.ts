/** The cluster network of `mesolite up`: one subnet on a local bridge, without WireGuard. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { err, type Ipv4Range, type MachineNetwork, ok, parseRange, rangesOverlap, type Result } from "@mesolite/base";
import { runTool } from "@mesolite/host-network";
import { replaceFileSync } from "@mesolite/runtime/replace-file";

export interface UpBridgeOptions {
  readonly dockerSocket: string;
  readonly agentIps: readonly string[];
  readonly isolation: boolean;
  /** The user's choice. */
  readonly range: Ipv4Range | undefined;
}

/** A cluster's place among those of this machine. */
export interface UpSlot {
  readonly index: number;
  /** The common start of its files below /run. */
  readonly path: string;
}

/** Stored below /run, so that the bridge can be removed after the cluster's directory was deleted. */
interface BridgeRecord {
  readonly network: MachineNetwork;
  readonly dockerSocket: string;
}

/** Each slot has a /22 in each of these. They lie in different private blocks, because a VPN often takes a whole block. */
const prefixes = ["10.191", "172.31", "100.127", "10.63"];

/** The `--cluster_network` of a cluster's daemons. */
export function upNetworkFile(clusterDir: string): string {
  return `${clusterDir}/network.json`;
}

export function publishUpBridge(clusterDir: string, network: MachineNetwork | undefined): void {
  const path = upNetworkFile(clusterDir);
  const text = JSON.stringify(network ?? null);
  if (existsSync(path) && readFileSync(path, "utf8") === text) return; // A cluster must also start on a full disk.
  replaceFileSync(path, text, { durability: "none" });
}

/** Chooses the subnet, or keeps the one that tasks may still use. The DNS server creates the bridge. */
export async function claimUpBridge(
  slot: UpSlot,
  options: UpBridgeOptions,
  routes: readonly Ipv4Range[],
): Promise<Result<MachineNetwork>> {
  const previous = readRecord(slot)?.network;
  const candidates = options.range
    ? [options.range]
    : prefixes.flatMap((prefix) => parseRange(`${prefix}.${slot.index * 4}.0/22`) ?? []);
  const subnet = previous?.subnet ?? candidates.find((range) => !routes.some((route) => rangesOverlap(route, range)))?.text;
  if (subnet === undefined)
    return err(`this machine has routes to ${candidates.map(({ text }) => text).join(", ")}. Choose a free --network-range`);
  const supported = await runTool("nft", ["--check", "add table bridge mesolite_check"]);
  if (!supported.ok) return supported;
  const network: MachineNetwork = {
    range: subnet,
    subnet,
    mtu: previous?.mtu ?? uplinkMtu(),
    bridge: `mesolite-up${slot.index}`,
    leaseSocket: `${slot.path}.leases/socket`,
    isolation: options.isolation,
    isReady: true,
    machines: options.agentIps.map((ip) => ({ name: ip, ip, subnet })),
  };
  writeFileSync(`${slot.path}.json`, JSON.stringify({ network, dockerSocket: options.dockerSocket } satisfies BridgeRecord));
  return ok(network);
}

export function hasUpBridge(slot: UpSlot): boolean {
  return readRecord(slot) !== undefined;
}

export async function removeUpBridge(slot: UpSlot): Promise<Result<void>> {
  const record = readRecord(slot);
  if (!record) return ok(undefined);
  const { removeEngineNetwork } = await import("@mesolite/containers");
  const { removeMachineNetwork } = await import("@mesolite/host-network/network");
  // The Engine refuses while a container is attached, and that container then keeps its isolation.
  const detached = await removeEngineNetwork(record.dockerSocket, record.network.bridge);
  const removed = detached.ok ? await removeMachineNetwork(record.network) : detached;
  if (removed.ok) for (const suffix of ["leases", "json"]) rmSync(`${slot.path}.${suffix}`, { recursive: true, force: true });
  return removed;
}

function readRecord({ path }: UpSlot): BridgeRecord | undefined {
  try {
    return JSON.parse(readFileSync(`${path}.json`, "utf8")) as BridgeRecord;
  } catch {
    return undefined;
  }
}

function uplinkMtu(): number {
  const ethernetMtu = 1500;
  try {
    const device = /^(\S+)\t0{8}\t/m.exec(readFileSync("/proc/net/route", "utf8"))?.[1];
    return Math.min(Number(readFileSync(`/sys/class/net/${device ?? "lo"}/mtu`, "utf8")), ethernetMtu);
  } catch {
    return ethernetMtu;
  }
}
