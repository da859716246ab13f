import { isIPv4 } from "node:net";
import { type ServiceEndpoint, vipDomain } from "@mesolite/api";
import { toLabel, toLabels } from "@mesolite/base";
import {
  allPorts,
  PendingChanges,
  type VipBackend,
  type VipPort,
  type VipService,
  type VirtualIps,
} from "@mesolite/host-network/vips";
import type { FollowedService } from "@mesolite/service/discovery";
import type { ClusterTable } from "../cluster/cluster-table.ts";
import { type ClusterTask, taskAddresses } from "../cluster/cluster-task.ts";
import type { TaskKey } from "../cluster/task-map.ts";
import { isDnsName } from "./dns-names.ts";
import type { LocalBridges } from "./local-bridges.ts";
import { NameIndex } from "./name-index.ts";
import { isMember, isRunningMember } from "./network-services.ts";

/** Where a task's port is reachable. */
interface Place {
  readonly agentAddress: string | undefined;
  readonly taskAddress: string | undefined;
  readonly hostPort?: number | undefined;
  readonly containerPort?: number | undefined;
}

/** One port of a virtual IP, with the backends of one service or task. */
interface Contribution extends VipPort {
  readonly frameworkId: string | undefined;
}

type MergedPort = VipPort & { readonly backends: VipBackend[] };

interface ServiceOwner {
  readonly service: FollowedService;
  readonly hasAllPorts: boolean;
}

type Owner = ServiceOwner | { readonly task: ClusterTask };

/**
 * What the owners of a virtual IP have in common. `service` has the DNS name of a service, `address` a fixed address, and `name`
 * the name in a VIP label. A `name` has one virtual IP for each framework that uses it.
 */
type Target = `${"service" | "address" | "name"} ${string}`;

export interface VirtualServicesParts {
  readonly cluster: ClusterTable;
  readonly vips: Pick<VirtualIps, "set" | "addressOf" | "mode">;
  readonly bridges: LocalBridges;
  /** Whether this machine is on the cluster network. */
  readonly hasNetwork: () => boolean;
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
  readonly #dirty = new PendingChanges<Target>();
  /** The targets whose last change could not be published. */
  readonly #deferred = new Set<Target>();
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
  setService(id: string, service: FollowedService | undefined, endpointIds?: readonly string[]): void {
    const vips = service?.ports.flatMap((port) => port.vips) ?? [];
    const targets = vips.flatMap(({ name, address }) => address ?? name ?? []).map(targetOf);
    this.#setOwner(`service ${id}`, service && { service, hasAllPorts: false }, targets, endpointIds);
  }

  /** Sets the virtual IP of a service's own name. The address is known when this method returns. */
  setNamedService(
    dnsName: string,
    service: FollowedService | undefined,
    isOnNetwork: boolean,
    endpointIds?: readonly string[],
  ): Promise<void>[] {
    const [id, target]: [string, Target] = [`name ${dnsName}`, `service ${dnsName}`];
    const hasAllPorts = isOnNetwork && this.#parts.vips.mode === "nftables";
    const hasVips = hasAllPorts || service?.ports.some(({ vips }) => vips.length > 0);
    const before = this.#owners.get(target)?.get(id);
    const hasSamePorts = before && "service" in before && before.hasAllPorts === hasAllPorts;
    this.#setOwner(id, service && { service, hasAllPorts }, hasVips ? [target] : [], hasSamePorts ? endpointIds : undefined);
    return this.#dirty.has(target) ? this.#publish(target) : [];
  }

  setTask({ frameworkId, agentId, id }: TaskKey, task: ClusterTask | undefined): void {
    this.#setOwner(
      `task ${frameworkId}/${agentId}/${id}`,
      task && { task },
      task?.vips?.map(({ target }) => targetOf(target)) ?? [],
      frameworkId === this.#marathonFrameworkId ? [] : undefined,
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
    for (const target of this.#dirty.keys()) if (this.#dirty.has(target)) yield this.#publish(target);
  }

  #markDirty(target: Target, endpointIds?: readonly string[]): void {
    if (endpointIds?.length === 0) return;
    this.#dirty.add(target, endpointIds);
    this.#parts.onDirty();
  }

