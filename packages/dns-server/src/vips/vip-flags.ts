import { type Ipv4Range, isLoopback, parseRange } from "@mesolite/base";
import { flag, type FlagValues, oneOf } from "@mesolite/runtime";

function parseVipRange(text: string): Ipv4Range | undefined {
  const range = parseRange(text);
  return range && !isLoopback(text) && range.size >= 2 ** 4 && range.size <= 2 ** 20 ? range : undefined;
}

function parseRanges(texts: readonly string[]): readonly Ipv4Range[] | undefined {
  const ranges = texts.map(parseRange);
  return ranges.every((range) => range !== undefined) ? ranges : undefined;
}

/** The flags for virtual IPs, and for the resolver that tasks use. */
export const vipFlags = [
  flag(
    "vip_mode",
    "string",
    "auto",
    "How virtual IPs are implemented. nftables needs root. loopback is a TCP proxy on 127.x addresses. auto uses nftables if it is available",
    { meaning: oneOf("auto", "nftables", "loopback", "off") },
  ),
  flag(
    "vip_range",
    "string",
    "198.18.0.0/16",
    "Addresses for virtual IPs and for the resolver of tasks. Your network must not use them. Set the same range on every machine",
    { meaning: { expected: "an IPv4 range from /12 to /28 outside 127.0.0.0/8, such as 198.18.0.0/16", convert: parseVipRange } },
  ),
  flag(
    "vip_allowed_ranges",
    "list",
    undefined,
    "Ranges besides --vip_range in which a VIP label may name a fixed address. An app can then intercept this machine's traffic to any address in them",
    { meaning: { expected: "IPv4 ranges, such as 192.168.0.0/24,1.2.3.4/32", convert: parseRanges } },
  ),
  flag(
    "resolver_dir",
    "path",
    "/run/mesolite/dns",
    "Directory in which the resolv.conf for tasks is published. It must match the agent's --resolver_dir. An empty value disables the resolver for tasks",
  ),
  flag("prepare", "bool", "false", "Publish the resolv.conf for tasks, and exit. An agent can then start before the DNS server"),
  flag("cleanup", "bool", "false", "Remove the routes, firewall rules and files that a stopped DNS server has left, and exit"),
] as const;

export type VipFlags = FlagValues<typeof vipFlags>;
