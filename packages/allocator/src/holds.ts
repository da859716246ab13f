import { addResources, type Quantities, topLevelRole } from "@mesolite/resources";
import { take } from "./accounts.ts";
import { consider, isRemote, makeEvaluation, type PoolView, type QuotaState } from "./consider.ts";
import { isUnsatisfied, requiredHeadroom } from "./guarantees.ts";
import { type Hold, noteGrowth, noteQuotaChange, type Pool } from "./pool.ts";
import { accumulate, type Amounts, setAmount, unknownResource } from "./resource-index.ts";
import { allowanceOf } from "./role-account.ts";
import type { RoleNode } from "./role-tree.ts";
import type { Allocation } from "./round.ts";
import { joinAllocated, makeSplit } from "./split.ts";

// Sets and removes holds, and offers the resources that they have collected. The master decides what to hold; see `Hold`.

export interface HoldSpec extends Omit<Hold, "amounts"> {
  readonly amounts: Quantities;
}

export function setHold(pool: Pool, agentId: string, spec: HoldSpec | undefined): void {
  const agent = pool.agents.rowOf(agentId);
  if (agent === undefined) return;
  const before = pool.holds?.get(agent);
  dropHold(pool, agent);
  if (spec !== undefined) {
    const hold = { ...spec, amounts: knownAmounts(pool, spec.amounts) };
    (pool.holds ??= new Map()).set(agent, hold);
    countHeld(pool, hold, 1);
  }
  if (before === undefined) return;
  const admitsMore = before.excluded?.some((role) => spec?.excluded?.includes(role) !== true) === true;
  if (spec !== undefined && (spec.isClosed || !(before.isClosed || admitsMore))) return;
  noteGrowth(pool, agent, true);
  noteQuotaChange(pool);
}

export function dropHold(pool: Pool, agent: number): void {
  const hold = pool.holds?.get(agent);
  if (hold !== undefined) countHeld(pool, hold, -1);
  pool.holds?.delete(agent);
  if (pool.holds?.size === 0) pool.holds = undefined;
}

function countHeld(pool: Pool, { role, amounts }: Hold, factor: 1 | -1): void {
  const owner = topLevelRole(role);
  const sum = pool.heldQuota?.get(owner) ?? [];
  accumulate(sum, amounts, factor);
  if (sum.some((millis) => millis > 0)) (pool.heldQuota ??= new Map()).set(owner, sum);
  else pool.heldQuota?.delete(owner);
}

/** Omits unknown resource names. They come from frameworks, and so must not get a column. */
function knownAmounts({ names }: Pool, quantities: Quantities): Amounts {
  const amounts: number[] = [];
  for (const [name, millis] of quantities) if (names.find(name) !== unknownResource) setAmount(amounts, names.find(name), millis);
  return amounts;
}

/** Whether the agent could be offered to the framework in the role, if it had free resources and neither quota nor filters applied. */
export function mayUseAgent(pool: Pool, frameworkId: string, role: string, agentId: string): boolean {
  const { agents, options } = pool;
  const agent = agents.rowOf(agentId);
  const spec = pool.frameworks.get(frameworkId)?.spec;
  if (agent === undefined || spec === undefined || agents.active[agent] !== true) return false;
  const traits = agents.traits[agent]!;
  return (
    (spec.traits.gpuResources || !options.filterGpuResources || agents.hasGpus[agent] !== true) &&
    (spec.traits.regionAware || !isRemote(pool, traits)) &&
    (traits.multiRole || !spec.traits.multiRole) &&
    (traits.hierarchicalRole || !role.includes("/")) &&
    spec.exclusion?.excludes(role, agentId) !== true
  );
}

/**
 * Allocates the needed scalars on all given agents or on none, regardless of holds, filters and the order of shares. Each
 * allocation also includes the agent's other free resources, such as ports, as far as quota allows. The agents' holds end.
 * @param needs the scalars by agent ID
 * @returns undefined if an agent lacks the resources, or if quota does not allow their sum
 */
export function offerHeld(
  pool: Pool,
  frameworkId: string,
  role: string,
  needs: ReadonlyMap<string, Quantities>,
  nowMs: number,
): Allocation[] | undefined {
  const client = pool.frameworks.get(frameworkId)?.clients.get(role);
  if (client === undefined || pool.clients.enlisted[client] !== true) return undefined;
  const node = pool.clients.node[client] as RoleNode;
  const parts: { readonly agentId: string; readonly agent: number; readonly amounts: Amounts }[] = [];
  const sum: number[] = [];
  for (const [agentId, quantities] of needs) {
    const agent = pool.agents.rowOf(agentId);
    if (agent === undefined || !mayUseAgent(pool, frameworkId, role, agentId)) return undefined;
    for (const [name, millis] of quantities)
      if ((pool.agents.free.columns[pool.names.find(name)]?.[agent] ?? 0) < millis) return undefined;
    const amounts = knownAmounts(pool, quantities);
    accumulate(sum, amounts);
    parts.push({ agentId, agent, amounts });
  }
  const allowance = allowanceOf(pool, node);
  if (sum.some((millis, r) => millis > allowance[r]!)) return undefined;
  // Allocate the needed amounts on every agent first. Otherwise the rest of the first agent could use up the role's quota.
  const allocate = (agent: number, plain: Amounts, extras: Allocation["resources"]): Allocation["resources"] => {
    const resources = joinAllocated(plain, extras, pool.names, node.allocation);
    take(pool, agent, client, resources, makeSplit(plain, extras, pool.names), nowMs);
    return resources;
  };
  const needed = parts.map(({ agent, amounts }) => allocate(agent, amounts, []));
  for (const { agentId } of parts) setHold(pool, agentId, undefined);
  const view: PoolView = {
    ...pool,
    holds: undefined,
    clients: { node: [node], framework: [pool.clients.framework[client]!], minAllocatable: [[]] },
    filters: { blocking: () => undefined },
  };
  const evaluation = makeEvaluation(view);
  const required = requiredHeadroom(pool);
  const allocations = parts.map(({ agentId, agent }, i): Allocation => {
    const stages: QuotaState["stage"][] = isUnsatisfied(node) ? ["guarantees", "everything"] : ["everything"];
    const hasMore = stages.some((stage) => consider(view, { stage, required }, agent, 0, evaluation) === "offer");
    const rest = hasMore ? allocate(agent, [...evaluation.want], evaluation.extras) : [];
    return { frameworkId, role, agentId, resources: addResources(needed[i]!, rest) };
  });
  node.clients.markStale();
  pool.roles.markStale(node);
  noteQuotaChange(pool);
  return allocations;
}
