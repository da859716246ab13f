/** The leases of one agent. Reports and releases are repeated until the DNS server has confirmed them. */
import { existsSync, mkdirSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { type AddressLease, err, type LeaseRequest, type Result } from "@mesolite/base";
import { type Engine, EngineError } from "../engine.ts";
import { acquireLease, listLeases, releaseLease, reportStarted } from "./lease-client.ts";
import { unmapPodmanPorts } from "./podman-interface.ts";

/** The Docker label of a container that was created with a lease. Its value is the container ID. */
export const leaseLabel = "mesolite.lease";

const retryIntervalMs = 3_000;
/** Without a failure, reconciliation only removes the files of containers that are gone. */
const sweepIntervalMs = 600_000;
/** An agent that exits after its last container waits this long for the releases. The next agent repeats them. */
const closeTimeoutMs = 3_000;

interface ListedContainer {
  readonly Id: string;
  readonly State: string;
  readonly Labels: Readonly<Record<string, string>>;
  readonly NetworkSettings?: { readonly Networks?: object | null };
}

export class HeldLeases {
  readonly #engine: Engine;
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

  /** @param owner the agent's work directory */
  constructor(engine: Engine, owner: string, socket: () => string | undefined) {
    this.#engine = engine;
    this.#owner = owner;
    this.#root = `${owner}/network`;
    this.#socket = socket;
  }

  /** The directory stays as long as the engine has the container, because copying from it requires the sources of its mounts. */
  directoryOf(containerId: string): string {
    return `${this.#root}/${containerId}`;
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
    const isReleased = await this.#list(`${leaseLabel}=${containerId}`)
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

  /** Returns false if work remains. @throws EngineError */
  async #reconcile(socket: string): Promise<boolean> {
    const leases = await listLeases(socket);
    if (!leases || !this.#timer) return false;
    const leased = new Set(leases.filter(({ owner }) => owner === this.#owner).map(({ containerId }) => containerId));
    const known = new Set([...leased, ...(await readdir(this.#root).catch(() => []))]);
    const unused = [...known].filter((id) => !this.#held.has(id));
    if (unused.length === 0) return true;
    const containers = await this.#list(leaseLabel);
    let isComplete = true;
    for (const id of unused) if (!(await this.#detach(id, containers.get(id), leased.has(id)))) isComplete = false;
    return isComplete;
  }

  /** Returns false if the container still has its lease. @throws EngineError */
  async #detach(containerId: string, container: ListedContainer | undefined, isLeased: boolean): Promise<boolean> {
    if (container && ["running", "paused", "restarting"].includes(container.State)) return false;
    if (!(await unmapPodmanPorts(containerId, this.directoryOf(containerId)))) return false;
    if (container) await this.#disconnect(container);
    else await rm(this.directoryOf(containerId), { recursive: true, force: true });
    const socket = this.#socket();
    return !isLeased || (socket !== undefined && releaseLease(socket, containerId));
  }

  /** The engine keeps an exited container for inspection, and `docker start` would give it the same address again. */
  async #disconnect({ Id, NetworkSettings }: ListedContainer): Promise<void> {
    for (const name of Object.keys(NetworkSettings?.Networks ?? {})) {
      const path = `/networks/${encodeURIComponent(name)}/disconnect`;
      await this.#engine.call({ method: "POST", path, body: { Container: Id, Force: true } }).catch((error: unknown) => {
        // The engine refuses if the container is being removed. In any case, the bridge stops accepting its MAC address.
        if (!(error instanceof EngineError) || error.status === undefined) throw error;
      });
    }
  }

  async #list(label: string): Promise<ReadonlyMap<string | undefined, ListedContainer>> {
    const query = { all: "1", filters: JSON.stringify({ label: [label] }) };
    const listed = await this.#engine.call<readonly ListedContainer[]>({ method: "GET", path: "/containers/json", query });
    return new Map(listed.map((container) => [container.Labels[leaseLabel], container]));
  }
}
