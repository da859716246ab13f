/**
 * The fixed part of the packet filter. `MemberRules` fills its sets, and adds a chain for each local container.
 *
 * The filter decides after destination NAT, on real addresses. It checks every packet and not only the first of a connection, so
 * that a change also applies to open connections.
 */
import { daemonAddress, gatewayAddress, parseRange } from "@mesolite/base";
import { daemonUids } from "@mesolite/base/daemons";
import { connectionMarks, defaultBridges, packetMarks, priorities } from "../rule-set.ts";
import type { NetworkLayout } from "./network-layout.ts";

const engineBridges = `{ ${defaultBridges.map((name) => `"${name}"`).join(", ")} }`;
const tcpIpHeaderBytes = 40;

/** Declares both tables without containers. */
export function tableScript(layout: NetworkLayout, resolver: string): string {
  const { table, network } = layout;
  const subnets = [...new Set([network, ...network.machines].map(({ subnet }) => subnet))].flatMap(
    (one) => parseRange(one) ?? [],
  );
  return `${bridgeTable(layout)}${ipTable(layout, resolver)}
add element ip ${table} gateways { ${subnets.map(gatewayAddress).join(", ")} }
add element ip ${table} daemons { ${subnets.map(daemonAddress).join(", ")} }
`;
}

/**
 * Ties each address to its MAC address. Not every kernel can match the bridge of a port, so the rules select frames by their
 * addresses. A raw socket can invent a MAC address. Such a frame is dropped by the group of its port, before the bridge learns
 * the address or floods the frame to a port that is not configured yet.
 */
function bridgeTable({ table, range, subnet, bridgeMac, portGroup }: NetworkLayout): string {
  return `table bridge ${table} {
  set senders { type ether_addr . ipv4_addr; }
  set macs { type ether_addr; }
  chain sent {
    meta mark set meta mark | ${packetMarks.verified}
    ether daddr ${bridgeMac} ether saddr . ip saddr @senders accept
    ether saddr @macs arp saddr ether . arp saddr ip @senders meta mark set meta mark | ${packetMarks.filtered} accept
    drop
  }
  chain prerouting {
    type filter hook prerouting priority ${priorities.bridgeEntry};
    ether daddr ${bridgeMac} goto sent
    ether saddr @macs goto sent
    iifgroup ${portGroup} drop
    ether daddr @macs drop
    ip saddr ${subnet.text} drop
    arp saddr ip ${subnet.text} drop
  }
  chain forward {
    type filter hook forward priority ${priorities.bridgeExit};
    ether saddr @macs ip daddr ${range.text} ether saddr set ${bridgeMac} accept
    ether saddr @macs drop
  }
  chain output {
    type filter hook output priority ${priorities.bridgeEntry};
    ether saddr ${bridgeMac} ether daddr . ip daddr @senders accept
    ether saddr ${bridgeMac} ether type != arp drop
  }
}
`;
}

