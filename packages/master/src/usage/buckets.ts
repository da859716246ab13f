/** The stored format of the ledger's buckets. Releases without a ledger ignore these keys, which are outside `registry/`. */
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import type { LedgerRow, LedgerRows, UsageAmounts } from "../state/usage.ts";
import { foldRows, type RowLimits } from "./rows.ts";

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;

export type BucketKind = "hours" | "days";

/** With these limits, a full bucket has about 25 KB for typical names, which is far below the size limit of a ZooKeeper node. */
const storedLimits: RowLimits = { maxFrameworks: 200, maxRoles: 500 };

type StoredRow = [amounts: UsageAmounts, role?: string, frameworkId?: string, name?: string, user?: string];

export function startOf(timeMs: number, lengthMs: number): number {
  return Math.floor(timeMs / lengthMs) * lengthMs;
}

/** Calls `visit` for each hour that overlaps the period, with the length of the overlap. */
export function forEachHour(sinceMs: number, untilMs: number, visit: (startMs: number, overlapMs: number) => void): void {
  for (let atMs = sinceMs; atMs < untilMs;) {
    const startMs = startOf(atMs, hourMs);
    const endMs = Math.min(startMs + hourMs, untilMs);
    visit(startMs, endMs - atMs);
    atMs = endMs;
  }
}

export function bucketKey(kind: BucketKind, startMs: number): string {
  return `usage/${kind}/${startMs}`;
}

export function parseBucketKey(key: string): { readonly kind: BucketKind; readonly startMs: number } | undefined {
  const [, kind, start] = /^usage\/(hours|days)\/(-?\d+)$/.exec(key) ?? [];
  return kind === "hours" || kind === "days" ? { kind, startMs: Number(start) } : undefined;
}

export function encodeBucket(rows: LedgerRows): Uint8Array {
  const stored = [...foldRows(rows, storedLimits).values()].map(({ role, framework, amounts }): StoredRow => {
    const rounded = amounts.map(Math.round) as UsageAmounts;
    if (role === undefined) return [rounded];
    return framework ? [rounded, role, framework.id, framework.name, framework.user] : [rounded, role];
  });
  return encodeUtf8(JSON.stringify(stored));
}

/** A bucket that is missing or invalid has no rows, because a damaged history must not stop the master. */
export function decodeBucket(bytes: Uint8Array | undefined): LedgerRow[] {
  const stored = parseStored(bytes);
  if (!Array.isArray(stored)) return [];
  return stored.filter(isStoredRow).map(([amounts, role, id, name = "", user = ""]) => ({
    role,
    framework: id === undefined ? undefined : { id, name, user },
    amounts,
  }));
}

/** Returns undefined if the value is missing or is not JSON. */
export function parseStored(bytes: Uint8Array | undefined): unknown {
  try {
    return bytes && JSON.parse(decodeUtf8(bytes));
  } catch {
    return undefined;
  }
}

function isStoredRow(row: unknown): row is StoredRow {
  if (!Array.isArray(row)) return false;
  const [amounts, ...names] = row as unknown[];
  return (
    Array.isArray(amounts) &&
    amounts.length === 5 &&
    amounts.every(Number.isFinite) &&
    names.every((name) => typeof name === "string")
  );
}
