/** Generates the nftables table that closes private ports. A packet that one table drops stays dropped, whatever Docker's rules say. */
import { createHash } from "node:crypto";
import { isIP } from "node:net";
import type { HostPort } from "@mesolite/base";

export interface Filter {
  readonly ports: readonly HostPort[];
  /** The addresses and CIDR ranges that may connect. */
  readonly clients: readonly string[];
  /** The names of the machine's network interfaces. */
  readonly interfaces: readonly string[];
  /** The bridge of the cluster network. */
  readonly bridge?: string | undefined;
}

const protocols = ["tcp", "udp"];

/** Podman creates its bridge only when the first container starts. */
const defaultBridges = ["docker0", "podman0", "cni-podman0"];

/** Bridges are recognized by name, because the machine's uplink can also be a bridge. */
const containerBridge = /^(docker\d+|br-[\da-f]{12}|(cni-)?podman\d+)$/;

export function isAddressOrRange(text: string): boolean {
  const [, address = "", prefixLength = 0] = /^([\da-f.:]+)(?:\/(0|[1-9]\d*))?$/i.exec(text) ?? [];
  return isIP(address) !== 0 && Number(prefixLength) <= (isIP(address) === 4 ? 32 : 128);
}

/**
 * Returns the script that replaces the table's rules in one transaction, and a digest of the rules, which the chain `version` contains.
 * The input hook covers docker-proxy, which serves IPv6. The forward hook covers Docker's DNAT and routes to the default bridge.
 */
export function filterScript(table: string, { ports, clients, interfaces, bridge }: Filter): { script: string; digest: string } {
  // nft 1.0 lists an anonymous set of original ports in a form that it cannot load, which would break a saved ruleset.
  const sets = protocols
    .flatMap((protocol) => {
      const set = `inet ${table} ${protocol}_ports`;
      const numbers = ports.filter((port) => port.protocol === protocol).map(({ hostPort }) => String(hostPort));
      return [`add set ${set} { type inet_service; }`, `flush set ${set}`, rule(`add element ${set}`, numbers, "")];
    })
    .join("\n");
  const portRules = (match: (protocol: string) => string): string =>
    protocols.map((protocol) => `${match(protocol)} @${protocol}_ports goto restrict`).join("\n");
  const local = ["lo", ...defaultBridges, ...interfaces.filter((name) => containerBridge.test(name))].concat(bridge ?? []);
  const [ipv4, ipv6] = [clients.filter((one) => !one.includes(":")), clients.filter((one) => one.includes(":"))];
  const chains = `
  chain restrict {
    ct direction reply accept
    meta l4proto { icmp, ipv6-icmp } ct state related accept
    ${rule("iifname", local.map(quoted), "accept")}
    ${rule("ip saddr", ipv4, "accept")}
    ${rule("ip6 saddr", ipv6, "accept")}
    counter drop
  }
  chain filter_input {
    type filter hook input priority -20;
    ${portRules((protocol) => `${protocol} dport`)}
  }
  chain filter_forward {
    type filter hook forward priority -20;
    ${portRules((protocol) => `ct status dnat meta l4proto ${protocol} ct original proto-dst`)}
    ct status dnat accept
    ${rule("oifname", defaultBridges.map(quoted), "goto restrict")}
  }`;
  const digest = createHash("sha256")
    .update(sets + chains)
    .digest("hex");
  const version = `chain version {\n    return comment "${digest}"\n  }`;
  return {
    script: `add table inet ${table}\nflush table inet ${table}\n${sets}\ntable inet ${table} {${chains}\n  ${version}\n}\n`,
    digest,
  };
}

function quoted(name: string): string {
  return `"${name}"`;
}

/** nft rejects an empty set. Each value has its own line, because a long script is split into arguments between lines. */
function rule(match: string, values: readonly string[], verdict: string): string {
  return values.length === 0 ? "" : `${match} { ${[...new Set(values)].join(",\n")} } ${verdict}`;
}
