import { type Quantities, quantitiesOf } from "@mesolite/resources";
import { findTask } from "../accounting/tasks.ts";
import type { Entitlement, WaitingRequest } from "../state/sharing.ts";
import type { TaskRecord } from "../state/task.ts";
import { type ClusterView, isSameTeam, rivalsKey, type Shares } from "./shares.ts";
import { type Candidate, hasVolume, isKept, type Vector } from "./survey.ts";

/** After one role has preempted another, the reverse is not allowed for this long, except to get back a guarantee. */
const reversalDelayMs = 600_000;

/** For this long, a gang gives way to a fair share only if its role can spare all of it. It may have saved up just as long. */
const gangProtectionMs = 600_000;

/** The most tasks that are preempted for one waiting task. */
const maxVictims = 256;

export interface VictimSearch {
  readonly view: ClusterView;
  /** The shares, including the waiting task. They are not changed. */
  readonly shares: Shares;
  readonly request: Pick<WaitingRequest, "frameworkId" | "role" | "amounts" | "isLongRunning">;
  readonly preemptsFor: readonly Entitlement[];
  /** Whether the task exceeds the quota limit, so that only victims under the same limit help. */
  readonly isAtLimit: boolean;
  /** The number of the role's tasks that count as borrowed, because the tasks that they replace will be stopped. */
  readonly surge: number;
  readonly entitlement: Entitlement;
  readonly names: readonly string[];
}

/**
 * Picks candidates that free `shortfall`: those that are `firstToGo`, and among them the fewest and youngest. The choice is greedy,
 * so it is not always the smallest set when several resources are short.
 * @param candidates youngest first
 * @returns undefined if the candidates that may be preempted do not free enough
 */
export function pickVictims(
  search: VictimSearch,
  candidates: readonly Candidate[],
  shortfall: Vector,
): readonly Candidate[] | undefined {
  if (candidates.length === 0) return shortfall.some((millis) => millis > 0) ? undefined : [];
  const shares = search.shares.fork();
  const short = search.names.filter((_, i) => shortfall[i]! > 0);
  const roles = [...new Set(candidates.map(({ role }) => role))].filter(
    (role) => isRival(search, role) && !isReversal(search, role, short),
  );
  let left = candidates.filter(
    ({ role, priority, tasks }) =>
      roles.includes(role) &&
      (role !== search.request.role || (priority !== undefined && tasks[0]?.frameworkId === search.request.frameworkId)),
  );
  let missing = shortfall;
  const victims: Candidate[] = [];
  while (missing.some((millis) => millis > 0)) {
    const best = mostUseful(firstToGo(left, missing), missing, shortfall);
    if (!best || victims.length === maxVictims) return undefined;
    // Count only the part that the waiting task needs, because the victim's role can have the rest back. Otherwise a role with a
    // few large tasks would never give way.
    const part = Math.max(...missing.map((millis, i) => (millis > 0 && best.amounts[i]! > 0 ? millis / best.amounts[i]! : 0)));
    const isForShare = search.entitlement === "fairShare" || isSameTeam(best.role, search.request.role);
    const isWhole = isGang(best) && isForShare && best.runTimeMs < gangProtectionMs;
    const [held, factor] = [heldBy(best), isWhole ? 1 : (Math.min(1, part) * best.tasks.length) / best.total];
    shares.add(best.role, held, -factor);
    if (mayGiveWay(search, shares, best.role, short) || isBorrowing(search, best.role, short, [...victims, best])) {
      victims.push(best);
      missing = missing.map((millis, i) => millis - best.amounts[i]!);
      left = left.filter((other) => other !== best);
    } else {
      shares.add(best.role, held, factor);
      left = isWhole
        ? left.filter((other) => other !== best)
        : left.filter(({ role, amounts }) => role !== best.role || amounts.some((millis, i) => millis < best.amounts[i]!));
    }
  }
  return withoutUnneeded(victims, missing);
}

/** Returns a test that rejects the roles from which `pickVictims` would take no task on any agent. */
export function possibleVictimRoles(search: VictimSearch): (role: string) => boolean {
  const known = new Map<string, boolean>();
  return (role) => {
    if (!known.has(role))
      known.set(
        role,
        isRival(search, role) && (mayGiveWay(search, search.shares, role, []) || isBorrowing(search, role, [], [])),
      );
    return known.get(role) === true;
  };
}

/** A guarantee does not count within a team, so its roles wait for --preemption_delay before they preempt each other. */
function isRival({ request, preemptsFor, isAtLimit }: VictimSearch, role: string): boolean {
  if (!isSameTeam(role, request.role)) return !isAtLimit;
  return preemptsFor.includes("fairShare") && (role !== request.role || request.isLongRunning === true);
}

/** Returns all scalars of the candidate's tasks. The members of a gang on other agents are assumed to have the same size. */
export function heldBy({ tasks, total }: Candidate): Quantities {
  const local = quantitiesOf(tasks.flatMap((task) => task.resources));
  return total === tasks.length ? local : new Map([...local].map(([name, millis]) => [name, (millis * total) / tasks.length]));
}

/** Returns the tasks that the plans kill, including the members of gangs on other agents. */
export function victimTasks(view: ClusterView, plans: readonly { readonly victims: readonly Candidate[] }[]): TaskRecord[] {
  const { state } = view;
  const membersOf = ({ key, tasks }: Candidate): readonly TaskRecord[] =>
    [...((typeof key === "string" && state.sharing.gangs.get(key)) || [])]
      .flatMap((id) => findTask(state, tasks[0]!.frameworkId, id) ?? [])
      .filter((task) => isKept(task) && !hasVolume(view, [task]));
  return [...new Set(plans.flatMap(({ victims }) => victims.flatMap((victim) => [...victim.tasks, ...membersOf(victim)])))];
}

