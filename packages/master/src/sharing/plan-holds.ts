import type { Limits } from "@mesolite/resources";
import type { Entitlement, GangSearch, HoldRecord, Obstacle, WaitingRequest } from "../state/sharing.ts";
import type { ClusterView, Shares } from "./shares.ts";
import { type AgentSurvey, type Candidate, surveyAgent, type SurveyScope, type Vector } from "./survey.ts";
import { heldBy, pickVictims, possibleVictimRoles } from "./victims.ts";

/** The planned hold and its victims on one agent. */
export interface AgentPlan {
  readonly agentId: string;
  readonly tasks: number;
  readonly entitlement: Entitlement;
  readonly victims: readonly Candidate[];
}

export interface HoldSearch {
  readonly view: ClusterView;
  /** The shares without the tasks to plan for. They are not changed. */
  readonly shares: Shares;
  readonly request: Pick<WaitingRequest, "frameworkId" | "role" | "amounts" | "isGang" | "maxPerAgent">;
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
  readonly surveyOf?: (agentId: string, names: readonly string[]) => AgentSurvey;
}

export interface HoldPlan {
  readonly agents: readonly AgentPlan[];
  /** Why there is no plan for the first or a further task. */
  readonly obstacle: Obstacle | undefined;
  /** The number of agents that were searched. */
  readonly searched: number;
  readonly work: number;
  /** Set if the search needs another slice: the suitable agents that it has found so far. */
  readonly suitable?: ReadonlySet<string>;
}

/** A way to make room for one more task on an agent. */
interface Option {
  readonly survey: AgentSurvey;
  /** The plan for the agent so far. */
  readonly planned: AgentPlan | undefined;
  readonly victims: readonly Candidate[];
  /** Lower is better, compared from left to right. */
  readonly cost: readonly number[];
}

interface Planning extends HoldSearch {
  readonly names: readonly string[];
  readonly size: Vector;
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

/** Finds the agents on which to hold resources for a request. This function changes no state. */
export function planHolds(search: HoldSearch): HoldPlan {
  const { request, preemptsFor } = search;
  const { role, amounts, isGang } = request;
  const names = [...amounts.keys()];
  const shares = search.shares.fork();
  shares.add(role, amounts, isGang ? search.tasks : 1);
  const headroom = shares.account(role).headroom();
  const ignoresFree = preemptsFor.length === 0 && !shares.isWithinHeadroom(role, names, headroom);
  const size = [...amounts.values()];
  const planning: Planning = { ...search, shares, names, size, headroom, ignoresFree, entitlement: "fairShare", work: 1 };
  const obstacle = admit(planning);
  if (obstacle) return { agents: [], obstacle, searched: 0, work: 1 };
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
    const survey = search.surveyOf?.(agentId, names) ?? surveyAgent(search.view, agentId, names, scope);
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
      return { agents: [], obstacle: undefined, searched, work: planning.work, suitable };
    }
    examineAll([...savedUp, ...earlier], search.maxWork);
  }
  const chosen = choose(planning, options.sort(byCost));
  return { ...chosen, searched, work: planning.work };
}

function hasEnoughOptions({ tasks, preemptsFor, work, slice }: Planning, options: number): boolean {
  const isCheap = (slice?.earlier.work ?? 0) + work < maxSamplingWork;
  return options >= Math.max(minOptions, (preemptsFor.length > 0 && isCheap ? wantedOptionsPerTask : 2) * tasks);
}

function surveyScope({ view, shares, request, entitlement, names, preemptsFor }: Planning): SurveyScope {
  if (preemptsFor.length === 0) return { needsFinishing: true, needsCandidates: () => false };
  return {
    needsFinishing: false,
    needsCandidates: possibleVictimRoles({ view, shares, role: request.role, entitlement, names }),
  };
}

/** Sets the entitlement of the task that was last added to the shares, or returns what prevents holding resources for it. */
function admit(planning: Planning): Obstacle | undefined {
  const { shares, request, names, preemptsFor } = planning;
  if (!shares.isWithinLimit(request.role, names)) return "quotaLimit";
  if (!planning.ignoresFree && !shares.isWithinHeadroom(request.role, names, planning.headroom)) return "headroom";
  planning.entitlement = shares.entitlement(request.role, names);
  return preemptsFor.length === 0 || preemptsFor.includes(planning.entitlement) ? undefined : "preemptionDelay";
}

/**
 * An agent has at most one hold. A hold that only waits for tasks to finish yields to a preemption and to a guarantee. A preemption
 * for a fair share yields to one for a guarantee.
 */
