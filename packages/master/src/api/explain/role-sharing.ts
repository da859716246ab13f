import type { RoleSharing } from "@mesolite/api";
import { policyOfRole } from "@mesolite/http-api";
import { isStrictSubrole, isWithinRoles, type Quantities, quantitiesToNumbers, topLevelRole } from "@mesolite/resources";
import { isWaiting } from "../../sharing/review.ts";
import type { WaitingRequest } from "../../state/sharing.ts";
import { type FreeCapacity, freeCapacity, type Need, only, positive } from "./free-capacity.ts";
import { holderFacts, type Holding, holdingsOf, isWithinGuarantee } from "./holder-facts.ts";
import { headroomFindings, idleGuaranteeFact, limitRemedies, ownQuotaFacts, unmetGuarantee } from "./quota-facts.ts";
import { heldForOthers, holdFacts, needOf, obstacleFact, predictPreemption, preemptedFacts } from "./request-facts.ts";
import { renderSharing } from "./sharing-messages.ts";
import type { FactData, Findings, RemedyData, SharingQuery } from "./sharing-query.ts";
import { tooLargeFact } from "./too-large-fact.ts";
import { visibleNames } from "./visible-names.ts";

/** The size that stands in for an unknown task size: the default resources of an executor. */
const minimalTask: Quantities = new Map([
  ["cpus", 100],
  ["mem", 32_000],
]);

const maxRequests = 3;
/** The number of holders whose roles are tried as preemptible roles. */
const maxTriedHolders = 20;

export interface SharingResult {
  readonly sharing: RoleSharing;
  /** Returns what an agent lacks for one task. Absent unless the cluster is too full for the task. */
  readonly lackingOn: FreeCapacity["lackingOn"] | undefined;
}

/** Explains who has the resources that a role lacks, what the master does about it, and what would free them. */
export function explainSharing(query: SharingQuery): SharingResult {
  const { context, role, frameworks, frameworkId, requestName } = query;
  const requests = waitingRequests(query);
  const need = needFrom(query, requests);
  const capacity = freeCapacity(context, need);
  const holds = requests.map((request) => holdFacts(query, request));
  const isShort = capacity.scarce.length > 0;
  const found =
    frameworks.length === 0 ? idleRoleFindings(query, need, capacity) : waitingFindings(query, need, capacity, requests);
  const isTooLarge = found.facts.some(({ kind }) => kind === "tooLarge");
  const isBlocked = found.remedies.length > 0 && !isTooLarge;
  const progress = requests.flatMap((request, i) =>
    holds[i]!.length > 0 || !isBlocked ? holds[i]! : obstacleFact(query, request),
  );
  const isMakingRoom = progress[0] !== undefined && progress[0].kind !== "notHeld";
  const preempted = preemptedFacts(
    context,
    (one) =>
      requestName === undefined &&
      (frameworkId === undefined ? isWithinRoles(one.role, [role]) : one.frameworkId === frameworkId && one.role === role),
  );
  const facts = [...ownQuotaFacts(query), ...found.facts, ...progress, ...preempted];
  return {
    sharing: renderSharing(role, {
      facts,
      remedies: isMakingRoom ? [{ kind: "awaitHold" }] : found.remedies.map((remedy) => withTeams(query, remedy)),
    }),
    lackingOn: isShort && !isTooLarge ? capacity.lackingOn : undefined,
  };
}

/** The quota of a team's role, and whether it is preemptible, are settings of the team. */
function withTeams({ context }: SharingQuery, remedy: RemedyData): RemedyData {
  if (remedy.kind === "awaitHold" || remedy.kind === "addAgent" || "frameworkId" in remedy) return remedy;
  const roles = "roles" in remedy ? remedy.roles : [remedy.role];
  const teams = roles.flatMap((role) => policyOfRole(context.state.flags.acls, role)?.policy.team ?? []);
  return teams.length === roles.length ? { ...remedy, teams: [...new Set(teams)] } : remedy;
}

function waitingRequests({ context, frameworks, role, requestName }: SharingQuery): readonly WaitingRequest[] {
  return frameworks
    .flatMap(({ id }) => context.state.sharing.demands.get(id)?.requests ?? [])
    .filter((request) => request.role === role && (requestName ?? request.name) === request.name && isWaiting(context, request))
    .slice(0, maxRequests);
}

/** A request knows the agents and the size of a gang, so it is preferred unless the caller asks about another task size. */
function needFrom(query: SharingQuery, [request]: readonly WaitingRequest[]): Need {
  const { role, frameworks, requestName } = query;
  const wanted = positive(query.wanted ?? []);
  if (request && (wanted.size === 0 || requestName !== undefined)) return needOf(request);
  const frameworkId = (frameworks.find((framework) => wantsOffers(framework, role)) ?? frameworks[0])?.id;
  const isKnown = wanted.size > 0;
  return {
    frameworkId,
    role,
    amounts: isKnown ? wanted : minimalTask,
    isKnown,
    tasks: 1,
    maxPerAgent: Infinity,
    agentIds: undefined,
  };
}

