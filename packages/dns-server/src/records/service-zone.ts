import { serviceDomain, type ServiceEndpoint } from "@mesolite/api";
import type { AddressLease } from "@mesolite/base";
import type { FollowedService } from "@mesolite/service/discovery";
import type { ClusterTable } from "../cluster/cluster-table.ts";
import { isAddress } from "../cluster/cluster-task.ts";
import { isDnsName, relativeName } from "./dns-names.ts";
import type { LocalBridges } from "./local-bridges.ts";
import { NameIndex } from "./name-index.ts";
import { isMember, isRunningMember, isServing, type NetworkService } from "./network-services.ts";
import {
  addressRecords,
  type CacheLease,
  type Lookup,
  noRecords,
  type RecordSet,
  type SrvRecord,
  srvRecords,
  type Zone,
} from "./record-set.ts";
import { agentAddressOf, type VirtualServices } from "./virtual-services.ts";

interface NamedService extends CacheLease {
  service: FollowedService;
  /** Relative to the domain. */
  readonly name: string;
  /** Filled by queries, and discarded when the service or the cluster changes. */
  derived: Derived | undefined;
}

interface Derived {
  readonly epoch: number;
  serving?: RecordSet;
  running?: RecordSet;
  /** The address for each `N` and `ADDRESS.tasks`. */
  instances?: ReadonlyMap<string, string>;
  /** By port index. */
  readonly srv: RecordSet[];
  /** The same for clients on a network of the service, which need no host port. */
  readonly directSrv: RecordSet[];
}

export interface ServiceZoneParts {
  readonly cluster: ClusterTable;
  readonly virtualServices: VirtualServices;
  readonly bridges: LocalBridges;
  /** Returns undefined on a machine without the cluster network. */
  readonly networkServiceOf: (id: string) => NetworkService | undefined;
  /** Whether all of Marathon's services are known. */
  readonly isLoaded: () => boolean;
  readonly warn: (message: string) => void;
}

/** The labels before a service's name: an instance, the serving instances, a port, or the parent of the ports. */
const prefixPattern = /^(\d+|[\da-f]*-[\da-f-]*\.tasks|tasks|(?:_[^.]+\.)?_(?:tcp|udp))\.(.+)$/;
/** A weight of 1 becomes this SRV weight, which leaves room for the fractional weights of canaries. */
const srvWeightScale = 100;

/** The names below `mesolite.internal`. */
export class ServiceZone implements Zone {
  readonly domain = serviceDomain;
  /** Draining waits for this time, so it is short. */
  readonly ttlSeconds = 2;
  readonly negativeTtlSeconds = 1;

  readonly #parts: ServiceZoneParts;
  readonly #byId = new Map<string, NamedService>();
  readonly #byName = new NameIndex<NamedService>();

  constructor(parts: ServiceZoneParts) {
    this.#parts = parts;
  }

  /** Returns the time until which clients may have cached the address of one of the service's instances. */
  cachedUntilMs(id: string): number {
    return this.#byId.get(id)?.cachedUntilMs ?? 0;
  }

  /** @returns the promises for the changes to the virtual IP of the service's name */
  set(id: string, service: FollowedService | undefined, endpointIds?: readonly string[]): Promise<void>[] {
    const named = this.#byId.get(id) ?? (service && this.#add(service));
    if (!named) return [];
    if (service) Object.assign(named, { service, derived: undefined });
    else {
      this.#byId.delete(id);
      this.#byName.delete(named.name, named);
    }
    if (named.name === "") return [];
    const { virtualServices, networkServiceOf } = this.#parts;
    const owner = this.#owner(named.name)?.service;
    const isOnNetwork = owner !== undefined && networkServiceOf(owner.id) !== undefined;
    return virtualServices.setNamedService(`${named.name}.${serviceDomain}`, owner, isOnNetwork, endpointIds);
  }

