import type { Tone } from "./state-label.tsx";

/** A number of consecutive instances in the same state. */
export interface Run {
  readonly tone: Tone;
  readonly count: number;
}

/** The maximum number of marks. More would not fit into a table column. */
const maxNeedles = 48;

/**
 * Assigns one mark per instance. If there are more than `maxNeedles` instances, the marks are divided proportionally among the
 * states, and every state keeps at least one mark.
 */
export function shareNeedles(runs: readonly Run[], max = maxNeedles): Run[] {
  const present = runs.filter(({ count }) => count > 0);
  const total = present.reduce((sum, { count }) => sum + count, 0);
  if (total <= max) return [...present];
  const shared = present.map(({ tone, count }) => ({ tone, count: Math.max(1, Math.floor((count * max) / total)) }));
  const rest = max - shared.reduce((sum, { count }) => sum + count, 0);
  const largest = shared.reduce((best, run, i) => (run.count > (shared[best]?.count ?? 0) ? i : best), 0);
  return shared.map((run, i) => (i === largest ? { ...run, count: Math.max(1, run.count + rest) } : run));
}
