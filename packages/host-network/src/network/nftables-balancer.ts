/** Synchronizes the nftables table of a VIP range with the services. Only one change is in progress at a time. */
import { err, type Ipv4Range, ok, type Result } from "@mesolite/base";
import { forEachInSlices, type Log, ThrottledLog } from "@mesolite/runtime";
import { KernelChanges } from "../kernel-changes.ts";
import { deletionScript, NftTable, watchRuleSet } from "../nft-table.ts";
import { tables } from "../rule-set.ts";
import { runNft } from "../run-tool.ts";
import type { LocalNetwork } from "./local-network.ts";
import { networkLayout } from "./network-layout.ts";
import type { Balancer } from "../vips/balancer.ts";
import { deleteFlows, deleteMatching, type Flow, scanFlows } from "../vips/conntrack.ts";
import {
  allowInDockerFirewall,
  enableHairpin,
  readLocalAddresses,
  readUplinks,
  routeToLoopback,
} from "../vips/container-networks.ts";
import { DeadConnections } from "../vips/dead-connections.ts";
import { DrainingConnections, flowName } from "../vips/draining-connections.ts";
import { emptyTableScript, pickChainScript, timeoutsScript, uplinkScript } from "../vips/nft-script.ts";
import { addRoutes, checkRangeIsFree, hasRangeRoutes, type Lock, readRoutes, tryLock } from "../vips/range-state.ts";
import { PendingChanges } from "../vips/pending-changes.ts";
import type { ReadPorts } from "../vips/port-table.ts";
import { discardPort, type Probing } from "../vips/probing-balancer.ts";
import { TableContent, Transaction } from "../vips/table-content.ts";

/** Only every fifth check includes the routes and Docker's firewall, which change with every container. */
const checksPerFullCheck = 5;

/** Changes nothing in the kernel. The table is created with the first VIP. @returns an error if nftables cannot be used */
export async function openNftablesBalancer(
  range: Ipv4Range,
  network: LocalNetwork | undefined,
  probing: Probing | undefined,
  log: Log,
): Promise<Result<Balancer>> {
  if (process.getuid?.() !== 0) return err("the DNS server does not run as root");
  const [supported, free, exists] = await Promise.all([
    runNft([deletionScript(tables.virtualIps(range)), emptyTableScript(range), pickChainScript(range, 2)], { isDryRun: true }),
    checkRangeIsFree(range),
    new NftTable(tables.virtualIps(range)).exists(),
  ]);
  if (!supported.ok) return supported;
  if (!free.ok) return free;
  const lock = await tryLock("daemon", range);
  if (!lock) return err(`another DNS server on this machine uses --vip_range=${range.text}`);
  return ok(new NftablesBalancer(range, network, probing, lock, exists, log));
}

class NftablesBalancer implements Balancer {
  readonly #range: Ipv4Range;
  readonly #network: LocalNetwork | undefined;
  readonly #lock: Lock;
  readonly #log: Log;
  readonly #warnings: ThrottledLog;
  readonly #draining: DrainingConnections;
  readonly #dead: DeadConnections | undefined;
  readonly #kernel: NftTable;
  readonly #stopWatching: () => void;
  readonly #changes = { routes: new KernelChanges("routes"), firewall: new KernelChanges("iptables") };
  readonly #wanted = new Map<string, ReadPorts>();
  #changed = new PendingChanges<string>();
  #content: TableContent;
  /** `unknown` means that the table's content may differ from `#content`, so the next change replaces the whole table. */
  #table: "absent" | "unknown" | "current";
  /** Until the first flush, the table of the previous run is not changed. */
  #hasFlushed = false;
  #isRepairDue = false;
  #checks = 0;
  #isStopped = false;
  /** The last pass that was scheduled, and the pass that has not started yet. */
  #lastPass: Promise<void> = Promise.resolve();
  #nextPass: Promise<void> | undefined;
  #udpCleanup: Promise<void> = Promise.resolve();
  #isUdpCleanupQueued = false;
  #dockerDestinations = "";

