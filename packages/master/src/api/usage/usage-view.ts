import type { UsageHours, UsageReport, UsageRow } from "@mesolite/api";
import { type ApiRequest, arrayParts, badRequest, forbidden, jsonReply, textBody, type Viewer } from "@mesolite/http-api";
import { isStrictSubrole } from "@mesolite/resources";
import { seesFramework } from "../../permissions/visibility.ts";
import type { LedgerRow, LedgerRows, UsageAmounts } from "../../state/usage.ts";
import { dayMs, hourMs, startOf } from "../../usage/buckets.ts";
import { addAmounts, addRow, noAmounts } from "../../usage/rows.ts";
import { type LedgerBucket, snapshotLedger } from "../../usage/snapshot.ts";
import type { ApiResult } from "../../views/api-result.ts";
import type { ApiContext } from "../../views/context.ts";
import { firstOf } from "../../views/first-of.ts";
import { paused } from "../../views/paused.ts";
import { type ParsedUsageQuery, parseUsageQuery } from "./parse-query.ts";

type Parts<Result = void> = Generator<string, Result, undefined>;
type Period = Pick<UsageReport, "sinceMs" | "untilMs">;

/** The number of rows to handle between two yields, which takes about a millisecond. */
const rowsPerPause = 1_000;

/**
 * GET /usage: reports resource hours for a period. It omits the roles that the caller may not view. A framework that the caller
 * may not view counts toward its role without being listed, as in GET /roles.
 */
export function usageView({ query }: ApiRequest, { state, viewer, nowMs }: ApiContext): ApiResult {
  const parsed = parseUsageQuery(query, nowMs);
  if (!parsed.ok) return badRequest(parsed.error);
  const refusal = parsed.value.role === undefined ? undefined : viewer.refusal("view_roles", parsed.value.role);
  if (refusal !== undefined) return forbidden(refusal);
  return jsonReply(textBody(reportParts(snapshotLedger(state, nowMs), parsed.value, viewer, nowMs)));
}

function* reportParts(ledger: readonly LedgerBucket[], query: ParsedUsageQuery, viewer: Viewer, nowMs: number): Parts {
  const wholeDays = new Set(ledger.filter(({ lengthMs }) => lengthMs === dayMs).map(({ startMs }) => startMs));
  /** Returns the hour or day around a time. It is always a day if that day's hours have been merged. */
  const intervalAt = (timeMs: number, stepMs = hourMs): Period => {
    const lengthMs = wholeDays.has(startOf(timeMs, dayMs)) ? dayMs : stepMs;
    return { sinceMs: startOf(timeMs, lengthMs), untilMs: startOf(timeMs, lengthMs) + lengthMs };
  };
  const { sinceMs } = intervalAt(query.sinceMs);
  const untilMs = Math.min(nowMs, intervalAt(query.untilMs - 1).untilMs);
  const intervals = new Map<number, LedgerBucket[]>();
  for (const bucket of ledger) {
    if (bucket.startMs < sinceMs || bucket.startMs >= untilMs) continue;
    const startMs = intervalAt(bucket.startMs, query.stepMs).sinceMs;
    intervals.set(startMs, [...(intervals.get(startMs) ?? []), bucket]);
  }
  yield JSON.stringify({ sinceMs, untilMs, recordedSinceMs: ledger[0]?.startMs }).slice(0, -1);
  const sums: LedgerRows = new Map();
  const total = noAmounts();
  let separator = "";
  if (query.stepMs !== undefined) yield ',"series":[';
  for (const [startMs, buckets] of intervals) {
    const roles: LedgerRows = new Map();
    for (const bucket of buckets) {
      for (const { role, framework, amounts } of bucket.rows()) {
        if (!isSelected(role, query, viewer)) continue;
        const isListed = query.isByFramework && framework !== undefined && seesFramework(viewer, framework);
        addRow(sums, { role, framework: isListed ? framework : undefined, amounts });
        addRow(roles, { role, amounts });
        addAmounts(total, amounts);
      }
      yield "";
    }
    if (query.stepMs === undefined || roles.size === 0) continue;
    const endMs = Math.min(untilMs, intervalAt(startMs, query.stepMs).untilMs);
    yield `${separator}{"sinceMs":${Math.max(sinceMs, startMs)},"untilMs":${endMs},"roles":`;
    yield* arrayParts(roles.values(), rowJson);
    yield "}";
    separator = ",";
  }
  if (query.stepMs !== undefined) yield "]";
  yield `,"total":${JSON.stringify(hoursOf(total))},"rows":`;
  yield* arrayParts(yield* limited(yield* sorted(sums.values()), query.limit), rowJson);
  yield "}";
}

function isSelected(role: string | undefined, query: ParsedUsageQuery, viewer: Viewer): boolean {
  if (role === undefined) return query.role === undefined && viewer.mayAlways("view_roles");
  return (query.role === undefined || role === query.role || isStrictSubrole(role, query.role)) && viewer.may("view_roles", role);
}

function* sorted(rows: Iterable<LedgerRow>): Parts<LedgerRow[]> {
  const heap = firstOf<LedgerRow>(Infinity, ({ amounts: left }, { amounts: right }) => right[0] - left[0] || right[1] - left[1]);
  let added = 0;
  for (const row of rows) {
    heap.add(row);
    if (++added % rowsPerPause === 0) yield "";
  }
  return yield* paused(heap.take(), "");
}

/** Keeps the first `limit` frameworks of sorted rows, and sums the remaining ones per role. */
function* limited(rows: LedgerRow[], limit: number): Parts<LedgerRow[]> {
  if (rows.length <= limit) return rows;
  const kept: LedgerRows = new Map();
  let frameworks = 0;
  for (const [index, row] of rows.entries()) {
    addRow(kept, row.framework && ++frameworks > limit ? { role: row.role, amounts: row.amounts } : row);
    if (index % rowsPerPause === 0) yield "";
  }
  return yield* sorted(kept.values());
}

function rowJson({ role, framework, amounts }: LedgerRow): string {
  const row: UsageRow = { role, frameworkId: framework?.id, frameworkName: framework?.name, ...hoursOf(amounts) };
  return JSON.stringify(row);
}

function hoursOf([cpus, memMiB, gpus, revocableCpus, revocableMemMiB]: UsageAmounts): UsageHours {
  const hours = (amount: number): number => Math.round((amount / hourMs) * 1e9) / 1e9;
  return {
    cpuHours: hours(cpus),
    memGiBHours: hours(memMiB / 1024),
    gpuHours: hours(gpus),
    revocableCpuHours: hours(revocableCpus),
    revocableMemGiBHours: hours(revocableMemMiB / 1024),
  };
}
