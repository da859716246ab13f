import type { Pool, RestOfRound } from "./pool.ts";

/** Selects the agents that a round evaluates. */
export interface Selection {
  /**
   * "all" is the periodic (batch) round, which handles every change. "urgent" handles only the changes that should not wait for
   * that round: added or updated agents, resources that were freed rather than declined, and frameworks that subscribed or
   * revived.
   */
  readonly scope: "urgent" | "all";
  /**
   * If set, the round is split into slices, and each slice does about this many evaluations. An evaluation checks one agent for
   * one framework, and visiting an agent counts as {@link evaluationsPerAgent} additional evaluations. Later requests continue
   * the same round until it completes, regardless of their `scope`. An agent that changes after it was evaluated is evaluated
   * again in the next round.
   */
  readonly maxEvaluations?: number;
}

/**
 * The fixed cost of visiting an agent and building its offer. The unit is the time needed to evaluate one framework for one
 * agent.
 */
export const evaluationsPerAgent = 20;

/**
 * Returns the rows of the agents that have changed and have free resources. The first allocation stage visits the agents in the
 * returned order.
 */
export function candidatesOf(pool: Pool, { scope, maxEvaluations }: Selection, arrange: (rows: number[]) => void): number[] {
  if (maxEvaluations === undefined && pool.rest !== undefined) abandonSlicedRound(pool);
  if (pool.rest === undefined) {
    const rows = changedAgents(pool, scope);
    if (rows.length === 0 || maxEvaluations === undefined) {
      arrange(rows);
      return rows;
    }
    arrange(rows);
    pool.rest = { rows, next: 0 };
  }
  return takeSlice(pool, pool.rest, Math.ceil((maxEvaluations as number) / evaluationsPerAgent));
}

function changedAgents(pool: Pool, scope: Selection["scope"]): number[] {
  const rows: number[] = [];
  const isFullScan = scope === "all" || pool.widenedAt > pool.roundedAt;
  if (!pool.changed || (!isFullScan && !pool.urgent)) return rows;
  for (let row = 0; row < pool.agents.rows; row++) {
    if (!isFullScan && pool.agents.urgent[row] !== true) continue;
    if (needsEvaluation(pool, row) && mayOffer(pool, row)) rows.push(row);
  }
  pool.urgent = false;
  if (isFullScan) {
    pool.changed = false;
    pool.roundedAt = pool.version;
  }
  return rows;
}

/**
 * Returns the next agents of a round that was split into slices. Each row is checked again, because it may be out of date: since
 * the round began, the agent may have been evaluated, fully allocated or replaced by another agent.
 */
function takeSlice(pool: Pool, rest: RestOfRound, maxAgents: number): number[] {
  const slice: number[] = [];
  while (rest.next < rest.rows.length && slice.length < maxAgents) {
    const row = rest.rows[rest.next++] as number;
    if (needsEvaluation(pool, row) && mayOffer(pool, row)) slice.push(row);
  }
  if (rest.next >= rest.rows.length) pool.rest = undefined;
  return slice;
}

/** Requeues the agents that a slice did not reach, so that the next slice starts with them. */
export function requeueAgents(pool: Pool, agents: readonly number[]): void {
  if (agents.length === 0) return;
  const later = pool.rest === undefined ? [] : pool.rest.rows.slice(pool.rest.next);
  pool.rest = { rows: [...agents, ...later], next: 0 };
}

/**
 * Abandons a partly finished round because the caller requested a round without slices. The new round is forced to scan all
 * agents.
 */
function abandonSlicedRound(pool: Pool): void {
  pool.rest = undefined;
  pool.changed = true;
  pool.urgent = true;
  pool.roundedAt = 0;
}

function needsEvaluation(pool: Pool, row: number): boolean {
  const evaluatedAt = pool.agents.lookedAt[row] as number;
  return hasGrown(pool, row) || pool.widenedAt > evaluatedAt;
}

/**
 * Whether the agent may have more to offer than at its last evaluation. There are two cases: resources were freed or added, or
 * quota reduced the agent's last offer and the quota state has changed since then. Such an agent is evaluated again for all
 * clients.
 */
export function hasGrown(pool: Pool, row: number): boolean {
  const { agents } = pool;
  const evaluatedAt = agents.lookedAt[row] as number;
  return (agents.grownAt[row] as number) > evaluatedAt || (agents.heldBack[row] === true && pool.quotaChangedAt > evaluatedAt);
}

/** Whether the agent exists, is active and has free resources. */
function mayOffer(pool: Pool, row: number): boolean {
  const { agents } = pool;
  return agents.ids[row] !== undefined && agents.active[row] === true && !isExhausted(pool, row);
}

/** Whether the agent has no free resources. */
export function isExhausted(pool: Pool, row: number): boolean {
  if (pool.agents.extras[row]!.length > 0) return false;
  const columns = pool.agents.free.columns;
  for (let r = 0; r < columns.length; r++) if (columns[r]![row]! > 0) return false;
  return true;
}
