/** What the daemons agree on about the cluster network, which gives each container its own address (ADR 33). */
import { formatIpv4, type Ipv4Range, parseRange } from "./ipv4-range.ts";

/** A machine's part of the cluster network. The member daemon or `mesolite up` writes it to the file in `--cluster_network`. */
export interface MachineNetwork {
  /** The addresses of all machines' containers, in CIDR notation. */
  readonly range: string;
  /** This machine's part of `range`. */
  readonly subnet: string;
  readonly mtu: number;
  /** The name of the bridge device, and of the Docker network on it. */
  readonly bridge: string;
  /** The name of the WireGuard device. `mesolite up` has none. */
  readonly link?: string | undefined;
  /** The Unix socket on which the DNS server leases addresses to the agent. */
  readonly leaseSocket: string;
  /** The TCP ports of this machine's APIs, which executors and schedulers on a network need. */
  readonly apiPorts?: readonly number[] | undefined;
  /** If false, every task of the cluster can reach every container. */
  readonly isolation: boolean;
  /** False in an upgraded cluster until all machines have reached each other once. Compose projects use host ports until then. */
  readonly isReady: boolean;
  /** The machines that have the network, including this one. */
  readonly machines: readonly NetworkMachine[];
}

export interface NetworkMachine {
  readonly name: string;
  /** The address of its agent. */
  readonly ip: string;
  readonly subnet: string;
  /** The UDP port of its WireGuard device. */
  readonly port?: number | undefined;
}

/** The machine's address on its bridge, and the source of its ordinary processes. */
export function gatewayAddress(subnet: Ipv4Range): string {
  return formatIpv4(subnet.first + 1);
}

/** The source of health checks and of the proxy, which isolation lets through. Only root can send from it. */
export function daemonAddress(subnet: Ipv4Range): string {
  return formatIpv4(subnet.first + 2);
}

/** The labels of a `NetworkInfo`, and of an entry of `networks` in a definition. */
export const networkLabels = {
  /** The network's ID. Marathon sets it in a task, and the agent in a status, where it marks an address on the cluster network. */
  id: "mesolite.network",
  /** With `true` on all its networks, a container reaches nothing else. */
  internal: "mesolite.internal",
  /** Further names of the service on this network, separated by commas. */
  aliases: "mesolite.aliases",
  /** The first search domain of the container. Marathon sets it in a task. */
  searchDomain: "mesolite.search_domain",
  /** The host name that the engine has generated for a Compose service. The agent sets it in a status. */
  generatedHostName: "mesolite.generated_host_name",
} as const;

interface Labelled {
  readonly labels?:
    | { readonly labels?: readonly { readonly key: string; readonly value?: string | undefined }[] | undefined }
    | undefined;
}

/** Returns the ID in a `NetworkInfo`, or undefined if that is not on the cluster network. */
export function labelledNetworkId({ labels }: Labelled): string | undefined {
  return labels?.labels?.find(({ key }) => key === networkLabels.id)?.value;
}

export const maxNetworksPerContainer = 32;
/** The limits for one network of a service. Every DNS server keeps all aliases, and their label is part of every task. */
export const maxAliases = 32;
export const maxAliasesLength = 2_048;

export function isValidAlias(alias: string): boolean {
  return alias.length <= 253 && /^[\w-]{1,63}(\.[\w-]{1,63})*$/.test(alias);
}

/** Stands for the default network of the top-level group, so that a definition works in any team. */
export const teamNetworkName = "@team";

const networkIdPattern = /^(\/[a-zA-Z\d_][\w.-]*)+$/;

/**
 * Returns the ID of a network, such as `/shop/backend`, or undefined if the name is invalid.
 * @param group the group of a definition or the role of a framework as a path, which a name without a leading slash belongs to
 */
export function networkIdOf(name: string, group: string): string | undefined {
  if (name === teamNetworkName) return networkIdOf("default", group.split("/", 2).join("/"));
  const id = name.startsWith("/") ? name : `${group === "/" ? "" : group}/${name}`;
  return id.length <= 512 && networkIdPattern.test(id) ? id : undefined;
}

/**
 * The agent's request for an address. The lease socket serves JSON over HTTP, and responds to a failure with `{message}`:
 *
 * - `PUT /leases/CONTAINER_ID` takes this, and returns the `AddressLease` when its rules are in force. It can be repeated.
 * - `POST /leases/CONTAINER_ID/started` reports that the container's port on the bridge exists.
 * - `DELETE /leases/CONTAINER_ID` releases the address of a container that has stopped.
 * - `GET /leases` returns an array of all leases.
 */
export interface LeaseRequest {
  /** A directory of the agent. After a restart, an agent releases those of its own leases that have no container. */
  readonly owner: string;
  /** The task ID, or for a pod the executor ID, as in a service's endpoint. */
  readonly endpointId: string;
  /** Network IDs. */
  readonly networks: readonly string[];
  readonly isInternal: boolean;
  /** The container ports that have a host port, and so are open to all clients of that port. */
  readonly mappedPorts: readonly { readonly port: number; readonly protocol: "tcp" | "udp" }[];
  /** The first search domain in the container's resolv.conf, such as `shop.mesolite.internal`. */
  readonly searchDomain?: string | undefined;
  /** If true, the DNS server refuses outside names, so that the container asks its other name servers for them. */
  readonly hasOwnNameServers?: boolean | undefined;
}

export interface AddressLease extends LeaseRequest {
  readonly containerId: string;
  readonly address: string;
  /** Random, and hidden from other containers. The bridge accepts `address` as a source only with it. */
  readonly macAddress: string;
}

/**
 * The Docker parameter with which a task joins a namespace of another task, as in `network:TASK_ID`. An agent that does not know
 * the parameter rejects the task, and no team's policy allows it in a definition.
 */
export const sidecarParameter = "mesolite-sidecar";

/** WireGuard occupies its port on all addresses, so the echo that tests the link uses the next one. */
export function linkEchoAddress({
  subnet,
  port = 0,
}: Pick<NetworkMachine, "subnet" | "port">): { readonly address: string; readonly port: number } | undefined {
  const range = parseRange(subnet);
  return range && { address: gatewayAddress(range), port: linkEchoPort(port) };
}

export function linkEchoPort(linkPort: number): number {
  return (linkPort % 65_535) + 1;
}