  /** @param client present if a container on the cluster network asks */
  lookup(name: string, client?: AddressLease): Lookup {
    const exact = this.serviceNamed(name);
    const [prefix = "", rest = ""] = (exact ? undefined : splitServiceName(name)) ?? [];
    const service = exact ?? this.serviceNamed(rest);
    const found = service && this.lookupIn(service.id, prefix, client);
    if (found) return found;
    if (this.#byName.isParent(name)) return noRecords;
    return this.#parts.isLoaded() ? "absent" : "unknown";
  }

  serviceNamed(name: string): FollowedService | undefined {
    // An app ID has no underscores, so the Compose service `my_db` is the app `my-db`. A leading underscore marks an SRV name.
    return (this.#owner(name) ?? this.#owner(name.replace(/(?<=[^.])_/g, "-")))?.service;
  }

  /** Like `serviceNamed`, but also for the names of a service's instances and ports. */
  serviceOf(name: string): FollowedService | undefined {
    return this.serviceNamed(name) ?? this.serviceNamed(splitServiceName(name)?.[1] ?? "");
  }

  /** @param prefix the labels before the service's name, or "" */
  lookupIn(id: string, prefix: string, client?: AddressLease): RecordSet | "unknown" | undefined {
    const named = this.#byId.get(id);
    if (!named) return undefined;
    const { endpoints, networks } = named.service;
    // A server binds to its own name, possibly before Marathon has learned its address.
    const self = client && endpoints.get(client.endpointId);
    if (self && prefix === "tasks") return { ...this.#running(named), first: client.address };
    if (self && prefix === "" && !translatesPorts(named.service, self)) return { ...this.#serving(named), first: client.address };
    if (self?.number?.toString() === prefix && client) return addressRecords([client.address]);
    const sharesNetwork = networks?.some((network) => client?.networks.includes(network.id)) ?? false;
    const vip = prefix === "" ? this.#vipOf(named, sharesNetwork) : undefined;
    if (vip !== undefined) return addressRecords([vip]);
    if (this.#awaitsAgents(named)) return "unknown";
    if (prefix === "" || prefix === "tasks") return this.#serving(named);
    if (prefix.startsWith("_")) return this.#ofPort(named, prefix, sharesNetwork);
    const address = this.#instances(named).get(prefix);
    return address === undefined ? undefined : addressRecords([address]);
  }

  #ofPort(named: NamedService, prefix: string, isDirect: boolean): RecordSet | undefined {
    const [protocol, portName] = prefix.slice(1).split("._").reverse();
    const index = named.service.ports.findIndex(
      (port, at) =>
        port.protocols.some((each) => each === protocol) &&
        (portName === undefined || portName === port.name?.toLowerCase() || portName === `port${at}`),
    );
    if (index < 0) return undefined;
    if (portName === undefined) return noRecords;
    return (this.#derived(named)[isDirect ? "directSrv" : "srv"][index] ??= srvRecords(this.#srvOf(named, index, isDirect), [
      named,
    ]));
  }

  #add(service: FollowedService): NamedService {
    const { id, dnsName } = service;
    const name = (isDnsName(dnsName) && relativeName(dnsName.toLowerCase(), serviceDomain)) || "";
    const named: NamedService = { service, name, derived: undefined, cachedUntilMs: 0 };
    this.#byId.set(id, named);
    if (name === "") {
      this.#parts.warn(
        `Service ${id} has no DNS name: ${dnsName} is not valid. A label has 1 to 63 characters, a name at most 253`,
      );
      return named;
    }
    const rival = this.#owner(name)?.service.id;
    this.#byName.add(name, named);
    if (rival !== undefined)
      this.#parts.warn(
        `Services ${rival} and ${id} have the same name ${dnsName}. It resolves to ${this.#owner(name)?.service.id}; rename one of them`,
      );
    return named;
  }

  /**
   * Returns the service that a name belongs to. `/shop/db` and `/db.shop` have the same name. Every server must choose the same
   * one, so the ID with the most segments wins, and then the lowest.
   */
  #owner(name: string): NamedService | undefined {
    let owner: NamedService | undefined;
    for (const named of this.#byName.get(name)?.members ?? [])
      if (!owner || precedes(named.service.id, owner.service.id)) owner = named;
    return owner;
  }

  /** While no instance is on the cluster network, the virtual IP for all ports is only for clients that wait for one there. */
  #vipOf(named: NamedService, sharesNetwork: boolean): string | undefined {
    const { virtualServices, networkServiceOf } = this.#parts;
    const { id, ports } = named.service;
    const isUseful = sharesNetwork || networkServiceOf(id)?.isOnNetwork || ports.some(({ vips }) => vips.length > 0);
    return isUseful && this.#owner(named.name) === named
      ? virtualServices.addressOf(`${named.name}.${serviceDomain}`)
      : undefined;
  }

  /** Whether the addresses of the service's instances depend on the master's first state. */
  #awaitsAgents({ service }: NamedService): boolean {
    const { cluster } = this.#parts;
    return (
      !cluster.isLoaded &&
      [...service.endpoints.values()].some((endpoint) => !isMember(endpoint) && agentAddressOf(endpoint, cluster) === undefined)
    );
  }

  #derived(named: NamedService): Derived {
    const { epoch } = this.#parts.cluster;
    return named.derived?.epoch === epoch ? named.derived : (named.derived = { epoch, srv: [], directSrv: [] });
  }

  #serving(named: NamedService): RecordSet {
    return (this.#derived(named).serving ??= addressRecords(
      servingEndpoints(named.service).flatMap((endpoint) => this.#addressOf(named.service, endpoint) ?? []),
      [named],
    ));
  }

  #running(named: NamedService): RecordSet {
    return (this.#derived(named).running ??= addressRecords(
      [...named.service.endpoints.values()].filter(isRunningMember).flatMap((endpoint) => this.#ownAddressOf(endpoint) ?? []),
      [named],
    ));
  }

  *#srvOf({ service, name }: NamedService, portIndex: number, isDirect: boolean): Generator<SrvRecord> {
    for (const endpoint of servingEndpoints(service)) {
      const { containerPort, hostPort: mapped } = endpoint.ports[portIndex] ?? {};
      const hostPort = isDirect && isMember(endpoint) ? undefined : mapped;
      const port = hostPort ?? containerPort;
      const address = hostPort === undefined ? this.#ownAddressOf(endpoint) : agentAddressOf(endpoint, this.#parts.cluster);
      if (port === undefined || address === undefined) continue;
      const isNumbered = endpoint.number !== undefined && address === this.#addressOf(service, endpoint);
      const target = `${isNumbered ? endpoint.number : addressName(address)}.${name}.${serviceDomain}`;
      const weight = Math.min(Math.max(Math.round(endpoint.weight * srvWeightScale), 1), 65_535);
      if (isDnsName(target)) yield { target, port, weight, addresses: [address] };
    }
  }

  /** The names of single instances resolve in every state, so that the members of a cluster can find each other. */
  #instances(named: NamedService): ReadonlyMap<string, string> {
    const derived = this.#derived(named);
    if (derived.instances) return derived.instances;
    const instances = new Map<string, string>();
    for (const endpoint of named.service.endpoints.values()) {
      for (const address of [agentAddressOf(endpoint, this.#parts.cluster), this.#ownAddressOf(endpoint)])
        if (address !== undefined) instances.set(addressName(address), address);
      const address = this.#addressOf(named.service, endpoint);
      if (endpoint.number === undefined || address === undefined) continue;
      // A replacement takes the number from an instance that is draining or unreachable.
      const isLeaving = endpoint.state === "draining" || endpoint.state === "unreachable";
      if (!isLeaving || !instances.has(`${endpoint.number}`)) instances.set(`${endpoint.number}`, address);
    }
    return (derived.instances = instances);
  }

  /** Returns the task's address, or outside the cluster network the agent's if any port has a host port. */
  #addressOf(service: FollowedService, endpoint: ServiceEndpoint): string | undefined {
    const { ports, ipAddress } = endpoint;
    const isOnNetwork = this.#parts.networkServiceOf(service.id)?.isOnNetwork;
    if (isOnNetwork && (isMember(endpoint) || ipAddress === undefined)) return this.#ownAddressOf(endpoint);
    const agentAddress = agentAddressOf(endpoint, this.#parts.cluster);
    if (ports.some(({ hostPort }) => hostPort !== undefined)) return agentAddress;
    // A task that has only container ports is not reachable at its agent's address, even while its own address is unknown.
    return ipAddress === undefined && ports.length === 0 ? agentAddress : this.#ownAddressOf(endpoint);
  }

  #ownAddressOf(endpoint: ServiceEndpoint): string | undefined {
    const { bridges, cluster } = this.#parts;
    const { ipAddress = "" } = endpoint;
    return isAddress(ipAddress) && !bridges.shadows(ipAddress, agentAddressOf(endpoint, cluster)) ? ipAddress : undefined;
  }
}

