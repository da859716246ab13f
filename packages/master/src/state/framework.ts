import { oneLine } from "@mesolite/base";
import type { FrameworkInfo, scheduler } from "@mesolite/wire";

/** How the master reaches a scheduler: over its open HTTP stream, or at the address of its libprocess driver. */
export type OpenConnection =
  | { readonly kind: "http"; readonly streamId: string }
  /**
   * `isBack` is set if the framework was registered from this pid before, in which case the driver gets a "reregistered" message.
   * `mendedAtMs` is the time at which the master last reopened a broken link to the driver.
   */
  | { readonly kind: "driver"; readonly pid: string; readonly isBack?: true; readonly mendedAtMs?: number };

export type FrameworkConnection =
  | OpenConnection
  /** `lastPid`: the pid of the last connection, if that was a driver. Only that driver may resubscribe without `force`. */
  | { readonly kind: "none"; readonly lastPid?: string };

/**
 * - recovered: reported by agents after a master failover; its scheduler has not subscribed to this master
 * - disconnected: was subscribed; its failover timer is running
 * - inactive: connected, but its driver has aborted, so it gets no offers
 * - active: connected and receiving offers
 */
export type FrameworkPhase = "recovered" | "disconnected" | "inactive" | "active";

export interface FrameworkRecord {
  readonly id: string;
  /** Includes the framework ID. */
  readonly info: FrameworkInfo;
  /** The subscribed roles: `roles` with MULTI_ROLE, otherwise the single `role` (default "*"). */
  readonly roles: readonly string[];
  readonly suppressedRoles: ReadonlySet<string>;
  readonly offerConstraints?: scheduler.OfferConstraints;
  readonly capabilities: ReadonlySet<string>;
  readonly phase: FrameworkPhase;
  readonly connection: FrameworkConnection;
  /** Zero for a recovered framework. */
  readonly registeredAtMs: number;
  readonly reregisteredAtMs?: number;
  readonly metrics: FrameworkMetrics;
}

/** A framework's counters for `master/frameworks/<name>/<id>/...`. Owned by the master and mutated in place. */
export interface FrameworkMetrics {
  calls: number;
  /** By lower-case call type. */
  readonly callsByType: Map<string, number>;
  events: number;
  readonly eventsByType: Map<string, number>;
  offersSent: number;
  offersAccepted: number;
  offersDeclined: number;
  offersRescinded: number;
  /** The number of operations in ACCEPT calls, including launches, by lower-case operation type. */
  readonly operationsByType: Map<string, number>;
  /** The number of tasks that reached each terminal state, by lower-case task state. */
  readonly terminalTasks: Map<string, number>;
  /** How often the framework lacked a permission, and the latest reason. */
  refusals?: { readonly count: number; readonly atMs: number; readonly message: string };
}

/** A message quotes the framework's input, which can be of any size. */
const maxRefusalLength = 1_000;

export function noteRefusal({ metrics }: FrameworkRecord, message: string, atMs: number): void {
  metrics.refusals = { count: (metrics.refusals?.count ?? 0) + 1, atMs, message: oneLine(message, maxRefusalLength) };
}

export function newFrameworkMetrics(): FrameworkMetrics {
  return {
    calls: 0,
    callsByType: new Map(),
    events: 0,
    eventsByType: new Map(),
    offersSent: 0,
    offersAccepted: 0,
    offersDeclined: 0,
    offersRescinded: 0,
    operationsByType: new Map(),
    terminalTasks: new Map(),
  };
}

export function isConnected(framework: FrameworkRecord): boolean {
  return framework.phase === "active" || framework.phase === "inactive";
}

/** Returns the stream ID or pid that identifies a connection, or undefined if there is none. */
export function addressOf(connection: FrameworkConnection): string | undefined {
  if (connection.kind === "http") return connection.streamId;
  return connection.kind === "driver" ? connection.pid : undefined;
}

/** Returns the pid of the framework's driver, even if it is disconnected. Undefined for a scheduler on the v1 API. */
export function driverPid({ connection }: FrameworkRecord): string | undefined {
  if (connection.kind === "driver") return connection.pid;
  return connection.kind === "none" ? connection.lastPid : undefined;
}

/** Returns the connection value for a framework whose scheduler has disconnected. */
export function noConnection(framework: FrameworkRecord): FrameworkConnection {
  const lastPid = driverPid(framework);
  return lastPid === undefined ? { kind: "none" } : { kind: "none", lastPid };
}

/** A framework that was torn down or whose failover timeout expired. Its ID is never accepted again. */
export interface CompletedFramework {
  readonly id: string;
  /** The final record, with `connection.kind` "none". */
  readonly framework: FrameworkRecord;
  readonly unregisteredAtMs: number;
}
