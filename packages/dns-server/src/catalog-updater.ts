import { hostname, networkInterfaces } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { serviceDomain, type ServiceWatcher, vipDomain } from "@mesolite/api";
import type { MarathonClient } from "@mesolite/client";
import type { VirtualIps } from "@mesolite/host-network/vips";
import { type Log, ThrottledLog, TimeSlices } from "@mesolite/runtime";
import { CacheFile, type FollowedService, followServices, type ServiceFollower } from "@mesolite/service/discovery";
import { bareHost } from "@mesolite/net";
import { clusterLines, parseClusterLines } from "./cluster/cluster-cache.ts";
import type { ClusterState } from "./cluster/cluster-table.ts";
import { HostLookups } from "./cluster/host-lookups.ts";
import { MasterFollower } from "./cluster/master-follower.ts";
import { replaceMembers, updateMembers } from "./network/follow-members.ts";
import type { NetworkManager } from "./network/network-manager.ts";
import { Catalog } from "./records/catalog.ts";
import { PortLists } from "./resolver/port-lists.ts";
import type { DnsSettings } from "./settings/dns-settings.ts";

export interface CatalogUpdaterParts {
  readonly settings: DnsSettings;
  readonly marathon: MarathonClient | undefined;
  readonly vips: VirtualIps;
  readonly network: NetworkManager;
  readonly resolverDir: string;
  readonly log: Log;
}

/** The addresses by which Marathon lists this server. */
type OwnListeners = Pick<ServiceWatcher, "port" | "adminHost" | "adminPort">;

const tickMs = 1_000;
/** After this time the cached records count as complete, because an error keeps clients from trying their next search domain. */
const maxCatchUpMs = 120_000;

/** Keeps the catalog and the virtual IPs in line with the master and Marathon, and with their caches while they are down. */
export class CatalogUpdater {
  readonly catalog: Catalog;
  master: MasterFollower | undefined;
  marathon: ServiceFollower | undefined;

  readonly #parts: CatalogUpdaterParts;
  readonly #cache: CacheFile | undefined;
  readonly #hosts: HostLookups;
  readonly #slices = new TimeSlices();
  /** Long updates run one after the other, so that no virtual IP is derived from half of a master's state. */
  #queue: Promise<unknown> = Promise.resolve();
  /** A flush that has not started yet, and therefore covers all changes so far. */
  #nextFlush: Promise<void> | undefined;
  /** The changes of virtual IPs that the next flush must also wait for. */
  #pendingVips = new Set<Promise<void>>();
  #portLists: PortLists | undefined;
  #timer: NodeJS.Timeout | undefined;
  readonly #startedAtMs = performance.now();
  readonly #hasConnected = { master: false, marathon: false };
  #hasRemovedStaleVips = false;

  constructor(parts: CatalogUpdaterParts) {
    const { settings, vips, network, log } = parts;
    const warnings = new ThrottledLog((line) => log.warn(line));
    this.#parts = parts;
    this.catalog = new Catalog({
      settings,
      vips,
      network,
      onVipsDirty: () => void this.#flushVips(),
      hasServices: () => this.#hasServices(),
      warn: (message) => warnings.write("service names", message),
    });
    const { cluster } = this.catalog;
    const cacheFile = this.#pathOf("cluster.jsonl");
    this.#cache = cacheFile === undefined ? undefined : new CacheFile(cacheFile, "records", log, () => clusterLines(cluster));
    const hostNames = (): (string | undefined)[] => [
      cluster.masters.leader?.host,
      ...cluster.masters.hosts,
      ...settings.zookeeperHosts,
      ...Array.from(cluster.frameworks.values(), ({ host }) => host),
    ];
    this.#hosts = new HostLookups(cluster.hosts, hostNames, () => this.#onClusterChanged());
  }

