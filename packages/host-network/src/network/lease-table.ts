/**
 * Decides which container gets which address of the machine's subnet.
 *
 * A packet must pass the filters of both machines, and each machine knows its own containers. So a packet could pass wrongly only
 * if both machines had reused an address, and each still believed in the other's previous container. That cannot happen, because a
 * machine reuses an address only after the master has reported the end of its task, and all machines receive those reports in the
 * same order. `awaitedSubnets` covers the reports that a machine may have missed between two subscriptions.
 */
import {
  type AddressLease,
  err,
  formatIpv4,
  type Ipv4Range,
  isSameJson,
  type LeaseRequest,
  ok,
  rangeContains,
  type Result,
} from "@mesolite/base";
import type { MemberTable } from "./member-table.ts";

export interface HeldLease {
  readonly lease: AddressLease;
  /** The machines that this container cannot reach until the master has confirmed their members. */
  readonly awaitedSubnets: readonly string[];
}

export interface Member {
  readonly networks: readonly string[];
  /** Present for a container on this machine. */
  readonly held?: HeldLease | undefined;
}

export interface SavedLeases {
  readonly held: readonly HeldLease[];
  /** The free addresses that have been used, with the least recently used first. */
  readonly released: readonly string[];
  /** The addresses whose last task the master has not reported, and still may. */
  readonly unreported: readonly string[];
}

export interface LeaseRefusal {
  readonly code: "conflict" | "unavailable" | "full";
  readonly message: string;
}

/** A launch can fail before it reports its address. This is longer than the master's stream can stall unnoticed. */
const reportTimeoutMs = 60_000;
/** The subnet's own address, the gateway and the daemon address. */
const reservedCount = 3;
/** A Linux bridge has at most 1,023 ports, so a larger pool would only lengthen the lease file. */
const maxPoolSize = 4_096;

export class LeaseTable {
  /** Increases with each change of `saved`. */
  revision = 0;

  readonly #subnet: Ipv4Range;
  readonly #members: MemberTable;
  readonly #onChange: (address: string) => void;
  readonly #held = new Map<string, HeldLease>();
  /** The addresses that have lost their rules, but may still have entries in the kernel's other tables. */
  readonly #revoked = new Set<string>();
  readonly #unused: Set<string>;
  readonly #released: Set<string>;
  /** For each unreported address, the time since which it has been free with a current view. */
  readonly #unreported: Map<string, number | undefined>;

  /** @param saved `lost` if containers may be using any address */
  constructor(
    subnet: Ipv4Range,
    saved: SavedLeases | "lost" | undefined,
    members: MemberTable,
    onChange: (address: string) => void,
  ) {
    this.#subnet = subnet;
    this.#members = members;
    this.#onChange = onChange;
    const length = Math.min(maxPoolSize, subnet.size - reservedCount - 1);
    const pool = Array.from({ length }, (_, index) => formatIpv4(subnet.first + reservedCount + index));
    const state = saved === "lost" ? { held: [], released: pool, unreported: pool } : saved;
    for (const held of state?.held ?? []) this.#held.set(held.lease.address, held);
    this.#released = new Set(state?.released);
    this.#unreported = new Map(state?.unreported.map((address) => [address, undefined]));
    this.#unused = new Set(pool.filter((address) => !this.#held.has(address) && !this.#released.has(address)));
  }

