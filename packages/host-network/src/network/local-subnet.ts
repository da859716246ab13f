import { randomBytes } from "node:crypto";
import { type AddressLease, err, type LeaseRequest, type MachineNetwork, ok, type Result } from "@mesolite/base";
import { type Log, ThrottledLog } from "@mesolite/runtime";
import { KernelChanges } from "../kernel-changes.ts";
import { runTool } from "../run-tool.ts";
import { deleteFlowsOf } from "../vips/conntrack.ts";
import { type Access, accessOf } from "./access.ts";
import { openHostFirewall } from "./host-firewall.ts";
import type { LeaseFile } from "./lease-file.ts";
import type { LeaseService } from "./lease-socket.ts";
import { type LeaseRefusal, LeaseTable, type Member, type SavedLeases } from "./lease-table.ts";
import type { MemberTable } from "./member-table.ts";
import { type NetworkLayout, networkLayout } from "./network-layout.ts";
import { PacketFilter } from "./packet-filter.ts";
import { configurePorts, ensureRouting, readActiveDevices, requireMarks, writeSettings } from "./routing.ts";
import { sharedRuns } from "./shared-runs.ts";

export interface LocalSubnetParts {
  readonly members: MemberTable;
  readonly file: LeaseFile;
  /** The address of the resolver for tasks. */
  readonly resolver: string;
  /** Whether load balancers may still send traffic to an address. */
  readonly isTarget: (address: string) => boolean;
  readonly log: Log;
}

/** Listing the routes and the host's firewall takes four processes, so it follows a change at most this often. */
const fullRepairIntervalMs = 10_000;

/** Leases the addresses of one subnet, and keeps the kernel and the lease file in line with the leases. */
export class LocalSubnet implements LeaseService {
  readonly leases: LeaseTable;
  layout: NetworkLayout;

  readonly #parts: LocalSubnetParts;
  readonly #filter: PacketFilter;
  readonly #warnings: ThrottledLog;
  readonly #changes = { routes: new KernelChanges("routes"), firewall: new KernelChanges("iptables") };
  readonly #route = sharedRuns(() => this.#updateRouting());
  readonly #load = sharedRuns(() => this.#updateFilter());
  readonly #save = sharedRuns(() => this.#writeFile());
  /** Each flush scans the connection table, so only one runs at a time. */
  #flushing: Promise<unknown> = Promise.resolve();
  #configuredDevices = new Set<string>();
  #savedRevision = -1;
  #routingProblem: string | undefined = "the DNS server is starting";
  #filterProblem: string | undefined;
  /** The filter of a range that conflicts with the machine's routes would cut the machine off. */
  #hasRoutes = false;
  #isCheckDue = false;
  /** Undefined if the next repair must be a full one. */
  #lastFullRepair: { readonly layout: NetworkLayout; readonly devices: string; readonly atMs: number } | undefined;
  #isStopped = false;

