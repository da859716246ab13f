/**
 * Generates the nftables scripts for virtual IPs. nft applies a script as one transaction.
 *
 * Services are data, not rules. The map `services` sends a new connection to the chain `pick_N`, where N is the number of slots
 * of the VIP's port. That chain draws a slot and looks up its backend in `tcp_backends` or `udp_backends`. A change therefore only
 * replaces a few map elements, and a packet costs two hash lookups for any number of services. The draw is random because
 * services share the chain: a shared counter would pin a client that alternates between two services to one backend of each.
 * A connection that matches no port goes the same way through `all_ports`, `pick_all_N` and `all_backends`.
 */
import { type Ipv4Range, rangeContains } from "@mesolite/base";
import { connectionMarks, priorities, tables } from "../rule-set.ts";
import type { SlotChange } from "./slot-table.ts";
import { resolverAddress } from "./vip-addresses.ts";
import type { Protocol, VipPort } from "./virtual-ips.ts";

export interface PortChange extends SlotChange, Omit<VipPort, "backends"> {
  readonly existed: boolean;
  readonly exists: boolean;
}

export function tableName(range: Ipv4Range): string {
  return tables.virtualIps(range).name;
}

/** Declares the table without services. */
export function emptyTableScript(range: Ipv4Range): string {
  const destination = "ip daddr . meta l4proto . th dport";
  const backendMap = (protocol: Protocol): string =>
    `map ${protocol}_backends { typeof ip daddr . ${protocol} dport . numgen random mod 1 : ip daddr . ${protocol} dport; }`;
  // The range is local, so Docker would send the clients of a service without instances to a container that publishes the same port.
  const keepUnserved = `ip daddr ${range.text} ip daddr != ${resolverAddress(range)} dnat to ip daddr`;
  // The NAT chains run just before Docker's. Containers are recognized by their bridge, so other machines cannot use this one as
  // a relay. Masquerading makes responses return through this machine, also between two containers on one bridge.
  // It does not apply to backends on the cluster network, whose own table has already chosen the source.
  // A UDP server on this machine that listens on all addresses responds from the address closest to the client. Its clients
  // therefore get the server's own address as their source, so that the response matches the flow.
  return `table ip ${tableName(range)} {
  map services { type ipv4_addr . inet_proto . inet_service : verdict; }
  ${backendMap("tcp")}
  ${backendMap("udp")}
  map all_ports { type ipv4_addr : verdict; }
  map all_backends { typeof ip daddr . numgen random mod 1 : ip daddr; }
  set outside_range { type ipv4_addr . inet_proto . inet_service; }
  set uplinks { type ifname; }
  chain from_root {
    ct mark set ct mark | ${connectionMarks.declaredPort}
    ${destination} vmap @services
    ct mark set ct mark ^ ${connectionMarks.declaredPort}
  }
  chain nat_output {
    type nat hook output priority ${priorities.vipDestination};
    meta skuid 0 meta skgid 0 ip daddr ${range.text} jump from_root
    meta skuid 0 meta skgid 0 ${destination} @outside_range jump from_root
    ${destination} vmap @services
    ip daddr vmap @all_ports
    ${keepUnserved}
  }
  chain nat_prerouting {
    type nat hook prerouting priority ${priorities.vipDestination};
    meta iifkind "bridge" iifname != @uplinks ${destination} vmap @services
    meta iifkind "bridge" iifname != @uplinks ip daddr vmap @all_ports
    ${keepUnserved}
  }
  chain local_backend {
    meta l4proto udp ct status dnat ct original ip daddr ${range.text} snat to ip daddr
    meta l4proto udp ct status dnat ct original ip daddr . meta l4proto . ct original proto-dst @outside_range snat to ip daddr
  }
  chain nat_input {
    type nat hook input priority ${priorities.vipSource};
    goto local_backend
  }
  chain nat_postrouting {
    type nat hook postrouting priority ${priorities.vipSource};
    oif "lo" goto local_backend
    ct status dnat ct original ip daddr ${range.text} masquerade
    ct status dnat meta l4proto { tcp, udp } ct original ip daddr . meta l4proto . ct original proto-dst @outside_range masquerade
  }
  chain reject_now {
    meta l4proto tcp reject with tcp reset
    reject
  }
  chain reject_unserved {
    ip daddr ${resolverAddress(range)} meta l4proto { tcp, udp } th dport 53 return
    ip daddr ${range.text} goto reject_now
    ${destination} @outside_range goto reject_now
  }
  chain filter_input {
    type filter hook input priority ${priorities.vipFilter};
    ct state new jump reject_unserved
  }
  chain filter_forward {
    type filter hook forward priority ${priorities.vipFilter};
    ct state new meta iifkind "bridge" jump reject_unserved
  }
  chain filter_output {
    type filter hook output priority ${priorities.vipFilter};
    ct state new oif != "lo" jump reject_unserved
  }
  chain protect_loopback {
    type filter hook prerouting priority ${priorities.origin};
    meta iifkind "bridge" ip daddr 127.0.0.0/8 drop
    meta iifkind "bridge" ip saddr 127.0.0.0/8 drop
  }
}
`;
}

