import { serviceDomain, type ServiceEndpoint } from "@mesolite/api";
import { type AddressLease, type Ipv4Range, parseRange, rangeContains } from "@mesolite/base";
import type { LocalNetwork } from "@mesolite/host-network/network";
import type { FollowedService } from "@mesolite/service/discovery";
import { isDnsName, relativeName } from "./dns-names.ts";
import { groupDomainOf, isRunningMember, isServing, type NetworkServices } from "./network-services.ts";
import { addressRecords, type Lookup, mergeRecords, noRecords, type RecordSet, type Zone } from "./record-set.ts";
import { addressName, type ServiceZone, splitServiceName } from "./service-zone.ts";

export interface NetworkClientsParts {
  readonly network: LocalNetwork | undefined;
  readonly services: NetworkServices;
  readonly zone: ServiceZone;
  readonly vipRange: Ipv4Range;
  /** Whether all of Marathon's services are known. */
  readonly isLoaded: () => boolean;
}

/** Bounds the work for one query. */
const maxServicesPerAlias = 64;

/** The answers that depend on which container asks, and the reverse names of the cluster network. Nothing here is cached. */
export class NetworkClients {
  readonly #parts: NetworkClientsParts;

  constructor(parts: NetworkClientsParts) {
    this.#parts = parts;
  }

  /** Whether the client may reach nothing outside its networks. A forwarded query would be a way out. */
  isInternal(client: string): boolean {
    return this.#parts.network?.leaseAt(client)?.isInternal ?? false;
  }

  hasOwnNameServers(client: string): boolean {
    return this.#parts.network?.leaseAt(client)?.hasOwnNameServers ?? false;
  }

  /** Returns a zone that has the answer for this name and client, or undefined if the usual zones and forwarding apply. */
  zoneFor(name: string, client: string): Zone | undefined {
    const { network, zone } = this.#parts;
    const isReverse = name.endsWith(".in-addr.arpa");
    const lease = isReverse ? undefined : network?.leaseAt(client);
    const found = isReverse ? this.#reverse(name) : lease && this.#lookup(name, lease);
    if (found === undefined) return undefined;
    const { ttlSeconds, negativeTtlSeconds } = zone;
    return {
      domain: isReverse ? "in-addr.arpa" : zone.domain,
      ttlSeconds,
      negativeTtlSeconds,
      neverWaits: isReverse,
      lookup: () => found,
    };
  }

