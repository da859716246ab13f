/**
 * The three coordination interfaces that a daemon needs. A single machine uses the embedded implementation (a log on the local
 * disk), and a cluster uses ZooKeeper. Every implementation must pass the same contract suite (`contract/`).
 */
import type { Put } from "@mesolite/base";

export type { Put };

/** A daemon's durable key-value store. Each store has a single writer. */
export interface Store {
  /** Returns everything committed so far. Call it before the first commit. */
  load(): Promise<ReadonlyMap<string, Uint8Array>>;
  /**
   * Applies `puts` atomically and resolves once they are durable. Commits are applied in call order. If it rejects with a {@link
   * StoreError}, the caller must not rely on any of the puts.
   */
  commit(puts: readonly Put[]): Promise<void>;
  close(): Promise<void>;
}

export type StoreFault =
  /** The disk is full, over quota or read-only. Nothing was lost, and the commit can be retried. */
  | "full"
  /** Another process has the store open. */
  | "locked"
  /** The stored data cannot be parsed. */
  | "corrupt"
  /** The writer is no longer allowed to write, because it has lost leadership. */
  | "fenced"
  /** The coordination service failed, possibly temporarily. A leader that gets this fault steps down and rejoins the election. */
  | "unavailable"
  | "io";

export class StoreError extends Error {
  override readonly name = "StoreError";
  readonly fault: StoreFault;

  constructor(fault: StoreFault, message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.fault = fault;
  }
}

/** Leader election. `data` is what the candidate publishes about itself (for masters, MasterInfo as Mesos JSON). */
export interface Election {
  /**
   * Joins the election until `resign`. Calls `onChange(true)` when this process becomes the leader, and `onChange(false)` when it
   * must step down immediately.
   */
  contend(data: Uint8Array, onChange: (leading: boolean) => void): Promise<void>;
  /**
   * Whether this process is still the leader according to its own monotonic clock. Checked before each batch of effects, because
   * a process that was paused may have lost leadership without having been notified yet.
   */
  mayAct(): boolean;
  resign(): Promise<void>;
}

/** Follows the leader of a group without being a candidate. */
export interface Membership {
  /**
   * Calls `onChange` once initially, and then after every change until `stop` is called. The argument is the leader's data, or
   * undefined if there is no leader.
   * @param onCandidates receives the data of all candidates after every change, if the backend can list them
   */
  watchLeader(
    onChange: (data: Uint8Array | undefined) => void,
    onCandidates?: (data: readonly Uint8Array[]) => void,
  ): Promise<{ stop(): void }>;
}