/**
 * A reply is translated only while its connection is tracked. By default, that ends 60 s after a client has closed its half, and 30 s
 * after a UDP request. This script is separate, because a kernel may lack such policies.
 */
export function timeoutsScript(range: Ipv4Range): string {
  const jumps = `ip daddr ${range.text} ip daddr != ${resolverAddress(range)} goto set_timeouts
    ip daddr . meta l4proto . th dport @outside_range goto set_timeouts`;
  return `table ip ${tableName(range)} {
  ct timeout half_closed { protocol tcp; policy = { fin_wait: 3600, close_wait: 3600 }; }
  ct timeout late_reply { protocol udp; policy = { unreplied: 180, replied: 180 }; }
  chain set_timeouts {
    meta l4proto tcp ct timeout set "half_closed"
    meta l4proto udp ct timeout set "late_reply"
  }
  chain timeouts_output {
    type nat hook output priority ${priorities.vipTimeouts};
    ${jumps}
  }
  chain timeouts_prerouting {
    type nat hook prerouting priority ${priorities.vipTimeouts};
    ${jumps}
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
  const allChain = `ip ${tableName(range)} pick_all_${slotCount}`;
  const allRule = `add rule ${allChain} dnat ip to ip daddr . numgen random mod ${slotCount} map @all_backends\n`;
  return `add chain ${chain}\n${rule("tcp")}${rule("udp")}add chain ${allChain}\n${allRule}`;
}

export function deletePickChainScript(range: Ipv4Range, slotCount: number): string {
  return ["pick", "pick_all"].map((name) => `delete chain ip ${tableName(range)} ${name}_${slotCount}\n`).join("");
}

/** Changes one port of an address. The chains for its new size must exist. */
export function changeScript(range: Ipv4Range, address: string, change: PortChange): string {
  const { protocol, port, sizeBefore, size, slots, existed, exists } = change;
  const isAll = protocol === "all";
  const [services, key, pick] = isAll
    ? ["all_ports", address, "pick_all"]
    : ["services", `${address} . ${protocol} . ${port}`, "pick"];
  const slotKey = (slot: number): string => (isAll ? `${address} . ${slot}` : `${address} . ${port} . ${slot}`);
  const valueOf = (target: string): string => (isAll ? target.replace(":0", "") : target.replace(":", " . "));
  const command = (verb: string, name: string, elements: readonly string[]): string =>
    elements.length === 0 ? "" : `${verb} element ip ${tableName(range)} ${name} { ${elements.join(", ")} }\n`;
  const removed = slots.flatMap(({ slot, before }) => (before === undefined ? [] : slotKey(slot)));
  const added = slots.flatMap(({ slot, after }) => (after === undefined ? [] : `${slotKey(slot)} : ${valueOf(after)}`));
  return (
    command("delete", services, size !== sizeBefore && sizeBefore > 0 ? [key] : []) +
    command("add", services, size !== sizeBefore && size > 0 ? [`${key} : goto ${pick}_${size}`] : []) +
    command("delete", `${protocol}_backends`, removed) +
    command("add", `${protocol}_backends`, added) +
    command(exists ? "add" : "delete", "outside_range", existed === exists || rangeContains(range, address) ? [] : [key])
  );
}
