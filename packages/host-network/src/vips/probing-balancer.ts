/**
 * Keeps new connections away from dead machines, also while no master can report them.
 *
 * Machines are probed at their agent's port, so that apps see no probes while all is well. If a machine stops accepting
 * connections, its backends are probed themselves, because only the agent may be down. A backend that fails is excluded until it
 * accepts a connection. The return of its machine is not enough, because a reboot ends all tasks.
 */
import { connect } from "node:net";
import { forEachInSlices, type Log, ThrottledLog } from "@mesolite/runtime";
import type { Balancer } from "./balancer.ts";
import { PendingChanges } from "./pending-changes.ts";
import type { ReadPorts } from "./port-table.ts";
import type { VipBackend, VipPort } from "./virtual-ips.ts";

type ProbeResult = "accepted" | "refused" | "silent";

export interface Probing {
  /** Resolves with undefined if this machine is unable to probe, for example because it has no free file descriptors. */
  readonly probe: (address: string, port: number, localAddress?: string) => Promise<ProbeResult | undefined>;
  /** A machine whose agent is unknown is not probed. */
  readonly agentPortOf: (address: string) => number | undefined;
  /** Whether the master and Marathon are able to report dead machines. */
  readonly isInformed: () => boolean;
}

const roundIntervalMs = 1_000;
/** Long enough for the kernel to resend a lost SYN once. */
const probeTimeoutMs = 1_300;
/** The probes of one round, for any size of cluster. Further machines and backends take turns. */
const maxProbes = { machinesWhileInformed: 4, machines: 64, suspected: 64, excluded: 32 };
/** How often the working backends of a machine are probed while its agent does not accept connections. */
const recheckIntervalMs = 30_000;
/** Collects the results of a round, so that a large service is not updated once for each of its backends. */
const batchDelayMs = 50;
/** A larger VIP is watched even if it is on one machine, so that a change need not look at all its backends. */
const maxRereadEndpoints = 100;
/** An excluded backend comes after all others. It is still used if all have failed, because the fault may be in the probes. */
const excludedRank = 100;
/** No port of a backend for all ports is known. A container that refuses a connection to the discard port is alive. */
export const discardPort = 9;

interface Machine {
  readonly address: string;
  /** By endpoint, protocol, address and port. */
  readonly targets: Map<string, Target>;
  result: ProbeResult;
  suspectedAtMs: number;
}

/** A backend, which several virtual IPs can share. */
interface Target {
  readonly key: string;
  readonly machine: Machine;
  readonly protocol: VipPort["protocol"];
  readonly backend: VipBackend;
  readonly vips: Set<string>;
}