  #setOwner(id: string, owner: Owner | undefined, targets: readonly Target[], endpointIds?: readonly string[]): void {
    for (const target of this.#targetsOfOwner.get(id) ?? []) {
      const owners = this.#owners.get(target);
      if (owners?.delete(id) && owners.size === 0) this.#owners.delete(target);
      this.#markDirty(target, endpointIds);
    }
    if (!owner || targets.length === 0) return void this.#targetsOfOwner.delete(id);
    this.#targetsOfOwner.set(id, targets);
    for (const target of targets) {
      this.#owners.set(target, (this.#owners.get(target) ?? new Map<string, Owner>()).set(id, owner));
      this.#markDirty(target, endpointIds);
    }
  }

  #publish(target: Target): Promise<void>[] {
    const changed = this.#dirty.take(target);
    const endpointIds = this.#deferred.delete(target) || !this.#keys.has(target) ? undefined : changed;
    const services = this.#derive(target, endpointIds);
    if (!services) this.#deferred.add(target);
    if (!services) return [];
    const { vips } = this.#parts;
    const removed = (this.#keys.get(target) ?? []).filter((key) => !services.has(key));
    for (const key of removed) this.published.delete(key, target);
    for (const key of services.keys()) this.published.add(key, target);
    if (services.size > 0) this.#keys.set(target, [...services.keys()]);
    else this.#keys.delete(target);
    return [...removed, ...services.keys()].map((key) => vips.set(key, services.get(key), endpointIds));
  }

  /** Returns undefined if the result depends on the master's first state. The rules of the previous run then stay in place. */
  #derive(target: Target, endpointIds?: readonly string[]): Map<string, VipService> | undefined {
    const { cluster } = this.#parts;
    const [kind, value = ""] = target.split(" ");
    const ports = new Map<string, Map<string, MergedPort>>();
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
    if (!endpointIds) this.#incomplete.delete(target);
    const keys = new Map<string | undefined, string>();
    for (const owner of this.#owners.get(target)?.values() ?? []) {
      if ("task" in owner && owner.task.frameworkId === this.#marathonFrameworkId) continue;
      const isUnchanged = "task" in owner && endpointIds?.includes(owner.task.id) === false;
      const contributions =
        "task" in owner ? this.#ofTask(target, owner.task, onMissing) : this.#ofService(target, owner, onMissing, endpointIds);
      for (const { frameworkId, protocol, port, backends } of contributions) {
        const key = keys.get(frameworkId) ?? keyOf(frameworkId);
        keys.set(frameworkId, key);
        const ofKey = ports.get(key) ?? new Map<string, MergedPort>();
        const entry = ofKey.get(`${protocol} ${port}`) ?? { protocol, port, backends: [] };
        ports.set(key, ofKey.set(`${protocol} ${port}`, entry));
        if (!isUnchanged) for (const backend of backends) entry.backends.push(backend);
      }
    }
    if (lacksData && !cluster.isLoaded) return undefined;
    const fixedAddress = kind === "address" ? value : undefined;
    const valid = [...ports].filter(([key]) => isDnsName(key));
    return new Map(valid.map(([key, ofKey]) => [key, { fixedAddress, ports: [...ofKey.values()] }]));
  }

  *#ofTask(target: Target, task: ClusterTask, onMissing: (hasFallback: boolean) => void): Generator<Contribution> {
    const agentAddress = this.#parts.cluster.agents.get(task.agentId)?.address;
    if (agentAddress === undefined) onMissing(false);
    const taskAddress = taskAddresses(task, "", ["netinfo", "mesos", "docker"]).find((address) => isIPv4(address));
    const weight = task.isRunning && task.isHealthy ? 1 : 0;
    for (const { protocol, port, ...vip } of task.vips ?? []) {
      if (targetOf(vip.target) !== target) continue;
      const backend = backendAt({ agentAddress, taskAddress, ...vip }, task.id, weight, this.#parts.bridges);
      yield { frameworkId: task.frameworkId, protocol, port, backends: backend ? [backend] : [] };
    }
  }

  *#ofService(
    target: Target,
    { service, hasAllPorts }: ServiceOwner,
    onMissing: (hasFallback: boolean) => void,
    endpointIds?: readonly string[],
  ): Generator<Contribution> {
    const { cluster, bridges, hasNetwork } = this.#parts;
    const endpoints = endpointIds?.flatMap((id) => service.endpoints.get(id) ?? []) ?? [...service.endpoints.values()];
    const backendOf = (
      endpoint: ServiceEndpoint,
      { hostPort, containerPort }: ServiceEndpoint["ports"][number] = {},
    ): VipBackend | undefined => {
      const { id, state, ipAddress: taskAddress } = endpoint;
      // The members of a cluster become healthy only after they have reached each other.
      const isFallback = hasAllPorts && state !== "serving" && isRunningMember(endpoint);
      if (!isFallback && (state === "starting" || state === "unreachable")) return undefined;
      const isDirect = containerPort !== undefined && isMember(endpoint) && hasNetwork();
      const agentAddress = agentAddressOf(endpoint, cluster);
      if (!cluster.agents.has(endpoint.agentId)) onMissing(isDirect || agentAddress !== undefined);
      const place = { agentAddress, taskAddress, containerPort, hostPort: isDirect ? undefined : hostPort };
      const backend = backendAt(place, id, isFallback || state === "serving" ? endpoint.weight : 0, bridges);
      return backend && isFallback ? { ...backend, rank: 1 } : backend;
    };
    if (hasAllPorts) {
      const backends = endpoints.filter(isMember).flatMap((endpoint) => backendOf(endpoint, { containerPort: 0 }) ?? []);
      yield { frameworkId: this.#marathonFrameworkId, ...allPorts, backends };
    }
    for (const [index, { protocols, vips }] of service.ports.entries()) {
      const matching = vips.filter(
        ({ name, address }) => target.startsWith("service ") || targetOf(address ?? name ?? "") === target,
      );
      if (matching.length === 0) continue;
      const backends = endpoints.flatMap((endpoint) => backendOf(endpoint, endpoint.ports[index]) ?? []);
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

function backendAt(place: Place, endpointId: string, weight: number, bridges: LocalBridges): VipBackend | undefined {
  const { agentAddress, taskAddress = "", hostPort, containerPort } = place;
  const container =
    containerPort !== undefined && isIPv4(taskAddress) && !bridges.shadows(taskAddress, agentAddress)
      ? { address: taskAddress, port: containerPort }
      : undefined;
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
