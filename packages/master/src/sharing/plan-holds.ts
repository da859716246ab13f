import { isWithinRoles, type Limits, topLevelRole } from "@mesolite/resources";
import {
  type Entitlement,
  type GangSearch,
  heldTasks,
  type HoldRecord,
  type Obstacle,
  type RequestDetails,
  type WaitingRequest,
} from "../state/sharing.ts";
import { holdsAtLimit, yieldsTo } from "./hold-precedence.ts";
import { type ClusterView, isSameTeam, type Shares } from "./shares.ts";
import {
  type AgentSurvey,
  type Candidate,
  type Dimensions,
  dimensionsOf,
  surveyAgent,
  type SurveyScope,
  surveyTeam,
  type TeamSurvey,
  type Vector,
} from "./survey.ts";
import { heldBy, pickVictims, possibleVictimRoles, rankOf, tierOf } from "./victims.ts";

/** The planned hold and its victims on one agent. */
export interface AgentPlan {
  readonly agentId: string;
  readonly tasks: number;
  readonly entitlement: Entitlement;
  /** Whether other tasks must first make room under the quota limit. */
  readonly isAtLimit: boolean;
  /** Those that only make room under the limit can be on other agents, and have no `amounts`. */
  readonly victims: readonly Candidate[];
}

export interface HoldSearch {
  readonly view: ClusterView;
  /** The shares without the tasks to plan for. They are not changed. */
  readonly shares: Shares;
  readonly request: Pick<WaitingRequest, "frameworkId" | "role" | "amounts" | "isGang" | "maxPerAgent"> & RequestDetails;
  /** The number of tasks to plan for. A gang gets a plan for all of them or for none. */
  readonly tasks: number;
  /** The agents to search, in order. */
  readonly agentIds: Iterable<string>;
  /** Agents that are used only if there are no others. */
  readonly avoided?: ReadonlySet<string> | undefined;
  /** The entitlements for which tasks may be preempted. If there are none, the plan waits for tasks to finish instead. */
  readonly preemptsFor: readonly Entitlement[];
  /** Holds that the plan replaces. Their agents are searched first. */
  readonly replaced?: readonly HoldRecord[];
  /** The search stops after it has examined about this many agents and tasks. */
  readonly maxWork: number;
  /**
   * Makes this call one slice of a longer search, which examines about `maxWork` new agents and tasks. `agentIds` must omit the
   * agents that the earlier slices have searched.
   */
  readonly slice?: { readonly earlier: GangSearch; readonly maxWork: number } | undefined;
  /** Replaces `surveyAgent`, so that a prediction can plan on a hypothetical cluster. */
  readonly surveyOf?: (agentId: string, dimensions: Dimensions) => AgentSurvey;
}

export interface HoldPlan {
  readonly agents: readonly AgentPlan[];
  /** Why there is no plan for the first or a further task. */
  readonly obstacle: Obstacle | undefined;
  /** The number of agents that were searched. */
  readonly searched: number;
  readonly work: number;
  /** The holds that wait for room under the quota limit, and that the plan goes ahead of. */
  readonly overtaken?: readonly HoldRecord[];
  /** Set if the search needs another slice: the suitable agents that it has found so far. */
  readonly suitable?: ReadonlySet<string>;
}

/** A way to make room for one more task on an agent. */
interface Option {
  readonly survey: AgentSurvey;
  /** The plan for the agent so far. */
  readonly planned: AgentPlan | undefined;
  readonly victims: readonly Candidate[];
  /** The victim with the highest rank. */
  readonly worst?: Candidate | undefined;
  /** Lower is better, compared from left to right. */
  readonly cost: readonly number[];
}

interface Planning extends HoldSearch, Dimensions {
  readonly surge: number;
  /** The keys of the victims so far. */
  readonly taken: Set<Candidate["key"]>;
  isAtLimit: boolean;
  /** Set if `isAtLimit` is. */
  team?: TeamSurvey;
  readonly headroom: Limits;
  /** Whether the free resources are needed for other roles' guarantees, so that only resources that are freed later count. */
  readonly ignoresFree: boolean;
  entitlement: Entitlement;
  work: number;
}

/** Like Kubernetes, the search takes the best of a sample of the agents if the cluster is large. */
const minOptions = 100;

/** The assumed time to restart a victim. */
const restartMs = 10_000;

/** A larger sample has younger victims. A preemption looks for this many options per task, as long as that takes little work. */
const wantedOptionsPerTask = 8;
const maxSamplingWork = 4_000;

/** The part of its guarantee by which a role may exceed it during a rolling update. Kubernetes has the same default surge. */
const maxSurge = 0.25;

