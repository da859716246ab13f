/** Loads and writes the usage ledger. */
import type { LedgerRows } from "../state/usage.ts";
import { persist, type Turn } from "../turn.ts";
import { type BucketKind, bucketKey, dayMs, decodeBucket, encodeBucket, hourMs, parseBucketKey, startOf } from "./buckets.ts";
import { putCheckpoint, recoverCheckpoint } from "./checkpoint.ts";
import { scheduleFlush, settleMeter } from "./meters.ts";
import { addRow, foldRows, type RowLimits } from "./rows.ts";

/** The time between two writes. It is the most that a crash can lose. */
export const usageFlushIntervalMs = 60_000;

/** The number of days that keep their hourly buckets: a week, and the current day. */
const hourlyDays = 8;

/**
 * The current hour keeps more rows in memory than in the store. Otherwise a large framework that starts late in a busy hour would
 * be folded at every write, before it could outgrow the other rows.
 */
const openLimits: RowLimits = { maxFrameworks: 2_000, maxRoles: 2_000 };

export function recoverUsage(turn: Turn, recovered: ReadonlyMap<string, Uint8Array>): void {
  const { usage, flags } = turn.state;
  for (const [key, value] of recovered) {
    const bucket = parseBucketKey(key);
    if (bucket) usage[bucket.kind].set(bucket.startMs, value);
  }
  usage.isEnabled = flags.usageRetentionDays > 0;
  if (usage.isEnabled) recoverCheckpoint(turn, recovered);
}

/** Writes the usage up to now. The writes stop once no task or executor holds resources. */
export function flushUsage(turn: Turn): void {
  const { usage } = turn.state;
  if (!usage.isFlushScheduled) return;
  for (const meter of usage.meters.values()) settleMeter(turn, meter);
  const isIdle = usage.meters.size === 0;
  for (const [startMs, rows] of usage.openHours) {
    putBucket(turn, "hours", startMs, encodeBucket(rows));
    if (startMs === startOf(turn.nowMs, hourMs)) usage.openHours.set(startMs, foldRows(rows, openLimits));
    else usage.openHours.delete(startMs);
  }
  mergeOldestHours(turn);
  deleteOldestDays(turn);
  persist(turn, putCheckpoint(turn));
  usage.isFlushScheduled = false;
  if (!isIdle) scheduleFlush(turn, usageFlushIntervalMs);
}

/** Merges the hours of the oldest day into one bucket, if too many days have hourly buckets. */
function mergeOldestHours(turn: Turn): void {
  const { hours, days } = turn.state.usage;
  const [oldestMs, ...later] = daysOf(hours.keys());
  if (oldestMs === undefined || later.length < hourlyDays) return;
  const rows: LedgerRows = new Map();
  for (const row of decodeBucket(days.get(oldestMs))) addRow(rows, row);
  for (const [startMs, bytes] of hours) {
    if (startOf(startMs, dayMs) !== oldestMs) continue;
    for (const row of decodeBucket(bytes)) addRow(rows, row);
    deleteBucket(turn, "hours", startMs);
  }
  putBucket(turn, "days", oldestMs, encodeBucket(rows));
}

/** Retention counts the days that have usage. If it compared their age, a clock that jumps ahead would delete the history. */
function deleteOldestDays(turn: Turn): void {
  const { usage, flags } = turn.state;
  const oldestKeptMs = daysOf([...usage.days.keys(), ...usage.hours.keys()]).at(-flags.usageRetentionDays);
  if (oldestKeptMs === undefined) return;
  for (const kind of ["hours", "days"] as const)
    for (const startMs of usage[kind].keys()) if (startMs < oldestKeptMs) deleteBucket(turn, kind, startMs);
}

/** Returns the start times of the days that contain the given times, oldest first. */
function daysOf(timesMs: Iterable<number>): number[] {
  return [...new Set([...timesMs].map((timeMs) => startOf(timeMs, dayMs)))].sort((left, right) => left - right);
}

function putBucket(turn: Turn, kind: BucketKind, startMs: number, value: Uint8Array): void {
  turn.state.usage[kind].set(startMs, value);
  persist(turn, { key: bucketKey(kind, startMs), value });
}

function deleteBucket(turn: Turn, kind: BucketKind, startMs: number): void {
  const { usage } = turn.state;
  usage[kind].delete(startMs);
  if (kind === "hours") usage.openHours.delete(startMs);
  persist(turn, { key: bucketKey(kind, startMs), value: undefined });
}
