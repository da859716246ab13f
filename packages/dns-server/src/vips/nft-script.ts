/**
 * Generates the nftables scripts for virtual IPs. nft applies a script as one transaction.
 *
 * Services are data, not rules. The map `services` sends a new connection to the chain `pick_N`, where N is the number of slots
 * of the VIP's port. That chain draws a slot and looks up its backend in `tcp_backends` or `udp_backends`. A change therefore only
 * replaces a few map elements, and a packet costs two hash lookups for any number of services. The draw is random because
 * services share the chain: a shared counter would pin a client that alternates between two services to one backend of each.
 */
import { type Ipv4Range, rangeContains } from "@mesolite/base";
import { resolverAddress } from "./vip-addresses.ts";
import type { Protocol } from "./virtual-ips.ts";

export interface PortRule {
  readonly protocol: Protocol;
  readonly port: number;
  /** The target of each slot, as `ADDRESS:PORT`. */
  readonly slots: readonly string[];
}

/** The name contains the range, so that several clusters can share a machine. */
export function tableName(range: Ipv4Range): string {
  return `mesolite_vips_${range.text.replaceAll(/\D/g, "_")}`;
}

/** A chain that a rule refers to. Deleting it fails with EBUSY exactly as long as the table and its rules exist. */
export const sentinelChain = "reject_unserved";

/** Adding the table first makes the deletion succeed if the table does not exist. */
export function deleteTableScript(range: Ipv4Range): string {
  return `add table ip ${tableName(range)}\ndelete table ip ${tableName(range)}\n`;
}

/** Replaces the table by one without services. */
export function emptyTableScript(range: Ipv4Range): string {
  const destination = "ip daddr . meta l4proto . th dport";
  const backendMap = (protocol: Protocol): string =>
    `map ${protocol}_backends { typeof ip daddr . ${protocol} dport . numgen random mod 1 : ip daddr . ${protocol} dport; }`;
  // The NAT chains run just before Docker's. Containers are recognized by their bridge, so other machines cannot use this one as
  // a relay. Masquerading makes responses return through this machine, also between two containers on one bridge.
  // A UDP server on this machine that listens on all addresses responds from the address closest to the client. Its clients
  // therefore get the server's own address as their source, so that the response matches the flow.
  return `${deleteTableScript(range)}table ip ${tableName(range)} {
  map services { type ipv4_addr . inet_proto . inet_service : verdict; }
  ${backendMap("tcp")}
  ${backendMap("udp")}
  set outside_range { type ipv4_addr . inet_proto . inet_service; }
  set uplinks { type ifname; }
  chain nat_output {
    type nat hook output priority -110;
    ${destination} vmap @services
  }
  chain nat_prerouting {
    type nat hook prerouting priority -110;
    meta iifkind "bridge" iifname != @uplinks ${destination} vmap @services
  }
  chain local_backend {
    meta l4proto udp ct status dnat ct original ip daddr ${range.text} snat to ip daddr
    meta l4proto udp ct status dnat ct original ip daddr . meta l4proto . ct original proto-dst @outside_range snat to ip daddr
  }
  chain nat_input {
    type nat hook input priority 90;
    goto local_backend
  }
  chain nat_postrouting {
    type nat hook postrouting priority 90;
    oif "lo" goto local_backend
    ct status dnat ct original ip daddr ${range.text} masquerade
    ct status dnat meta l4proto { tcp, udp } ct original ip daddr . meta l4proto . ct original proto-dst @outside_range masquerade
  }
  chain reject_now {
    meta l4proto tcp reject with tcp reset
    reject
  }
  chain ${sentinelChain} {
    ip daddr ${resolverAddress(range)} meta l4proto { tcp, udp } th dport 53 return
    ip daddr ${range.text} goto reject_now
    ${destination} @outside_range goto reject_now
  }
  chain filter_input {
    type filter hook input priority -10;
    ct state new jump ${sentinelChain}
  }
  chain filter_forward {
    type filter hook forward priority -10;
    ct state new meta iifkind "bridge" jump ${sentinelChain}
  }
  chain filter_output {
    type filter hook output priority -10;
    ct state new oif != "lo" jump ${sentinelChain}
  }
  chain protect_loopback {
    type filter hook prerouting priority -300;
    meta iifkind "bridge" ip daddr 127.0.0.0/8 drop
    meta iifkind "bridge" ip saddr 127.0.0.0/8 drop
  }
}
`;
}

/** Marks a device as a connection to other machines. It can be a bridge too, such as `br0` on a host of virtual machines. */
export function uplinkScript(range: Ipv4Range, device: string): string {
  return `add element ip ${tableName(range)} uplinks { "${device}" }\n`;
}

export function pickChainScript(range: Ipv4Range, slotCount: number): string {
  const chain = `ip ${tableName(range)} pick_${slotCount}`;
  const rule = (protocol: Protocol): string =>
    `add rule ${chain} meta l4proto ${protocol} dnat ip to ip daddr . ${protocol} dport . numgen random mod ${slotCount} map @${protocol}_backends\n`;
  return `add chain ${chain}\n${rule("tcp")}${rule("udp")}`;
}

/** Changes the ports of one address. The `pick_N` chains for `after` must exist. */
export function changeScript(range: Ipv4Range, address: string, before: readonly PortRule[], after: readonly PortRule[]): string {
  const [oldElements, newElements] = [elementsOf(range, address, before), elementsOf(range, address, after)];
  let script = "";
  for (const name of mapNames) {
    const removed = [...oldElements[name]].filter(([key, value]) => newElements[name].get(key) !== value).map(([key]) => key);
    const added = [...newElements[name]].filter(([key, value]) => oldElements[name].get(key) !== value);
    if (removed.length > 0) script += `delete element ip ${tableName(range)} ${name} { ${removed.join(", ")} }\n`;
    if (added.length > 0)
      script += `add element ip ${tableName(range)} ${name} { ${added.map(([key, value]) => key + value).join(", ")} }\n`;
  }
  return script;
}

const mapNames = ["services", "tcp_backends", "udp_backends", "outside_range"] as const;

/** For each map, the text of every element's key and the text that follows the key. */
type Elements = Readonly<Record<(typeof mapNames)[number], Map<string, string>>>;

function elementsOf(range: Ipv4Range, address: string, rules: readonly PortRule[]): Elements {
  const elements: Elements = { services: new Map(), tcp_backends: new Map(), udp_backends: new Map(), outside_range: new Map() };
  for (const { protocol, port, slots } of rules) {
    const key = `${address} . ${protocol} . ${port}`;
    if (slots.length > 0) elements.services.set(key, ` : goto pick_${slots.length}`);
    if (!rangeContains(range, address)) elements.outside_range.set(key, "");
    for (const [slot, target] of slots.entries())
      elements[`${protocol}_backends`].set(`${address} . ${port} . ${slot}`, ` : ${target.replace(":", " . ")}`);
  }
  return elements;
}