/** Finds the agents on which to hold resources for a request. This function changes no state. */
export function planHolds(search: HoldSearch): HoldPlan {
  const { request, preemptsFor } = search;
  const { role, amounts, isGang } = request;
  const dimensions = dimensionsOf(request);
  const shares = search.shares.fork();
  shares.add(role, amounts, isGang ? search.tasks : 1);
  const headroom = shares.account(role).headroom();
  const ignoresFree = preemptsFor.length === 0 && !shares.isWithinHeadroom(role, dimensions.names, headroom);
  const planning: Planning = {
    ...search,
    ...dimensions,
    shares,
    headroom,
    ignoresFree,
    surge: surgeOf(search),
    taken: new Set(),
    isAtLimit: false,
    entitlement: "fairShare",
    work: 1,
  };
  const rivals = exceedsLimit(planning) ? holdsAtLimit(search.view, role).filter((hold) => !search.replaced?.includes(hold)) : [];
  const overtaken = rivals.filter((hold) => yieldsTo(hold, planning));
  for (const hold of overtaken) shares.add(hold.request.role, hold.request.amounts, -heldTasks(hold));
  planning.isAtLimit = exceedsLimit(planning);
  // Of two holds that wait for the same limit, the smaller would always complete first.
  const isBlocked = planning.isAtLimit && (rivals.length > overtaken.length || !canMakeRoom(planning));
  const obstacle = isBlocked ? "quotaLimit" : admit(planning);
  if (obstacle) return { agents: [], obstacle, searched: 0, work: planning.work };
  // The survey of the team must not use up the work for the search.
  const teamWork = planning.team?.work ?? 0;
  planning.work -= teamWork;
  const scope = surveyScope(planning);
  const options: Option[] = [];
  const examined = new Set<string>();
  const { slice } = search;
  const earlier = slice?.earlier.suitable ?? new Set<string>();
  const examine = (agentId: string): void => {
    if (examined.has(agentId)) return;
    examined.add(agentId);
    planning.work++;
    if (!isAvailable(planning, agentId)) return;
    const survey = search.surveyOf?.(agentId, dimensions) ?? surveyAgent(search.view, agentId, dimensions, scope);
    planning.work += survey.tasks;
    const option = nextOption(planning, survey, undefined);
    if (option) options.push(option);
  };
  const examineAll = (agentIds: Iterable<string>, maxWork: number): void => {
    for (const agentId of agentIds) if (planning.work < maxWork) examine(agentId);
  };
  // The agents on which the request has saved up need the fewest victims, so the sample starts with them.
  const savedUp = (search.replaced ?? []).flatMap((hold) => [...hold.tasks.keys()]);
  const maxWork = slice?.maxWork ?? search.maxWork;
  if (!slice?.earlier.searched) examineAll(savedUp, maxWork / 2);
  let [searched, isCutShort] = [0, false];
  for (const agentId of search.agentIds) {
    if (hasEnoughOptions(planning, earlier.size + options.length)) break;
    if ((isCutShort = planning.work >= maxWork)) break;
    searched++;
    if (!earlier.has(agentId)) examine(agentId);
  }
  if (slice) {
    // The agents from earlier slices may have changed, so they are examined again. That gets a slice of its own.
    if (isCutShort || (earlier.size > 0 && searched > 0)) {
      const suitable = new Set([...earlier, ...options.map(({ survey }) => survey.agentId)]);
      return { agents: [], obstacle: undefined, searched, work: planning.work + teamWork, suitable };
    }
    examineAll([...savedUp, ...earlier], search.maxWork);
  }
  const chosen = choose(planning, options.sort(byCost));
  return { ...chosen, searched, overtaken, work: planning.work + teamWork };
}

/** The surge is limited, so that a framework gains little by claiming to replace tasks. */
function surgeOf({ shares, request: { role, amounts, replaces = 0 } }: HoldSearch): number {
  const fitting = [...shares.guarantees(role)].flatMap(([name, millis]) =>
    amounts.has(name) ? millis / amounts.get(name)! : [],
  );
  return Math.min(replaces, fitting.length === 0 ? 1 : Math.max(1, Math.floor(maxSurge * Math.min(...fitting))));
}

function exceedsLimit({ shares, role, names }: Planning): boolean {
  return shares.overLimit(role, names).some((millis) => millis > 0);
}

/** Whether enough of the team's tasks are likely to finish, or may be preempted, to bring it back under its limit. */
function canMakeRoom(planning: Planning): boolean {
  const { view, shares, request, role, names, size, preemptsFor } = planning;
  const { limits, hasSubroles } = shares.account(topLevelRole(role));
  if (names.some((name, i) => size[i]! * (request.isGang ? planning.tasks : 1) > (limits.get(name) ?? Infinity))) return false;
  const { preemptibleRoles } = view.state.flags;
  const hasRivals = hasSubroles
    ? preemptibleRoles.some((other) => isSameTeam(other, role))
    : request.isLongRunning === true && isWithinRoles(role, preemptibleRoles);
  if (preemptsFor.length > 0 && !(hasRivals && preemptsFor.includes("fairShare"))) return false;
  const { expected, work } = (planning.team = surveyTeam(view, planning, surveyScope(planning)));
  planning.work += work;
  if (preemptsFor.length > 0) return victimsForLimit(planning) !== undefined;
  return shares.overLimit(role, names).every((millis, i) => millis <= expected[i]!);
}

