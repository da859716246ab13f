/** The virtual IP addresses (VIPs) of one machine. A VIP is a stable address and port that is balanced over a service's instances. */
import type { Ipv4Range } from "@mesolite/base";

export type Protocol = "tcp" | "udp";

/** Matches the traffic that no other port of the VIP takes. It keeps its destination port, so the backends have port 0. */
export const allPorts = { protocol: "all", port: 0 } as const;

export interface VipBackend {
  /** The ID by which `isBusy` finds this backend: the ID of a Marathon endpoint, or a task ID. */
  readonly endpointId: string;
  /** The IPv4 address that connections go to: the task's own, or outside the cluster network the agent's if there is a host port. */
  readonly address: string;
  readonly port: number;
  /**
   * The relative share of new connections. A backend with weight 0 receives none, but keeps those that it has. List a draining
   * endpoint with weight 0, so that `isBusy` can find its connections.
   */
  readonly weight: number;
  /** Of the backends with a weight, only those with the lowest rank receive connections. The default is 0. */
  readonly rank?: number | undefined;
  /** The IPv4 address of the task's agent. */
  readonly agentAddress?: string | undefined;
  /**
   * The container's own address and port, if `address` and `port` are a published port. The machine that runs the container
   * sends connections there directly.
   */
  readonly container?: { readonly address: string; readonly port: number } | undefined;
}

export interface VipPort {
  readonly protocol: Protocol | "all";
  /** The port that clients connect to. */
  readonly port: number;
  /** Connections are rejected while no backend has a weight above 0. */
  readonly backends: readonly VipBackend[];
}

export interface VipService {
  /** The address in a label of the form `IP:PORT`. Without it, an address is allocated from `--vip_range`. */
  readonly fixedAddress?: string | undefined;
  /** At most one entry for each protocol and port. */
  readonly ports: readonly VipPort[];
}

export interface VirtualIps {
  /** `nftables` needs root. `loopback` is a TCP proxy on 127.x addresses, which only this machine's host network can reach. */
  readonly mode: "nftables" | "loopback" | "off";
  readonly range: Ipv4Range;
  /**
   * Creates, replaces or removes a VIP. Calls are batched, and a call that changes nothing is cheap. The promise resolves when
   * new connections follow the change. It never rejects: a failure is logged and retried.
   * @param key a stable name, such as the DNS name. The address is derived from it, so it must be the same on every machine.
   * @param endpointIds if present, only these endpoints have changed since the last call, and `service` has only their backends
   */
  set(key: string, service: VipService | undefined, endpointIds?: readonly string[]): Promise<void>;
  /**
   * Returns the address of a VIP, which is known as soon as `set` has been called. Returns undefined if the key is unknown, the
   * range is full, the fixed address is not allowed, or the mode is `off`.
   */
  addressOf(key: string): string | undefined;
  /**
   * VIPs of the previous run keep working after a restart. This removes those that have not been set since. Call it when the
   * sources of the keys have delivered their complete state.
   * @param matches selects the keys of one source. The default is all keys.
   */
  removeStale(matches?: (key: string) => boolean): Promise<void>;
  /** Whether this machine may still have TCP connections to the endpoint through a VIP. It never blocks, and is meant to be polled. */
  isBusy(endpointId: string): boolean;
  /** Stops updating. The nftables rules stay in place, so that connections survive a restart. */
  stop(): Promise<void>;
}
