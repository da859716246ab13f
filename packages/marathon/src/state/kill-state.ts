import type { Instance } from "../model/instance.ts";

/**
 * Kills are asked for again until the task is known to be gone. At most `killChunkSize` are in flight; the rest wait in line, which
 * is bounded by the number of instances (and of unknown tasks that agents report).
 */
export interface KillState {
  /** Instance or unknown task ids, in the order of asking. */
  readonly waiting: Set<string>;
  /** When the last KILL was sent. */
  readonly inFlight: Map<string, number>;
  /** Of the present or last subscription. */
  subscribedAtMs: number;
}

export function newKillState(): KillState {
  return { waiting: new Set(), inFlight: new Map(), subscribedAtMs: 0 };
}

/** A kill was asked for, or the task says that it is ending. */
export function isBeingKilled(kills: KillState, { id, condition }: Instance): boolean {
  return condition === "Killing" || isAskedFor(kills, id);
}

export function isAskedFor({ waiting, inFlight }: KillState, id: string): boolean {
  return waiting.has(id) || inFlight.has(id);
}