/** The most candidates from which victims for the limit are picked. Each pick examines all of them. */
const maxLimitCandidates = 300;

/** Returns the further victims, on any agent, that bring the team back under its limit. */
function victimsForLimit(planning: Planning): readonly Candidate[] | undefined {
  const { shares, role, names, team, taken } = planning;
  if (!team || planning.preemptsFor.length === 0 || !exceedsLimit(planning)) return [];
  const candidates = team.candidates
    .filter(({ key }) => !taken.has(key))
    .sort((a, b) => Number(rankOf(a) > rankOf(b)) - Number(rankOf(a) < rankOf(b)))
    .slice(0, maxLimitCandidates);
  planning.work += team.candidates.length / 4;
  return pickVictims(planning, candidates, shares.overLimit(role, names))?.map((one) => ({
    ...one,
    amounts: names.map(() => 0),
  }));
}

function hasEnoughOptions({ tasks, preemptsFor, work, slice }: Planning, options: number): boolean {
  const isCheap = (slice?.earlier.work ?? 0) + work < maxSamplingWork;
  return options >= Math.max(minOptions, (preemptsFor.length > 0 && isCheap ? wantedOptionsPerTask : 2) * tasks);
}

function surveyScope(planning: Planning): SurveyScope {
  if (planning.preemptsFor.length === 0) return { needsFinishing: true, needsCandidates: () => false };
  return { needsFinishing: false, needsCandidates: possibleVictimRoles(planning) };
}

/** Sets the entitlement of the task that was last added to the shares, or returns what prevents holding resources for it. */
function admit(planning: Planning): Obstacle | undefined {
  const { shares, request, names, preemptsFor } = planning;
  if (!planning.ignoresFree && !shares.isWithinHeadroom(request.role, names, planning.headroom)) return "headroom";
  const settled = shares.fork();
  settled.add(request.role, request.amounts, -planning.surge);
  planning.entitlement = planning.isAtLimit ? "fairShare" : settled.entitlement(request.role, names);
  return preemptsFor.length === 0 || preemptsFor.includes(planning.entitlement) ? undefined : "preemptionDelay";
}

function isAvailable(planning: Planning, agentId: string): boolean {
  const { view, request, replaced } = planning;
  const hold = view.state.sharing.holdsByAgent.get(agentId);
  if (hold && replaced?.includes(hold) !== true && !yieldsTo(hold, planning)) return false;
  return view.allocator.mayUseAgent(request.frameworkId, request.role, agentId);
}

/** @param options cheapest first */
function choose(planning: Planning, options: Option[]): Pick<HoldPlan, "agents" | "obstacle"> {
  const { request, shares } = planning;
  const plans = new Map<string, AgentPlan>();
  let obstacle: Obstacle | undefined;
  for (let placed = 0; placed < planning.tasks && !obstacle;) {
    const next = takeNext(options);
    if (!next || planning.work >= 2 * planning.maxWork) {
      obstacle = planning.ignoresFree ? "headroom" : planning.isAtLimit ? "quotaLimit" : "nothingToFree";
      break;
    }
    // Earlier choices have changed the shares, so the option's victims may no longer have to give way.
    const option = next.victims.length === 0 ? next : nextOption(planning, next.survey, next.planned);
    if (!option) continue;
    const { survey, planned, victims } = option;
    take(planning, victims);
    const remote = request.isGang && placed + 1 < planning.tasks ? [] : victimsForLimit(planning);
    if (!remote) {
      obstacle = "quotaLimit";
      break;
    }
    take(planning, remote);
    // A gang also frees resources on its other agents, which makes those cheaper.
    if ([...victims, ...remote].some(({ tasks, total }) => total > tasks.length))
      options = options.flatMap((other) => nextOption(planning, other.survey, other.planned) ?? []).sort(byCost);
    const plan: AgentPlan = {
      agentId: survey.agentId,
      tasks: (planned?.tasks ?? 0) + 1,
      entitlement: planned?.entitlement ?? planning.entitlement,
      isAtLimit: planning.isAtLimit,
      victims: [...(planned?.victims ?? []), ...victims, ...remote],
    };
    plans.set(plan.agentId, plan);
    if (++placed < planning.tasks && !request.isGang) {
      const before = planning.entitlement;
      shares.add(request.role, request.amounts, 1);
      // A plan has one entitlement. Tasks beyond the guarantee get their own plan later.
      obstacle = admit(planning) ?? (planning.entitlement === before ? undefined : "nothingToFree");
      if (exceedsLimit(planning) && !(planning.isAtLimit && planning.preemptsFor.length > 0)) obstacle = "quotaLimit";
    }
    // Separate tasks save up on separate agents, so that each can start as soon as it fits.
    const further = request.isGang || planning.preemptsFor.length > 0 ? nextOption(planning, survey, plan) : undefined;
    if (further) options.splice(insertionPoint(options, further), 0, further);
  }
  return { agents: obstacle && request.isGang ? [] : [...plans.values()], obstacle };
}

