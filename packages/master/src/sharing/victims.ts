import { type Quantities, quantitiesOf } from "@mesolite/resources";
import type { Entitlement } from "../state/sharing.ts";
import { type ClusterView, separateAncestors, type Shares } from "./shares.ts";
import type { Candidate, Vector } from "./survey.ts";

/** After one role has preempted another, the reverse is not allowed for this long, except to get back a guarantee. */
const reversalDelayMs = 600_000;

/** The most tasks that are preempted for one waiting task. */
const maxVictims = 256;

export interface VictimSearch {
  readonly view: ClusterView;
  /** The shares, including the waiting task. They are not changed. */
  readonly shares: Shares;
  readonly role: string;
  readonly entitlement: Entitlement;
  readonly names: readonly string[];
}

/**
 * Picks the fewest and youngest candidates that free `shortfall`. The choice is greedy, so it is not always the smallest set when
 * several resources are short.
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
    (role) => role !== search.role && !isReversal(search, role, short),
  );
  let left = candidates.filter(({ role }) => roles.includes(role));
  let missing = shortfall;
  const victims: Candidate[] = [];
  while (missing.some((millis) => millis > 0)) {
    const best = mostUseful(left, missing, shortfall);
    if (!best || victims.length === maxVictims) return undefined;
    // Count only the part that the waiting task needs, because the victim's role can have the rest back. Otherwise a role with a
    // few large tasks would never give way.
    const part = Math.max(...missing.map((millis, i) => (millis > 0 && best.amounts[i]! > 0 ? millis / best.amounts[i]! : 0)));
    const [held, factor] = [heldBy(best), Math.min(1, part)];
    shares.add(best.role, held, -factor);
    if (mayGiveWay(search, shares, best.role, short)) {
      victims.push(best);
      missing = missing.map((millis, i) => millis - best.amounts[i]!);
      left = left.filter((other) => other !== best);
    } else {
      shares.add(best.role, held, factor);
      left = left.filter(({ role, amounts }) => role !== best.role || amounts.some((millis, i) => millis < best.amounts[i]!));
    }
  }
  return withoutUnneeded(victims, missing);
}

/** Returns a test that rejects the roles from which `pickVictims` would take no task on any agent. */
export function possibleVictimRoles(search: VictimSearch): (role: string) => boolean {
  const known = new Map<string, boolean>();
  return (role) => {
    if (!known.has(role)) known.set(role, role !== search.role && mayGiveWay(search, search.shares, role, []));
    return known.get(role) === true;
  };
}

/** Returns all scalars of the candidate's tasks. */
export function heldBy({ tasks }: Candidate): Quantities {
  return quantitiesOf(tasks.flatMap((task) => task.resources));
}

/** Returns the first candidate that covers the most of what is missing, measured as fractions of the whole shortfall. */
function mostUseful(candidates: readonly Candidate[], missing: Vector, shortfall: Vector): Candidate | undefined {
  let best: Candidate | undefined;
  let most = 0;
  for (const candidate of candidates) {
    let covered = 0;
    for (let i = 0; i < missing.length; i++)
      if (missing[i]! > 0) covered += Math.min(missing[i]!, candidate.amounts[i]!) / shortfall[i]!;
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
function mayGiveWay({ role, entitlement }: VictimSearch, shares: Shares, victimRole: string, short: readonly string[]): boolean {
  const contested = [...short, ...(entitlement === "guarantee" ? shares.account(role).guarantees.keys() : [])];
  const keepsGuarantee = separateAncestors(victimRole, role).every((path) =>
    contested.every((name) => Math.round(shares.consumed(path, name)) >= (shares.account(path).guarantees.get(name) ?? 0)),
  );
  if (!keepsGuarantee) return false;
  // Moving resources from a sub-role to its parent does not bring the parent closer to its guarantee.
  const isOutside = separateAncestors(role, victimRole).length > 0;
  return (entitlement === "guarantee" && isOutside) || shares.compare(victimRole, role) >= 0;
}

function isReversal({ view, shares, role, entitlement }: VictimSearch, victimRole: string, short: readonly string[]): boolean {
  const atMs = view.state.sharing.preemptedAtMs.get(`${victimRole} ${role}`);
  if (atMs === undefined || view.nowMs - atMs >= reversalDelayMs) return false;
  return entitlement !== "guarantee" || short.some((name) => !shares.account(role).guarantees.has(name));
}
