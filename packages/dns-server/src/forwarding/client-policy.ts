import { BlockList, isIP } from "node:net";
import type { NetworkInterfaceInfo } from "node:os";

export type Interfaces = Readonly<Record<string, readonly Pick<NetworkInterfaceInfo, "address" | "cidr">[] | undefined>>;

export interface ClientPolicyParts {
  /** The value of `--forward_clients`. */
  readonly ranges: readonly string[];
  readonly isClusterMachine: (address: string) => boolean;
  readonly interfaces: () => Interfaces;
  readonly nowMs: () => number;
}

/** The bridges that Docker, CNI plugins and Podman create. Other bridges, such as `br0`, often connect the machine to its network. */
const containerBridge = /^(docker|br-[\da-f]{12}$|mesos|cni|podman)/;
/** A bridge is listed only once it has a container, so an unknown client causes a new listing, at most this often. */
const minListingIntervalMs = 100;

/** Whether the text is an IP address or a CIDR range. */
export function isRange(text: string): boolean {
  const [address = "", prefix = "0", ...rest] = text.split("/");
  const family = isIP(address);
  return family !== 0 && rest.length === 0 && /^\d+$/.test(prefix) && Number(prefix) <= (family === 4 ? 32 : 128);
}

/** Returns a function that decides whose queries for other domains are forwarded. An open resolver amplifies attacks. */
export function clientPolicy({ ranges, isClusterMachine, interfaces, nowMs }: ClientPolicyParts): (address: string) => boolean {
  let allowed = new BlockList();
  let listedAtMs = -Infinity;
  const isListed = (address: string): boolean => allowed.check(address, familyOf(address));
  return (address) => {
    if (address.startsWith("127.") || address === "::1" || isClusterMachine(address)) return true;
    const ageMs = nowMs() - listedAtMs;
    if (ageMs < minListingIntervalMs || (ageMs < 60_000 && isListed(address))) return isListed(address);
    const local = Object.entries(interfaces()).flatMap(([name, entries = []]) =>
      entries.map((entry) => (containerBridge.test(name) && entry.cidr) || entry.address),
    );
    allowed = new BlockList();
    listedAtMs = nowMs();
    for (const range of [...ranges, ...local]) {
      const [network = "", prefix] = range.split("/");
      if (prefix === undefined) allowed.addAddress(network, familyOf(network));
      else allowed.addSubnet(network, Number(prefix), familyOf(network));
    }
    return isListed(address);
  };
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return address.includes(":") ? "ipv6" : "ipv4";
}