function ipTable({ table, network, gateway, daemon }: NetworkLayout, resolver: string): string {
  const { range, subnet } = network;
  // No device can have the name that stands in for a missing link.
  const [bridge, link] = [`"${network.bridge}"`, `"${network.link ?? "no/link"}"`];
  const ifOpen = (rule: string): string => (network.isolation ? "" : rule);
  const mark = `meta mark set meta mark | ${packetMarks.filtered}`;
  const toMappedPort = "ip daddr . meta l4proto . th dport @mapped_ports";
  const fromMappedPort = "ip saddr . meta l4proto . th sport @mapped_ports";
  const icmpError = "meta l4proto icmp ct state related";
  const declaredPort = `ct mark & ${connectionMarks.declaredPort} != 0`;
  const outsider = `ct mark & ${connectionMarks.outsider} != 0`;
  const newToRemote = `ct status & (dnat | confirmed) == dnat ip daddr ${range} ip daddr != ${subnet}`;
  // `refuse` uses ICMP after destination NAT, because br_netfilter sends a TCP reset without translating it back.
  // `source_nat` runs before the chains of virtual IPs and Docker. Translating a source to itself stops them from masquerading it.
  return `table ip ${table} {
  set gateways { type ipv4_addr; }
  set daemons { type ipv4_addr; }
  set known { type ipv4_addr; }
  set internal { type ipv4_addr; }
  set hairpins { type ipv4_addr . ipv4_addr; }
  set mapped_ports { type ipv4_addr . inet_proto . inet_service; }
  map senders { type ipv4_addr : verdict; }
  map receivers { type ipv4_addr : verdict; }
  chain refuse {
    ct state invalid drop
    ${newToRemote} ip saddr != @internal ct mark set ct mark | ${connectionMarks.outsider} accept
    ct status dnat reject
    meta l4proto tcp reject with tcp reset
    reject
  }
  chain refuse_if_known {
    ip saddr @known ip daddr @known goto refuse
    drop
  }
  chain check_origin {
    type filter hook prerouting priority ${priorities.origin};
    iif "lo" accept
    iifname ${bridge} ip saddr ${subnet} meta mark & ${packetMarks.verified} != 0 accept
    iifname ${link} ip saddr ${range} ip saddr != ${subnet} ip daddr ${subnet} accept
    iifname { ${bridge}, ${link} } drop
    ip saddr ${range} drop
    ${ifOpen(`iifname ${engineBridges} accept`)}
    ip daddr ${range} drop
  }
  chain enable_routes {
    type filter hook prerouting priority ${priorities.networkRoutes};
    ip saddr ${range} ${mark} accept
    ip daddr ${range} ${mark}
  }
  chain from_container {
    ip daddr @daemons ct direction reply return
    ip daddr ${range} ip daddr != @gateways ip saddr vmap @senders
    ip saddr @internal goto refuse
    ip saddr != @known drop
    ${ifOpen(`ip saddr ${subnet} return`)}
    ip daddr != ${range} ct direction original return
    goto refuse
  }
  chain to_container {
    ip daddr != @known drop
    ip saddr @daemons return
    ip saddr ${range} ip saddr != @gateways ip daddr vmap @receivers
    ip daddr @internal goto refuse
    ip saddr != ${range} ct direction reply return
    ${ifOpen("ip saddr @gateways return")}
    ${ifOpen(`iifname ${engineBridges} return`)}
    goto refuse
  }
  chain forward {
    type filter hook forward priority ${priorities.networkFilter};
    ip saddr != ${range} ip daddr != ${range} accept
    tcp flags & syn == syn tcp option maxseg size set ${network.mtu - tcpIpHeaderBytes}
    iifname != ${bridge} ${icmpError} accept
    ct status dnat ct direction original ip saddr != @internal ${toMappedPort} accept
    ct status dnat ct direction reply ip daddr != @internal ${fromMappedPort} accept
    ip saddr @gateways ct direction original ${toMappedPort} accept
    ip daddr @gateways ct direction reply ${fromMappedPort} accept
    ${outsider} accept
    ip saddr ${subnet} jump from_container
    ip daddr ${subnet} jump to_container
    ip saddr ${subnet} accept
    ip daddr ${subnet} accept
    ${ifOpen(`iifname ${engineBridges} accept`)}
    ${ifOpen(`oifname ${engineBridges} ct direction reply accept`)}
    goto refuse
  }
  chain input {
    type filter hook input priority ${priorities.networkFilter};
    iifname != { ${bridge}, ${link} } accept
    ${icmpError} accept
    ip daddr ${daemon} ct direction reply accept
    ip daddr ${daemon} drop
    ${declaredPort} accept
    ${outsider} accept
    ct direction reply ${fromMappedPort} accept
    ip saddr @gateways accept
    ip saddr @daemons accept
    ip daddr ${resolver} meta l4proto { tcp, udp } th dport 53 accept
    ip saddr @internal goto refuse
    ${ifOpen(`ip saddr ${range} accept`)}
    iifname ${bridge} ct direction original accept
    goto refuse
  }
  chain from_daemon {
    meta skuid 0 accept
    meta skuid ${daemonUids.proxy} accept
    meta skuid != 0 drop
    ct state new drop
  }
  chain output {
    type route hook output priority ${priorities.networkRoutes};
    ip daddr != ${range} accept
    icmp type redirect drop
    ${mark}
    ip saddr ${daemon} goto from_daemon
    ct direction reply accept
    ip daddr @gateways accept
    ${declaredPort} accept
    ${outsider} accept
    ${toMappedPort} accept
    ${ifOpen("ip daddr != @internal accept")}
    goto refuse
  }
  chain check_exit {
    type filter hook postrouting priority ${priorities.networkExit};
    ip daddr ${range} oifname != { ${bridge}, ${link}, "lo" } drop
    ip saddr ${subnet} ip daddr != ${range} ct state invalid drop
  }
  chain source_nat {
    type nat hook postrouting priority ${priorities.networkSource};
    oif "lo" accept
    ip saddr ${subnet} ip daddr != ${range} masquerade
    ip daddr != ${range} accept
    ${declaredPort} snat to ${daemon}
    ${outsider} snat to ${gateway}
    ip saddr . ip daddr @hairpins snat to ${gateway}
    ip saddr ${range} snat to ip saddr
    ip saddr ${resolver} snat to ${gateway}
    oifname ${link} snat to ${gateway}
  }
}`;
}