function isAvailable({ view, request, replaced, preemptsFor, entitlement }: Planning, agentId: string): boolean {
  const hold = view.state.sharing.holdsByAgent.get(agentId);
  if (hold && replaced?.includes(hold) !== true) {
    if (hold.isClosed || hold.offerIds || hold.request === request) return false;
    const outranks = preemptsFor.length > 0 && entitlement === "guarantee" && hold.entitlement === "fairShare";
    if (hold.isPreempting && !outranks) return false;
    if (preemptsFor.length === 0 && (entitlement !== "guarantee" || hold.entitlement === "guarantee")) return false;
    if (hold.entitlement === "guarantee" && entitlement !== "guarantee") return false;
  }
  return view.allocator.mayUseAgent(request.frameworkId, request.role, agentId);
}

/** @param options cheapest first */
function choose(planning: Planning, options: Option[]): Pick<HoldPlan, "agents" | "obstacle"> {
  const { request, shares } = planning;
  const plans = new Map<string, AgentPlan>();
  let obstacle: Obstacle | undefined;
  for (let placed = 0; placed < planning.tasks && !obstacle;) {
    const next = options.shift();
    if (!next || planning.work >= 2 * planning.maxWork) {
      obstacle = planning.ignoresFree ? "headroom" : "nothingToFree";
      break;
    }
    // Earlier choices have changed the shares, so the option's victims may no longer have to give way.
    const option = next.victims.length === 0 ? next : nextOption(planning, next.survey, next.planned);
    if (!option) continue;
    const { survey, planned, victims } = option;
    for (const victim of victims) shares.add(victim.role, heldBy(victim), -1);
    const plan: AgentPlan = {
      agentId: survey.agentId,
      tasks: (planned?.tasks ?? 0) + 1,
      entitlement: planned?.entitlement ?? planning.entitlement,
      victims: [...(planned?.victims ?? []), ...victims],
    };
    plans.set(plan.agentId, plan);
    if (++placed < planning.tasks && !request.isGang) {
      const before = planning.entitlement;
      shares.add(request.role, request.amounts, 1);
      // A plan has one entitlement. Tasks beyond the guarantee get their own plan later.
      obstacle = admit(planning) ?? (planning.entitlement === before ? undefined : "nothingToFree");
    }
    // Separate tasks save up on separate agents, so that each can start as soon as it fits.
    const further = request.isGang || planning.preemptsFor.length > 0 ? nextOption(planning, survey, plan) : undefined;
    if (further) options.splice(insertionPoint(options, further), 0, further);
  }
  return { agents: obstacle && request.isGang ? [] : [...plans.values()], obstacle };
}

function nextOption(planning: Planning, survey: AgentSurvey, planned: AgentPlan | undefined): Option | undefined {
  const { request, size, view, shares, names, entitlement } = planning;
  const tasks = (planned?.tasks ?? 0) + 1;
  if (tasks > request.maxPerAgent) return undefined;
  const taken = planned?.victims ?? [];
  const shortfall = size.map((millis, i) => {
    const available = (planning.ignoresFree ? 0 : survey.free[i]!) + survey.returning[i]!;
    return tasks * millis - available - taken.reduce((sum, { amounts }) => sum + amounts[i]!, 0);
  });
  // Displacing a preemption looks cheap, because its victims are already exiting, but it wastes them on all agents of that hold.
  const hold = view.state.sharing.holdsByAgent.get(survey.agentId);
  const displaces = hold?.isPreempting === true && planning.replaced?.includes(hold) !== true;
  const avoided = displaces || planning.avoided?.has(survey.agentId) === true ? 1 : 0;
  if (planning.preemptsFor.length === 0) {
    if (shortfall.some((millis, i) => millis > survey.finishing[i]!)) return undefined;
    // The smaller the part of its batch tasks that must finish, the sooner the agent has room.
    const part = Math.max(0, ...shortfall.map((millis, i) => (millis > 0 ? millis / survey.finishing[i]! : 0)));
    return { survey, planned, victims: [], cost: [avoided, part] };
  }
  const candidates = taken.length === 0 ? survey.candidates : survey.candidates.filter((one) => !taken.includes(one));
  const victims = pickVictims({ view, shares, role: request.role, entitlement, names }, candidates, shortfall);
  planning.work += 1 + 2 * (victims?.length ?? 1) + candidates.length / 4;
  if (!victims) return undefined;
  const count = victims.reduce((sum, victim) => sum + victim.tasks.length, 0);
  const lost = victims.reduce((sum, victim) => sum + lostWork(victim, size), 0);
  return { survey, planned, victims, cost: [avoided, Math.round(lost), count] };
}

/** The victim's run time and the time to restart it, weighted by its size relative to the waiting task. */
function lostWork({ amounts, runTimeMs }: Candidate, size: Vector): number {
  return (runTimeMs + restartMs) * Math.max(...amounts.map((millis, i) => millis / size[i]!));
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