function isGang({ key, total }: Candidate): boolean {
  return typeof key === "string" && total > 1;
}

/** Separate tasks give way before gangs, and gangs before long-running tasks. */
export function tierOf(candidate: Candidate): number {
  return candidate.isLongRunning ? 2 : Number(isGang(candidate));
}

/** Lower ranks give way first. They are compared only within a role, because every team chooses its own priorities. */
export function rankOf({ isLongRunning, priority = 0 }: Candidate): number {
  return isLongRunning ? Infinity : priority;
}

/** Returns the useful candidates that have the lowest rank in their role, and of those the lowest tier. */
function firstToGo(candidates: readonly Candidate[], missing: Vector): readonly Candidate[] {
  const useful = candidates.filter(({ amounts }) => amounts.some((millis, i) => millis > 0 && missing[i]! > 0));
  const lowest = new Map<string, number>();
  for (const one of useful) lowest.set(one.role, Math.min(lowest.get(one.role) ?? Infinity, rankOf(one)));
  const first = useful.filter((one) => rankOf(one) === lowest.get(one.role));
  const tier = first.reduce((least, one) => Math.min(least, tierOf(one)), Infinity);
  return first.filter((one) => tierOf(one) === tier);
}

/** Returns the first candidate that covers the most of what is missing, measured as fractions of the whole shortfall. */
function mostUseful(candidates: readonly Candidate[], missing: Vector, shortfall: Vector): Candidate | undefined {
  let best: Candidate | undefined;
  let most = 0;
  for (const candidate of candidates) {
    let covered = 0;
    for (let i = 0; i < missing.length; i++)
      if (missing[i]! > 0) covered += Math.min(missing[i]!, candidate.amounts[i]!) / shortfall[i]!;
    if (isGang(candidate)) covered /= candidate.total;
    if (covered > most) [best, most] = [candidate, covered];
  }
  return best;
}

/** @param missing what is missing with all victims; negative amounts are a surplus */
function withoutUnneeded(victims: readonly Candidate[], missing: Vector): readonly Candidate[] {
  const left = [...missing];
  return victims.filter(({ amounts }) => {
    if (amounts.some((millis, i) => millis > 0 && left[i]! + millis > 0)) return true;
    for (const [i, millis] of amounts.entries()) left[i]! += millis;
    return false;
  });
}

/**
 * Whether the victim's role keeps its own guarantee and, unless the waiting role claims a guarantee, at least the waiting role's
 * share. Both conditions are one-sided, so the victim's role cannot claim the same resources back.
 * @param shares the shares after the preemption
 */
function mayGiveWay(search: VictimSearch, shares: Shares, victimRole: string, short: readonly string[]): boolean {
  const { entitlement, surge } = search;
  const { role, amounts } = search.request;
  if (!isSameTeam(role, victimRole)) {
    const contested = [...short, ...(entitlement === "guarantee" ? shares.guarantees(role).keys() : [])];
    if (contested.some((name) => shares.guarantees(victimRole).has(name) && Math.round(shares.unmet(victimRole, name)) > 0))
      return false;
    if (entitlement === "guarantee") return true;
  }
  if (surge === 0) return shares.compare(victimRole, role) >= 0;
  const returned = shares.fork();
  returned.add(role, amounts, -surge);
  returned.add(victimRole, amounts, surge);
  return returned.compare(victimRole, role) >= 0;
}

/**
 * Whether the victim's team exceeds its guarantee until its last victim, the largest, has gone, in a resource that is also
 * guaranteed to the waiting role. The team may end below its guarantee. It cannot claim the resource back, because the waiting role
 * stays within its own guarantee, even counting the surge of a rolling update.
 */
function isBorrowing(search: VictimSearch, victimRole: string, short: readonly string[], victims: readonly Candidate[]): boolean {
  const { shares, names, entitlement } = search;
  const { role } = search.request;
  if (entitlement !== "guarantee" || isSameTeam(role, victimRole) || shares.entitlement(role, names) !== "guarantee")
    return false;
  const guarantees = shares.guarantees(victimRole);
  const contested = short.some((name) => guarantees.has(name)) ? short : names;
  const held = victims.filter((victim) => isSameTeam(victim.role, victimRole)).map(heldBy);
  return contested.some((name) => {
    if (!guarantees.has(name) || !shares.guarantees(role).has(name)) return false;
    const amounts = held.map((one) => one.get(name) ?? 0);
    const beforeLast = amounts.reduce((sum, millis) => sum + millis, 0) - Math.max(0, ...amounts);
    return Math.round(shares.unmet(victimRole, name) + beforeLast) < 0;
  });
}

function isReversal(
  { view, shares, request: { role }, entitlement }: VictimSearch,
  victimRole: string,
  short: readonly string[],
): boolean {
  const atMs = role === victimRole ? undefined : view.state.sharing.preemptedAtMs.get(rivalsKey(victimRole, role));
  if (atMs === undefined || view.nowMs - atMs >= reversalDelayMs) return false;
  return entitlement !== "guarantee" || isSameTeam(role, victimRole) || short.some((name) => !shares.guarantees(role).has(name));
}
