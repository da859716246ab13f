/**
 * Hides a restart of the DNS server from tasks. While no socket is open, the kernel responds to a query with "port unreachable",
 * and the lookup fails immediately. This table drops those responses at the start of an outage, so that clients retry instead.
 */
import type { Ipv4Range, Result } from "@mesolite/base";
import { NftTable } from "../nft-table.ts";
import { priorities, tables } from "../rule-set.ts";
import { resolverAddress } from "./vip-addresses.ts";

/**
 * Shorter than the 5 s after which glibc retries. If its retry timed out too, glibc would skip the search domain, and a server
 * that has started meanwhile would deny the bare name.
 */
const graceSeconds = 4;

/** The grace period starts with the first query that finds no socket. Loading the table again allows another period. */
export function loadRestartGrace(range: Ipv4Range): Promise<Result<unknown>> {
  const table = new NftTable(tables.resolver(range));
  // The raw expression is the destination port of the packet that the ICMP message quotes.
  const script = `table ip ${table.name} {
  set down { type ipv4_addr; flags dynamic; size 4; }
  set restarting { type ipv4_addr; flags dynamic, timeout; size 4; timeout ${graceSeconds}s; }
  chain refused {
    ip saddr != @down add @restarting { ip saddr } add @down { ip saddr }
    ip saddr @restarting drop
  }
  chain output {
    type filter hook output priority ${priorities.vipFilter};
    ip saddr ${resolverAddress(range)} icmp type destination-unreachable @th,240,16 53 jump refused
  }
}
`;
  return table.load([script]);
}
