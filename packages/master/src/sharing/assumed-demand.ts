import { type Quantities, quantitiesContain } from "@mesolite/resources";
import type { OfferID } from "@mesolite/wire";
import { outstandingOffers } from "../accounting/offers.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { DemandSigns, WaitingRequest } from "../state/sharing.ts";
import type { Turn } from "../turn.ts";
import { demandOf, newRequest, plainAmounts, signsOf } from "./requests.ts";
import type { Shares } from "./shares.ts";

// Frameworks such as Spark never send REQUEST. So that they benefit from preemption, the master assumes that such a framework wants
// another task like its last one, unless it has suppressed offers or has declined an offer of that size.

/** How long a declined offer counts as evidence that the framework does not need its resources. */
const declineMemoryMs = 1_800_000;
const maxHalvings = 4;
const maxRoles = 100;

/** Records the offers that a framework declines. Call it while they are still outstanding. */
export function noteDeclined(turn: Turn, framework: FrameworkRecord, ids: readonly OfferID[]): void {
  if (turn.state.flags.preemptibleRoles.length === 0) return;
  const demand = demandOf(turn, framework);
  if (demand.isExplicit) return;
  for (const { role, resources } of outstandingOffers(turn, framework, ids)) {
    const signs = signsOf(demand, role);
    const amounts = plainAmounts(resources);
    const known = recentlyDeclined(signs, turn.nowMs);
    if (!known || (amounts.get("cpus") ?? 0) >= (known.get("cpus") ?? 0)) signs.declined = { amounts, atMs: turn.nowMs };
  }
}

/** A framework that revives offers has new work. */
export function noteRevived({ state }: Turn, frameworkId: string): void {
  for (const signs of state.sharing.demands.get(frameworkId)?.signs.values() ?? []) signs.declined = undefined;
}

function recentlyDeclined({ declined }: DemandSigns, nowMs: number): Quantities | undefined {
  return declined && nowMs - declined.atMs < declineMemoryMs ? declined.amounts : undefined;
}

/**
 * Updates the assumed requests of a framework that does not send REQUEST.
 * @param held the requests that have a hold. They stay as they are.
 */
export function assumeDemand(
  turn: Turn,
  framework: FrameworkRecord,
  held: ReadonlySet<WaitingRequest>,
  shares: () => Shares,
): void {
  const demand = demandOf(turn, framework);
  if (demand.isExplicit) return;
  const before = new Map(demand.requests.map((request) => [request.role, request]));
  demand.requests = framework.roles.slice(0, maxRoles).flatMap((role) => {
    const [signs, last] = [signsOf(demand, role), before.get(role)];
    if (framework.suppressedRoles.has(role)) return [];
    if (last && held.has(last)) return [last];
    const isTooLarge = last?.obstacle === "nothingToFree" || last?.obstacle === "quotaLimit" || last?.obstacle === "headroom";
    if (isTooLarge && last.searched === 0 && last.planAtMs <= turn.nowMs)
      signs.halvings = (signs.halvings + 1) % (maxHalvings + 1);
    const amounts = signs.lastTask ?? guessSize(turn, shares(), role, signs.halvings);
    const declined = recentlyDeclined(signs, turn.nowMs);
    if (amounts.size === 0 || (declined && quantitiesContain(declined, amounts))) {
      Object.assign(signs, { count: 1, halvings: 0 });
      return [];
    }
    const count = signs.lastTask ? signs.count : 1;
    const request = newRequest(
      { key: role, frameworkId: framework.id, role, name: "", amounts, isGang: false, isAssumed: true, count },
      turn.nowMs,
    );
    return [last ? { ...last, amounts, count } : request];
  });
}

/**
 * Guesses the task size of a framework that has launched nothing: the CPUs of an average agent and half of its memory, but no more
 * than the role's guarantee lacks. Too small a guess would preempt tasks for an offer that the framework cannot use.
 */
function guessSize({ state, allocator }: Turn, shares: Shares, role: string, halvings: number): Quantities {
  const { capacity } = allocator;
  const average = (name: string): number => (capacity.get(name) ?? 0) / Math.max(1, state.agents.size);
  const { guarantees } = shares.account(role);
  const lacking = (name: string): number => (guarantees.get(name) ?? 0) - shares.consumed(role, name);
  const capped = (name: string, millis: number): number =>
    Math.floor(lacking(name) > 0 ? Math.min(millis, lacking(name)) : millis);
  const cpus = capped("cpus", average("cpus")) / 2 ** halvings;
  const sizes = [
    ["cpus", cpus >= 1000 ? Math.floor(cpus / 1000) * 1000 : Math.floor(cpus)],
    ["mem", capped("mem", ((average("mem") / 2) * cpus) / average("cpus"))],
    ["gpus", lacking("gpus") >= 1000 ? 1000 : 0],
  ] as const;
  return new Map(sizes.filter(([, millis]) => millis > 0));
}
