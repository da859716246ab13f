/** Closes host ports to other computers. A packet that one table drops stays dropped, whatever Docker's rules say. */
import { isIP } from "node:net";
import { type HostPort, ok, type Result } from "@mesolite/base";
import { NftTable } from "../nft-table.ts";
import { defaultBridges, priorities, tables } from "../rule-set.ts";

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

/** Bridges are recognized by name, because the machine's uplink can also be a bridge. */
const containerBridge = /^(docker\d+|br-[\da-f]{12}|(cni-)?podman\d+)$/;

export function isAddressOrRange(text: string): boolean {
  const [, address = "", prefixLength = 0] = /^([\da-f.:]+)(?:\/(0|[1-9]\d*))?$/i.exec(text) ?? [];
  return isIP(address) !== 0 && Number(prefixLength) <= (isIP(address) === 4 ? 32 : 128);
}

/** Keeps an agent's table in line with a filter. Calls must not overlap. */
export class PortFilter {
  readonly #table: NftTable;
  readonly #log: (message: string) => void;
  /** What was applied last. Undefined while the kernel may have the table of a previous process. */
  #applied: { readonly chains: string; readonly ports: string } | "nothing" | undefined;

  constructor(ownerTag: string, log: (message: string) => void, run?: ConstructorParameters<typeof NftTable>[1]) {
    this.#table = new NftTable(tables.privatePorts(ownerTag), run);
    this.#log = log;
  }

  /** Also restores rules that another program has removed. */
  async apply(filter: Filter): Promise<Result<unknown>> {
    const table = this.#table;
    const [chains, ports] = [chainsScript(table.name, filter), portsScript(table.name, filter)];
    const before = this.#applied;
    this.#applied = { chains, ports };
    if (table.isLoaded && typeof before === "object" && before.chains === chains) {
      if (before.ports === ports ? await table.check() : (await table.change([ports])).ok) return ok(undefined);
      this.#log(`Restoring the nftables table ${table.name}, which another program has changed`);
    }
    return table.load([chains, ports]);
  }

  /** A failure is retried only if this process has created the table, because the agent may have no privileges. */
  async clear(): Promise<void> {
    if (this.#applied === "nothing") return;
    if ((await this.#table.remove()).ok || this.#applied === undefined) this.#applied = "nothing";
  }
}

function portsScript(table: string, { ports }: Filter): string {
  const sets = protocols.map((protocol) => {
    const set = `inet ${table} ${protocol}_ports`;
    const numbers = ports.filter((port) => port.protocol === protocol).map(({ hostPort }) => String(hostPort));
    return `flush set ${set}\n${rule(`add element ${set}`, numbers, "")}\n`;
  });
  return sets.join("");
}

/** The input hook covers docker-proxy, which serves IPv6. The forward hook covers Docker's DNAT and routes to the default bridge. */
function chainsScript(table: string, { clients, interfaces, bridge }: Filter): string {
  const portRules = (match: (protocol: string) => string): string =>
    protocols.map((protocol) => `${match(protocol)} @${protocol}_ports goto restrict`).join("\n");
  const local = ["lo", ...defaultBridges, ...interfaces.filter((name) => containerBridge.test(name))].concat(bridge ?? []);
  const [ipv4, ipv6] = [clients.filter((one) => !one.includes(":")), clients.filter((one) => one.includes(":"))];
  // nft 1.0 lists an anonymous set of original ports in a form that it cannot load, which would break a saved ruleset.
  return `table inet ${table} {
  ${protocols.map((protocol) => `set ${protocol}_ports { type inet_service; }`).join("\n")}
  chain restrict {
    ct direction reply accept
    meta l4proto { icmp, ipv6-icmp } ct state related accept
    ${rule("iifname", local.map(quoted), "accept")}
    ${rule("ip saddr", ipv4, "accept")}
    ${rule("ip6 saddr", ipv6, "accept")}
    counter drop
  }
  chain filter_input {
    type filter hook input priority ${priorities.privatePorts};
    ${portRules((protocol) => `${protocol} dport`)}
  }
  chain filter_forward {
    type filter hook forward priority ${priorities.privatePorts};
    ${portRules((protocol) => `ct status dnat meta l4proto ${protocol} ct original proto-dst`)}
    ct status dnat accept
    ${rule("oifname", defaultBridges.map(quoted), "goto restrict")}
  }
}
`;
}

function quoted(name: string): string {
  return `"${name}"`;
}

/** nft rejects an empty set. */
function rule(match: string, values: readonly string[], verdict: string): string {
  return values.length === 0 ? "" : `${match} { ${[...new Set(values)].join(",")} } ${verdict}`;
}
