import { isLoopback, parseIpv4 } from "@mesolite/base";
import type { ReadPorts } from "./port-table.ts";
import type { VipBackend, VipPort } from "./virtual-ips.ts";

/** Forwards the connections to virtual IPs. It is implemented with nftables, and with a TCP proxy on loopback. */
export interface Balancer {
  /** Returns the address that clients use for an assigned address, or undefined if they cannot reach it. */
  clientAddress(address: string): string | undefined;
  /**
   * Replaces the ports of an address, or removes the address.
   * @param endpointIds if present, only the backends of these endpoints have changed
   */
  update(address: string, read: ReadPorts | undefined, endpointIds?: readonly string[]): void;
  /** Resolves when all earlier updates have been applied, or have failed. */
  flush(): Promise<void>;
  isBusy(endpointId: string): boolean;
  stop(): Promise<void>;
}

/** Removes the ports and backends that cannot be used. The values come from tasks, and end up in nftables scripts. */
export function usablePorts(ports: readonly VipPort[]): readonly VipPort[] {
  const byName = new Map<string, VipPort>();
  for (const { protocol, port, backends } of ports)
    if (protocol === "all" ? port === 0 : isPort(port) && (protocol === "tcp" || protocol === "udp"))
      byName.set(`${protocol} ${port}`, {
        protocol,
        port,
        backends: backends.filter((one) => isUsable(one, protocol === "all")),
      });
  return [...byName.values()];
}

function isUsable(backend: VipBackend, keepsPort: boolean): boolean {
  const { weight, container, agentAddress = backend.address } = backend;
  // A task on another machine must not be able to direct connections to this machine's loopback addresses. Linux
  // delivers connections to 0.0.0.0 there too.
  const isTarget = ({ address, port }: { readonly address: string; readonly port: number }): boolean =>
    parseIpv4(address) !== undefined &&
    address !== "0.0.0.0" &&
    (keepsPort ? port === 0 : isPort(port)) &&
    (!isLoopback(address) || isLoopback(agentAddress));
  return Number.isFinite(weight) && weight >= 0 && isTarget(backend) && (container === undefined || isTarget(container));
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port >= 1 && port <= 65_535;
}

/** The resolution of unequal weights. A share is accurate to about 0.1 % in a service of up to 250 instances. */
const minWeightedSlots = 1000;

/** Repeats each item of the lowest rank in proportion to its weight, so that a uniform random choice follows the weights. */
export function weightedSlots<Item extends Pick<VipBackend, "weight" | "rank">>(items: readonly Item[]): readonly Item[] {
  const lowestRank = items.reduce((lowest, { weight, rank = 0 }) => (weight > 0 ? Math.min(lowest, rank) : lowest), Infinity);
  const serving = items.filter(({ weight, rank = 0 }) => weight > 0 && rank === lowestRank);
  if (serving.every(({ weight }) => weight === serving[0]?.weight)) return serving;
  const totalWeight = serving.reduce((sum, { weight }) => sum + weight, 0);
  const totalSlots = Math.max(minWeightedSlots, 4 * serving.length);
  const counts = serving.map(({ weight }) => Math.max(1, Math.round((weight / totalWeight) * totalSlots)));
  const divisor = counts.reduce(greatestCommonDivisor);
  return serving.flatMap((item, index) => Array.from({ length: (counts[index] ?? 0) / divisor }, () => item));
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
