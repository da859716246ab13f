import { type Quantities, quantitiesContain } from "@mesolite/resources";
import type { OfferID } from "@mesolite/wire";
import { outstandingOffers } from "../accounting/offers.ts";
import type { AcceptedOffers } from "../state/accept.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import { type DemandSigns, type FrameworkDemand, heldTasks, type HoldRecord, type WaitingRequest } from "../state/sharing.ts";
import type { Turn } from "../turn.ts";
import { startHold } from "./holds.ts";
import { planHolds } from "./plan-holds.ts";
import { isWithinRate, preemptsFor } from "./preempt.ts";
import { demandOf, newRequest, plainAmounts, signsOf } from "./requests.ts";
import { Shares } from "./shares.ts";
import { victimTasks } from "./victims.ts";

// Frameworks such as Spark never send REQUEST. So that they benefit from preemption, the master assumes that such a framework wants
// another task like its last one, unless it has suppressed offers or has left that much of an offer unused.

/** How long a declined offer counts as evidence that the framework does not need its resources. */
const declineMemoryMs = 1_800_000;

/** The unused part of an accepted offer is weaker evidence, because some frameworks launch only one task per offer. */
const leftoverMemoryMs = 300_000;

const maxDeclined = 8;
const maxHalvings = 4;
const maxRoles = 100;
const maxAssumedTasks = 64;

/** Records the offers that a framework declines. Call it while they are still outstanding. */
export function noteDeclined(turn: Turn, framework: FrameworkRecord, ids: readonly OfferID[]): void {
  if (turn.state.flags.preemptibleRoles.length === 0) return;
  const demand = demandOf(turn, framework);
  if (demand.isExplicit) return;
  for (const { id, agentId, role, resources } of outstandingOffers(turn, framework, ids)) {
    const signs = signsOf(demand, role);
    addDeclined(signs, plainAmounts(resources), turn.nowMs);
    const hold = turn.state.sharing.holdsByAgent.get(agentId);
    if (hold?.offerIds?.includes(id) === true && !signs.lastTask) growHold(turn, demand, hold);
  }
}

function addDeclined(signs: DemandSigns, amounts: Quantities, nowMs: number): void {
  const others = signs.declined.filter((old) => nowMs - old.atMs < declineMemoryMs && !quantitiesContain(amounts, old.amounts));
  if (others.some((old) => quantitiesContain(old.amounts, amounts))) return;
  signs.declined = [...others, { amounts, atMs: nowMs }]
    .sort((a, b) => cpusOf(b.amounts) - cpusOf(a.amounts))
    .slice(0, maxDeclined);
}

/** Records the resources that remain after an ACCEPT has launched its tasks. */
export function noteLeftover({ state, nowMs }: Turn, { framework, role, remaining }: AcceptedOffers): void {
  const signs = state.sharing.demands.get(framework.id)?.signs.get(role);
  if (signs?.lastTask && !signs.launchesAfterLeftover && quantitiesContain(plainAmounts(remaining), signs.lastTask))
    signs.leftoverAtMs = nowMs;
}

/** A framework that revives offers has new work. */
export function noteRevived({ state }: Turn, frameworkId: string): void {
  for (const signs of state.sharing.demands.get(frameworkId)?.signs.values() ?? []) {
    signs.declined = [];
    signs.leftoverAtMs = undefined;
  }
}

function isUnwanted({ declined, leftoverAtMs }: DemandSigns, amounts: Quantities, nowMs: number): boolean {
  return (
    amounts.size === 0 ||
    (leftoverAtMs !== undefined && nowMs - leftoverAtMs < leftoverMemoryMs) ||
    declined.some((offer) => nowMs - offer.atMs < declineMemoryMs && quantitiesContain(offer.amounts, amounts))
  );
}

/**
 * Updates the assumed requests of a framework that does not send REQUEST.
 * @param held the requests that have a hold. They keep their size.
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
    if (last && held.has(last)) return isUnwanted(signs, last.amounts, turn.nowMs) ? [] : [last];
    const isTooLarge = last?.obstacle === "nothingToFree" || last?.obstacle === "quotaLimit" || last?.obstacle === "headroom";
    if (isTooLarge && last.searched === 0 && last.planAtMs <= turn.nowMs)
      signs.halvings = (signs.halvings + 1) % (maxHalvings + 1);
    const amounts = signs.lastTask ?? guessSize(turn, shares(), role, signs);
    if (isUnwanted(signs, amounts, turn.nowMs)) {
      Object.assign(signs, { launched: 0, halvings: 0 });
      return [];
    }
    const count = guessCount(shares, role, signs);
    const request = newRequest(
      { key: role, frameworkId: framework.id, role, name: "", amounts, isGang: false, isAssumed: true, count },
      turn.nowMs,
    );
    return [last ? { ...last, amounts, count } : request];
  });
}

/**
 * Returns for how many tasks to preempt next. The last round is in vain, because only an unused offer shows that the framework has
 * enough. A fair share therefore grows by half in each round. A guarantee is more urgent, and doubles.
 */
