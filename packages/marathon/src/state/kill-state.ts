import type { Instance } from "../model/instance.ts";

/**
 * Pending kills. A kill is retried until the task is known to be gone. At most `killChunkSize` kills are in flight, and the rest
 * are queued. The queue cannot grow beyond the number of instances and unknown tasks.
 */
export interface KillState {
  /** The IDs of instances or unknown tasks, in request order. */
  readonly waiting: Set<string>;
  /** For each ID, when the last KILL was sent. */
  readonly inFlight: Map<string, number>;
  /** When the current or most recent subscription started. */
  subscribedAtMs: number;
}

export function newKillState(): KillState {
  return { waiting: new Set(), inFlight: new Map(), subscribedAtMs: 0 };
}

/** Whether a kill was requested or the task reports TASK_KILLING. */
export function isBeingKilled(kills: KillState, { id, condition }: Instance): boolean {
  return condition === "Killing" || isKillRequested(kills, id);
}

export function isKillRequested({ waiting, inFlight }: KillState, id: string): boolean {
  return waiting.has(id) || inFlight.has(id);
}