function wantsOffers({ phase, roles, suppressedRoles }: SharingQuery["frameworks"][number], role: string): boolean {
  return phase === "active" && roles.includes(role) && !suppressedRoles.has(role);
}

/** For a role without frameworks, the question is what its guarantee does to others, and whether it could be met. */
function idleRoleFindings(query: SharingQuery, need: Need, capacity: FreeCapacity): Findings {
  const { role, context } = query;
  const unmet = unmetGuarantee(query, role);
  const frameworks = [...context.state.frameworks.values()];
  const isParent = frameworks.some(({ roles }) => roles.some((other) => isStrictSubrole(other, role)));
  const facts: FactData[] = isParent ? [] : [{ kind: "noFramework", role }];
  if (unmet.size === 0) return { facts, remedies: [] };
  facts.push(idleGuaranteeFact(query, role, unmet));
  const { scarce } = capacity;
  const holdings = scarce.length > 0 ? holdingsOf(query, scarce) : [];
  if (scarce.length > 0) facts.push(shortageFact(need, capacity), ...holderFacts(query, holdings, capacity));
  // A lower guarantee frees nothing of a resource that is already used up.
  const idle = new Map([...unmet].filter(([name]) => !scarce.includes(name)));
  const remedies = guaranteeRemedies(query, only(scarce, unmet), holdings);
  if (idle.size > 0) remedies.push({ kind: "lowerGuarantees", role, amounts: quantitiesToNumbers(idle) });
  return { facts, remedies };
}

/**
 * Returns what would let a role without frameworks reach its guarantee on a full cluster. Empty if preemptible roles already hold
 * enough. The role has no tasks for which the master could search victims, so only the totals are compared.
 */
function guaranteeRemedies(query: SharingQuery, unmet: Quantities, holdings: readonly Holding[]): RemedyData[] {
  const { context, role } = query;
  const isPreemptible = (one: Holding): boolean => isWithinRoles(one.role, context.state.flags.preemptibleRoles);
  const others = holdings
    .slice(0, maxTriedHolders)
    .filter((one) => !isWithinRoles(one.role, [role]) && context.viewer.may("view_roles", one.role))
    .filter((one) => !isWithinGuarantee(query, one))
    .sort((a, b) => Number(isPreemptible(b)) - Number(isPreemptible(a)));
  const roles = new Set<string>();
  let lacking = unmet;
  for (const one of others) {
    if (![...lacking.keys()].some((name) => one.amounts.has(name))) continue;
    if (!isPreemptible(one)) roles.add(one.role);
    lacking = positive([...lacking].map(([name, millis]) => [name, millis - (one.amounts.get(name) ?? 0)]));
  }
  const addAgent: RemedyData = { kind: "addAgent", amounts: quantitiesToNumbers(unmet) };
  if (lacking.size > 0) return [addAgent];
  return roles.size > 0 ? [{ kind: "enablePreemption", roles: [...roles] }, addAgent] : [];
}

function waitingFindings(query: SharingQuery, need: Need, capacity: FreeCapacity, requests: readonly WaitingRequest[]): Findings {
  const { context, role, frameworks, wanted } = query;
  const waiting = frameworks.filter((framework) => wantsOffers(framework, role));
  const silent = waiting.filter(({ id }) => context.state.sharing.demands.get(id)?.isExplicit !== true);
  if (requests.length + silent.length === 0 && !wanted) return { facts: [], remedies: [] };
  const { scarce, agentIds } = capacity;
  const unplaced = need.tasks - capacity.fitting;
  const addAgent: RemedyData = {
    kind: "addAgent",
    amounts: quantitiesToNumbers(need.amounts),
    ...(unplaced > 1 && { tasks: unplaced }),
  };
  const tooLarge = scarce.length > 0 && need.isKnown ? tooLargeFact(context, need, agentIds) : undefined;
  if (tooLarge) {
    // If others hold what the role is guaranteed, smaller tasks may not start either.
    const owed = [...only(scarce, unmetGuarantee(query, topLevelRole(role)))]
      .filter(([name, millis]) => (capacity.free.get(name) ?? 0) < millis)
      .map(([name]) => name);
    const holders = owed.length > 0 ? holderFacts(query, holdingsOf(query, owed), capacity) : [];
    return { facts: [tooLarge, ...holders], remedies: [addAgent] };
  }
  const limit = limitRemedies(query, need);
  if (limit.length > 0) return { facts: [], remedies: limit };
  const headroom = headroomFindings(query, need);
  if (scarce.length === 0) return headroom;
  const holdings = holdingsOf(query, scarce);
  const facts = [
    shortageFact(need, capacity),
    ...holderFacts(query, holdings, capacity),
    ...headroom.facts,
    ...heldForOthers(query, requests, scarce),
    ...(requests.length > 0 ? [] : silent.slice(0, 1)).map(({ id }): FactData => ({
      kind: "noRequest",
      ...visibleNames(context, { frameworkId: id, role }),
    })),
  ];
  // A lower guarantee helps only if enough is free to cover the tasks.
  const isFreeInTotal = [...need.amounts].every(([name, millis]) => (capacity.free.get(name) ?? 0) >= need.tasks * millis);
  const remedies = [
    ...preemptionRemedies(query, need, holdings),
    ...(isFreeInTotal ? headroom.remedies.slice(0, 1) : []),
    ...holderRemedies(query, need, capacity, holdings),
  ];
  return { facts, remedies: [...remedies, need.isKnown ? addAgent : { kind: "addAgent", amounts: {} }] };
}