  get saved(): SavedLeases {
    return { held: [...this.#held.values()], released: [...this.#released], unreported: [...this.#unreported.keys()] };
  }

  get leases(): AddressLease[] {
    return Array.from(this.#held.values(), ({ lease }) => lease);
  }

  /** Only a lease makes a member in this subnet, because the master's reports are delayed. */
  memberAt(address: string): Member | undefined {
    const held = this.#held.get(address);
    if (held && !this.#revoked.has(address)) return { networks: held.lease.networks, held };
    const networks = rangeContains(this.#subnet, address) ? undefined : this.#members.networksAt(address);
    return networks && { networks };
  }

  of(containerId: string): AddressLease | undefined {
    return this.leases.find((lease) => lease.containerId === containerId);
  }

  /** @param isTarget whether load balancers may still send traffic to an address */
  grant(
    request: LeaseRequest & Pick<AddressLease, "containerId" | "macAddress">,
    isTarget: (address: string) => boolean,
  ): Result<AddressLease, LeaseRefusal> {
    const existing = this.of(request.containerId);
    if (existing) {
      const { address, macAddress } = existing;
      if (this.#revoked.has(address)) return err({ code: "unavailable", message: "The container's address is being released" });
      if (isSameJson(existing, { ...request, macAddress, address })) return ok(existing);
      return err({ code: "conflict", message: `The container already has the address ${address}, with other settings` });
    }
    if (this.#unused.size + this.#released.size + this.#revoked.size === 0)
      return err({ code: "full", message: `All ${this.#held.size} addresses of the subnet ${this.#subnet.text} are in use` });
    const refusal = this.#refusalOfShare(request);
    if (refusal !== undefined) return err({ code: "full", message: refusal });
    const address = [...this.#unused, ...this.#released].find(
      (free) => !this.#unreported.has(free) && !this.#members.networksAt(free) && !isTarget(free),
    );
    if (address === undefined) {
      const waiting = `${this.#unused.size + this.#released.size} wait for the cluster to confirm that their tasks have stopped`;
      const message = `The subnet ${this.#subnet.text} has no free address: ${this.#held.size} are in use, and ${waiting}`;
      return err({ code: "unavailable", message });
    }
    this.#unused.delete(address);
    const unconfirmed = this.#released.delete(address) ? [...this.#members.unconfirmedSubnets()] : [];
    const lease = { ...request, address };
    this.#unreported.set(address, undefined);
    this.#hold({ lease, awaitedSubnets: unconfirmed.filter((subnet) => subnet !== this.#subnet.text) });
    return ok(lease);
  }

  /** The last tenth of the addresses is kept for the teams that have less than a tenth. Networks in the root group have no team. */
  #refusalOfShare(request: LeaseRequest): string | undefined {
    const free = this.#unused.size + this.#released.size + this.#revoked.size;
    const tenth = Math.floor((free + this.#held.size) / 10);
    const team = teamOf(request);
    if (free > tenth || team === undefined || this.leases.filter((lease) => teamOf(lease) === team).length < tenth)
      return undefined;
    return `The last ${free} addresses of the subnet ${this.#subnet.text} are kept for teams other than ${team}`;
  }

  /** The first step of a release, which removes the rules. */
  revoke({ address }: AddressLease): void {
    this.#revoked.add(address);
    this.#onChange(address);
  }

  /** The last step of a release. */
  free({ address, containerId }: AddressLease): void {
    if (this.#held.get(address)?.lease.containerId !== containerId || !this.#revoked.delete(address)) return;
    this.#held.delete(address);
    this.#released.add(address);
    this.revision++;
  }

  /** Call it when the member table has changed at an address. */
  noteMember(address: string): void {
    if (this.#members.networksAt(address) && this.#unreported.delete(address)) this.revision++;
  }

  /** @param isConnected whether the member table follows the master */
  tick(nowMs: number, isConnected: boolean): void {
    const isCurrent = isConnected && this.#members.hasRegisteredAgent(this.#subnet.text);
    for (const [address, sinceMs = nowMs] of this.#unreported) {
      const isWaiting = isCurrent && !this.#held.has(address);
      this.#unreported.set(address, isWaiting ? sinceMs : undefined);
      if (isWaiting && nowMs - sinceMs >= reportTimeoutMs && this.#unreported.delete(address)) this.revision++;
    }
    const unconfirmed = this.#members.unconfirmedSubnets();
    for (const { lease, awaitedSubnets: before } of this.#held.values()) {
      const awaitedSubnets = before.filter((subnet) => unconfirmed.has(subnet));
      if (awaitedSubnets.length < before.length) this.#hold({ lease, awaitedSubnets });
    }
  }

  #hold(held: HeldLease): void {
    this.#held.set(held.lease.address, held);
    this.revision++;
    this.#onChange(held.lease.address);
  }
}

function teamOf({ networks: [id = ""] }: LeaseRequest): string | undefined {
  return /^\/([^/]+)\//.exec(id)?.[1];
}
