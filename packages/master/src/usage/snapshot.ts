import type { MasterState } from "../state/master-state.ts";
import type { LedgerRow } from "../state/usage.ts";
import { dayMs, decodeBucket, forEachHour, hourMs } from "./buckets.ts";
import { emptyRow } from "./meters.ts";
import { addAmounts } from "./rows.ts";

/** The usage of one hour or one day. Buckets may overlap, in which case their usage adds up. */
export interface LedgerBucket {
  readonly startMs: number;
  readonly lengthMs: number;
  /** Decodes the bucket. */
  readonly rows: () => readonly LedgerRow[];
}

/** Returns the ledger up to `nowMs`, oldest bucket first. Later events do not change the result. */
export function snapshotLedger(state: MasterState, nowMs: number): LedgerBucket[] {
  const { hours, days, openHours, meters } = state.usage;
  const live = new Map<number, LedgerRow[]>();
  for (const [startMs, rows] of openHours)
    live.set(
      startMs,
      [...rows.values()].map((row) => ({ ...row, amounts: [...row.amounts] })),
    );
  for (const meter of meters.values())
    forEachHour(meter.sinceMs, nowMs, (startMs, overlapMs) => {
      const row = emptyRow(state, meter);
      addAmounts(row.amounts, meter.heldMillis, overlapMs / 1000);
      const rows = live.get(startMs);
      if (rows) rows.push(row);
      else live.set(startMs, [row]);
    });
  const closedHours = [...hours].filter(([startMs]) => !openHours.has(startMs));
  return [
    ...[...days].map(([startMs, bytes]) => ({ startMs, lengthMs: dayMs, rows: () => decodeBucket(bytes) })),
    ...closedHours.map(([startMs, bytes]) => ({ startMs, lengthMs: hourMs, rows: () => decodeBucket(bytes) })),
    ...[...live].map(([startMs, rows]) => ({ startMs, lengthMs: hourMs, rows: () => rows })),
  ].sort((left, right) => left.startMs - right.startMs);
}
