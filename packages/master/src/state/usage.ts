/** One number for each resource that the usage ledger records. */
export type UsageAmounts = [cpus: number, memMiB: number, gpus: number, revocableCpus: number, revocableMemMiB: number];

/** The usage of one framework in one role. */
export interface LedgerRow {
  /** Absent in the sum of the roles that did not fit into a bucket. */
  readonly role?: string | undefined;
  /** Absent in the sum of a role's frameworks that did not fit into a bucket. */
  readonly framework?: { readonly id: string; readonly name: string; readonly user: string } | undefined;
  /** Resources multiplied by milliseconds. Mutated in place. */
  readonly amounts: UsageAmounts;
}

/** Ledger rows by `rowKey`. */
export type LedgerRows = Map<string, LedgerRow>;

/** The resources that a framework's tasks and executors hold in one role. Mutated in place. */
export interface UsageMeter {
  readonly frameworkId: string;
  readonly role: string;
  /** In thousandths, so that the sums are exact. */
  readonly heldMillis: UsageAmounts;
  /** The usage before this time is already in the ledger. */
  sinceMs: number;
}

/** The usage ledger. It is a series of buckets, each of which has the rows of one hour or one day in UTC. */
export interface UsageState {
  isEnabled: boolean;
  /** By `rowKey`. A meter exists only while it holds resources. */
  readonly meters: Map<string, UsageMeter>;
  /**
   * The stored buckets by start time. They stay encoded, so that an election does not have to decode the whole history.
   */
  readonly hours: Map<number, Uint8Array>;
  readonly days: Map<number, Uint8Array>;
  /** The decoded hours that usage is being added to. Each includes the stored bucket with the same start time. */
  readonly openHours: Map<number, LedgerRows>;
  isFlushScheduled: boolean;
  /** The time up to which earlier masters recorded usage. It applies to the recovered agents that are not in `lateAgents`. */
  recordedUntilMs: number;
  /** The same time for agents that had not reregistered when the previous master last wrote the ledger. */
  readonly lateAgents: Map<string, number>;
  /** How far the previous master's clock was ahead of this master's clock. See `usage/checkpoint.ts`. */
  clockOffsetMs: number;
}

export function newUsageState(): UsageState {
  return {
    isEnabled: false,
    meters: new Map(),
    hours: new Map(),
    days: new Map(),
    openHours: new Map(),
    isFlushScheduled: false,
    recordedUntilMs: 0,
    lateAgents: new Map(),
    clockOffsetMs: 0,
  };
}
