import { fromMillis, type Resources } from "@mesolite/resources";
import { consider, makeEvaluation, type QuotaHolder, type QuotaState, surplus, type Verdict, type PoolView } from "./consider.ts";
import { missingOf, requiredHeadroom } from "./guarantees.ts";
import type { Pool } from "./pool.ts";
import type { AmountsByName } from "./smallest-changes.ts";
import { joinAllocated } from "./split.ts";

export interface ProspectRequest {
  readonly frameworkId: string;
  /** Also one that the framework is not subscribed to yet. */
  readonly role: string;
  /** Where to go on: `next` of the answer before. */
  readonly from?: number;
  /** Agents to look at. */
  readonly limit: number;
}

/** What a framework could be offered in a role, had it declined nothing and did it ask. */
export interface Prospects {
  /** What is free on each agent for the role; nothing where all is held. Quota is not in it. */
  readonly agents: readonly { readonly agentId: string; readonly resources: Resources }[];
  /** Agents that would not be offered whatever is free there, by why. */
  readonly excluded: Readonly<Partial<Record<Exclusion, number>>>;
  /** All that the role's limit leaves, over all agents: scalars by name; absent where there is no limit. */
  readonly limitLeft: AmountsByName;
  /** All that may be used without touching what is kept for guarantees of other roles; likewise. */
  readonly headroomLeft: AmountsByName;
  /** Absent: these were the last agents. */
  readonly next?: number;
}

/** Asks the function that decides in a round, without the filters and without quota, which is about the sum. Changes nothing. */
export function prospects(pool: Pool, { frameworkId, role, from = 0, limit }: ProspectRequest): Prospects | undefined {
  const framework = pool.frameworks.get(frameworkId);
  if (framework === undefined) return undefined;
  const node: QuotaHolder = pool.roles.get(role) ?? { path: role, reserved: [], spent: [], limit: [], guarantee: [] };
  const world: PoolView = {
    ...pool,
    clients: { node: [{ ...node, limit: [] }], framework: [framework], minAllocatable: [[]] },
    filters: { blocking: () => undefined },
  };
  const quota: QuotaState = { stage: "everything", required: [] };
  const look = makeEvaluation(world);
  const agents: { agentId: string; resources: Resources }[] = [];
  const excluded: Partial<Record<Exclusion, number>> = {};
  const end = Math.min(pool.agents.rows, from + limit);
  for (let row = from; row < end; row++) {
    const agentId = pool.agents.ids[row];
    if (agentId === undefined) continue;
    const verdict = pool.agents.active[row] === true ? consider(world, quota, row, 0, look) : "agentInactive";
    if (verdict === "offer")
      agents.push({ agentId, resources: joinAllocated([...look.want], look.extras, pool.names, { role }) });
    else if (isExclusion(verdict)) excluded[verdict] = (excluded[verdict] ?? 0) + 1;
    else agents.push({ agentId, resources: [] });
  }
  return { agents, excluded, ...quotaLeft(pool, node), ...(end < pool.agents.rows ? { next: end } : {}) };
}

/** All others are about how much is free. */
const exclusions = ["agentInactive", "constraint", "gpus", "region", "multiRole", "hierarchicalRole"] as const;

type Exclusion = (typeof exclusions)[number];

function isExclusion(verdict: Verdict | "agentInactive"): verdict is Exclusion {
  return (exclusions as readonly string[]).includes(verdict);
}

function quotaLeft(pool: Pool, node: QuotaHolder): Pick<Prospects, "limitLeft" | "headroomLeft"> {
  const quota: QuotaState = { stage: "everything", required: requiredHeadroom(pool) };
  const limitLeft: Record<string, number> = {};
  const headroomLeft: Record<string, number> = {};
  for (const [r, name] of pool.names.names.entries()) {
    const limit = (node.limit[r] ?? Infinity) - (node.reserved[r] ?? 0) - (node.spent[r] ?? 0);
    if (limit < Infinity) limitLeft[name] = fromMillis(Math.max(0, limit));
    const beside = missingOf(node, r) + surplus(pool, quota, r);
    if (beside < Infinity) headroomLeft[name] = fromMillis(beside);
  }
  return { limitLeft, headroomLeft };
}