  constructor(network: MachineNetwork, saved: SavedLeases | "lost" | undefined, parts: LocalSubnetParts) {
    this.#parts = parts;
    this.#warnings = new ThrottledLog((line) => parts.log.warn(line));
    this.layout = networkLayout(network);
    this.#filter = new PacketFilter(this, parts.resolver);
    this.leases = new LeaseTable(this.layout.subnet, saved, parts.members, (address) => this.#filter.markChanged(address));
  }

  /** Why the rules or the routes are not in force. */
  get problem(): string | undefined {
    return this.#routingProblem ?? this.#filterProblem;
  }

  *addresses(): Generator<string> {
    yield* this.#parts.members.addresses();
    for (const { address } of this.leases.leases) yield address;
  }

  memberAt(address: string): Member | undefined {
    return this.leases.memberAt(address);
  }

  noteMember(address: string): void {
    this.leases.noteMember(address);
    if (!this.#hasRoutes) return;
    this.#filter.markChanged(address);
    if (this.#filterProblem === undefined) void this.#load();
  }

  /** Makes the next repair include the routes and the host's firewall. */
  requestFullRepair(): void {
    this.#lastFullRepair = undefined;
  }

  /** Applies `layout`, and restores what other programs have removed. */
  async repair(): Promise<void> {
    const devices = await readActiveDevices();
    const [last, atMs] = [this.#lastFullRepair, performance.now()];
    const isForced = last?.layout !== this.layout || last.devices !== devices || this.problem !== undefined;
    const isFull = isForced || atMs - last.atMs >= fullRepairIntervalMs;
    const { routes, firewall } = this.#changes;
    if (isFull) {
      this.#lastFullRepair = { layout: this.layout, devices, atMs };
      if (routes.take() || isForced || !(await writeSettings(this.layout)).ok) await this.#route();
    }
    if (isForced) firewall.reset();
    if (!this.#hasRoutes) return;
    this.#isCheckDue = true;
    const [loaded, saved] = await Promise.all([this.#load(), this.#save()]);
    if (!saved.ok) this.#warnings.write("leases", `Containers get no new addresses: ${saved.error}`);
    if (!loaded.ok || (!isFull && this.#lastFullRepair) || !firewall.take()) return;
    const opened = await openHostFirewall(this.layout.network, this.#parts.resolver);
    if (opened.ok) return;
    firewall.reset();
    this.#warnings.write("firewall", `The machine's firewall may block the cluster network: ${opened.error}`);
  }

  /** The rules and the routes stay, so that traffic continues. */
  async stop(): Promise<void> {
    if (this.#hasRoutes) await Promise.all([this.#load(), this.#save()]);
    this.#isStopped = true;
    await Promise.all([this.#route(), this.#load(), this.#save(), this.#flushing]);
  }

  list(): readonly AddressLease[] {
    return this.leases.leases;
  }

  async lease(containerId: string, request: LeaseRequest): Promise<Result<AddressLease, LeaseRefusal>> {
    if (this.problem !== undefined) return unavailable(this.problem);
    const macAddress = `06${randomBytes(5).toString("hex").replaceAll(/../g, ":$&")}`;
    const granted = this.leases.grant({ ...request, containerId, macAddress }, this.#parts.isTarget);
    if (!granted.ok) return granted;
    for (const step of await Promise.all([this.#save(), this.#load()])) if (!step.ok) return unavailable(step.error);
    return granted;
  }

  async started(): Promise<Result<void, LeaseRefusal>> {
    await this.#route();
    return this.#routingProblem === undefined ? ok(undefined) : unavailable(this.#routingProblem);
  }

  /** The file lists the lease until the kernel has forgotten the address, so the agent repeats an interrupted release. */
  async release(containerId: string): Promise<Result<void, LeaseRefusal>> {
    if (!this.#hasRoutes) return unavailable(this.problem ?? "");
    const lease = this.leases.of(containerId);
    if (lease) {
      this.leases.revoke(lease);
      const loaded = await this.#load();
      if (!loaded.ok) return unavailable(loaded.error);
      await (this.#flushing = this.#flushing.then(() => this.#flushAndFree(lease)));
    }
    const saved = await this.#save();
    return saved.ok ? saved : unavailable(saved.error);
  }

  access(from: string, to: string): Access {
    if (this.problem !== undefined) return { isAllowed: false, reason: "notInForce", message: outageText(this.problem) };
    return accessOf(this.layout.network, (address) => this.memberAt(address), from, to);
  }

  async #flushAndFree(lease: AddressLease): Promise<void> {
    if (this.#isStopped || this.leases.of(lease.containerId) !== lease) return;
    const flushed = await deleteFlowsOf(lease.address);
    if (!flushed.ok) this.#warnings.write("conntrack", `Failed to remove the connections of ${lease.address}: ${flushed.error}`);
    await runTool("ip", ["neighbour", "flush", "to", lease.address, "dev", this.layout.network.bridge]);
    this.leases.free(lease);
  }

  async #updateRouting(): Promise<void> {
    if (this.#isStopped) return;
    const devices = await ensureRouting(this.layout);
    this.#routingProblem = devices.ok ? undefined : devices.error;
    if (!devices.ok) return;
    this.#hasRoutes = true;
    const { bridge, link } = this.layout.network;
    const added = devices.value.filter((one) => !this.#configuredDevices.has(one)).map((one) => one.replace(/^\d+: /, ""));
    const ports = added.filter((name) => name !== bridge && name !== link);
    const others = added.filter((name) => !ports.includes(name));
    const guarded = await requireMarks(this.layout, others);
    if (!guarded.ok)
      this.#warnings.write(
        "tc",
        `Datagrams can pass between this machine and containers during a firewall reload: ${guarded.error}`,
      );
    const configured = await configurePorts(this.layout, ports);
    if (!configured.ok) this.#changes.routes.reset();
    if (configured.ok) this.#configuredDevices = new Set(devices.value);
    // A device is missing if its container has just exited.
    else if (!configured.error.includes("Cannot find device"))
      this.#warnings.write("ports", `Failed to configure the ports of ${bridge}: ${configured.error}`);
  }

  async #updateFilter(): Promise<Result<unknown>> {
    if (this.#isStopped) return stopping;
    if (this.#isCheckDue) {
      this.#isCheckDue = false;
      if (!(await this.#filter.check())) {
        this.requestFullRepair();
        this.#warnings.write("filter", "Restoring the packet filter of the cluster network, which another program has changed");
      }
    }
    const updated = await this.#filter.update(this.layout);
    this.#filterProblem = updated.ok ? undefined : updated.error;
    return updated;
  }

  async #writeFile(): Promise<Result<void>> {
    if (this.#isStopped) return stopping;
    const { revision } = this.leases;
    if (revision === this.#savedRevision) return ok(undefined);
    const written = await this.#parts.file.write({ network: { ...this.layout.network, machines: [] }, ...this.leases.saved });
    if (written.ok) this.#savedRevision = revision;
    return written;
  }
}

const stopping = err("the DNS server is stopping");

export function outageText(problem: string): string {
  return `The cluster network is unavailable on this machine: ${problem}`;
}

function unavailable(problem: string): Result<never, LeaseRefusal> {
  return err({ code: "unavailable", message: outageText(problem) });
}
