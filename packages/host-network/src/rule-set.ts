/**
 * Everything that Mesolite names in a machine's nftables rule set. Each feature has its own tables, so that one daemon can change its
 * rules while another is down. A packet must pass all of them. The names contain a range or an owner, so that clusters can share a machine.
 */
import { createHash } from "node:crypto";
import type { Ipv4Range } from "@mesolite/base";

export interface TableName {
  readonly name: string;
  readonly families: readonly [Family, ...Family[]];
}

type Family = "ip" | "inet" | "bridge";

export const tables = {
  /** The DNS server's. */
  network: (range: Ipv4Range): TableName => ({ name: `mesolite_network_${suffixOf(range)}`, families: ["ip", "bridge"] }),
  virtualIps: (range: Ipv4Range): TableName => ({ name: `mesolite_vips_${suffixOf(range)}`, families: ["ip"] }),
  resolver: (range: Ipv4Range): TableName => ({ name: `mesolite_resolver_${suffixOf(range)}`, families: ["ip"] }),
  /** The agent's. */
  privatePorts: (ownerTag: string): TableName => ({ name: `mesolite_private_${ownerTag}`, families: ["inet"] }),
  mappedPorts: (containerId: string): TableName => ({
    name: `mesolite_mapped_${createHash("sha256").update(containerId).digest("hex").slice(0, 12)}`,
    families: ["ip"],
  }),
  trafficClasses: (ownerTag: string): TableName => ({ name: `mesolite_${ownerTag}`, families: ["inet"] }),
  trafficLimits: (ownerTag: string): TableName => ({ name: `mesolite_${ownerTag}_held`, families: ["inet"] }),
} as const;

export const packetMarks = {
  /** The network's filter is loaded. Packets without it have no route. */
  filtered: "0x10000000",
  /** The bridge table has verified the sender of the frame. */
  verified: "0x08000000",
} as const;

export const connectionMarks = {
  /** The table of virtual IPs lets this machine's root through to a declared port. */
  declaredPort: "0x20000000",
  /**
   * A connection through a virtual IP to another machine, from a client outside the container's networks. It gets the gateway as its
   * source, so the other machine accepts it only on a mapped port.
   */
  outsider: "0x40000000",
} as const;

/** The priorities of the chains, in the order in which a packet passes them. Docker uses -100 and 100 for NAT, and 0 for filters. */
export const priorities = {
  /** Before connection tracking, or any translation. */
  origin: -300,
  bridgeEntry: -200,
  vipTimeouts: -111,
  vipDestination: -110,
  mappedPorts: -100,
  networkRoutes: -90,
  privatePorts: -20,
  vipFilter: -10,
  networkFilter: -5,
  /** Packets that an operator's firewall drops count against no container. */
  trafficClass: 10,
  trafficLimit: 11,
  trafficCount: 12,
  networkExit: 70,
  networkSource: 80,
  vipSource: 90,
  bridgeExit: 100,
} as const;

/** Podman creates its bridge only when the first container starts. */
export const defaultBridges: readonly string[] = ["docker0", "podman0", "cni-podman0"];

function suffixOf(range: Ipv4Range): string {
  return range.text.replaceAll(/\D/g, "_");
}
