import type { Instance } from "../model/instance.ts";

/**
 * Pending kills. A kill is retried until the task is known to be gone. At most `killChunkSize` kills are in flight, and the rest
 * are queued. The queue cannot grow beyond the number of instances and unknown tasks.
 */
export interface KillState {
  /** The IDs of the instances whose machine is shutting down. A new leader does not know them, and leaves them to the agent. */
  readonly shuttingDown: Set<string>;
  /** The kills that wait until no watcher sends traffic to the instance, by instance ID. */
  readonly draining: Map<string, Drain>;
  /** The IDs of instances or unknown tasks, in request order. */
  readonly waiting: Set<string>;
  /** For each ID, when the last KILL was sent. */
  readonly inFlight: Map<string, number>;
  /** When the current or most recent subscription started. */
  subscribedAtMs: number;
}

export interface Drain {
  readonly endpointId: string;
  /** When the task is killed even if a watcher has not released it. */
  readonly untilMs: number;
  /** The revision that published the endpoint as draining, or Infinity until then. */
  revision: number;
  /** The IDs of the watchers whose last report lists the endpoint as busy. */
  readonly busyWatchers: Set<string>;
}

export function newKillState(): KillState {
  return { shuttingDown: new Set(), draining: new Map(), waiting: new Set(), inFlight: new Map(), subscribedAtMs: 0 };
}

/** Whether a kill was requested or the task reports TASK_KILLING. */
export function isBeingKilled(kills: KillState, { id, condition }: Instance): boolean {
  return condition === "Killing" || isKillRequested(kills, id);
}

export function isKillRequested({ draining, waiting, inFlight }: KillState, id: string): boolean {
  return draining.has(id) || waiting.has(id) || inFlight.has(id);
}
