import { serviceDomain, type ServiceEndpoint } from "@mesolite/api";
import type { FollowedService } from "@mesolite/service/discovery";
import type { ClusterTable } from "../cluster/cluster-table.ts";
import { isAddress } from "../cluster/cluster-task.ts";
import { isDnsName, relativeName } from "./dns-names.ts";
import { NameIndex } from "./name-index.ts";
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
  /** The address for each `N` and `ADDRESS.tasks`. */
  instances?: ReadonlyMap<string, string>;
  /** By port index. */
  readonly srv: RecordSet[];
}

export interface ServiceZoneParts {
  readonly cluster: ClusterTable;
  readonly virtualServices: VirtualServices;
  /** Whether all of Marathon's services are known. */
  readonly isLoaded: () => boolean;
  readonly warn: (message: string) => void;
}

/** The labels before a service's name: an instance, the serving instances, a port, or the parent of the ports. */
const prefixPattern = /^(?:(\d+|[\da-f]*-[\da-f-]*\.tasks)|(tasks)|(?:_([^.]+)\.)?_(tcp|udp))\.(.+)$/;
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
  set(id: string, service: FollowedService | undefined): Promise<void>[] {
    const named = this.#byId.get(id) ?? (service && this.#add(service));
    if (!named) return [];
    if (service) Object.assign(named, { service, derived: undefined });
    else {
      this.#byId.delete(id);
      this.#byName.delete(named.name, named);
    }
    if (named.name === "") return [];
    return this.#parts.virtualServices.setNamedService(`${named.name}.${serviceDomain}`, this.#owner(named.name)?.service);
  }

  lookup(name: string): Lookup {
    // An app ID has no underscores, so the Compose service `my_db` is the app `my-db`. A leading underscore marks an SRV name.
    const owner = this.#owner(name) ?? this.#owner(name.replace(/(?<=[^.])_/g, "-"));
    if (owner) return this.#ofService(owner);
    const [, instance, tasks, portName, protocol, serviceName = ""] = prefixPattern.exec(name) ?? [];
    const named = this.#owner(serviceName);
    if (named && this.#awaitsAgents(named)) return "unknown";
    if (named && tasks !== undefined) return this.#serving(named);
    if (named && instance !== undefined) {
      const address = this.#instances(named).get(instance);
      if (address !== undefined) return addressRecords([address]);
    } else if (named) {
      const index = named.service.ports.findIndex(
        (port, at) =>
          port.protocols.some((each) => each === protocol) &&
          (portName === undefined || portName === port.name?.toLowerCase() || portName === `port${at}`),
      );
      if (index >= 0) return portName === undefined ? noRecords : this.#srv(named, index);
    }
    if (this.#byName.isParent(name)) return noRecords;
    return this.#parts.isLoaded() ? "absent" : "unknown";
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

  #ofService(named: NamedService): Lookup {
    const address = this.#parts.virtualServices.addressOf(`${named.name}.${serviceDomain}`);
    if (address !== undefined) return addressRecords([address]);
    return this.#awaitsAgents(named) ? "unknown" : this.#serving(named);
  }

  /** Whether the addresses of the service's instances depend on the master's first state. */
  #awaitsAgents({ service }: NamedService): boolean {
    const { cluster } = this.#parts;
    return (
      !cluster.isLoaded && [...service.endpoints.values()].some((endpoint) => agentAddressOf(endpoint, cluster) === undefined)
    );
  }

  #derived(named: NamedService): Derived {
    const { epoch } = this.#parts.cluster;
    return named.derived?.epoch === epoch ? named.derived : (named.derived = { epoch, srv: [] });
  }

  #serving(named: NamedService): RecordSet {
    return (this.#derived(named).serving ??= addressRecords(
      servingEndpoints(named.service).flatMap((endpoint) => this.#addressOf(endpoint) ?? []),
      [named],
    ));
  }

  #srv(named: NamedService, portIndex: number): RecordSet {
    return (this.#derived(named).srv[portIndex] ??= srvRecords(this.#srvOf(named, portIndex), [named]));
  }

  *#srvOf({ service, name }: NamedService, portIndex: number): Generator<SrvRecord> {
    for (const endpoint of servingEndpoints(service)) {
      const { hostPort, containerPort } = endpoint.ports[portIndex] ?? {};
      const port = hostPort ?? containerPort;
      const address = hostPort === undefined ? ownAddressOf(endpoint) : agentAddressOf(endpoint, this.#parts.cluster);
      if (port === undefined || address === undefined) continue;
      const isNumbered = endpoint.number !== undefined && address === this.#addressOf(endpoint);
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
      for (const address of [agentAddressOf(endpoint, this.#parts.cluster), ownAddressOf(endpoint)])
        if (address !== undefined) instances.set(addressName(address), address);
      const address = this.#addressOf(endpoint);
      if (endpoint.number === undefined || address === undefined) continue;
      // A replacement takes the number from an instance that is draining or unreachable.
      const isLeaving = endpoint.state === "draining" || endpoint.state === "unreachable";
      if (!isLeaving || !instances.has(`${endpoint.number}`)) instances.set(`${endpoint.number}`, address);
    }
    return (derived.instances = instances);
  }

  /** Returns the agent's address if any port has a host port, and otherwise the task's. */
  #addressOf(endpoint: ServiceEndpoint): string | undefined {
    const { ports } = endpoint;
    const agentAddress = agentAddressOf(endpoint, this.#parts.cluster);
    if (ports.some(({ hostPort }) => hostPort !== undefined)) return agentAddress;
    // A task that has only container ports is not reachable at its agent's address, even while its own address is unknown.
    return ownAddressOf(endpoint) ?? (ports.length === 0 ? agentAddress : undefined);
  }
}

function servingEndpoints({ endpoints }: FollowedService): ServiceEndpoint[] {
  return [...endpoints.values()].filter(({ state, weight }) => state === "serving" && weight > 0);
}

function ownAddressOf({ ipAddress }: ServiceEndpoint): string | undefined {
  return ipAddress !== undefined && isAddress(ipAddress) ? ipAddress : undefined;
}

/** Returns the first labels of an SRV target, such as `10-0-0-5.tasks`. */
function addressName(address: string): string {
  return `${address.replace(/[.:]/g, "-").toLowerCase()}.tasks`;
}

function precedes(id: string, other: string): boolean {
  const moreSegments = id.split("/").length - other.split("/").length;
  return moreSegments === 0 ? id < other : moreSegments > 0;
}