function guessCount(shares: () => Shares, role: string, { launched }: DemandSigns): number {
  if (launched === 0) return 1;
  const count = isBelowGuarantee(shares(), role) ? launched + 1 : Math.floor(launched / 2);
  return Math.min(maxAssumedTasks, Math.max(1, count));
}

function isBelowGuarantee(shares: Shares, role: string): boolean {
  return [...shares.guarantees(role).keys()].some((name) => shares.unmet(role, name) > 0);
}

/**
 * Guesses the task size of a framework that has launched nothing. For a fair share, the guess starts at one CPU and grows with each
 * offer that the framework declines, up to the CPUs of an average agent. A guarantee must be met within one grace period, so its
 * guess starts at that maximum, but is no more than the guarantee lacks. The memory is half of what an average agent has for the CPUs.
 */
function guessSize({ state, allocator, nowMs }: Turn, shares: Shares, role: string, signs: DemandSigns): Quantities {
  const { capacity } = allocator;
  const average = (name: string): number => (capacity.get(name) ?? 0) / Math.max(1, state.agents.size);
  const lacking = (name: string): number => shares.unmet(role, name);
  const capped = (name: string, millis: number): number =>
    Math.floor(lacking(name) > 0 ? Math.min(millis, lacking(name)) : millis);
  const sizeWith = (millis: number): Quantities => {
    const cpus = millis >= 1000 ? Math.floor(millis / 1000) * 1000 : Math.floor(millis);
    const sizes = [
      ["cpus", cpus],
      ["mem", capped("mem", ((average("mem") / 2) * cpus) / average("cpus"))],
      ["gpus", lacking("gpus") >= 1000 ? 1000 : 0],
    ] as const;
    return new Map(sizes.filter(([, amount]) => amount > 0));
  };
  const max = capped("cpus", average("cpus"));
  let [tooFew, next] = [0, isBelowGuarantee(shares, role) ? max : Math.min(1000, max)];
  while (next < max && isUnwanted(signs, sizeWith(next), nowMs)) [tooFew, next] = [next, Math.min(max, largerCpus(next))];
  return sizeWith(tooFew + (next - tooFew) / 2 ** signs.halvings);
}

/** Returns the next of 1, 2, 3, 4, 6, 8, 12, 16, 24, ... CPUs, in thousandths. */
function largerCpus(millis: number): number {
  return millis + 1000 * Math.max(1, 2 ** Math.floor(Math.log2(millis / 1000)) / 2);
}

/**
 * Replaces a declined hold with one for the next larger guess on the same agent. The resources that have been freed stay held, so
 * the earlier victims are not wasted. If the agent cannot free more, the hold fails in the next review.
 */
function growHold(turn: Turn, demand: FrameworkDemand, hold: HoldRecord): void {
  const { request: tried } = hold;
  if (!demand.requests.includes(tried)) return;
  const signs = signsOf(demand, tried.role);
  const shares = Shares.of(turn);
  shares.add(tried.role, tried.amounts, -heldTasks(hold));
  const request = { ...tried, amounts: guessSize(turn, shares, tried.role, signs) };
  const entitlements = preemptsFor(turn, request);
  const isLarger = cpusOf(request.amounts) > cpusOf(tried.amounts) && !isUnwanted(signs, request.amounts, turn.nowMs);
  if (!isLarger || entitlements.length === 0) return;
  const search = { view: turn, shares, request, tasks: 1, preemptsFor: entitlements, replaced: [hold], maxWork: Infinity };
  const { agents } = planHolds({ ...search, agentIds: [] });
  const victims = victimTasks(turn, agents);
  if (agents.length === 0 || !isWithinRate(turn, victims.length)) return;
  demand.requests = demand.requests.map((other) => (other === tried ? request : other));
  startHold(turn, request, agents, true);
}

function cpusOf(amounts: Quantities): number {
  return amounts.get("cpus") ?? 0;
}
