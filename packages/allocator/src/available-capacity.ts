import { fromMillis, isWithinRoles, type Resources, topLevelRole } from "@mesolite/resources";
import { consider, makeEvaluation, type QuotaHolder, type QuotaState, surplus, type Verdict, type PoolView } from "./consider.ts";
import { limitLeftOf, missingOf, requiredHeadroom } from "./guarantees.ts";
import type { Pool } from "./pool.ts";
import type { AmountsByName } from "./smallest-changes.ts";
import { joinAllocated } from "./split.ts";

export interface CapacityRequest {
  readonly frameworkId: string;
  /** The framework does not have to be subscribed to this role. */
  readonly role: string;
  /** Pagination cursor: `next` from the previous response. */
  readonly from?: number;
  /** The maximum number of agents to evaluate. */
  readonly limit: number;
}

/** The resources that a framework could be offered in a role, ignoring its filters and suppression. */
export interface AvailableCapacity {
  /**
   * For each agent, the free resources that the role could use if quota did not apply. `resources` is empty for an agent that is
   * fully allocated.
   */
  readonly agents: readonly { readonly agentId: string; readonly resources: Resources }[];
  /** The number of agents that cannot be offered even if they have free resources, grouped by reason. */
  readonly excluded: Readonly<Partial<Record<Exclusion, number>>>;
  /**
   * How much more the role may consume across all agents before it reaches its quota limit, by resource name. Resources without a
   * limit are omitted.
   */
  readonly limitLeft: AmountsByName;
  /**
   * How much the role can use without taking resources that must stay free for the guarantees of other roles. A resource is omitted
   * if those guarantees do not restrict it.
   */
  readonly headroomLeft: AmountsByName;
  /** The cursor for the next page; absent on the last page. */
  readonly next?: number;
}

/**
 * Evaluates agents as an allocation round would, but ignores filters, holds and quota. Quota is ignored because it limits a role's total
 * across the cluster, not its use of a single agent. This function does not change state.
 */
export function availableCapacity(
  pool: Pool,
  { frameworkId, role, from = 0, limit }: CapacityRequest,
): AvailableCapacity | undefined {
  const framework = pool.frameworks.get(frameworkId);
  if (framework === undefined) return undefined;
  const node: QuotaHolder = quotaHolderOf(pool, role);
  const world: PoolView = {
    ...pool,
    holds: undefined,
    clients: { node: [{ ...node, parent: undefined, limit: [] }], framework: [framework], minAllocatable: [[]] },
    filters: { blocking: () => undefined },
  };
  const quota: QuotaState = { stage: "everything", required: [] };
  const evaluation = makeEvaluation(world);
  const agents: { agentId: string; resources: Resources }[] = [];
  const excluded: Partial<Record<Exclusion, number>> = {};
  const end = Math.min(pool.agents.rows, from + limit);
  for (let row = from; row < end; row++) {
    const agentId = pool.agents.ids[row];
    if (agentId === undefined) continue;
    const verdict = pool.agents.active[row] === true ? consider(world, quota, row, 0, evaluation) : "agentInactive";
    if (verdict === "offer")
      agents.push({ agentId, resources: joinAllocated([...evaluation.want], evaluation.extras, pool.names, { role }) });
    else if (isExclusion(verdict)) excluded[verdict] = (excluded[verdict] ?? 0) + 1;
    else agents.push({ agentId, resources: [] });
  }
  return { agents, excluded, ...quotaLeft(pool, node), ...(end < pool.agents.rows ? { next: end } : {}) };
}

/** Returns the role's node, or an empty one if the role is not in use. */
export function quotaHolderOf({ roles, options }: Pool, role: string): QuotaHolder {
  const isPreemptible = isWithinRoles(role, options.preemptibleRoles ?? []);
  return (
    roles.get(role) ?? {
      path: role,
      parent: roles.get(topLevelRole(role)),
      reserved: [],
      spent: [],
      limit: [],
      guarantee: [],
      isPreemptible,
    }
  );
}

/** The reasons for not offering an agent that do not depend on its free resources. */
const exclusions = ["agentInactive", "constraint", "gpus", "region", "multiRole", "hierarchicalRole"] as const;

type Exclusion = (typeof exclusions)[number];

function isExclusion(verdict: Verdict | "agentInactive"): verdict is Exclusion {
  return (exclusions as readonly string[]).includes(verdict);
}

function quotaLeft(pool: Pool, node: QuotaHolder): Pick<AvailableCapacity, "limitLeft" | "headroomLeft"> {
  const quota: QuotaState = { stage: "everything", required: requiredHeadroom(pool) };
  const limitLeft: Record<string, number> = {};
  const headroomLeft: Record<string, number> = {};
  for (const [r, name] of pool.names.names.entries()) {
    const limit = limitLeftOf(node, r);
    if (limit < Infinity) limitLeft[name] = fromMillis(Math.max(0, limit));
    const missing = missingOf(node, r);
    const beside = (quota.required[r] ?? 0) > missing ? missing + surplus(pool, quota, node, r) : Infinity;
    if (beside < Infinity) headroomLeft[name] = fromMillis(beside);
  }
  return { limitLeft, headroomLeft };
}
