/**
 * Turns changes of containers into nftables commands.
 *
 * Each network with a container on this machine has a set of its members. Each local container has a chain for each direction,
 * which looks the peer up in the sets of its networks. A change therefore costs a few elements for any size of the cluster.
 */
import { isSameJson } from "@mesolite/base";
import type { HeldLease, Member } from "./lease-table.ts";
import type { NetworkLayout } from "./network-layout.ts";

interface NetworkState {
  readonly addresses: Set<string>;
  localCount: number;
  /** The name of its set, which exists while `localCount` is positive. */
  setName: string;
}

const directions = [
  { map: "senders", peer: "ip daddr" },
  { map: "receivers", peer: "ip saddr" },
] as const;

export class MemberRules {
  readonly #table: string;
  readonly #isolation: boolean;
  readonly #applied = new Map<string, { readonly member: Member; readonly serial: number }>();
  readonly #networks = new Map<string, NetworkState>();
  /** Names are not reused, because nft confuses an object with one that the same transaction has deleted. */
  #serial = 0;

  constructor({ table, network }: NetworkLayout) {
    this.#table = table;
    this.#isolation = network.isolation;
  }

  /** Returns the commands for a change. They must run in the order of the calls. */
  set(address: string, member: Member | undefined): string {
    const before = this.#applied.get(address);
    if (isSameJson(before?.member, member)) return "";
    const commands = [
      ...(before ? this.#remove(address, before.member, before.serial) : []),
      ...(member ? this.#add(address, member) : []),
    ];
    return `${commands.join("\n")}\n`;
  }

  *#add(address: string, member: Member): Generator<string> {
    const { networks, held } = member;
    const table = `ip ${this.#table}`;
    const serial = ++this.#serial;
    this.#applied.set(address, { member, serial });
    const setNames: string[] = [];
    for (const id of networks) {
      const network = this.#networks.get(id) ?? { addresses: new Set(), localCount: 0, setName: "" };
      this.#networks.set(id, network);
      network.addresses.add(address);
      if (held && network.localCount++ === 0) {
        network.setName = `network_${++this.#serial}`;
        yield `add set ${table} ${network.setName} { type ipv4_addr; }`;
        yield `add element ${table} ${network.setName} { ${[...network.addresses].join(", ")} }`;
      } else if (network.localCount > 0) yield `add element ${table} ${network.setName} { ${address} }`;
      setNames.push(network.setName);
    }
    for (const element of this.#elementsOf(address, held)) yield `add element ${element}`;
    if (!held) return;
    for (const { map, peer } of directions) {
      const chain = `${map}_${serial}`;
      yield `add chain ${table} ${chain}`;
      if (this.#isolation || held.lease.isInternal) {
        for (const subnet of held.awaitedSubnets) yield `add rule ${table} ${chain} ${peer} ${subnet} drop`;
        for (const name of setNames) yield `add rule ${table} ${chain} ${peer} @${name} return`;
        yield `add rule ${table} ${chain} goto refuse_if_known`;
      }
      yield `add element ${table} ${map} { ${address} : goto ${chain} }`;
    }
  }

  *#remove(address: string, { networks, held }: Member, serial: number): Generator<string> {
    const table = `ip ${this.#table}`;
    this.#applied.delete(address);
    for (const element of this.#elementsOf(address, held)) yield `delete element ${element}`;
    for (const { map } of held ? directions : []) {
      yield `delete element ${table} ${map} { ${address} }`;
      yield `flush chain ${table} ${map}_${serial}`;
      yield `delete chain ${table} ${map}_${serial}`;
    }
    for (const id of networks) {
      const network = this.#networks.get(id);
      if (!network?.addresses.delete(address)) continue;
      if (network.addresses.size === 0) this.#networks.delete(id);
      if (held && --network.localCount === 0) yield `delete set ${table} ${network.setName}`;
      else if (network.localCount > 0) yield `delete element ${table} ${network.setName} { ${address} }`;
    }
  }

  *#elementsOf(address: string, held: HeldLease | undefined): Generator<string> {
    yield `ip ${this.#table} known { ${address} }`;
    if (!held) return;
    const { macAddress, isInternal, mappedPorts } = held.lease;
    yield `bridge ${this.#table} senders { ${macAddress} . ${address} }`;
    yield `bridge ${this.#table} macs { ${macAddress} }`;
    yield `ip ${this.#table} hairpins { ${address} . ${address} }`;
    if (isInternal) yield `ip ${this.#table} internal { ${address} }`;
    const ports = new Set(mappedPorts.map(({ protocol, port }) => `${address} . ${protocol} . ${port}`));
    if (ports.size > 0) yield `ip ${this.#table} mapped_ports { ${[...ports].join(", ")} }`;
  }
}