/** Splits a name such as `tasks.db` or `_http._tcp.db` before the name of the service. */
export function splitServiceName(name: string): readonly [prefix: string, service: string] | undefined {
  const [, prefix, service] = prefixPattern.exec(name) ?? [];
  return prefix === undefined || service === undefined ? undefined : [prefix, service];
}

/** Whether the service has a port number that only its virtual IP serves. */
function translatesPorts({ ports }: FollowedService, endpoint: ServiceEndpoint): boolean {
  return ports.some(({ vips }, index) => vips.some(({ port }) => port !== (endpoint.ports[index]?.containerPort ?? port)));
}

/** While no instance is serving, those that run on the cluster network take their place. */
function servingEndpoints({ endpoints }: FollowedService): ServiceEndpoint[] {
  const serving = [...endpoints.values()].filter(isServing);
  return serving.length > 0
    ? serving
    : [...endpoints.values()].filter((endpoint) => isRunningMember(endpoint) && endpoint.weight > 0);
}

/** Returns the first labels of an SRV target, such as `10-0-0-5.tasks`. */
export function addressName(address: string): string {
  return `${address.replace(/[.:]/g, "-").toLowerCase()}.tasks`;
}

function precedes(id: string, other: string): boolean {
  const moreSegments = id.split("/").length - other.split("/").length;
  return moreSegments === 0 ? id < other : moreSegments > 0;
}