function take({ shares, taken }: Planning, victims: readonly Candidate[]): void {
  for (const victim of victims) {
    shares.add(victim.role, heldBy(victim), -1);
    taken.add(victim.key);
  }
}

/** Removes and returns the cheapest option, unless another one takes victims of a lower rank from the same role. */
function takeNext(options: Option[]): Option | undefined {
  let best = 0;
  for (let i = 1; i < options.length; i++) {
    const [{ worst, cost }, other] = [options[best]!, options[i]!];
    if (!worst || other.cost[0] !== cost[0]) break;
    if (other.worst?.role === worst.role && rankOf(other.worst) < rankOf(worst)) best = i;
  }
  return options.splice(best, 1)[0];
}

function nextOption(planning: Planning, survey: AgentSurvey, planned: AgentPlan | undefined): Option | undefined {
  const { request, size, view } = planning;
  const tasks = (planned?.tasks ?? 0) + 1;
  if (tasks > request.maxPerAgent) return undefined;
  const taken = planning.taken.size === 0 ? [] : survey.candidates.filter(({ key }) => planning.taken.has(key));
  const shortfall = size.map((millis, i) => {
    const available = (planning.ignoresFree ? 0 : survey.free[i]!) + survey.returning[i]!;
    return tasks * millis - available - taken.reduce((sum, { amounts }) => sum + amounts[i]!, 0);
  });
  // Displacing a hold looks cheap because of what it has collected, but that wastes its progress on all of its agents.
  const hold = view.state.sharing.holdsByAgent.get(survey.agentId);
  const displaces = hold !== undefined && planning.replaced?.includes(hold) !== true;
  const avoided = displaces || planning.avoided?.has(survey.agentId) === true ? 1 : 0;
  if (planning.preemptsFor.length === 0) {
    if (shortfall.some((millis, i) => millis > survey.finishing[i]!)) return undefined;
    // The smaller the part of its batch tasks that must finish, the sooner the agent has room.
    const part = Math.max(0, ...shortfall.map((millis, i) => (millis > 0 ? millis / survey.finishing[i]! : 0)));
    return { survey, planned, victims: [], cost: [avoided, part] };
  }
  const candidates = taken.length === 0 ? survey.candidates : survey.candidates.filter((one) => !taken.includes(one));
  const victims = pickVictims(planning, candidates, shortfall);
  planning.work += 1 + 2 * (victims?.length ?? 1) + candidates.length / 4;
  if (!victims) return undefined;
  // What another team has collected for its guarantee is not free. Each small task of a stream could otherwise take it.
  if (
    displaces &&
    !planned &&
    victims.length === 0 &&
    hold.entitlement === "guarantee" &&
    !isSameTeam(hold.request.role, request.role)
  )
    return undefined;
  const count = victims.reduce((sum, victim) => sum + victim.total, 0);
  const worst = victims.reduce((most, victim) => (most && rankOf(most) >= rankOf(victim) ? most : victim), victims[0]);
  // A team that may take from others does so first. Otherwise its own victims would preempt those others in turn.
  const tier = Math.max(0, ...victims.map((victim) => 2 * tierOf(victim) + Number(isSameTeam(victim.role, request.role))));
  const lost = victims.reduce((sum, victim) => sum + lostWork(victim, size), 0);
  return { survey, planned, victims, worst, cost: [avoided, tier, Math.round(lost), count] };
}

/** The victim's run time and the time to restart it, weighted by its size relative to the waiting task. */
function lostWork({ amounts, runTimeMs, tasks, total }: Candidate, size: Vector): number {
  return (runTimeMs + restartMs) * (total / tasks.length) * Math.max(...amounts.map((millis, i) => millis / size[i]!));
}

function byCost(a: Option, b: Option): number {
  const i = a.cost.findIndex((value, at) => value !== b.cost[at]);
  return i < 0 ? 0 : a.cost[i]! - b.cost[i]!;
}

/** Among equal options, a further task on the same agent goes first, which keeps the number of held agents small. */
function insertionPoint(options: readonly Option[], option: Option): number {
  let [low, high] = [0, options.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (byCost(options[middle]!, option) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
