/** Synchronizes the nftables table of a VIP range with the services. Only one change is in progress at a time. */
import { err, type Ipv4Range, isLoopback, ok, rangeContains, type Result } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import { ThrottledLog } from "@mesolite/service";
import { type Balancer, weightedSlots } from "./balancer.ts";
import { deleteFlows, type Flow, scanFlows } from "./conntrack.ts";
import {
  allowInDockerFirewall,
  enableHairpin,
  type LocalAddresses,
  readLocalAddresses,
  readUplinks,
  routeToLoopback,
  targetOf,
} from "./container-networks.ts";
import { DrainingConnections, flowName } from "./draining-connections.ts";
import { changeScript, emptyTableScript, pickChainScript, type PortRule, tableName, uplinkScript } from "./nft-script.ts";
import { addRoutes, checkRangeIsFree, hasRangeRoutes, type Lock, readRoutes, tableState, tryLock } from "./range-state.ts";
import { runTool } from "./run-tool.ts";
import { forEachInSlices } from "./for-each-in-slices.ts";
import type { VipPort } from "./virtual-ips.ts";

/** How often the table, the routes and Docker's firewall are checked, and a failed change is retried. */
const repairIntervalMs = 2000;

/** Changes nothing in the kernel. The table is created with the first VIP. @returns an error if nftables cannot be used */
export async function openNftablesBalancer(range: Ipv4Range, log: Log): Promise<Result<Balancer>> {
  if (process.getuid?.() !== 0) return err("the DNS server does not run as root");
  const [supported, free, state] = await Promise.all([
    runTool("nft", ["--check", emptyTableScript(range) + pickChainScript(range, 2)]),
    checkRangeIsFree(range),
    tableState(range),
  ]);
  if (!supported.ok) return supported;
  if (!free.ok) return free;
  const lock = await tryLock("daemon", range);
  if (!lock) return err(`another DNS server on this machine uses --vip_range=${range.text}`);
  return ok(new NftablesBalancer(range, lock, state !== "missing", log));
}

/** The kernel configuration for one address. */
interface AddressRules {
  readonly ports: readonly PortRule[];
  /** The TCP flows of the endpoints with weight 0. */
  readonly draining: ReadonlyMap<string, readonly Flow[]>;
  /** The bridges of the backends that are containers on this machine. */
  readonly bridges: ReadonlySet<string>;
  readonly hasLoopbackBackend: boolean;
}

class NftablesBalancer implements Balancer {
  readonly #range: Ipv4Range;
  readonly #lock: Lock;
  readonly #log: Log;
  readonly #warnings: ThrottledLog;
  readonly #draining: DrainingConnections;
  readonly #timer: NodeJS.Timeout;
  readonly #wanted = new Map<string, readonly VipPort[]>();
  readonly #applied = new Map<string, AddressRules>();
  readonly #pickChains = new Set<number>();
  #changed = new Set<string>();
  /** `unknown` means that the table's content may differ from `#applied`, so the next change replaces the whole table. */
  #table: "absent" | "unknown" | "current";
  /** Until the first flush, the table of the previous run is not changed. */
  #hasFlushed = false;
  #isRepairDue = false;
  #isStopped = false;
  /** The last pass that was scheduled, and the pass that has not started yet. */
  #lastPass: Promise<void> = Promise.resolve();
  #nextPass: Promise<void> | undefined;
  #udpCleanup: Promise<void> = Promise.resolve();
  #isUdpCleanupQueued = false;
  #dockerDestinations = "";

