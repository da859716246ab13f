import type { MoveRecord } from "../model/move.ts";

/** The moves that clients have requested in order to rebalance the cluster. */
export interface MoveState {
  /** All moves, including recently finished ones, by the ID of the instance to replace. In queue order. */
  readonly all: Map<string, MoveRecord>;
  /** The moves with the status `starting` or `stopping`, by app ID. An app has at most one. */
  readonly active: Map<string, MoveRecord>;
  /** The time of the timer of each active move, by app ID. */
  readonly checkAtMs: Map<string, number>;
  /** Set if a waiting move may have become able to start. */
  isQueueStale: boolean;
  /** When Marathon reconnected to the master while it had moves. Infinity while it is disconnected. */
  resumedAtMs: number;
}

export function newMoveState(records: readonly MoveRecord[]): MoveState {
  const sorted = records.toSorted((a, b) => a.sequence - b.sequence);
  return {
    all: new Map(sorted.map((move) => [move.instanceId, move])),
    active: new Map(sorted.filter(isActive).map((move) => [move.appId, move])),
    checkAtMs: new Map(),
    isQueueStale: sorted.some(({ status }) => status === "waiting"),
    resumedAtMs: -Infinity,
  };
}

export function isActive({ status }: MoveRecord): boolean {
  return status === "starting" || status === "stopping";
}

/** Returns the ID of the app's additional instance, which may be launched only on the target agent of its move. */
export function replacementIdOf({ active }: MoveState, appId: string): string | undefined {
  const move = active.get(appId);
  return move?.status === "starting" ? move.replacementId : undefined;
}
