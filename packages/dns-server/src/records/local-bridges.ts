import { readFileSync } from "node:fs";
import { endianness } from "node:os";
import { formatIpv4, type Ipv4Range, isLoopback, parseRange, rangeContains } from "@mesolite/base";
import { KernelChanges } from "@mesolite/host-network";
import { containerBridge } from "@mesolite/host-network/vips";
import { type ClusterTask, type IpSource, taskAddresses } from "../cluster/cluster-task.ts";
import { listInterfaces } from "../transport/configured-listeners.ts";

export interface BridgeListing {
  /** The subnets of the container engines' bridges, in CIDR notation. */
  readonly subnets: readonly string[];
  readonly ownAddresses: readonly string[];
}

const routeChanges = new KernelChanges("routes");
let listing: BridgeListing | undefined;

export function readBridges(): BridgeListing {
  if (routeChanges.take() || !listing) listing = listBridges();
  return listing;
}

/** Reads the routes, because Node omits a bridge without containers from its list of interfaces. */
function listBridges(): BridgeListing {
  const numberOf = (hex: string): number => Buffer.from(hex, "hex")[`readUInt32${endianness()}`]();
  const subnets = [...readRouteTable().matchAll(/^(\S+)\t(\w{8})\t0{8}(?:\t\S+){4}\t(\w{8})/gm)].flatMap(
    ([, device = "", first = "", mask = ""]) =>
      containerBridge.test(device) ? [`${formatIpv4(numberOf(first))}/${Math.clz32(~numberOf(mask))}`] : [],
  );
  const ownAddresses = Object.entries(listInterfaces()).flatMap(([device, entries = []]) =>
    containerBridge.test(device) ? [] : entries.filter(({ family }) => family === "IPv4").map(({ address }) => address),
  );
  return { subnets, ownAddresses };
}

function readRouteTable(): string {
  try {
    return readFileSync("/proc/net/route", "utf8");
  } catch {
    return "";
  }
}

/** Docker gives the bridges of all machines the same subnets. Here, the address of a remote container leads to an unrelated one. */
export class LocalBridges {
  #subnets: readonly Ipv4Range[] = [];
  #ownAddresses: readonly string[] = [];

  set({ subnets, ownAddresses }: BridgeListing): void {
    this.#subnets = subnets.flatMap((text) => parseRange(text) ?? []);
    this.#ownAddresses = ownAddresses;
  }

  /** Whether a bridge of this machine would receive the traffic for a container on another machine. */
  shadows(address: string, agentAddress = ""): boolean {
    if (address === agentAddress || isLoopback(agentAddress) || this.#ownAddresses.includes(agentAddress)) return false;
    // An agent that itself runs in a container on the bridge shares that bridge with this machine.
    return this.#subnets.some((subnet) => rangeContains(subnet, address) && !rangeContains(subnet, agentAddress));
  }

  /** Returns the addresses from the first source that has any which lead to the task. */
  taskAddresses(task: ClusterTask, agentAddress: string, sources: readonly IpSource[]): readonly string[] {
    for (const source of sources) {
      const addresses = taskAddresses(task, agentAddress, [source]).filter((address) => !this.shadows(address, agentAddress));
      if (addresses.length > 0) return addresses;
    }
    return [];
  }
}