  constructor(range: Ipv4Range, lock: Lock, tableExists: boolean, log: Log) {
    this.#range = range;
    this.#lock = lock;
    this.#log = log;
    this.#table = tableExists ? "unknown" : "absent";
    this.#warnings = new ThrottledLog((line) => log.warn(line));
    this.#draining = new DrainingConnections(scanFlows, (reason) =>
      this.#warnings.write("conntrack", `Cannot list connections, so instances are stopped without waiting for them: ${reason}`),
    );
    this.#timer = setInterval(() => {
      this.#isRepairDue = true;
      if (this.#hasFlushed) void this.flush();
    }, repairIntervalMs).unref();
  }

  clientAddress(address: string): string {
    return address;
  }

  update(address: string, ports: readonly VipPort[]): void {
    if (ports.length === 0) this.#wanted.delete(address);
    else this.#wanted.set(address, ports);
    this.#changed.add(address);
  }

  flush(): Promise<void> {
    this.#hasFlushed = true;
    this.#lastPass = this.#nextPass ??= this.#lastPass.then(() => {
      this.#nextPass = undefined;
      return this.#pass();
    });
    return this.#lastPass;
  }

  isBusy(endpointId: string): boolean {
    return this.#draining.isBusy(endpointId);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearInterval(this.#timer);
    await this.#lastPass;
    await this.#udpCleanup;
    await this.#lock.release();
  }

  async #pass(): Promise<void> {
    if (this.#isStopped) return;
    if (this.#table === "absent" && this.#wanted.size === 0) return this.#changed.clear();
    if (this.#isRepairDue && this.#table === "current") await this.#repair();
    this.#isRepairDue = false;
    if (this.#table === "current" && this.#changed.size === 0) return;
    const wasCurrent = this.#table === "current";
    let applied = await this.#apply();
    if (!applied.ok && wasCurrent) applied = await this.#apply(); // Another program has probably changed the table.
    this.#warnOnError("update the virtual IPs", applied);
  }

  async #repair(): Promise<void> {
    if ((await tableState(this.#range)) !== "intact") {
      this.#log.warn(`Another program has removed the rules of the nftables table ${tableName(this.#range)}; restoring them`);
      this.#table = "unknown";
      return;
    }
    const routes = await readRoutes(); // The tools run one at a time, because starting a process blocks the event loop.
    if (routes.ok && !hasRangeRoutes(this.#range, routes.value))
      this.#warnOnError("restore the routes of the virtual IPs", await addRoutes(this.#range, "range"));
    await this.#configureBridges(true);
  }

  /** Applies the changes, or replaces the table if its content is not known. */
  async #apply(): Promise<Result<unknown>> {
    const isRebuild = this.#table !== "current";
    const addresses = isRebuild ? new Set([...this.#wanted.keys(), ...this.#applied.keys()]) : this.#changed;
    this.#changed = new Set();
    this.#table = "unknown";
    const local = await readLocalAddresses();
    if (!local.ok) return local;
    if (isRebuild) {
      const routed = await addRoutes(this.#range, "range");
      if (!routed.ok) return routed;
      this.#pickChains.clear();
    }
    const script = isRebuild ? [emptyTableScript(this.#range)] : [];
    const changes = new Map<string, AddressRules>();
    const bridges = new Set<string>();
    const agents = new Set<string>();
    let hasUdp = false;
    await forEachInSlices(addresses, (address) => {
      const before = isRebuild ? [] : (this.#applied.get(address)?.ports ?? []);
      const rules = rulesOf(address, this.#wanted.get(address) ?? [], local.value);
      changes.set(address, rules);
      for (const { backends } of this.#wanted.get(address) ?? [])
        for (const { agentAddress } of backends) if (agentAddress) agents.add(agentAddress);
      for (const bridge of rules.bridges) bridges.add(bridge);
      hasUdp ||= [...before, ...rules.ports].some(({ protocol }) => protocol === "udp");
      script.push(this.#missingChains(rules.ports) + changeScript(this.#range, address, before, rules.ports));
    });
    for (const device of await readUplinks(agents, local.value)) script.push(uplinkScript(this.#range, device));
    for (const bridge of bridges) this.#warnOnError(`enable hairpin mode on ${bridge}`, await enableHairpin(bridge));
    const loaded = await runTool("nft", ["-f", "/dev/stdin"], script);
    if (!loaded.ok) return loaded;
    this.#table = "current";
    await forEachInSlices(changes, ([address, rules]) => {
      if (rules.ports.length === 0) this.#applied.delete(address);
      else this.#applied.set(address, rules);
      this.#draining.set(address, rules.draining);
    });
    await this.#configureBridges(isRebuild);
    if (hasUdp) this.#scheduleUdpCleanup();
    return loaded;
  }

  #missingChains(ports: readonly PortRule[]): string {
    let script = "";
    for (const { slots } of ports) {
      if (slots.length === 0 || this.#pickChains.has(slots.length)) continue;
      this.#pickChains.add(slots.length);
      script += pickChainScript(this.#range, slots.length);
    }
    return script;
  }

  /** @param verify whether to check Docker's firewall even if the rules that it needs have not changed */
  async #configureBridges(verify: boolean): Promise<void> {
    const destinations = new Set<string>();
    let hasLoopbackBackend = false;
    for (const [address, rules] of this.#applied) {
      if (rules.bridges.size > 0) destinations.add(rangeContains(this.#range, address) ? this.#range.text : `${address}/32`);
      hasLoopbackBackend ||= rules.hasLoopbackBackend;
    }
    if (hasLoopbackBackend) await routeToLoopback(true);
    // The range's rule is kept when its last container is removed, because that container may still have connections.
    if (this.#dockerDestinations.includes(this.#range.text)) destinations.add(this.#range.text);
    const text = [...destinations].sort().join();
    if (text === this.#dockerDestinations && (!verify || text === "")) return;
    this.#dockerDestinations = text;
    this.#warnOnError("update the chain DOCKER-USER", await allowInDockerFirewall(this.#range, [...destinations]));
  }

  /** A UDP client that keeps its socket would otherwise keep sending to a backend that is gone. */
  #scheduleUdpCleanup(): void {
    if (this.#isUdpCleanupQueued) return;
    this.#isUdpCleanupQueued = true;
    this.#udpCleanup = this.#udpCleanup.then(async () => {
      this.#isUdpCleanupQueued = false;
      const flows = new Map<string, Flow>();
      const scanned = await scanFlows((flow) => {
        if (flow.protocol === "udp" && this.#isStale(flow)) flows.set(flowName(flow), flow);
      });
      this.#warnOnError("list UDP flows", scanned);
      for (const flow of flows.values())
        if (!this.#isStopped) this.#warnOnError("remove the UDP flows of a stopped instance", await deleteFlows(flow));
    });
  }

  #isStale({ address, port, target }: Flow): boolean {
    const rule = this.#applied.get(address)?.ports.find((one) => one.protocol === "udp" && one.port === port);
    if (rule) return !rule.slots.includes(target);
    return rangeContains(this.#range, address) && target !== `${address}:${port}`;
  }

  #warnOnError(action: string, result: Result<unknown>): void {
    if (!result.ok) this.#warnings.write(action, `Failed to ${action}: ${result.error}`);
  }
}

function rulesOf(address: string, ports: readonly VipPort[], local: LocalAddresses): AddressRules {
  const draining = new Map<string, readonly Flow[]>();
  const bridges = new Set<string>();
  let hasLoopbackBackend = false;
  const rules = ports.map(({ protocol, port, backends }) => {
    const targets = backends.map((backend) => {
      const { endpointId, weight } = backend;
      const { target, bridge } = targetOf(backend, local);
      if (bridge !== undefined) bridges.add(bridge);
      hasLoopbackBackend ||= isLoopback(target);
      if (weight === 0 && protocol === "tcp")
        draining.set(endpointId, [...(draining.get(endpointId) ?? []), { protocol, address, port, target }]);
      return { target, weight };
    });
    return { protocol, port, slots: weightedSlots(targets).map(({ target }) => target) };
  });
  return { ports: rules, draining, bridges, hasLoopbackBackend };
}
