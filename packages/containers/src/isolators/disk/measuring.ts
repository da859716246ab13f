/**
 * Pure functions that schedule sandbox measurements. The work stays limited regardless of the number and size of the sandboxes.
 */

export interface Measured {
  readonly directory: string;
  /** Undefined means unlimited. */
  readonly limitBytes: number | undefined;
  readonly usedBytes: number | undefined;
  readonly measuredAtMs: number;
  readonly dueMs: number;
  /** The duration of the last measurement. The duration of a batch is divided equally among its members. */
  readonly costMs: number;
}

/**
 * Quick measurements are batched and slow ones run one at a time, so a sandbox with millions of files delays only other slow
 * sandboxes.
 */
export type Lane = "quick" | "slow";

const slowMs = 1000;
/**
 * The maximum number of directories in one batch. It limits the length of the line that is sent to the `du` shell, in which each
 * path takes about 300 characters.
 */
const maxBatchSize = 100;
/**
 * The minimum pause after measuring a sandbox, as a multiple of the time that the measurement took. Each sandbox is therefore
 * being measured at most one tenth of the time.
 */
const idlePerCost = 9;
const minWaitMs = 1000;

/** @param candidates the entries that are not being measured, longest waiting first */
export function nextBatch<One extends Measured>(candidates: Iterable<One>, lane: Lane, nowMs: number): readonly One[] {
  const batch: One[] = [];
  let costMs = 0;
  for (const one of candidates) {
    if (one.dueMs > nowMs || one.costMs >= slowMs !== (lane === "slow")) continue;
    costMs += one.costMs;
    if (batch.length > 0 && costMs > slowMs) break;
    batch.push(one);
    if (batch.length === maxBatchSize) break;
  }
  return batch;
}

/** Returns the time of a new sandbox's first measurement. Tasks that exit before that time are never measured. */
export function firstDueMs(nowMs: number, intervalMs: number): number {
  return nowMs + Math.min(intervalMs, minWaitMs);
}

/** @param costMs this sandbox's share of the time from `startedMs` to `nowMs` */
export function afterMeasuring(
  before: Measured,
  usedBytes: number,
  { startedMs, nowMs, costMs, intervalMs }: Readonly<Record<"startedMs" | "nowMs" | "costMs" | "intervalMs", number>>,
): Pick<Measured, "usedBytes" | "measuredAtMs" | "dueMs" | "costMs"> {
  const waitMs = Math.min(intervalMs, Math.max(minWaitMs, halfTimeLeftMs(before, usedBytes, startedMs)));
  return {
    usedBytes,
    measuredAtMs: startedMs,
    costMs,
    dueMs: Math.max(startedMs + waitMs, nowMs + idlePerCost * costMs),
  };
}

/**
 * Returns half the time until the sandbox reaches its limit at its current growth rate. The regular interval alone is not enough,
 * because a task can fill a disk within one interval.
 */
function halfTimeLeftMs({ limitBytes, usedBytes = 0, measuredAtMs }: Measured, nowBytes: number, nowMs: number): number {
  const bytesPerMs = (nowBytes - usedBytes) / Math.max(1, nowMs - measuredAtMs);
  if (limitBytes === undefined || bytesPerMs <= 0) return Infinity;
  return Math.max(0, limitBytes - nowBytes) / bytesPerMs / 2;
}
