import { serviceDomain, type ServiceEndpoint } from "@mesolite/api";
import type { FollowedService } from "@mesolite/service/discovery";
import { ReplicaIndex } from "./replica-index.ts";

/** A service that names a network, or still has an instance on one. */
export interface NetworkService {
  service: FollowedService;
  /** The address of each endpoint that is on the cluster network. */
  readonly members: Map<string, string>;
  /** The endpoints with another address: instances of an earlier version, or on a Docker network. */
  readonly outsiders: Set<string>;
  /** False if the latest instances were all outsiders. Only the agent knows whether a name is that of a Docker network. */
  isOnNetwork: boolean;
}

/** Finds the services of the cluster network by alias and by the address of an instance. */
export class NetworkServices {
  readonly replicas = new ReplicaIndex();
  readonly #byId = new Map<string, NetworkService>();
  readonly #byAlias = new Map<string, Set<NetworkService>>();
  /** An unreachable instance can share its address with a newer one, which comes last. */
  readonly #byAddress = new Map<string, readonly NetworkService[]>();

  get(id: string): NetworkService | undefined {
    return this.#byId.get(id);
  }

  all(): Iterable<NetworkService> {
    return this.#byId.values();
  }

  withAlias(networkId: string, alias: string): Iterable<NetworkService> {
    return this.#byAlias.get(`${networkId} ${alias}`) ?? [];
  }

  at(address: string): NetworkService | undefined {
    return this.#byAddress.get(address)?.at(-1);
  }

  /** @param endpointIds if present, only these endpoints have changed */
  set(id: string, service: FollowedService | undefined, endpointIds?: readonly string[]): void {
    const known = this.#byId.get(id);
    const namesNetwork = Boolean(service?.networks?.length);
    // An instance that outlives its definition's networks is already known, or arrives with the whole service.
    if (!known && !namesNetwork && (endpointIds || ![...(service?.endpoints.values() ?? [])].some(isMember))) return;
    const changed = endpointIds ?? [
      ...(service?.endpoints.keys() ?? []),
      ...(known?.members.keys() ?? []),
      ...(known?.outsiders ?? []),
    ];
    const entry = known ?? (service && { service, members: new Map(), outsiders: new Set<string>(), isOnNetwork: true });
    if (!entry) return;
    if (!endpointIds || !known) this.#setAliases(entry, service);
    entry.service = service ?? entry.service;
    for (const endpointId of changed) this.#setEndpoint(entry, endpointId, service?.endpoints.get(endpointId));
    if (entry.members.size + entry.outsiders.size > 0) entry.isOnNetwork = entry.members.size > 0;
    if (namesNetwork || entry.members.size > 0) this.#byId.set(id, entry);
    else this.#byId.delete(id);
  }

  #setAliases(entry: NetworkService, service: FollowedService | undefined): void {
    for (const key of aliasKeys(entry.service)) {
      const entries = this.#byAlias.get(key);
      if (entries?.delete(entry) && entries.size === 0) this.#byAlias.delete(key);
    }
    for (const key of aliasKeys(service))
      this.#byAlias.set(key, (this.#byAlias.get(key) ?? new Set<NetworkService>()).add(entry));
  }

  #setEndpoint(entry: NetworkService, id: string, endpoint: ServiceEndpoint | undefined): void {
    this.replicas.set(entry.service.id, id, isMember(endpoint) ? endpoint : undefined);
    const [before, after] = [entry.members.get(id), isMember(endpoint) ? endpoint?.ipAddress : undefined];
    if (after === undefined && endpoint?.ipAddress !== undefined) entry.outsiders.add(id);
    else entry.outsiders.delete(id);
    if (before === after) return;
    if (before !== undefined) {
      const entries = this.#byAddress.get(before) ?? [];
      if (entries.length > 1) this.#byAddress.set(before, entries.toSpliced(entries.indexOf(entry), 1));
      else this.#byAddress.delete(before);
      entry.members.delete(id);
    }
    if (after === undefined) return;
    entry.members.set(id, after);
    this.#byAddress.set(after, this.#byAddress.get(after)?.concat(entry) ?? [entry]);
  }
}

function aliasKeys(service: FollowedService | undefined): string[] {
  return (
    service?.networks?.flatMap(({ id, aliases }) =>
      aliases.filter((alias) => alias !== service.replicaAlias).map((alias) => `${id} ${alias.toLowerCase()}`),
    ) ?? []
  );
}

/** Whether the endpoint has an address on the cluster network. */
export function isMember(endpoint: ServiceEndpoint | undefined): boolean {
  return endpoint?.ipAddress !== undefined && Boolean(endpoint.networks?.length);
}

export function isServing({ state, weight }: ServiceEndpoint): boolean {
  return state === "serving" && weight > 0;
}

/** Whether the endpoint runs on the cluster network and is going to stay, whatever its health. */
export function isRunningMember(endpoint: ServiceEndpoint): boolean {
  return isMember(endpoint) && endpoint.state !== "draining" && endpoint.state !== "unreachable";
}

/** Returns the search domain of the group that a service or a network belongs to. */
export function groupDomainOf(id: string): string {
  return [...id.split("/").slice(1, -1).reverse(), serviceDomain].join(".");
}
