/** The leases of one agent. Reports and releases are repeated until the DNS server has confirmed them. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { type AddressLease, err, type LeaseRequest, ok, type Result } from "@mesolite/base";
import { mapPorts, type PortMapping, unmapPorts, unmountNamespace } from "@mesolite/host-network";
import { acquireLease, listLeases, releaseLease, reportStarted } from "./lease-client.ts";

const retryIntervalMs = 3_000;
/** Without a failure, reconciliation only removes the files of containers that are gone. */
const sweepIntervalMs = 600_000;
/** An agent that exits after its last container waits this long for the releases. The next agent repeats them. */
const closeTimeoutMs = 3_000;

/** A container that its engine keeps, also after it has exited. */
export interface Holder {
  readonly isRunning: boolean;
  disconnect(): Promise<void>;
}

/** Returns one holder or all, by container ID. @throws if the engine does not respond */
export type FindHolders = (containerId?: string) => Promise<ReadonlyMap<string | undefined, Holder>>;

export class HeldLeases {
  readonly #findHolders: FindHolders;
  readonly #owner: string;
  readonly #root: string;
  readonly #socket: () => string | undefined;
  /** The containers that need their lease, each with its request if this process has made one. */
  readonly #held = new Map<string, Promise<unknown> | undefined>();
  readonly #unreported = new Set<string>();
  readonly #releases = new Map<string, Promise<void>>();
  #timer: NodeJS.Timeout | undefined;
  #reconcileAtMs = 0;
  #isReconciling = false;

  /** @param owner a directory of the agent */
  constructor(owner: string, socket: () => string | undefined, findHolders: FindHolders = async () => new Map()) {
    this.#findHolders = findHolders;
    this.#owner = owner;
    this.#root = `${owner}/network`;
    this.#socket = socket;
  }

  /** The directory stays as long as the engine has the container, because copying from it requires the sources of its mounts. */
  directoryOf(containerId: string): string {
    return `${this.#root}/${containerId}`;
  }

  /** The file that keeps a network namespace which the agent has created. */
  namespaceOf(containerId: string): string {
    return `${this.directoryOf(containerId)}/namespace`;
  }

  /** Maps host ports for a container that has no engine to do that. They stay until the release. */
  async mapPorts({ containerId, address }: AddressLease, mappings: readonly PortMapping[]): Promise<Result<unknown>> {
    if (mappings.length === 0) return ok(undefined);
    writeFileSync(`${this.directoryOf(containerId)}/has-ports`, "");
    const mapped = await mapPorts(containerId, address, mappings);
    return mapped.ok ? mapped : err(`cannot map the container's ports: ${mapped.error}`);
  }

  async acquire(socket: string, containerId: string, request: LeaseRequest, signal: AbortSignal): Promise<Result<AddressLease>> {
    if (signal.aborted) return err("the container was killed before it started");
    mkdirSync(this.#root, { recursive: true });
    // Root in the container can turn a mounted file into a setuid program, so other users must not reach it.
    mkdirSync(this.directoryOf(containerId), { recursive: true, mode: 0o700 });
    const lease = acquireLease(socket, containerId, request, signal);
    this.#held.set(containerId, lease);
    return lease;
  }

  async started(containerId: string): Promise<void> {
    const socket = this.#socket();
    this.#unreported.delete(containerId);
    if (!this.#held.has(containerId)) return;
    if (socket === undefined || !(await reportStarted(socket, containerId))) this.#unreported.add(containerId);
  }

  release(containerId: string): Promise<void> {
    const release =
      this.#releases.get(containerId) ?? this.#release(containerId).finally(() => this.#releases.delete(containerId));
    this.#releases.set(containerId, release);
    return release;
  }

  async #release(containerId: string): Promise<void> {
    await this.#held.get(containerId);
    if (!this.#held.delete(containerId)) return;
    const isReleased = await this.#findHolders(containerId)
      .then((containers) => this.#detach(containerId, containers.get(containerId), true))
      .catch(() => false);
    if (!isReleased) this.#reconcileAtMs = 0;
  }

  /** Returns those of the containers that have requested a lease, and starts to release all other leases. */
  recover(containerIds: readonly string[]): readonly string[] {
    const held = containerIds.filter((id) => existsSync(this.directoryOf(id)));
    for (const id of held) this.#held.set(id, undefined);
    this.#timer ??= setInterval(() => void this.#retry(), retryIntervalMs).unref();
    void this.#retry();
    return held;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#timer = undefined;
    await Promise.race([Promise.all(this.#releases.values()), sleep(closeTimeoutMs, undefined, { ref: false })]);
  }

  async #retry(): Promise<void> {
    for (const id of [...this.#unreported]) void this.started(id);
    const socket = this.#socket();
    if (socket === undefined || this.#isReconciling || performance.now() < this.#reconcileAtMs) return;
    this.#isReconciling = true;
    this.#reconcileAtMs = performance.now() + sweepIntervalMs;
    if (!(await this.#reconcile(socket).catch(() => false))) this.#reconcileAtMs = 0;
    this.#isReconciling = false;
  }

  /** Returns false if work remains. */
  async #reconcile(socket: string): Promise<boolean> {
    const leases = await listLeases(socket);
    if (!leases || !this.#timer) return false;
    const leased = new Set(leases.filter(({ owner }) => owner === this.#owner).map(({ containerId }) => containerId));
    const known = new Set([...leased, ...(await readdir(this.#root).catch(() => []))]);
    const unused = [...known].filter((id) => !this.#held.has(id));
    if (unused.length === 0) return true;
    const containers = await this.#findHolders();
    let isComplete = true;
    for (const id of unused) if (!(await this.#detach(id, containers.get(id), leased.has(id)))) isComplete = false;
    return isComplete;
  }

  /** Returns false if the container still has its lease. */
  async #detach(containerId: string, holder: Holder | undefined, isLeased: boolean): Promise<boolean> {
    if (holder?.isRunning) return false;
    const marker = `${this.directoryOf(containerId)}/has-ports`;
    if (existsSync(marker) && !(await unmapPorts(containerId)).ok) return false;
    rmSync(marker, { force: true });
    if (!(await unmountNamespace(this.namespaceOf(containerId)))) return false;
    if (holder) await holder.disconnect();
    else await rm(this.directoryOf(containerId), { recursive: true, force: true });
    const socket = this.#socket();
    return !isLeased || (socket !== undefined && releaseLease(socket, containerId));
  }
}
