import { isIPv4 } from "node:net";
import { type ServiceEndpoint, vipDomain } from "@mesolite/api";
import { toLabel, toLabels } from "@mesolite/base";
import type { FollowedService } from "@mesolite/service/discovery";
import type { ClusterTable } from "../cluster/cluster-table.ts";
import { type ClusterTask, taskAddresses } from "../cluster/cluster-task.ts";
import type { TaskKey } from "../cluster/task-map.ts";
import type { Protocol, VipBackend, VipService, VirtualIps } from "../vips/virtual-ips.ts";
import { isDnsName } from "./dns-names.ts";
import { NameIndex } from "./name-index.ts";

/** Where a task's port is reachable. */
interface Place {
  readonly agentAddress: string | undefined;
  readonly taskAddress: string | undefined;
  readonly hostPort?: number | undefined;
  readonly containerPort?: number | undefined;
}

/** One port of a virtual IP, with the backends of one service or task. */
interface Contribution {
  readonly frameworkId: string | undefined;
  readonly protocol: Protocol;
  readonly port: number;
  readonly backends: readonly VipBackend[];
}

type Owner = { readonly service: FollowedService } | { readonly task: ClusterTask };

/**
 * What the owners of a virtual IP have in common. `service` has the DNS name of a service, `address` a fixed address, and `name`
 * the name in a VIP label. A `name` has one virtual IP for each framework that uses it.
 */
type Target = `${"service" | "address" | "name"} ${string}`;

export interface VirtualServicesParts {
  readonly cluster: ClusterTable;
  readonly vips: Pick<VirtualIps, "set" | "addressOf">;
  /** Called when `flush` has new work. */
  readonly onDirty: () => void;
}

/**
 * Derives the virtual IPs from Marathon's services and from the labels of other frameworks' tasks. Apps and tasks that use the same
 * label share a virtual IP. Changes only mark their targets, so that a burst of changes costs one pass for each target.
 */
export class VirtualServices {
  /** The keys that have been passed to `vips.set`. A key is a DNS name or a fixed address. */
  readonly published = new NameIndex<Target>();

  readonly #parts: VirtualServicesParts;
  readonly #owners = new Map<Target, Map<string, Owner>>();
  readonly #targetsOfOwner = new Map<string, readonly Target[]>();
  readonly #keys = new Map<Target, readonly string[]>();
  readonly #dirty = new Set<Target>();
  /** The targets that refer to an agent or a framework that the master has not reported. */
  readonly #incomplete = new Set<Target>();
  #marathonFrameworkId: string | undefined;

  constructor(parts: VirtualServicesParts) {
    this.#parts = parts;
  }

  addressOf(key: string): string | undefined {
    return this.published.get(key) && this.#parts.vips.addressOf(key);
  }

  /** Marathon's tasks come from its services, which also have their readiness and draining state, so their labels are ignored. */
  setMarathonFramework(id: string | undefined): void {
    if (id === this.#marathonFrameworkId) return;
    this.#marathonFrameworkId = id;
    this.refreshAll();
  }

  /** Sets the virtual IPs that the labels of a service name. */
  setService(id: string, service: FollowedService | undefined): void {
    const vips = service?.ports.flatMap((port) => port.vips) ?? [];
    const targets = vips.flatMap(({ name, address }) => address ?? name ?? []).map(targetOf);
    this.#setOwner(`service ${id}`, service && { service }, targets);
  }

  /** Sets the virtual IP of a service's own name. The address is known when this method returns. */
  setNamedService(dnsName: string, service: FollowedService | undefined): Promise<void>[] {
    const target: Target = `service ${dnsName}`;
    const hasVips = service?.ports.some(({ vips }) => vips.length > 0);
    this.#setOwner(`name ${dnsName}`, service && { service }, hasVips ? [target] : []);
    return this.#dirty.delete(target) ? this.#publish(target) : [];
  }

  setTask({ frameworkId, agentId, id }: TaskKey, task: ClusterTask | undefined): void {
    this.#setOwner(
      `task ${frameworkId}/${agentId}/${id}`,
      task && { task },
      task?.vips?.map(({ target }) => targetOf(target)) ?? [],
    );
  }

