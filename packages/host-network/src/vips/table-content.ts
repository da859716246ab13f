import { type Ipv4Range, isLoopback, rangeContains } from "@mesolite/base";
import type { Flow } from "./conntrack.ts";
import { type LocalAddresses, targetOf } from "./container-networks.ts";
import { onAllPorts } from "./draining-connections.ts";
import { changeScript, deletePickChainScript, pickChainScript } from "./nft-script.ts";
import { portName } from "./port-table.ts";
import { SlotTable } from "./slot-table.ts";
import { allPorts, type VipPort } from "./virtual-ips.ts";

/** One run of nft, and the work that goes with it. */
export class Transaction {
  readonly script: string[] = [];
  /** The bridges of the backends that are containers on this machine. */
  readonly bridges = new Set<string>();
  readonly agents = new Set<string>();
  /** The TCP flows of the endpoints with weight 0. */
  readonly draining: [
    address: string,
    flows: ReadonlyMap<string, readonly Flow[]>,
    endpointIds?: readonly string[] | undefined,
  ][] = [];
  mayHaveStaleFlows = false;
}

interface PortSlots extends Omit<VipPort, "backends"> {
  readonly slots: SlotTable;
}

/** Larger chains are deleted when unused, because a growing service passes through every size, and nft reads all chains in each run. */
const maxKeptChainSlots = 64;

/** Mirrors the nftables table since it was last emptied, and turns the changes of VIPs into scripts. */
export class TableContent {
  /** The ranges of the VIPs with a container on this machine. `--vip_range` stays, because a removed container may have connections. */
  readonly bridgedRanges = new Set<string>();
  hasLoopbackBackend = false;

  readonly #range: Ipv4Range;
  readonly #addresses = new Map<string, Map<string, PortSlots>>();
  /** The number of ports that use each `pick_N` chain. */
  readonly #pickChains = new Map<number, number>();

  constructor(range: Ipv4Range) {
    this.#range = range;
  }

  /** @param endpointIds if present, `ports` has only the backends of these endpoints */
  change(
    transaction: Transaction,
    local: LocalAddresses,
    address: string,
    ports: readonly VipPort[],
    endpointIds?: readonly string[],
  ): void {
    const known = this.#addresses.get(address) ?? new Map<string, PortSlots>();
    const names = new Set(ports.map(portName));
    const removed = [...known.values()].filter((port) => !names.has(portName(port)));
    const draining = new Map<string, readonly Flow[]>();
    if (!endpointIds) this.bridgedRanges.delete(`${address}/32`);
    for (const { protocol, port, backends } of [...ports, ...removed.map((one): VipPort => ({ ...one, backends: [] }))]) {
      const candidates = backends.map((backend) => {
        const { endpointId, weight, rank, agentAddress } = backend;
        const { target, bridge } = targetOf(backend, local);
        if (agentAddress) transaction.agents.add(agentAddress);
        this.#noteTarget(transaction, address, target, bridge);
        if (weight === 0 && protocol !== "udp")
          draining.set(endpointId, [...(draining.get(endpointId) ?? []), { protocol: "tcp", address, port, target }]);
        return { endpointId, target, weight, rank };
      });
      const name = portName({ protocol, port });
      const [existed, exists] = [known.has(name), names.has(name)];
      const slots = known.get(name)?.slots ?? new SlotTable();
      const change = slots.update(candidates, endpointIds);
      if (exists) known.set(name, { protocol, port, slots });
      else known.delete(name);
      transaction.script.push(
        this.#useChain(change.size) + changeScript(this.#range, address, { protocol, port, existed, exists, ...change }),
      );
      if (change.sizeBefore > 0) this.#pickChains.set(change.sizeBefore, (this.#pickChains.get(change.sizeBefore) ?? 1) - 1);
      transaction.mayHaveStaleFlows ||=
        protocol !== "tcp" && (!endpointIds || change.slots.some(({ before }) => before !== undefined && !slots.has(before)));
    }
    if (known.size > 0) this.#addresses.set(address, known);
    else this.#addresses.delete(address);
    transaction.draining.push([address, draining, endpointIds]);
  }

  /** Call it at the start of a transaction. */
  deleteUnusedChains({ script }: Transaction): void {
    for (const [size, users] of this.#pickChains) {
      if (users > 0 || size <= maxKeptChainSlots) continue;
      this.#pickChains.delete(size);
      script.push(deletePickChainScript(this.#range, size));
    }
  }

  /** Returns a flow if its backend gets no new traffic. The ports are 0 if that holds for every port of the backend. */
  staleFlow(flow: Flow): Flow | undefined {
    const { address, port, target } = flow;
    const ports = this.#addresses.get(address);
    const [ofPort, ofAll] = [ports?.get(portName(flow))?.slots, ports?.get(portName(allPorts))?.slots];
    if (ofPort && (ofPort.size > 0 || !ofAll)) return ofPort.has(target) ? undefined : flow;
    if (ofAll) return ofAll.has(onAllPorts(flow).target) ? undefined : onAllPorts(flow);
    if (!rangeContains(this.#range, address) || target === `${address}:${port}`) return undefined;
    return ports ? flow : onAllPorts(flow);
  }

  #noteTarget(transaction: Transaction, vip: string, target: string, bridge: string | undefined): void {
    this.hasLoopbackBackend ||= isLoopback(target);
    if (bridge === undefined) return;
    transaction.bridges.add(bridge);
    this.bridgedRanges.add(rangeContains(this.#range, vip) ? this.#range.text : `${vip}/32`);
  }

  #useChain(size: number): string {
    if (size === 0) return "";
    const users = this.#pickChains.get(size);
    this.#pickChains.set(size, (users ?? 0) + 1);
    return users === undefined ? pickChainScript(this.#range, size) : "";
  }
}