  /** Java, MySQL and sshd look up their peers, and would wait for a name server that knows nothing of these addresses. */
  #reverse(name: string): Lookup | undefined {
    const { network, services, vipRange } = this.#parts;
    const address = name.split(".").slice(0, -2).reverse().join(".");
    const range = parseRange(network?.current?.range ?? "");
    if (!range || !(rangeContains(range, address) || rangeContains(vipRange, address))) return undefined;
    const service = services.at(address)?.service;
    const ptr = `${addressName(address)}.${service?.dnsName}`;
    return service && isDnsName(ptr) ? { ...noRecords, ptr } : "absent";
  }

  #lookup(name: string, lease: AddressLease): Lookup | undefined {
    const { zone, isLoaded } = this.#parts;
    const inZone = relativeName(name, serviceDomain);
    if (name === "" || inZone === "") return undefined;
    if (inZone === undefined)
      return this.#ofShortName(name, lease, false) ?? (isLoaded() || name.includes(".") ? undefined : "unknown");
    // The full name of a service always means that service.
    const owner = zone.serviceOf(inZone);
    if (owner && this.#isHidden(owner, lease)) return "absent";
    const short = lease.searchDomain && relativeName(name, lease.searchDomain);
    const mayBeAlias = short && (!owner || groupDomainOf(owner.id) === lease.searchDomain);
    return (mayBeAlias ? this.#ofShortName(short, lease, true) : undefined) ?? zone.lookup(inZone, lease);
  }

  /**
   * Looks up a name such as `db` or `tasks.db`. musl and nginx send it without the search domain. In that form, a name with a dot can
   * also be a public one, which only the client's own group may redefine.
   */
  #ofShortName(name: string, lease: AddressLease, hadSearchDomain: boolean): Lookup | undefined {
    const exact = this.#servicesNamed(name, lease, !name.includes("."));
    const isOwn = exact[0] !== undefined && groupDomainOf(exact[0].id) === lease.searchDomain;
    const ownReplica = isOwn ? undefined : this.#ofReplica(name, lease, false);
    if (ownReplica) return ownReplica;
    if (exact.length > 0) return this.#merge(preferAvailable(exact, lease), "", lease);
    if (!name.includes(".")) return this.#ofReplica(name, lease, true);
    const [prefix = "", rest] = splitServiceName(name) ?? [];
    const services = rest === undefined ? [] : this.#servicesNamed(rest, lease, hadSearchDomain && !rest.includes("."));
    return this.#merge(services, prefix, lease) ?? this.#onNetwork(name, lease, hadSearchDomain);
  }

  /** Looks up `NAME.NETWORK`. Compose calls the network `/shop/backend` either `backend` or `shop_backend`. */
  #onNetwork(name: string, lease: AddressLease, hadSearchDomain: boolean): Lookup | undefined {
    const [first, suffix] = [name.slice(0, name.indexOf(".")), name.slice(name.indexOf(".") + 1)];
    const networks = lease.networks.filter((id) =>
      [1, 2].some((count) => dashed(id.toLowerCase().split("/").slice(-count).join("_")) === dashed(suffix)),
    );
    if (networks.length === 0) return undefined;
    // No public top-level domain has an underscore.
    const allowsOtherGroups = !suffix.includes(".") && (hadSearchDomain || suffix.includes("_"));
    const narrowed = { ...lease, networks };
    const services = this.#servicesNamed(first, narrowed, allowsOtherGroups).filter((service) =>
      service.networks?.some(({ id }) => networks.includes(id)),
    );
    return this.#merge(preferAvailable(services, lease), "", lease) ?? this.#ofReplica(first, narrowed, allowsOtherGroups);
  }

  /** A replica has its name in every state. While it is being replaced, the name leads to the instance that serves. */
  #ofReplica(name: string, lease: AddressLease, allowsOtherGroups: boolean): Lookup | undefined {
    const all = lease.networks.flatMap((networkId) => this.#parts.services.replicas.named(networkId, dashed(name)));
    const own = all.filter(({ serviceId }) => groupDomainOf(serviceId) === lease.searchDomain);
    const found = own.length > 0 || !allowsOtherGroups ? own : all;
    if (new Set(found.map(({ serviceId }) => groupDomainOf(serviceId))).size > 1) return undefined;
    const endpoints = found.map(({ endpoint }) => endpoint);
    const best =
      endpoints.find(({ id }) => id === lease.endpointId) ??
      endpoints.findLast(isServing) ??
      endpoints.findLast(isRunningMember) ??
      endpoints[0];
    return best?.ipAddress === undefined ? undefined : addressRecords([best.ipAddress]);
  }

  /** The client's group comes first, and then the group of the network. A name that several other groups claim goes to none. */
  #servicesNamed(alias: string, lease: AddressLease, allowsOtherGroups: boolean): readonly FollowedService[] {
    const { services, zone } = this.#parts;
    const [own, ofOwners, ofGuests] = [new Set<FollowedService>(), new Set<FollowedService>(), new Set<FollowedService>()];
    const sibling = zone.serviceNamed(relativeName(`${alias}.${lease.searchDomain}`, serviceDomain) ?? "");
    if (sibling && groupDomainOf(sibling.id) === lease.searchDomain && !this.#isHidden(sibling, lease)) own.add(sibling);
    for (const networkId of lease.networks)
      for (const { service } of services.withAlias(networkId, alias)) {
        const group = groupDomainOf(service.id);
        (group === lease.searchDomain ? own : group === groupDomainOf(networkId) ? ofOwners : ofGuests).add(service);
      }
    const found = [...(own.size > 0 || !allowsOtherGroups ? own : ofOwners.size > 0 ? ofOwners : ofGuests)];
    return new Set(found.map(({ id }) => groupDomainOf(id))).size > 1 ? [] : found.slice(0, maxServicesPerAlias);
  }

  #merge(services: readonly FollowedService[], prefix: string, lease: AddressLease): Lookup | undefined {
    let merged: RecordSet | undefined;
    for (const { id } of services) {
      const found = this.#parts.zone.lookupIn(id, prefix, lease);
      if (found === "unknown") return found;
      merged = mergeRecords(merged, found);
    }
    return merged;
  }

  /** As in Docker Compose, a service of the client's group has no name unless they share a network. */
  #isHidden({ id, networks = [], endpoints }: FollowedService, lease: AddressLease): boolean {
    const { network, services } = this.#parts;
    if (networks.length === 0 || groupDomainOf(id) !== lease.searchDomain || !services.get(id)?.isOnNetwork) return false;
    if (networks.some((one) => lease.networks.includes(one.id)) || !network?.current?.isolation) return false;
    // During an update, instances can still be on a network that the definition has left.
    return !hasEndpoint(endpoints, (endpoint) => endpoint.networks?.some((one) => lease.networks.includes(one)) ?? false);
  }
}

/** IDs have dashes where the names of Compose projects and services have underscores. */
function dashed(name: string): string {
  return name.replaceAll("_", "-");
}

/** Of several services with one alias, those without a usable instance would only refuse connections. */
function preferAvailable(services: readonly FollowedService[], { endpointId }: AddressLease): readonly FollowedService[] {
  if (services.length === 1) return services;
  for (const isUsable of [isServing, isRunningMember]) {
    const usable = services.filter(({ endpoints }) => hasEndpoint(endpoints, isUsable));
    if (usable.length > 0) return services.filter((service) => usable.includes(service) || service.endpoints.has(endpointId));
  }
  return services;
}

function hasEndpoint(endpoints: FollowedService["endpoints"], matches: (endpoint: ServiceEndpoint) => boolean): boolean {
  for (const endpoint of endpoints.values()) if (matches(endpoint)) return true;
  return false;
}