  /** Loads the cache of the master's state, and starts following. */
  async start(listeners: OwnListeners): Promise<void> {
    const { settings, marathon, network, log } = this.#parts;
    const { cluster } = this.catalog;
    const cached = await this.#cache?.read(parseClusterLines);
    if (cached) {
      cluster.masters = cached.masters;
      for (const [name, addresses] of cached.hosts) cluster.hosts.set(name, addresses);
      await this.#replaceCluster(cached);
    }
    const configuredHosts = settings.masters.urls.map((url) => bareHost(new URL(url).hostname));
    if (configuredHosts.length > 0) cluster.masters = { ...cluster.masters, hosts: configuredHosts };
    void this.#hosts.refresh();
    this.master = new MasterFollower(
      settings.masters,
      {
        intern: (task) => cluster.intern(task),
        onState: async (state) => {
          await this.#replaceCluster(state);
          for (const _ of replaceMembers(network.members, cluster, state)) if (this.#slices.isOver) await this.#slices.next();
          this.#onClusterChanged();
          void this.#hosts.refresh();
        },
        onEvent: (event) => {
          if (event.type === "HEARTBEAT") return;
          cluster.apply(event);
          updateMembers(network.members, cluster, event);
          this.#onClusterChanged();
          if (event.framework_added ?? event.framework_updated) void this.#hosts.refresh();
        },
        onMasters: (change) => (cluster.masters = { ...cluster.masters, ...change }),
      },
      log,
    );
    if (marathon) this.marathon = this.#followMarathon(marathon, listeners);
    this.#timer = setInterval(() => this.#tick(), tickMs);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#hosts.stop();
    await Promise.all([this.master?.stop(), this.marathon?.stop()]);
    await this.#queue;
    await this.#portLists?.stop();
    await this.#cache?.close();
  }

  /** Whether the master and Marathon are connected, and the master is in contact with all agents. */
  get isCurrent(): boolean {
    return (this.master?.isConnected ?? false) && !this.catalog.cluster.awaitsAgents && (this.marathon?.isConnected ?? true);
  }

  /** Whether the server has just started, and the source of a domain has not confirmed the cached records yet. */
  isCatchingUp(domain: string): boolean {
    if (performance.now() - this.#startedAtMs > maxCatchUpMs) return false;
    this.#noteConnections();
    const { master, marathon } = this.#hasConnected;
    return domain === serviceDomain ? !marathon : !master || (domain === vipDomain && !marathon);
  }

  #noteConnections(): void {
    this.#hasConnected.master ||= this.master?.isConnected ?? false;
    this.#hasConnected.marathon ||= this.marathon?.isConnected ?? this.#parts.marathon === undefined;
  }

  #pathOf(file: string): string | undefined {
    const { workDir } = this.#parts.settings;
    return workDir === undefined ? undefined : join(workDir, file);
  }

  #followMarathon(marathon: MarathonClient, listeners: OwnListeners): ServiceFollower {
    const { vips, resolverDir, log } = this.#parts;
    const { catalog } = this;
    this.#portLists = new PortLists({
      resolverDir,
      log,
      isLoaded: () => this.#hasServices() && this.marathon?.isConnected === true,
      localFilter: () => {
        const own = new Set(Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address)));
        const { agents } = catalog.cluster;
        // Behind address translation, no agent has an address of this machine.
        const isListed = [...own].some((address) => catalog.agentPortOf(address) !== undefined);
        return ({ agentId }) => {
          const agent = agents.get(agentId);
          return !isListed || !agent || own.has(agent.address);
        };
      },
    });
    return followServices({
      marathon,
      log,
      watcher: { kind: "dns", host: hostname(), ...listeners },
      cacheFile: this.#pathOf("services.jsonl"),
      onChange: (id, service, endpointIds) => {
        this.#portLists?.update(id, service);
        catalog.serial = nowSeconds();
        for (const promise of catalog.setService(id, service, this.marathon?.frameworkId, endpointIds))
          this.#pendingVips.add(promise);
        // Changes share this promise, because resolving a separate one for each of 10,000 services would block the event loop.
        return this.#flushVips();
      },
      // If no other instance can take over, waiting for the connections through a VIP would only lengthen the outage.
      isBusy: (service, { id }) =>
        catalog.cachedUntilMs(service.id, id) > performance.now() || (hasServingEndpoint(service) && vips.isBusy(id)),
    });
  }

  #hasServices(): boolean {
    return this.#parts.marathon === undefined || (this.marathon?.isLoaded ?? false);
  }

  #tick(): void {
    this.catalog.refreshMachine();
    this.#noteConnections();
    void this.#hosts.refresh();
    if (!this.isCurrent || this.#hasRemovedStaleVips) return;
    this.#hasRemovedStaleVips = true;
    void this.#flushVips().then(() => this.#parts.vips.removeStale());
  }

  #onClusterChanged(): void {
    this.catalog.serial = nowSeconds();
    // Before the first state has arrived, a saved cache would look like an empty cluster after a restart.
    if (this.catalog.cluster.isLoaded) this.#cache?.markStale();
  }

  #replaceCluster(state: ClusterState): Promise<void> {
    return this.#enqueue(async () => {
      for (const _ of this.catalog.cluster.replace(state)) if (this.#slices.isOver) await this.#slices.next();
      this.catalog.virtualServices.refreshIncomplete();
    });
  }

  /** Resolves when new connections follow all changes so far. */
  #flushVips(): Promise<void> {
    return (this.#nextFlush ??= this.#enqueue(async () => {
      await nextTurn();
      this.#nextFlush = undefined;
      const pending = this.#pendingVips;
      this.#pendingVips = new Set();
      for (const promises of this.catalog.virtualServices.flush()) {
        for (const promise of promises) pending.add(promise);
        if (this.#slices.isOver) await this.#slices.next();
      }
      return pending;
    }).then(async (pending) => void (await Promise.all(pending))));
  }

  #enqueue<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => {});
    return result;
  }
}

function nowSeconds(): number {
  return Math.floor(Date.now() / 1_000);
}

function hasServingEndpoint({ endpoints }: FollowedService): boolean {
  for (const { state } of endpoints.values()) if (state === "serving") return true;
  return false;
}
