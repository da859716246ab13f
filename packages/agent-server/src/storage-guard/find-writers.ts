/** Decides which tasks to stop when a team stores more than its limit. */
import type { MeasuredStore } from "../disk-guard/find-fillers.ts";

const mib = 2 ** 20;

/** The size of each store when the team was last within its limit, or when the store's writer was last stopped. */
export type Baseline = ReadonlyMap<string, number>;

export interface Writers {
  /** The growth of each container that must be stopped. A volume that no container uses belongs to the ID "". */
  readonly growth: ReadonlyMap<string, number>;
  /** The stores that those have enlarged. */
  readonly grown: readonly string[];
  readonly baseline: Baseline;
}

/** What a team may still add on one machine above its limit, because deleting rows from a database also writes. */
export function toleranceOf(limitBytes: number): number {
  return Math.min(1024 * mib, Math.max(16 * mib, limitBytes / 20));
}

/**
 * Blames growth and never size, so that a task that only reads or deletes keeps running.
 * @param toleranceBytes undefined while the team is within its limit
 */
export function findWriters(
  before: Baseline | undefined,
  stores: ReadonlyMap<string, MeasuredStore>,
  toleranceBytes: number | undefined,
): Writers {
  const baseline = new Map<string, number>();
  const added = new Map<string, number>();
  for (const [name, { containerId, used, mayBeOld }] of stores) {
    const known = before?.get(name) ?? (before && !mayBeOld ? 0 : used);
    const base = toleranceBytes === undefined ? (used ?? known) : known;
    if (base !== undefined) baseline.set(name, base);
    added.set(containerId, (added.get(containerId) ?? 0) + (used ?? base ?? 0) - (base ?? 0));
  }
  const amounts = [...added.values()];
  if (amounts.reduce((sum, amount) => sum + amount, 0) <= (toleranceBytes ?? Infinity))
    return { growth: new Map(), grown: [], baseline };
  const threshold = Math.max(...amounts) / 2;
  const growth = new Map([...added].filter(([, amount]) => amount >= threshold));
  const grown = [...stores].filter(
    ([name, { containerId, used = 0 }]) => growth.has(containerId) && used > (baseline.get(name) ?? 0),
  );
  for (const [name, { used = 0 }] of grown) baseline.set(name, used);
  return { growth, grown: grown.map(([name]) => name), baseline };
}
