import { daemonAddress, gatewayAddress, type Ipv4Range, type MachineNetwork, must, parseRange } from "@mesolite/base";
import { tables } from "../rule-set.ts";

/** The names and addresses of a machine's network in the kernel. They contain the range, so that clusters can share a machine. */
export interface NetworkLayout {
  readonly network: MachineNetwork;
  readonly range: Ipv4Range;
  readonly subnet: Ipv4Range;
  readonly gateway: string;
  readonly daemon: string;
  readonly bridgeMac: string;
  /** The device group of the bridge's ports. iproute2 accepts 31 bits. */
  readonly portGroup: number;
  /** A bridge without ports, which discards what it is sent. */
  readonly sink: string;
  /** The name of the nftables tables, in the families `ip` and `bridge`. */
  readonly table: string;
}

export function networkLayout(network: MachineNetwork): NetworkLayout {
  const range = must(parseRange(network.range), "the range");
  const subnet = must(parseRange(network.subnet), "the subnet");
  const hex = ({ first }: Ipv4Range): string => first.toString(16).padStart(8, "0");
  return {
    network,
    range,
    subnet,
    gateway: gatewayAddress(subnet),
    daemon: daemonAddress(subnet),
    bridgeMac: `02:4d${hex(subnet).replaceAll(/../g, ":$&")}`,
    portGroup: subnet.first >>> 1,
    sink: `mlsink${hex(range)}`,
    table: tables.network(range).name,
  };
}