  /** Call this when the master has reported a new agent or framework, or its first complete state. */
  refreshIncomplete(): void {
    for (const target of this.#incomplete) this.#markDirty(target);
    this.#incomplete.clear();
  }

  /** Call this when the address of an agent or the name of a framework has changed. */
  refreshAll(): void {
    for (const target of this.#owners.keys()) this.#markDirty(target);
  }

  /** Publishes the changed virtual IPs, and yields the promises of `vips.set` for each target. */
  *flush(): Generator<Promise<void>[]> {
    // Iterate over a copy, so that a target that keeps changing cannot delay the end.
    for (const target of Array.from(this.#dirty)) if (this.#dirty.delete(target)) yield this.#publish(target);
  }

  #markDirty(target: Target): void {
    this.#dirty.add(target);
    this.#parts.onDirty();
  }

  #setOwner(id: string, owner: Owner | undefined, targets: readonly Target[]): void {
    for (const target of this.#targetsOfOwner.get(id) ?? []) {
      const owners = this.#owners.get(target);
      if (owners?.delete(id) && owners.size === 0) this.#owners.delete(target);
      this.#markDirty(target);
    }
    if (!owner || targets.length === 0) return void this.#targetsOfOwner.delete(id);
    this.#targetsOfOwner.set(id, targets);
    for (const target of targets) {
      this.#owners.set(target, (this.#owners.get(target) ?? new Map<string, Owner>()).set(id, owner));
      this.#markDirty(target);
    }
  }

  #publish(target: Target): Promise<void>[] {
    const services = this.#derive(target);
    if (!services) return [];
    const { vips } = this.#parts;
    const removed = (this.#keys.get(target) ?? []).filter((key) => !services.has(key));
    for (const key of removed) this.published.delete(key, target);
    for (const key of services.keys()) this.published.add(key, target);
    if (services.size > 0) this.#keys.set(target, [...services.keys()]);
    else this.#keys.delete(target);
    return [...removed, ...services.keys()].map((key) => vips.set(key, services.get(key)));
  }

  /** Returns undefined if the result depends on the master's first state. The rules of the previous run then stay in place. */
  #derive(target: Target): Map<string, VipService> | undefined {
    const { cluster } = this.#parts;
    const [kind, value = ""] = target.split(" ");
    const ports = new Map<string, Map<string, { protocol: Protocol; port: number; backends: VipBackend[] }>>();
    let lacksData = false;
    const onMissing = (hasFallback: boolean): void => {
      this.#incomplete.add(target);
      lacksData ||= !hasFallback;
    };
    const keyOf = (frameworkId = ""): string => {
      if (kind !== "name") return value;
      const name = cluster.frameworks.get(frameworkId)?.name;
      if (name === undefined) onMissing(false);
      return `${value}.${toLabel(name ?? (frameworkId === (this.#marathonFrameworkId ?? "") ? "marathon" : ""))}.${vipDomain}`;
    };
    this.#incomplete.delete(target);
    const keys = new Map<string | undefined, string>();
    for (const owner of this.#owners.get(target)?.values() ?? []) {
      const contributions =
        "task" in owner ? this.#ofTask(target, owner.task, onMissing) : this.#ofService(target, owner.service, onMissing);
      for (const { frameworkId, protocol, port, backends } of contributions) {
        const key = keys.get(frameworkId) ?? keyOf(frameworkId);
        keys.set(frameworkId, key);
        const ofKey = ports.get(key) ?? new Map<string, { protocol: Protocol; port: number; backends: VipBackend[] }>();
        const entry = ofKey.get(`${protocol} ${port}`) ?? { protocol, port, backends: [] };
        ports.set(key, ofKey.set(`${protocol} ${port}`, entry));
        for (const backend of backends) entry.backends.push(backend);
      }
    }
    if (lacksData && !cluster.isLoaded) return undefined;
    const fixedAddress = kind === "address" ? value : undefined;
    const valid = [...ports].filter(([key]) => isDnsName(key));
    return new Map(valid.map(([key, ofKey]) => [key, { fixedAddress, ports: [...ofKey.values()] }]));
  }

  *#ofTask(target: Target, task: ClusterTask, onMissing: (hasFallback: boolean) => void): Generator<Contribution> {
    if (task.frameworkId === this.#marathonFrameworkId) return;
    const agentAddress = this.#parts.cluster.agents.get(task.agentId)?.address;
    if (agentAddress === undefined) onMissing(false);
    const taskAddress = taskAddresses(task, "", ["netinfo", "mesos", "docker"]).find((address) => isIPv4(address));
    const weight = task.isRunning && task.isHealthy ? 1 : 0;
    for (const { protocol, port, ...vip } of task.vips ?? []) {
      if (targetOf(vip.target) !== target) continue;
      const backend = backendAt({ agentAddress, taskAddress, ...vip }, task.id, weight);
      yield { frameworkId: task.frameworkId, protocol, port, backends: backend ? [backend] : [] };
    }
  }

  *#ofService(target: Target, service: FollowedService, onMissing: (hasFallback: boolean) => void): Generator<Contribution> {
    const { cluster } = this.#parts;
    for (const [index, { protocols, vips }] of service.ports.entries()) {
      const matching = vips.filter(
        ({ name, address }) => target.startsWith("service ") || targetOf(address ?? name ?? "") === target,
      );
      if (matching.length === 0) continue;
      const backends: VipBackend[] = [];
      for (const endpoint of service.endpoints.values()) {
        if (endpoint.state === "starting" || endpoint.state === "unreachable") continue;
        const agentAddress = agentAddressOf(endpoint, cluster);
        if (!cluster.agents.has(endpoint.agentId)) onMissing(agentAddress !== undefined);
        const place = { agentAddress, taskAddress: endpoint.ipAddress, ...endpoint.ports[index] };
        const backend = backendAt(place, endpoint.id, endpoint.state === "serving" ? endpoint.weight : 0);
        if (backend) backends.push(backend);
      }
      for (const port of new Set(matching.map((vip) => vip.port)))
        for (const protocol of protocols) yield { frameworkId: this.#marathonFrameworkId, protocol, port, backends };
    }
  }
}

/** The master knows the address of an agent. The endpoint has only its host name, which may or may not be an address. */
export function agentAddressOf({ agentId, host }: ServiceEndpoint, cluster: ClusterTable): string | undefined {
  return cluster.agents.get(agentId)?.address ?? (isIPv4(host) ? host : undefined);
}

function targetOf(text: string): Target {
  return isIPv4(text) ? `address ${text}` : `name ${toLabels(text)}`;
}

function backendAt(place: Place, endpointId: string, weight: number): VipBackend | undefined {
  const { agentAddress, taskAddress = "", hostPort, containerPort } = place;
  const container =
    containerPort !== undefined && isIPv4(taskAddress) ? { address: taskAddress, port: containerPort } : undefined;
  if (hostPort === undefined) return container && { endpointId, ...container, weight, agentAddress };
  if (agentAddress === undefined) return undefined;
  const isPublished = container !== undefined && container.address !== agentAddress;
  return {
    endpointId,
    address: agentAddress,
    port: hostPort,
    weight,
    agentAddress,
    container: isPublished ? container : undefined,
  };
}
