import { setImmediate as nextTurn } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { ServiceDefinition, ServiceEndpoint, ServiceWatchEvent } from "@mesolite/api";

/** A service with its endpoints by ID. The value is immutable, and an endpoint that has not changed keeps its identity. */
export interface FollowedService extends ServiceDefinition {
  readonly endpoints: ReadonlyMap<string, ServiceEndpoint>;
}

export type ServiceUpdate = Extract<ServiceWatchEvent, { type: "update" }>;
export type ServiceChange = ServiceUpdate["services"][number];

/** All services of one Marathon, while they are being read from a stream or from the cache file. */
export class Snapshot {
  readonly services = new Map<string, FollowedService>();
  readonly #endpoints = new Map<string, Map<string, ServiceEndpoint>>();

  add(change: ServiceChange): void {
    const endpoints = this.#endpoints.get(change.id) ?? new Map<string, ServiceEndpoint>();
    if (change.definition) {
      this.#endpoints.set(change.id, endpoints);
      this.services.set(change.id, { ...change.definition, endpoints });
    }
    applyEndpoints(endpoints, change);
  }

  remove(id: string): void {
    this.services.delete(id);
    this.#endpoints.delete(id);
  }
}

/** Returns the changed service, or undefined if the service is unknown and the change has no definition. */
export function withChange(before: FollowedService | undefined, change: ServiceChange): FollowedService | undefined {
  const definition = change.definition ?? before;
  if (!definition) return undefined;
  const endpoints = new Map(before?.endpoints);
  applyEndpoints(endpoints, change);
  return { ...definition, endpoints };
}

function applyEndpoints(endpoints: Map<string, ServiceEndpoint>, change: ServiceChange): void {
  for (const id of change.removedEndpoints) endpoints.delete(id);
  for (const endpoint of change.endpoints) endpoints.set(endpoint.id, endpoint);
}

/** Returns `before` if `after` equals it. Otherwise returns `after`, with the unchanged endpoints of `before`. */
export async function reusingUnchanged(
  before: FollowedService | undefined,
  after: FollowedService,
  slices: TimeSlices,
): Promise<FollowedService> {
  if (!before) return after;
  let isSame =
    before.endpoints.size === after.endpoints.size &&
    isDeepStrictEqual({ ...before, endpoints: undefined }, { ...after, endpoints: undefined });
  const endpoints = new Map<string, ServiceEndpoint>();
  for (const [id, endpoint] of after.endpoints) {
    const known = before.endpoints.get(id);
    const isKnown = known !== undefined && isDeepStrictEqual(known, endpoint);
    endpoints.set(id, isKnown ? known : endpoint);
    isSame &&= isKnown;
    if (slices.isOver) await slices.next();
  }
  return isSame ? before : { ...after, endpoints };
}

/** Checks the structure that the daemons iterate over, so that a damaged file or a faulty server cannot crash them. */
export function isServiceChange(value: unknown): value is ServiceChange {
  const { id, definition, endpoints, removedEndpoints } = (value ?? {}) as Partial<ServiceChange>;
  const isDefinition = (one: ServiceDefinition | null): boolean =>
    one?.id === id && typeof one?.dnsName === "string" && [one.ports, one.routes, one.listeners].every(Array.isArray);
  const isEndpoint = (one: Partial<ServiceEndpoint> | null): boolean =>
    typeof one?.id === "string" && typeof one.host === "string" && Array.isArray(one.ports);
  return (
    typeof id === "string" &&
    (definition === undefined || isDefinition(definition)) &&
    Array.isArray(endpoints) &&
    endpoints.every(isEndpoint) &&
    Array.isArray(removedEndpoints)
  );
}

const sliceMs = 5;

/** The turn of the slice that is last in the queue. Concurrent jobs take turns, so that their slices do not add up to a long pause. */
let lastTurn: Promise<void> = Promise.resolve();

/** Divides long work into slices, between which the daemon serves its clients. */
export class TimeSlices {
  #endMs = performance.now() + sliceMs;

  get isOver(): boolean {
    return performance.now() >= this.#endMs;
  }

  async next(): Promise<void> {
    await (lastTurn = lastTurn.then(() => nextTurn()));
    this.#endMs = performance.now() + sliceMs;
  }
}
