import type { Pool } from "./pool.ts";

/** The number of agents per call of {@link prefetchAgents}. Their data must fit in the CPU cache. */
export const PREFETCH_AGENTS = 32;

/**
 * Loads the objects of the next agents in `rows` into the CPU cache, and changes nothing. A round visits agents in random order,
 * so each visit would otherwise wait for a dozen cache misses in sequence. In these short loops the CPU overlaps the misses of
 * several agents.
 * @returns a meaningless number that the caller must store, because the compiler removes reads whose results are unused
 */
export function prefetchAgents({ agents, filters }: Pool, rows: readonly number[], from: number): number {
  const to = Math.min(rows.length, from + PREFETCH_AGENTS);
  let sum = 0;
  for (let i = from; i < to; i++) {
    const row = rows[i]!;
    sum += agents.extras[row]!.length + agents.holdings[row]!.length;
    if (agents.traits[row]!.multiRole) sum++;
    if (filters.refusals.hasBitset(row)) sum++;
    sum += agents.lastOffered[row]?.split.plain.length ?? 0;
  }
  for (let i = from; i < to; i++) {
    const row = rows[i]!;
    const extras = agents.extras[row]!;
    const holdings = agents.holdings[row]!;
    if (extras.length > 0 && extras[0]!.type === "SCALAR") sum++;
    if (holdings.length > 0) sum += holdings[0]!.client;
  }
  for (let i = from; i < to; i++) {
    const split = agents.lastOffered[rows[i]!]?.split;
    if (split !== undefined && (split.plain[0] ?? 0) + (split.all[0] ?? 0) + (split.quota[0] ?? 0) > 0) sum++;
  }
  return sum;
}
