import { AgentTable } from "./agent-table.ts";
import { ClientTable, type MinAllocatable } from "./client-table.ts";
import type { Framework } from "./framework.ts";
import { OfferFilters } from "./offer-filters.ts";
import type { AllocatorOptions } from "./options.ts";
import { type Amounts, ResourceIndex } from "./resource-index.ts";
import { RoleTree } from "./role-tree.ts";
import type { Totals } from "./share-table.ts";

/** The remainder of a sliced round. The agents still to be evaluated are rows[next..]. */
export interface RestOfRound {
  readonly rows: readonly number[];
  next: number;
}

/**
 * Withholds an agent's free resources from allocation rounds, so that they accumulate for a waiting task. A hold is not an
 * allocation: the resources stay free, and count toward no share. Only the role's limit keeps room for them.
 */
export interface Hold {
  /** The role of the waiting task. */
  readonly role: string;
  /** Only free resources beyond these plain scalars are offered. */
  readonly amounts: Amounts;
  /** Whether the task is within its role's guarantee. Other holds yield to the unsatisfied guarantees of other roles. */
  readonly isGuaranteed: boolean;
  /** The top-level roles to whose guarantees the hold does not yield. */
  readonly excluded?: readonly string[] | undefined;
  /** Whether all of the agent's resources are withheld, because they are about to be offered for the task. */
  readonly isClosed: boolean;
}

/** Everything that a round reads and changes. Mutable, owned by one {@link Allocator}. */
export interface Pool {
  options: AllocatorOptions;
  readonly names: ResourceIndex;
  readonly agents: AgentTable;
  readonly clients: ClientTable;
  readonly roles: RoleTree;
  readonly filters: OfferFilters;
  readonly frameworks: Map<string, Framework>;
  readonly totals: Totals;
  /** The total non-revocable scalars of all agents, whether free or not. */
  readonly capacity: number[];
  /** The headroom: the sum of the free, unreserved, non-revocable scalars of all agents. */
  readonly headroom: number[];
  /** The number of resource names that were known when `resolveNames` last ran. */
  resolvedNames: number;
  /**
   * `options.minAllocatable` with column numbers, computed on first use. Clients share this object, so that it stays in the CPU
   * cache. It never changes, because `makePool` numbers its resources.
   */
  defaultMinAllocatable?: MinAllocatable | undefined;
  /** Agents on which clients hold more than the total, for example because the total shrank. */
  readonly overcommitted: Set<number>;
  /** Incremented on every change that can make resources offerable. */
  version: number;
  /** The `version` at which a framework last became eligible for more resources. Such a change affects all agents. */
  widenedAt: number;
  /** The value of `version` when quota, consumption or headroom last changed. */
  quotaChangedAt: number;
  /** The value of `version` at the last round that scanned all agents. */
  roundedAt: number;
  /** Whether the next full round has anything to evaluate. If not, the round is skipped at no cost. */
  changed: boolean;
  /** Whether some change must be handled before the next batch round. */
  urgent: boolean;
  /** The remainder of the sliced round in progress, if any. */
  rest: RestOfRound | undefined;
  /** Counts passes over the sort orders; see `ShareTable.visited`. */
  pass: number;
  /** The holds by agent row. Undefined while there are none, so that a round does not have to look them up. */
  holds: Map<number, Hold> | undefined;
  /** The sum of the holds by top-level role. Offers leave this much of the role's limit unused. */
  heldQuota?: Map<string, number[]> | undefined;
}

export function makePool(options: AllocatorOptions): Pool {
  const names = new ResourceIndex();
  const excluded: boolean[] = [];
  for (const name of options.fairSharingExcluded) excluded[names.numberOf(name)] = true;
  for (const minimum of options.minAllocatable) names.amountsOf(minimum);
  const totals: Totals = { millis: [], excluded, version: 0 };
  const clients = new ClientTable(totals);
  return {
    options,
    names,
    agents: new AgentTable(),
    clients,
    roles: new RoleTree(totals, clients, names, options.preemptibleRoles),
    filters: new OfferFilters(),
    frameworks: new Map(),
    totals,
    capacity: [],
    headroom: [],
    resolvedNames: names.names.length,
    defaultMinAllocatable: undefined,
    overcommitted: new Set(),
    version: 1,
    widenedAt: 0,
    quotaChangedAt: 0,
    roundedAt: 0,
    changed: false,
    urgent: false,
    rest: undefined,
    pass: 0,
    holds: undefined,
  };
}

/**
 * Records that an agent has more resources to offer. If `urgent` is set, they are offered without waiting for the next periodic
 * (batch) round.
 */
export function noteGrowth(pool: Pool, agent: number, urgent: boolean): void {
  pool.agents.grownAt[agent] = ++pool.version;
  pool.changed = true;
  if (!urgent) return;
  pool.agents.urgent[agent] = true;
  pool.urgent = true;
}

/** Records that a client became eligible for more resources, so that every agent is evaluated for it immediately. */
export function noteWidened(pool: Pool, client: number): void {
  pool.clients.widenedAt[client] = pool.widenedAt = ++pool.version;
  pool.changed = true;
  pool.urgent = true;
}

/**
 * Records a change of quota, consumption or headroom. Every agent whose last offer was reduced by quota is then evaluated again
 * in the next round.
 */
export function noteQuotaChange(pool: Pool): void {
  pool.quotaChangedAt = ++pool.version;
  pool.changed = true;
}
