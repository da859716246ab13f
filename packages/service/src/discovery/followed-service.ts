import { isSameJson } from "@mesolite/base";
import type { ServiceDefinition, ServiceEndpoint, ServiceWatchEvent } from "@mesolite/api";
import { sharedJson, sharedText } from "./shared-values.ts";

/**
 * A service with its endpoints by ID. The follower updates `endpoints` in place, so that the cost of a change does not depend on
 * the size of the service. Each endpoint is immutable, and keeps its identity until it changes.
 */
export interface FollowedService extends ServiceDefinition {
  readonly endpoints: ReadonlyMap<string, ServiceEndpoint>;
}

/** A service as the follower itself sees it. */
export interface StoredService extends FollowedService {
  readonly endpoints: Map<string, ServiceEndpoint>;
}

export type ServiceUpdate = Extract<ServiceWatchEvent, { type: "update" }>;
export type ServiceChange = ServiceUpdate["services"][number];

/** All services of one Marathon, while they are being read from a stream or from the cache file. */
export class Snapshot {
  readonly services = new Map<string, StoredService>();
  readonly #previous: ReadonlyMap<string, FollowedService> | undefined;
  /** The services that have received an endpoint which differs from the previous one. */
  readonly #changed = new Set<string>();

  /** @param previous the services in use. Unchanged endpoints are reused, so that a reconnect does not double the memory. */
  constructor(previous?: ReadonlyMap<string, FollowedService>) {
    this.#previous = previous;
  }

  add(change: ServiceChange): void {
    const service = withDefinition(this.services.get(change.id), change);
    if (!service) return;
    this.services.set(change.id, service);
    const previous = this.#previous?.get(change.id)?.endpoints;
    for (const id of change.removedEndpoints) service.endpoints.delete(id);
    for (const received of change.endpoints) {
      const known = previous?.get(received.id);
      const endpoint = known && isSameJson(known, received) ? known : withSharedParts(received);
      if (endpoint !== known) this.#changed.add(change.id);
      service.endpoints.set(endpoint.id, endpoint);
    }
  }

  remove(id: string): void {
    this.services.delete(id);
  }

  /** Whether a service of this snapshot equals its previous version. */
  isUnchanged(service: FollowedService): boolean {
    const before = this.#previous?.get(service.id);
    return (
      before?.endpoints.size === service.endpoints.size &&
      !this.#changed.has(service.id) &&
      isSameJson({ ...before, endpoints: undefined }, { ...service, endpoints: undefined })
    );
  }
}

/** Returns the changed service, or undefined if the service is unknown and the change has no definition. */
export function applyChange(before: StoredService | undefined, change: ServiceChange): StoredService | undefined {
  const service = withDefinition(before, change);
  for (const id of change.removedEndpoints) service?.endpoints.delete(id);
  for (const endpoint of change.endpoints) {
    // The map keeps its first key, so a second copy of the ID would take memory.
    const id = service?.endpoints.get(endpoint.id)?.id ?? endpoint.id;
    service?.endpoints.set(id, withSharedParts(endpoint, id));
  }
  return service;
}

function withDefinition(before: StoredService | undefined, { definition }: ServiceChange): StoredService | undefined {
  return definition ? { ...definition, endpoints: before?.endpoints ?? new Map<string, ServiceEndpoint>() } : before;
}

/** Replaces the fields of a newly parsed endpoint with their shared copies. */
function withSharedParts(parsed: ServiceEndpoint, id: string = parsed.id): ServiceEndpoint {
  const endpoint: { -readonly [Field in keyof ServiceEndpoint]: ServiceEndpoint[Field] } = parsed;
  endpoint.id = id;
  endpoint.agentId = sharedText(parsed.agentId);
  endpoint.host = sharedText(parsed.host);
  if (parsed.ipAddress === parsed.host) endpoint.ipAddress = endpoint.host;
  endpoint.ports = sharedJson(parsed.ports);
  if (parsed.networks) endpoint.networks = sharedJson(parsed.networks);
  return endpoint;
}

/** Checks the structure that the daemons iterate over, so that a damaged file or a faulty server cannot crash them. */
export function isServiceChange(value: unknown): value is ServiceChange {
  const { id, definition, endpoints, removedEndpoints } = (value ?? {}) as Partial<ServiceChange>;
  const isDefinition = (one: ServiceDefinition | null): boolean =>
    one?.id === id &&
    typeof one?.dnsName === "string" &&
    [one.ports, one.routes, one.listeners, one.extendedListeners ?? []].every(Array.isArray);
  const isEndpoint = (one: Partial<ServiceEndpoint> | null): boolean =>
    typeof one?.id === "string" && typeof one.agentId === "string" && typeof one.host === "string" && Array.isArray(one.ports);
  return (
    typeof id === "string" &&
    (definition === undefined || isDefinition(definition)) &&
    Array.isArray(endpoints) &&
    endpoints.every(isEndpoint) &&
    Array.isArray(removedEndpoints)
  );
}
