import type { ServiceEndpoint } from "@mesolite/api";
import type { FollowedService } from "@mesolite/service/discovery";
import { type ClusterAgent, type ClusterFramework, ClusterTable, taskKey } from "../cluster/cluster-table.ts";
import type { ClusterTask } from "../cluster/cluster-task.ts";
import type { VirtualIps } from "../vips/virtual-ips.ts";
import { dcosTaskZone, dcosVipZone, zookeeperZone } from "./dcos-zones.ts";
import { MesosZone, type MesosZoneSettings } from "./mesos-zone.ts";
import type { Zone } from "./record-set.ts";
import { ServiceZone } from "./service-zone.ts";
import { TaskIndex } from "./task-index.ts";
import { VirtualServices } from "./virtual-services.ts";

export interface CatalogParts {
  readonly settings: MesosZoneSettings & { readonly zookeeperHosts: readonly string[] };
  readonly vips: Pick<VirtualIps, "set" | "addressOf">;
  /** Called when `virtualServices.flush` has new work. */
  readonly onVipsDirty: () => void;
  /** Whether all of Marathon's services are known. */
  readonly hasServices: () => boolean;
  readonly warn: (message: string) => void;
}

interface DrainingEndpoint {
  readonly agentId: string;
  readonly taskKeys: readonly string[];
  readonly cachedUntilMs: number;
}

/** The data of all zones. The catalog joins the master's tasks with Marathon's services, and does no I/O. */
export class Catalog {
  readonly cluster: ClusterTable;
  readonly tasks: TaskIndex;
  readonly virtualServices: VirtualServices;
  readonly mesosZone: MesosZone;
  readonly zones: readonly Zone[];
  readonly hasServices: () => boolean;
  /** The serial number in SOA records: the time of the last change, in seconds. */
  serial = 0;

  readonly #serviceZone: ServiceZone;
  /** The draining endpoints, by service ID and endpoint ID. */
  readonly #draining = new Map<string, ReadonlyMap<string, DrainingEndpoint>>();
  /** The tasks of draining endpoints. The master reports them as running until they are killed. */
  readonly #hiddenTasks = new Set<string>();
  /** The number of agents at each address. */
  readonly #agentAddresses = new Map<string, number>();

  constructor({ settings, vips, onVipsDirty, hasServices, warn }: CatalogParts) {
    const cluster = new ClusterTable({
      taskChanged: (key, task) => this.#taskChanged(key, task),
      agentChanged: (before, after) => this.#agentChanged(before, after),
      frameworkChanged: (before, after) => this.#frameworkChanged(before, after),
    });
    const virtualServices = new VirtualServices({ cluster, vips, onDirty: onVipsDirty });
    this.cluster = cluster;
    this.hasServices = hasServices;
    this.virtualServices = virtualServices;
    this.tasks = new TaskIndex(settings.enforcesRfc952);
    this.mesosZone = new MesosZone(settings, cluster, this.tasks);
    this.#serviceZone = new ServiceZone({ cluster, virtualServices, isLoaded: hasServices, warn });
    this.zones = [
      this.#serviceZone,
      this.mesosZone,
      dcosTaskZone(cluster, this.tasks),
      dcosVipZone(virtualServices, () => hasServices() && cluster.isLoaded),
      zookeeperZone(cluster, () => settings.zookeeperHosts),
    ];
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
   * @returns the promises for the changes to the virtual IP of the service's own name
   */
  setService(id: string, service: FollowedService | undefined, frameworkId: string | undefined): Promise<void>[] {
    this.virtualServices.setMarathonFramework(frameworkId);
    this.#updateDraining(id, service, frameworkId ?? "");
    this.virtualServices.setService(id, service);
    return this.#serviceZone.set(id, service);
  }

  /** Returns the time until which clients may have cached an answer that led to a draining endpoint. */
  cachedUntilMs(serviceId: string, endpointId: string): number {
    return this.#draining.get(serviceId)?.get(endpointId)?.cachedUntilMs ?? 0;
  }

  #updateDraining(id: string, service: FollowedService | undefined, frameworkId: string): void {
    const before = this.#draining.get(id);
    const after = new Map<string, DrainingEndpoint>();
    for (const endpoint of service?.endpoints.values() ?? [])
      if (endpoint.state === "draining")
        after.set(endpoint.id, before?.get(endpoint.id) ?? this.#hide(id, endpoint, frameworkId));
    for (const [endpointId, { agentId, taskKeys }] of before ?? []) {
      if (after.has(endpointId)) continue;
      for (const key of taskKeys) {
        const task = this.cluster.task(agentId, key);
        // Marathon can report the end of a task before the master's stream does. The task stays hidden until then.
        if (task && !service?.endpoints.has(endpointId)) continue;
        this.#hiddenTasks.delete(key);
        this.tasks.set(key, task);
      }
    }
    if (after.size > 0) this.#draining.set(id, after);
    else this.#draining.delete(id);
  }

  #hide(serviceId: string, { id, agentId, taskIds = [id] }: ServiceEndpoint, frameworkId: string): DrainingEndpoint {
    const taskKeys = taskIds.map((taskId) => taskKey(frameworkId, agentId, taskId));
    const cachedUntilMs = Math.max(
      this.#serviceZone.cachedUntilMs(serviceId),
      ...taskKeys.map((key) => this.tasks.cachedUntilMs(key)),
    );
    for (const key of taskKeys) {
      this.#hiddenTasks.add(key);
      this.tasks.set(key, undefined);
    }
    return { agentId, taskKeys, cachedUntilMs };
  }

  #taskChanged(key: string, task: ClusterTask | undefined): void {
    if (!task) this.#hiddenTasks.delete(key);
    this.tasks.set(key, this.#hiddenTasks.has(key) ? undefined : task);
    this.virtualServices.setTask(key, task);
  }

  #agentChanged(before: ClusterAgent | undefined, after: ClusterAgent | undefined): void {
    if (before) this.#countAgent(before.address, -1);
    if (after) this.#countAgent(after.address, 1);
    if (before && after) this.virtualServices.refreshAll();
    else if (after) this.virtualServices.refreshIncomplete();
  }

  #countAgent(address: string, change: number): void {
    const count = (this.#agentAddresses.get(address) ?? 0) + change;
    if (count > 0) this.#agentAddresses.set(address, count);
    else this.#agentAddresses.delete(address);
  }

  #frameworkChanged(before: ClusterFramework | undefined, after: ClusterFramework | undefined): void {
    this.mesosZone.frameworkChanged(before, after);
    if (before && after && before.name !== after.name) this.virtualServices.refreshAll();
    else if (!before) this.virtualServices.refreshIncomplete();
  }
}