  constructor(
    range: Ipv4Range,
    network: LocalNetwork | undefined,
    probing: Probing | undefined,
    lock: Lock,
    tableExists: boolean,
    log: Log,
  ) {
    this.#range = range;
    this.#network = network;
    this.#content = new TableContent(range);
    this.#lock = lock;
    this.#log = log;
    this.#table = tableExists ? "unknown" : "absent";
    this.#warnings = new ThrottledLog((line) => log.warn(line));
    this.#draining = new DrainingConnections(scanFlows, (reason) =>
      this.#warnings.write("conntrack", `Cannot list connections, so instances are stopped without waiting for them: ${reason}`),
    );
    this.#dead =
      probing &&
      new DeadConnections({
        listStale: () => this.#staleFlows("tcp"),
        isSilent: async ({ target }) => {
          const [address = "", port] = target.split(":");
          return (await probing.probe(address, Number(port) || discardPort)) === "silent";
        },
        remove: async (flow) => this.#warnOnError("reset the connections to a dead instance", await deleteStaleFlows(flow)),
      });
    this.#kernel = new NftTable(tables.virtualIps(range));
    this.#stopWatching = watchRuleSet(() => {
      this.#isRepairDue = true;
      if (this.#hasFlushed) void this.flush();
    });
  }

  clientAddress(address: string): string {
    return address;
  }

  update(address: string, read: ReadPorts | undefined, endpointIds?: readonly string[]): void {
    if (read) this.#wanted.set(address, read);
    else this.#wanted.delete(address);
    this.#changed.add(address, endpointIds);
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
    this.#stopWatching();
    this.#dead?.stop();
    await this.#lastPass;
    await this.#udpCleanup;
    await this.#lock.release();
  }

  async #pass(): Promise<void> {
    if (this.#isStopped) return;
    if (this.#table === "absent" && this.#wanted.size === 0) return void (this.#changed = new PendingChanges());
    if (this.#isRepairDue && this.#table === "current") await this.#repair();
    this.#isRepairDue = false;
    if (this.#table === "current" && this.#changed.size === 0) return;
    const wasCurrent = this.#table === "current";
    let applied = await this.#apply();
    if (!applied.ok && wasCurrent) applied = await this.#apply(); // Another program has probably changed the table.
    this.#warnOnError("update the virtual IPs", applied);
  }

  async #repair(): Promise<void> {
    if (!(await this.#kernel.check())) {
      this.#log.warn(`Another program has removed the rules of the nftables table ${this.#kernel.name}; restoring them`);
      this.#table = "unknown";
      return;
    }
    if (this.#checks++ % checksPerFullCheck !== 0) return;
    // The tools run one at a time, because starting a process blocks the event loop.
    const routes = this.#changes.routes.take() ? await readRoutes() : undefined;
    if (routes?.ok && !hasRangeRoutes(this.#range, routes.value))
      this.#warnOnError("restore the routes of the virtual IPs", await addRoutes(this.#range, "range"));
    await this.#configureBridges(this.#changes.firewall.take());
  }

  /** Applies the changes, or replaces the table if its content is not known. */
  async #apply(): Promise<Result<unknown>> {
    const isRebuild = this.#table !== "current";
    this.#table = "unknown";
    const local = await readLocalAddresses();
    if (!local.ok) return local;
    const transaction = new Transaction();
    const { script, agents, bridges } = transaction;
    if (isRebuild) {
      const routed = await addRoutes(this.#range, "range");
      if (!routed.ok) return routed;
      this.#content = new TableContent(this.#range);
      script.push(emptyTableScript(this.#range));
      for (const address of this.#wanted.keys()) this.#changed.add(address);
    }
    this.#content.deleteUnusedChains(transaction);
    await forEachInSlices(this.#changed.keys(), (address) => {
      const endpointIds = this.#changed.take(address);
      this.#content.change(transaction, local.value, address, this.#wanted.get(address)?.(endpointIds) ?? [], endpointIds);
    });
    for (const device of await readUplinks(agents, local.value)) script.push(uplinkScript(this.#range, device));
    bridges.delete(this.#network?.current?.bridge ?? ""); // Its ports get hairpin mode with their lease.
    for (const bridge of bridges) this.#warnOnError(`enable hairpin mode on ${bridge}`, await enableHairpin(bridge));
    const loaded = await (isRebuild ? this.#kernel.load(script) : this.#kernel.change(script));
    if (!loaded.ok) return loaded;
    this.#table = "current";
    await forEachInSlices(transaction.draining, (change) => this.#draining.set(...change));
    await this.#configureBridges(isRebuild);
    if (isRebuild) this.#warnOnError("extend the timeouts of connections", await runNft([timeoutsScript(this.#range)]));
    if (transaction.mayHaveStaleFlows) this.#scheduleUdpCleanup();
    this.#dead?.schedule();
    return loaded;
  }

  /** @param verify whether to check Docker's firewall even if the rules that it needs have not changed */
  async #configureBridges(verify: boolean): Promise<void> {
    const destinations = new Set(this.#content.bridgedRanges);
    const network = this.#network?.current;
    // A response to the cluster network is routed to the sink first, while it still has the loopback source.
    if (this.#content.hasLoopbackBackend) await routeToLoopback(true, network && [network.bridge, networkLayout(network).sink]);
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
      await this.#lastPass;
      this.#isUdpCleanupQueued = false;
      for (const flow of await this.#staleFlows("udp"))
        if (!this.#isStopped) this.#warnOnError("remove the UDP flows of a stopped instance", await deleteStaleFlows(flow));
      // A running ping keeps its backend too. Its next request chooses again.
      if (this.#network?.current && !this.#isStopped)
        this.#warnOnError("remove the flows of pings", await deleteMatching(["-p", "icmp", "--orig-dst", this.#range.text]));
    });
  }

  async #staleFlows(protocol: Flow["protocol"]): Promise<readonly Flow[]> {
    await this.#lastPass; // A table that is being rebuilt lacks some VIPs.
    const content = this.#content;
    const flows = new Map<string, Flow>();
    const scanned = await scanFlows((flow) => {
      const stale = flow.protocol === protocol && content.staleFlow(flow);
      if (stale) flows.set(flowName(stale), stale);
    });
    this.#warnOnError(`list ${protocol.toUpperCase()} flows`, scanned);
    return [...flows.values()];
  }

  #warnOnError(action: string, result: Result<unknown>): void {
    if (result.ok) return;
    this.#warnings.write(action, `Failed to ${action}: ${result.error}`);
    for (const changes of Object.values(this.#changes)) changes.reset();
  }
}

function deleteStaleFlows(flow: Flow): Promise<Result<unknown>> {
  if (flow.port !== 0) return deleteFlows(flow);
  return deleteMatching(["-p", flow.protocol, "--orig-dst", flow.address, "--reply-src", flow.target.replace(":0", "")]);
}
