import { isAllocatableTo, isRevocable, type Quantities, type Resource, reservationRole, toMillis } from "@mesolite/resources";
import { offerBan } from "../../accounting/offer-ban.ts";
import { isOverdue } from "../../sharing/survey.ts";
import type { ApiContext } from "../../views/context.ts";
import type { RequestDetails } from "../../state/sharing.ts";

/** The tasks whose placement is explained. */
export interface Need extends RequestDetails {
  /** Undefined for a role without frameworks. */
  readonly frameworkId: string | undefined;
  readonly role: string;
  /** The scalars of one task. */
  readonly amounts: Quantities;
  /** Whether `amounts` is a real task size. Otherwise it is the size of a minimal task. */
  readonly isKnown: boolean;
  /** The number of tasks that must fit at the same time. */
  readonly tasks: number;
  readonly maxPerAgent: number;
  readonly agentIds: ReadonlySet<string> | undefined;
}

/** The free resources on the agents that the tasks can use. Amounts are in thousandths. */
export interface FreeCapacity {
  readonly agentIds: readonly string[];
  /** The resources of which too little is free. Empty if the tasks fit. */
  readonly scarce: readonly string[];
  /** The number of tasks that fit now. */
  readonly fitting: number;
  readonly free: Quantities;
  readonly largest: Quantities;
  /** The smallest shortfall of any agent for one task. */
  readonly leastLacking: Quantities;
  /** The unused reservations of other roles, by role. */
  readonly reserved: ReadonlyMap<string, Quantities>;
  /** Returns what an agent lacks for one task. */
  lackingOn(agentId: string): Quantities;
}

export function freeCapacity(context: ApiContext, need: Need): FreeCapacity {
  const names = [...need.amounts.keys()];
  const size = [...need.amounts.values()];
  const agentIds = usableAgents(context, need);
  const reserved = new Map<string, Map<string, number>>();
  const [free, largest, fittingByName] = [names.map(() => 0), names.map(() => 0), names.map(() => 0)];
  let closest = { part: Infinity, amounts: names.map(() => 0) };
  let fitting = 0;
  for (const agentId of agentIds) {
    const amounts = freeOn(context, need, agentId, names, reserved);
    let [tasks, part] = [need.maxPerAgent, 0];
    for (const [i, millis] of amounts.entries()) {
      const fits = Math.min(need.maxPerAgent, Math.floor(millis / size[i]!));
      free[i]! += millis;
      largest[i] = Math.max(largest[i]!, millis);
      fittingByName[i]! += fits;
      tasks = Math.min(tasks, fits);
      part += Math.max(0, 1 - millis / size[i]!);
    }
    fitting += tasks;
    if (part > 0 && part < closest.part) closest = { part, amounts };
  }
  const named = (values: readonly number[]): Quantities => new Map(names.map((name, i) => [name, values[i]!]));
  const lacking = (amounts: readonly number[]): Quantities => positive(named(size.map((millis, i) => millis - amounts[i]!)));
  const short = names.filter((_, i) => fittingByName[i]! < need.tasks);
  return {
    agentIds,
    // If each resource is sufficient by itself, they are free on different agents.
    scarce: fitting >= need.tasks || agentIds.length === 0 ? [] : short.length > 0 ? short : names,
    fitting,
    free: named(free),
    largest: named(largest),
    leastLacking: lacking(closest.amounts),
    reserved,
    lackingOn: (agentId) => lacking(freeOn(context, need, agentId, names, new Map())),
  };
}

function usableAgents({ state, allocator }: ApiContext, { frameworkId, role, agentIds }: Need): string[] {
  return [...(agentIds ?? state.agents.keys())].filter((id) => {
    if (frameworkId !== undefined) return allocator.mayUseAgent(frameworkId, role, id);
    const agent = state.agents.get(id);
    return agent !== undefined && offerBan(state, agent) === undefined;
  });
}

/**
 * Returns the amounts that the role could use on an agent. Offers that should return soon count as free, so that the result does
 * not depend on which offers happen to be outstanding. Resources that are held for a request do not count.
 * @param reserved collects the unused reservations of other roles
 */
function freeOn(
  { state, allocator, nowMs }: ApiContext,
  { frameworkId, role }: Need,
  agentId: string,
  names: readonly string[],
  reserved: Map<string, Map<string, number>>,
): number[] {
  const amounts = names.map((name) => allocator.freeAmount(agentId, name));
  const add = (resource: Resource): void => {
    const i = names.indexOf(resource.name);
    if (i < 0 || isRevocable(resource) || resource.disk?.persistence) return;
    const millis = toMillis(resource.scalar?.value ?? 0);
    if (isAllocatableTo(resource, role)) return void (amounts[i]! += millis);
    const owner = reservationRole(resource) ?? "";
    const sums = reserved.get(owner) ?? new Map<string, number>();
    reserved.set(owner, sums.set(resource.name, (sums.get(resource.name) ?? 0) + millis));
  };
  allocator.freeExtrasOn(agentId)?.forEach(add);
  for (const id of state.offersByAgent.get(agentId) ?? []) {
    const offer = state.offers.get(id);
    if (offer && (offer.frameworkId === frameworkId || !isOverdue(offer, nowMs))) offer.resources.forEach(add);
  }
  const hold = state.sharing.holdsByAgent.get(agentId);
  if (!hold || hold.offerIds) return amounts;
  const tasks = hold.tasks.get(agentId) ?? 0;
  return amounts.map((millis, i) => Math.max(0, millis - tasks * (hold.request.amounts.get(names[i]!) ?? 0)));
}

export function positive(amounts: Iterable<readonly [string, number]>): Quantities {
  return new Map([...amounts].filter(([, millis]) => millis > 0));
}

export function only(names: readonly string[], amounts: Quantities): Quantities {
  return new Map([...amounts].filter(([name]) => names.includes(name)));
}
