import type { ServiceEndpoint } from "@mesolite/api";
import type { LocalNetwork } from "@mesolite/host-network/network";
import type { VirtualIps } from "@mesolite/host-network/vips";
import type { FollowedService } from "@mesolite/service/discovery";
import { type ClusterAgent, type ClusterFramework, ClusterTable } from "../cluster/cluster-table.ts";
import type { ClusterTask } from "../cluster/cluster-task.ts";
import { type TaskKey, TaskMap } from "../cluster/task-map.ts";
import { dcosTaskZone, dcosVipZone, zookeeperZone } from "./dcos-zones.ts";
import { type BridgeListing, LocalBridges, readBridges } from "./local-bridges.ts";
import { MesosZone, type MesosZoneSettings } from "./mesos-zone.ts";
import { NetworkClients } from "./network-clients.ts";
import { NetworkServices } from "./network-services.ts";
import type { Zone } from "./record-set.ts";
import { ServiceZone } from "./service-zone.ts";
import { TaskIndex } from "./task-index.ts";
import { VirtualServices } from "./virtual-services.ts";

export interface CatalogParts {
  readonly settings: MesosZoneSettings & { readonly zookeeperHosts: readonly string[] };
  readonly vips: Pick<VirtualIps, "set" | "addressOf" | "mode" | "range">;
  readonly network?: LocalNetwork | undefined;
  readonly readBridges?: () => BridgeListing;
  /** Called when `virtualServices.flush` has new work. */
  readonly onVipsDirty: () => void;
  /** Whether all of Marathon's services are known. */
  readonly hasServices: () => boolean;
  readonly warn: (message: string) => void;
}

interface DrainingEndpoint {
  readonly taskKeys: readonly TaskKey[];
  readonly cachedUntilMs: number;
}

/** The data of all zones. The catalog joins the master's tasks with Marathon's services, and does no I/O. */
export class Catalog {
  readonly cluster: ClusterTable;
  readonly tasks: TaskIndex;
  readonly virtualServices: VirtualServices;
  readonly mesosZone: MesosZone;
  readonly zones: readonly Zone[];
  readonly clients: NetworkClients;
  readonly hasServices: () => boolean;
  /** The serial number in SOA records: the time of the last change, in seconds. */
  serial = 0;

  readonly #parts: CatalogParts;
  readonly #bridges = new LocalBridges();
  readonly #networkServices = new NetworkServices();
  #hasNetwork = false;
  /** The facts about this machine that the records depend on, as JSON. */
  #machine = "";
  readonly #serviceZone: ServiceZone;
  /** The draining endpoints, by service ID and endpoint ID. */
  readonly #draining = new Map<string, Map<string, DrainingEndpoint>>();
  /** The tasks of draining endpoints. The master reports them as running until they are killed. */
  readonly #hiddenTasks = new TaskMap<true>();
  /** The agents at each address, with the newest last. */
  readonly #agentAddresses = new Map<string, readonly ClusterAgent[]>();

