/**
 * Pure functions that decide when to measure the disk usage of each sandbox. They keep the cost of measuring bounded, regardless
 * of the number and size of the sandboxes.
 */

export interface Measured {
  readonly directory: string;
  /** Undefined means unlimited. */
  readonly limitBytes: number | undefined;
  readonly usedBytes: number | undefined;
  readonly measuredAtMs: number;
  readonly dueMs: number;
  /**
   * How long the last measurement took. If several directories were measured in one batch, each is charged an equal part of the
   * batch's duration.
   */
  readonly costMs: number;
}

/**
 * Measurements run in two independent queues. The quick queue measures directories in batches, and the slow queue measures one at
 * a time. A sandbox with millions of files therefore delays only other slow sandboxes.
 */
export type Lane = "quick" | "slow";

const slowMs = 1000;
/**
 * The maximum number of directories in one batch. It limits the length of the line that is sent to the `du` shell, in which each
 * path takes about 300 characters.
 */
const maxBatchSize = 100;
/**
 * The minimum pause after measuring a sandbox, as a multiple of the measurement's duration. With a value of 9, at most 10% of the
 * time is spent measuring any one sandbox.
 */
const idlePerCost = 9;
const minWaitMs = 1000;

/** @param candidates the entries that are not being measured, longest waiting first */
export function nextBatch<One extends Measured>(candidates: Iterable<One>, lane: Lane, nowMs: number): readonly One[] {
  const batch: One[] = [];
  let costMs = 0;
  for (const one of candidates) {
    if (one.dueMs > nowMs || one.costMs >= slowMs !== (lane === "slow")) continue;
    // One run of `du` counts each file only once, so a sandbox and a sandbox inside it need separate batches.
    if (batch.some(({ directory }) => isInside(directory, one.directory) || isInside(one.directory, directory))) continue;
    costMs += one.costMs;
    if (batch.length > 0 && costMs > slowMs) break;
    batch.push(one);
    if (batch.length === maxBatchSize) break;
  }
  return batch;
}

function isInside(path: string, directory: string): boolean {
  return path[directory.length] === "/" && path.startsWith(directory);
}

/** Returns the time of a new sandbox's first measurement. Tasks that exit before that time are never measured. */
export function firstDueMs(nowMs: number, intervalMs: number): number {
  return nowMs + Math.min(intervalMs, minWaitMs);
}

/**
 * Returns a sandbox's updated state after a measurement, including the time of its next measurement.
 * @param costMs this sandbox's share of the time from `startedMs` to `nowMs`
 */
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
 * Estimates when the sandbox will reach its limit at its current growth rate, and returns half of the remaining time. Measuring
 * only at the regular interval is not enough, because a task can fill a disk within one interval.
 */
function halfTimeLeftMs({ limitBytes, usedBytes = 0, measuredAtMs }: Measured, nowBytes: number, nowMs: number): number {
  const bytesPerMs = (nowBytes - usedBytes) / Math.max(1, nowMs - measuredAtMs);
  if (limitBytes === undefined || bytesPerMs <= 0) return Infinity;
  return Math.max(0, limitBytes - nowBytes) / bytesPerMs / 2;
}