function shortageFact({ amounts, isKnown, tasks }: Need, { scarce, free, largest }: FreeCapacity): FactData {
  const numbers = (of: Quantities): Record<string, number> => quantitiesToNumbers(only(scarce, of));
  return {
    kind: "shortage",
    needs: isKnown ? numbers(amounts) : undefined,
    tasks,
    free: numbers(free),
    largest: numbers(largest),
  };
}

/** Suggests more preemptible roles only if the master's own search would then find victims. */
function preemptionRemedies(query: SharingQuery, need: Need, holdings: readonly Holding[]): RemedyData[] {
  const { context, shares, role } = query;
  const { state, viewer } = context;
  const { preemptibleRoles } = state.flags;
  const others = holdings.slice(0, maxTriedHolders).filter((one) => one.role !== role && viewer.may("view_roles", one.role));
  const tried = { ...state.flags, preemptibleRoles: [...preemptibleRoles, ...others.map((one) => one.role)] };
  const plans = others.length === 0 ? [] : predictPreemption(query, { ...context, state: { ...state, flags: tried } }, need);
  const victimRoles = new Set(plans.flatMap(({ victims }) => victims.map((victim) => victim.role)));
  const roles = [...victimRoles].filter((other) => !isWithinRoles(other, preemptibleRoles));
  if (plans.length > 0) return roles.length > 0 ? [{ kind: "enablePreemption", roles }] : [];
  const preemptible = others.filter((one) => isWithinRoles(one.role, preemptibleRoles));
  const unprotected = preemptible.find((one) => !isWithinGuarantee(query, one));
  if (!unprotected) {
    const [holder] = preemptible;
    const amounts = holder && quantitiesToNumbers(only([...holder.amounts.keys()], need.amounts));
    return holder && amounts ? [{ kind: "lowerGuarantees", role: topLevelRole(holder.role), amounts }] : [];
  }
  const top = topLevelRole(role);
  // A guarantee gives no precedence among the roles that share it.
  if (top === "*" || top === topLevelRole(unprotected.role) || !viewer.may("get_quotas", top)) return [];
  const { guarantees } = shares.account(top);
  const missing = positive(
    [...need.amounts]
      .filter(([name]) => unprotected.amounts.has(name) || guarantees.has(name))
      .map(([name, millis]) => [name, shares.consumed(top, name) + need.tasks * millis - (guarantees.get(name) ?? 0)]),
  );
  return missing.size > 0 ? [{ kind: "raiseGuarantee", role: top, amounts: quantitiesToNumbers(missing) }] : [];
}

function holderRemedies(query: SharingQuery, need: Need, capacity: FreeCapacity, holdings: readonly Holding[]): RemedyData[] {
  const { context } = query;
  const hoarder = holdings.find(({ offered, frameworkId }) => offered.size > 0 && frameworkId !== need.frameworkId);
  // Scaling down helps only if the holder is not the waiting framework itself, and holds at least what is missing.
  const missing = (name: string): number =>
    Math.max(capacity.leastLacking.get(name) ?? 0, need.tasks * (need.amounts.get(name) ?? 0) - (capacity.free.get(name) ?? 0));
  const largest = holdings.find(
    ({ frameworkId, role, amounts }) =>
      (frameworkId !== need.frameworkId || role !== need.role) &&
      capacity.scarce.every((name) => (amounts.get(name) ?? 0) >= missing(name)),
  );
  const remedies: RemedyData[] = hoarder ? [{ kind: "offerTimeout", ...visibleNames(context, hoarder) }] : [];
  const amounts = need.isKnown && need.tasks === 1 ? quantitiesToNumbers(capacity.leastLacking) : {};
  if (largest && largest !== hoarder) remedies.push({ kind: "stopTasks", ...visibleNames(context, largest), amounts });
  return remedies;
}