  constructor(parts: CatalogParts) {
    const { settings, vips, network, onVipsDirty, hasServices, warn } = parts;
    const [bridges, services] = [this.#bridges, this.#networkServices];
    const hasNetwork = (): boolean => this.#hasNetwork;
    this.#parts = parts;
    const cluster = new ClusterTable({
      taskChanged: (before, after) => this.#taskChanged(before, after),
      agentChanged: (before, after) => this.#agentChanged(before, after),
      frameworkChanged: (before, after) => this.#frameworkChanged(before, after),
    });
    const virtualServices = new VirtualServices({ cluster, vips, bridges, hasNetwork, onDirty: onVipsDirty });
    this.cluster = cluster;
    this.hasServices = hasServices;
    this.virtualServices = virtualServices;
    this.tasks = new TaskIndex(settings.enforcesRfc952);
    this.mesosZone = new MesosZone(settings, cluster, this.tasks, bridges);
    this.#serviceZone = new ServiceZone({
      cluster,
      virtualServices,
      bridges,
      networkServiceOf: (id) => (hasNetwork() ? services.get(id) : undefined),
      isLoaded: hasServices,
      warn,
    });
    this.clients = new NetworkClients({
      network,
      services,
      zone: this.#serviceZone,
      vipRange: vips.range,
      isLoaded: hasServices,
    });
    this.zones = [
      this.#serviceZone,
      this.mesosZone,
      dcosTaskZone(cluster, this.tasks, bridges),
      dcosVipZone(virtualServices, () => hasServices() && cluster.isLoaded),
      zookeeperZone(cluster, () => settings.zookeeperHosts),
    ];
    this.refreshMachine();
  }

  /** Call it periodically. It notices new bridges, and the arrival of the cluster network. */
  refreshMachine(): void {
    const listing = (this.#parts.readBridges ?? readBridges)();
    const hadNetwork = this.#hasNetwork;
    this.#hasNetwork = this.#parts.network?.current !== undefined;
    const machine = JSON.stringify([listing, this.#hasNetwork]);
    if (machine === this.#machine) return;
    this.#machine = machine;
    this.#bridges.set(listing);
    this.cluster.epoch++;
    if (hadNetwork !== this.#hasNetwork)
      for (const { service } of this.#networkServices.all()) void this.#serviceZone.set(service.id, service);
    this.virtualServices.refreshAll();
  }

  /** Whether Marathon last reported an instance at this address of the cluster network, so that traffic for it may still arrive. */
  hasEndpointAt(address: string): boolean {
    return this.#networkServices.at(address) !== undefined;
  }

  agentPortOf(address: string): number | undefined {
    return this.#agentAddresses.get(address)?.at(-1)?.port;
  }

  /** Whether an address belongs to an agent or a master. */
  isClusterMachine(address: string): boolean {
    const { leader, hosts } = this.cluster.masters;
    return (
      this.#agentAddresses.has(address) ||
      [leader?.host, ...hosts].some((host) => this.cluster.addressesOf(host).includes(address))
    );
  }

  /**
   * @param frameworkId Marathon's framework ID
   * @param endpointIds if present, only these endpoints have changed
   * @returns the promises for the changes to the virtual IP of the service's own name
   */
  setService(
    id: string,
    service: FollowedService | undefined,
    frameworkId: string | undefined,
    endpointIds?: readonly string[],
  ): Promise<void>[] {
    this.virtualServices.setMarathonFramework(frameworkId);
    this.#updateDraining(id, service, frameworkId ?? "", endpointIds);
    this.#networkServices.set(id, service, endpointIds);
    this.virtualServices.setService(id, service, endpointIds);
    return this.#serviceZone.set(id, service, endpointIds);
  }

  /** Returns the time until which clients may have cached an answer that led to a draining endpoint. */
  cachedUntilMs(serviceId: string, endpointId: string): number {
    return this.#draining.get(serviceId)?.get(endpointId)?.cachedUntilMs ?? 0;
  }

  #updateDraining(id: string, service: FollowedService | undefined, frameworkId: string, endpointIds?: readonly string[]): void {
    const draining = this.#draining.get(id) ?? new Map<string, DrainingEndpoint>();
    for (const endpointId of endpointIds ?? [...(service?.endpoints.keys() ?? []), ...draining.keys()]) {
      const endpoint = service?.endpoints.get(endpointId);
      const known = draining.get(endpointId);
      if (endpoint?.state === "draining") draining.set(endpointId, known ?? this.#hide(id, endpoint, frameworkId));
      else if (known) {
        draining.delete(endpointId);
        this.#unhide(known, endpoint !== undefined);
      }
    }
    if (draining.size > 0) this.#draining.set(id, draining);
    else this.#draining.delete(id);
  }

  #unhide({ taskKeys }: DrainingEndpoint, hasEndpoint: boolean): void {
    for (const key of taskKeys) {
      const task = this.cluster.task(key);
      // Marathon can report the end of a task before the master's stream does. The task stays hidden until then.
      if (task && !hasEndpoint) continue;
      this.#hiddenTasks.delete(key);
      this.tasks.set(key, task);
    }
  }

  #hide(serviceId: string, { id, agentId, taskIds = [id] }: ServiceEndpoint, frameworkId: string): DrainingEndpoint {
    const taskKeys = taskIds.map((taskId) => ({ frameworkId, agentId, id: taskId }));
    const cachedUntilMs = Math.max(
      this.#serviceZone.cachedUntilMs(serviceId),
      ...taskKeys.map((key) => this.tasks.cachedUntilMs(key)),
    );
    for (const key of taskKeys) {
      this.#hiddenTasks.set(key, true);
      this.tasks.set(key, undefined);
    }
    return { taskKeys, cachedUntilMs };
  }

  #taskChanged(before: ClusterTask | undefined, after: ClusterTask | undefined): void {
    const key = after ?? before;
    if (!key) return;
    if (!after) this.#hiddenTasks.delete(key);
    this.tasks.set(key, this.#hiddenTasks.get(key) ? undefined : after);
    if (before?.vips ?? after?.vips) this.virtualServices.setTask(key, after);
  }

  #agentChanged(before: ClusterAgent | undefined, after: ClusterAgent | undefined): void {
    if (before) this.#forgetAgent(before);
    if (after) this.#agentAddresses.set(after.address, [...(this.#agentAddresses.get(after.address) ?? []), after]);
    if (before && after) this.virtualServices.refreshAll();
    else if (after) this.virtualServices.refreshIncomplete();
  }

  #forgetAgent({ id, address }: ClusterAgent): void {
    const others = this.#agentAddresses.get(address)?.filter((agent) => agent.id !== id) ?? [];
    if (others.length > 0) this.#agentAddresses.set(address, others);
    else this.#agentAddresses.delete(address);
  }

  #frameworkChanged(before: ClusterFramework | undefined, after: ClusterFramework | undefined): void {
    this.mesosZone.frameworkChanged(before, after);
    if (before && after && before.name !== after.name) this.virtualServices.refreshAll();
    else if (!before) this.virtualServices.refreshIncomplete();
  }
}
