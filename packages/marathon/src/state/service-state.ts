import type { PortReport, RequestFailure, ServiceDefinition, ServiceEndpoint } from "@mesolite/api";
import type { IdentifiedWatcher } from "../messages.ts";
import type { Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import type { Sliced } from "../slices.ts";

/** The watchers of services, and what they have been sent (ADR 25). */
export interface ServiceState {
  /** The DNS servers and proxies that are connected or were connected a moment ago, by ID. */
  readonly watchers: Map<string, Watcher>;
  /** Keyed by instance ID. Most instances have no record. */
  readonly records: Map<string, EndpointRecord>;
  /** `idle` until this term has its first watcher, so that a cluster without watchers does no work for them. */
  phase: "idle" | "syncing" | "synced";
  /** Set after recovery, until the claims of all apps have been indexed. Nothing is published before that. */
  claimIndexing: Sliced<void> | undefined;
  /** Whether the watchers have released more draining instances than one step could pass on to the kill queue. */
  hasReleasedDrains: boolean;
  /** The revision of the last update. It starts at 0 in each term. */
  revision: number;
  readonly published: Map<string, PublishedService>;
  /** The IDs of published services whose app has been deleted but still has instances. */
  readonly deletedApps: Set<string>;
  /** The IDs of services whose definition or weights may differ from `published`. */
  readonly changedServices: Set<string>;
  /** The app ID of each instance whose endpoint may differ from `published`, in the order of publication. */
  readonly changedInstances: Map<string, string>;
}

export interface Watcher {
  /** The stored part. */
  readonly identity: IdentifiedWatcher;
  readonly isConnected: boolean;
  /** The last revision that the watcher has reported, or 0. */
  readonly revision: number;
  readonly ports?: PortReport | undefined;
  /** Keyed by service ID. */
  readonly failedRequests?: ReadonlyMap<string, readonly RequestFailure[]> | undefined;
}

/** The facts about a task that decide whether it receives traffic, and that a new leader could not otherwise know. */
export interface EndpointRecord {
  readonly instanceId: string;
  readonly taskId: string;
  /** The task passed its health checks. This counts until a new leader has results of its own. */
  readonly wasHealthy?: boolean | undefined;
  /** The indexes of the readiness checks that the task has never passed. */
  readonly pendingReadiness?: readonly number[] | undefined;
  /** A kill was requested that the instance's goal does not imply, because the instance gets a new task afterwards. */
  readonly isKillRequested?: boolean | undefined;
}

export interface PublishedService {
  readonly app: App;
  readonly definition: ServiceDefinition;
  /** The revision that last changed the listeners. */
  readonly listenersRevision: number;
  readonly weights: Weights;
  /** Keyed by instance ID. */
  readonly endpoints: Map<string, ServiceEndpoint>;
}

/** The weight of each instance that runs the current definition, and of each other instance. */
export interface Weights {
  readonly current: number;
  readonly previous: number;
}

export function newServiceState(watchers: readonly IdentifiedWatcher[], records: Map<string, EndpointRecord>): ServiceState {
  return {
    watchers: new Map(watchers.map((identity) => [identity.id, { identity, isConnected: false, revision: 0 }])),
    records,
    phase: "idle",
    claimIndexing: undefined,
    hasReleasedDrains: false,
    revision: 0,
    published: new Map(),
    deletedApps: new Set(),
    changedServices: new Set(),
    changedInstances: new Map(),
  };
}

export function markServiceChanged(services: ServiceState, appId: string): void {
  if (services.phase !== "idle") services.changedServices.add(appId);
}

export function markEndpointChanged(services: ServiceState, { id, appId }: Instance): void {
  if (services.phase !== "idle") services.changedInstances.set(id, appId);
}