export class ProbingBalancer implements Balancer {
  readonly #inner: Balancer;
  readonly #probing: Probing;
  readonly #log: ThrottledLog;
  readonly #timer: NodeJS.Timeout;
  readonly #vips = new Map<string, { readonly read: ReadPorts; readonly byEndpoint: Map<string, readonly Target[]> }>();
  readonly #machines = new Map<string, Machine>();
  /** These three sets are queues: the item that has waited longest for a probe comes first. */
  readonly #watched = new Set<Machine>();
  readonly #suspected = new Set<Target>();
  readonly #excluded = new Set<Target>();
  readonly #inProgress = new Set<Machine | Target>();
  readonly #changedVips = new PendingChanges<string>();
  #applyTimer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(inner: Balancer, probing: Probing, log: Log) {
    this.#inner = inner;
    this.#probing = probing;
    this.#log = new ThrottledLog((line) => log.warn(line));
    this.#timer = setInterval(() => this.#round(), roundIntervalMs).unref();
  }

  clientAddress(address: string): string | undefined {
    return this.#inner.clientAddress(address);
  }

  update(address: string, read: ReadPorts | undefined, endpointIds?: readonly string[]): void {
    const byEndpoint = this.#vips.get(address)?.byEndpoint ?? new Map<string, readonly Target[]>();
    const reread = byEndpoint.size > maxRereadEndpoints ? endpointIds : undefined;
    const targets = new Set<Target>();
    for (const { protocol, backends } of read?.(reread) ?? []) {
      const serving = backends.filter(({ weight }) => weight > 0);
      // Without a second machine, there is nowhere else to send connections.
      if (!reread && serving.length <= maxRereadEndpoints && new Set(serving.map(machineAddressOf)).size < 2) continue;
      for (const backend of serving) targets.add(this.#find(protocol, backend) ?? this.#add(protocol, backend));
    }
    const changed = endpointIds && !this.#changedVips.has(address) ? new Set(endpointIds) : undefined;
    for (const id of reread ?? byEndpoint.keys()) {
      for (const target of byEndpoint.get(id) ?? []) {
        if (targets.has(target)) continue;
        if (this.#excluded.has(target)) changed?.add(id);
        this.#release(target, address);
      }
      byEndpoint.delete(id);
    }
    for (const target of targets) {
      const { endpointId } = target.backend;
      if (this.#excluded.has(target)) changed?.add(endpointId);
      target.vips.add(address);
      byEndpoint.set(endpointId, byEndpoint.get(endpointId)?.concat(target) ?? [target]);
    }
    const ranked: ReadPorts | undefined = read && ((ids) => this.#withExcludedLast(address, read(ids)));
    if (ranked && byEndpoint.size > 0) this.#vips.set(address, { read: ranked, byEndpoint });
    else this.#vips.delete(address);
    this.#inner.update(address, ranked, changed && [...changed]);
  }

  flush(): Promise<void> {
    return this.#inner.flush();
  }

  isBusy(endpointId: string): boolean {
    return this.#inner.isBusy(endpointId);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    clearInterval(this.#timer);
    clearTimeout(this.#applyTimer);
    return this.#inner.stop();
  }

  #find(protocol: VipPort["protocol"], backend: VipBackend): Target | undefined {
    return this.#machines.get(machineAddressOf(backend))?.targets.get(keyOf(protocol, backend));
  }

  #add(protocol: VipPort["protocol"], backend: VipBackend): Target {
    const address = machineAddressOf(backend);
    const machine: Machine = this.#machines.get(address) ?? { address, targets: new Map(), result: "accepted", suspectedAtMs: 0 };
    this.#machines.set(address, machine);
    this.#watched.add(machine);
    const target: Target = { key: keyOf(protocol, backend), machine, protocol, backend, vips: new Set() };
    machine.targets.set(target.key, target);
    if (machine.result !== "accepted") this.#suspected.add(target);
    return target;
  }

  #release(target: Target, vip: string): void {
    const { machine, vips } = target;
    vips.delete(vip);
    if (vips.size > 0) return;
    this.#suspected.delete(target);
    this.#excluded.delete(target);
    machine.targets.delete(target.key);
    if (machine.targets.size > 0) return;
    this.#machines.delete(machine.address);
    this.#watched.delete(machine);
  }

  #withExcludedLast(vip: string, ports: readonly VipPort[]): readonly VipPort[] {
    if (this.#excluded.size === 0) return ports;
    return ports.map((port) => {
      const backends = port.backends.map((backend) => {
        const target = this.#find(port.protocol, backend);
        return target?.vips.has(vip) && this.#excluded.has(target)
          ? { ...backend, rank: excludedRank + (backend.rank ?? 0) }
          : backend;
      });
      return { ...port, backends };
    });
  }

  #round(): void {
    const machines = this.#probing.isInformed() ? maxProbes.machinesWhileInformed : maxProbes.machines;
    this.#probeNext(this.#watched, machines, (machine) => this.#probeMachine(machine));
    this.#probeNext(this.#suspected, maxProbes.suspected, (target) => this.#probeTarget(target));
    this.#probeNext(this.#excluded, maxProbes.excluded, (target) => this.#probeTarget(target));
  }

  /** Probes the first items of a queue, and moves them to its end. */
  #probeNext<Item extends Machine | Target>(queue: Set<Item>, count: number, probe: (item: Item) => Promise<void>): void {
    const due: Item[] = [];
    for (const item of queue) if (!this.#inProgress.has(item) && due.push(item) === count) break;
    for (const item of due) {
      queue.delete(item);
      queue.add(item);
      this.#inProgress.add(item);
      void probe(item).finally(() => this.#inProgress.delete(item));
    }
  }

  async #probeAgent({ address }: Machine): Promise<ProbeResult | undefined> {
    const port = this.#probing.agentPortOf(address);
    return port === undefined ? undefined : this.#probing.probe(address, port);
  }

  async #probeMachine(machine: Machine): Promise<void> {
    const result = await this.#probeAgent(machine);
    if (result === undefined) return;
    const isRecheckDue = result !== "accepted" && performance.now() - machine.suspectedAtMs >= recheckIntervalMs;
    if (result === machine.result && !isRecheckDue) return;
    machine.result = result;
    machine.suspectedAtMs = performance.now();
    for (const target of machine.targets.values()) this.#suspected.add(target);
  }

  async #probeTarget(target: Target): Promise<void> {
    const { protocol, backend, machine, vips } = target;
    // A UDP server need not respond, so it counts as working while its machine is up.
    const result = await (protocol === "udp"
      ? this.#probeAgent(machine)
      : this.#probing.probe(backend.address, backend.port || discardPort));
    if (result === undefined || vips.size === 0 || this.#isStopped) return;
    this.#suspected.delete(target);
    const hasFailed = result === "silent" || (result === "refused" && protocol === "tcp");
    if (hasFailed === this.#excluded.has(target)) return;
    if (hasFailed) this.#excluded.add(target);
    else this.#excluded.delete(target);
    const name = protocol === "all" ? backend.address : `${backend.address}:${backend.port}/${protocol}`;
    const message = hasFailed ? `avoid ${name}, which does not accept connections` : `use ${name} again`;
    this.#log.write(machine.address, `Virtual IPs ${message}`);
    for (const address of vips) this.#changedVips.add(address, [backend.endpointId]);
    this.#applyTimer ??= setTimeout(() => void this.#applyChanges(), batchDelayMs).unref();
  }

  async #applyChanges(): Promise<void> {
    this.#applyTimer = undefined;
    await forEachInSlices(this.#changedVips.keys(), (address) => {
      const [endpointIds, read] = [this.#changedVips.take(address), this.#vips.get(address)?.read];
      if (read && !this.#isStopped) this.#inner.update(address, read, endpointIds);
    });
    if (!this.#isStopped) await this.#inner.flush();
  }
}

function machineAddressOf({ agentAddress, address }: VipBackend): string {
  return agentAddress ?? address;
}

function keyOf(protocol: VipPort["protocol"], { endpointId, address, port }: VipBackend): string {
  return `${endpointId} ${address}:${port}/${protocol}`;
}

const resultsOfErrors: Readonly<Record<string, ProbeResult>> = {
  ECONNREFUSED: "refused",
  EHOSTUNREACH: "silent",
  EHOSTDOWN: "silent",
  ENETUNREACH: "silent",
};

/** Opens a TCP connection, and closes it without sending anything. */
export function probeTcp(host: string, port: number, localAddress?: string): Promise<ProbeResult | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, localAddress, timeout: probeTimeoutMs }).unref();
    const finish = (result: ProbeResult | undefined): void => {
      socket.destroy();
      resolve(result);
    };
    socket.on("connect", () => finish("accepted"));
    // After this process has been paused, timers fire before the connections that have completed meanwhile.
    socket.on("timeout", () => setImmediate(finish, "silent"));
    socket.on("error", ({ code = "" }: NodeJS.ErrnoException) => finish(resultsOfErrors[code]));
  });
}
