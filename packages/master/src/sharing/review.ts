import { quantitiesContain, topLevelRole } from "@mesolite/resources";
import { addressOf } from "../state/framework.ts";
import { type Entitlement, type GangSearch, heldTasks, type HoldRecord, type WaitingRequest } from "../state/sharing.ts";
import type { Turn } from "../turn.ts";
import { assumeDemand } from "./assumed-demand.ts";
import { isAhead } from "./hold-precedence.ts";
import { checkHold, endHold, offerCompleteHolds, rescindOverdueOffers, startHold } from "./holds.ts";
import { type AgentPlan, type HoldPlan, planHolds } from "./plan-holds.ts";
import { isWithinRate, preemptsFor } from "./preempt.ts";
import { reviewIntervalMs, scheduleReview } from "./requests.ts";
import { savingAllowance, type SavingBudget, savingBudget } from "./saving-up.ts";
import { rivalOf, Shares } from "./shares.ts";
import { heldBy, victimTasks } from "./victims.ts";

/** The number of agents and tasks that one slice of a review examines, which takes a few milliseconds. */
const workPerSlice = 1_500;
const sliceGapMs = 20;

/** A search cannot be interrupted, so it may exceed the slice. */
const workPerSearch = 3_000;

/** A gang's search collects suitable agents over several slices, and then plans on all of them in one step. */
const workPerGangSlice = 2_000;
const workPerGangPlan = 16_000;

/** The cost of starting a hold on an agent or of killing a task, compared with examining a task. */
const workPerChange = 10;

/** The most separate tasks that one plan covers. */
const tasksPerPlan = 50;

/** A search that found nothing is repeated after 1 ms for this much work, so that hopeless requests use little CPU time. */
const workPerRetryMs = 2;

const noAgents: ReadonlySet<string> = new Set();

interface Review {
  readonly turn: Turn;
  readonly shares: Shares;
  readonly budget: SavingBudget;
  readonly agentIds: readonly string[];
  work: number;
}

/**
 * Checks the holds, and then starts new ones for the waiting requests in fair order. Runs every second while there are requests or
 * preemption is enabled, and in slices if the cluster is large.
 */
export function reviewRequests(turn: Turn): void {
  const { state, allocator, nowMs } = turn;
  const { sharing, flags } = state;
  sharing.reviewAtMs = undefined;
  dropStaleDemands(turn);
  let work = 0;
  for (const hold of sharing.holds) if (work < workPerSlice) work += checkHold(turn, hold);
  const holds = wantedHolds(turn);
  let cached: Shares | undefined;
  const shares = (): Shares => (cached ??= Shares.of(turn));
  if (flags.preemptibleRoles.length > 0) {
    const held = new Set(holds.keys());
    for (const framework of state.frameworks.values())
      if (framework.phase === "active") assumeDemand(turn, framework, held, shares);
  }
  const waiting = [...sharing.demands.values()].flatMap(({ requests }) => requests).filter((request) => isWaiting(turn, request));
  const due = allocator.isPaused ? [] : waiting.filter((request) => isDue(turn, request));
  if (due.length > 0) {
    const review: Review = {
      turn,
      shares: shares(),
      budget: savingBudget(turn, shares()),
      agentIds: [...state.agents.keys()],
      work: 0,
    };
    for (const request of inFairOrder(review, due)) {
      if (review.work >= workPerSlice) break;
      if (request.planAtMs > nowMs) continue;
      serve(review, request, holds.get(request) ?? []);
      // A deep queue has many requests of few sizes. What the first one did not find, those behind it will not find either.
      const { obstacle, planAtMs } = request;
      if (obstacle === undefined || planAtMs <= nowMs || holds.has(request)) continue;
      for (const other of sharing.demands.get(request.frameworkId)?.requests ?? [])
        if (!holds.has(other) && isAhead(request, other) && isAlike(turn, request, other))
          Object.assign(other, { obstacle, planAtMs });
    }
  }
  for (const hold of sharing.holds) rescindOverdueOffers(turn, hold);
  offerCompleteHolds(turn);
  if (work >= workPerSlice || due.some((request) => request.planAtMs <= nowMs)) scheduleReview(turn, sliceGapMs);
  else if (
    flags.preemptibleRoles.length + sharing.holds.size > 0 ||
    [...sharing.demands.values()].some(({ requests }) => requests.length > 0)
  )
    scheduleReview(turn, reviewIntervalMs);
}

function isAlike(turn: Turn, a: WaitingRequest, b: WaitingRequest): boolean {
  return (
    [a, b].every(
      ({ isGang, isLongRunning, agentIds, ports, replaces }) =>
        !(isGang || isLongRunning || agentIds || ports?.length || replaces),
    ) &&
    quantitiesContain(a.amounts, b.amounts) &&
    quantitiesContain(b.amounts, a.amounts) &&
    preemptsFor(turn, a).length >= preemptsFor(turn, b).length
  );
}

function dropStaleDemands({ state }: Turn): void {
  for (const [id, demand] of state.sharing.demands) {
    const framework = state.frameworks.get(id);
    if (!framework || addressOf(framework.connection) !== demand.address) state.sharing.demands.delete(id);
    else if (demand.isExplicit && demand.requests.some(({ count }) => count === 0))
      demand.requests = demand.requests.filter(({ count }) => count > 0);
  }
}

/** Whether the request has tasks left, and its framework is subscribed and wants offers in its role. */
export function isWaiting({ state }: Pick<Turn, "state">, request: WaitingRequest): boolean {
  const framework = state.frameworks.get(request.frameworkId);
  const demand = state.sharing.demands.get(request.frameworkId);
  return (
    request.count > 0 &&
    framework?.phase === "active" &&
    demand !== undefined &&
    demand.address === addressOf(framework.connection) &&
    framework.roles.includes(request.role) &&
    !framework.suppressedRoles.has(request.role)
  );
}

function isDue({ state, nowMs }: Turn, request: WaitingRequest): boolean {
  const backoff = state.sharing.demands.get(request.frameworkId)?.backoffs.get(request.key);
  return request.planAtMs <= nowMs && (backoff?.untilMs ?? 0) <= nowMs;
}

/** Ends the holds that their requests no longer need, and returns the others by request. */
function wantedHolds(turn: Turn): ReadonlyMap<WaitingRequest, readonly HoldRecord[]> {
  const kept = new Map<WaitingRequest, HoldRecord[]>();
  const covered = new Map<WaitingRequest, number>();
  const rank = (hold: HoldRecord): number => (hold.offerIds ? 0 : hold.isPreempting ? 1 : 2);
  for (const hold of [...turn.state.sharing.holds].toSorted((a, b) => rank(a) - rank(b))) {
    const { request, tasks } = hold;
    const before = covered.get(request) ?? 0;
    const isWanted =
      isWaiting(turn, request) &&
      turn.state.sharing.demands.get(request.frameworkId)?.requests.includes(request) === true &&
      (request.isGang ? heldTasks(hold) === request.count : before < request.count) &&
      [...tasks.keys()].every((agentId) => request.agentIds?.has(agentId) !== false);
    if (!isWanted && !hold.offerIds) {
      endHold(turn, hold);
      continue;
    }
    covered.set(request, before + heldTasks(hold));
    if (kept.has(request)) kept.get(request)?.push(hold);
    else kept.set(request, [hold]);
  }
  return kept;
}

/** Guarantees go first, then the teams and roles with the lowest share, then the frameworks that have waited longest. */
function inFairOrder({ shares }: Review, requests: readonly WaitingRequest[]): readonly WaitingRequest[] {
  const oldest = new Map<string, number>();
  const [ranks, ownShares] = [new Map<string, number>(), new Map<string, number>()];
  for (const { frameworkId, role, sinceMs, amounts } of requests) {
    oldest.set(frameworkId, Math.min(oldest.get(frameworkId) ?? Infinity, sinceMs));
    if (ranks.has(role)) continue;
    const isShort = [...amounts.keys()].some((name) => shares.unmet(role, name) > 0);
    const share = shares.share(topLevelRole(role));
    ranks.set(role, isShort ? -1 / (1 + share) : share);
    ownShares.set(role, shares.share(rivalOf(role, role)));
  }
  // The sort is stable, so the requests of one framework keep the order that it gave them.
  return requests.toSorted(
    (a, b) =>
      ranks.get(a.role)! - ranks.get(b.role)! ||
      ownShares.get(a.role)! - ownShares.get(b.role)! ||
      oldest.get(a.frameworkId)! - oldest.get(b.frameworkId)!,
  );
}

/** Tries preemption first. If the request may not preempt, or finds no victims, it saves up. */
function serve(review: Review, request: WaitingRequest, known: readonly HoldRecord[]): void {
  const { turn, shares, budget } = review;
  const holds = known.filter((hold) => turn.state.sharing.holds.has(hold));
  const saving = holds.filter((hold) => !hold.isPreempting && !hold.isClosed && !hold.offerIds);
  const uncovered = request.count - sumOfTasks(holds);
  const { gangSearch: resumed, obstacle: lastObstacle } = request;
  const continueLater = (): void => void Object.assign(request, { planAtMs: turn.nowMs, obstacle: lastObstacle });
  review.work += 1 + budget.turnover.size;
  request.planAtMs = turn.nowMs + reviewIntervalMs;
  request.obstacle = undefined;
  request.gangSearch = undefined;
  if (request.isGang && holds.length > saving.length) return;
  const entitlements = preemptsFor(turn, request);
  const unpreempted = uncovered + sumOfTasks(saving);
  const plans: HoldPlan[] = [];
  if (entitlements.length > 0 && unpreempted > 0 && resumed?.isPreempting !== false) {
    const plan = search(review, request, unpreempted, entitlements, saving, resumed);
    if (!plan) return continueLater();
    plans.push(plan);
    if (plan.agents.length > 0) return commit(review, request, plan, true, saving, uncovered);
    request.obstacle = plan.obstacle;
  }
  const allowance = uncovered > 0 ? savingAllowance(turn, shares, budget, request, uncovered) : undefined;
  if (typeof allowance === "number") {
    const plan = search(review, request, allowance, [], [], resumed);
    if (!plan) return continueLater();
    plans.push(plan);
    if (plan.agents.length > 0) return commit(review, request, plan, false, [], uncovered);
    request.obstacle = plan.obstacle;
  } else
    request.obstacle = request.obstacle === "nothingToFree" ? (allowance ?? request.obstacle) : (request.obstacle ?? allowance);
  retryLater(review, request, plans);
}

function sumOfTasks(holds: readonly HoldRecord[]): number {
  return holds.reduce((sum, hold) => sum + heldTasks(hold), 0);
}

/** @returns undefined if the search for a gang needs another slice. Its progress is then in `request.gangSearch`. */
function search(
  review: Review,
  request: WaitingRequest,
  tasks: number,
  entitlements: readonly Entitlement[],
  replaced: readonly HoldRecord[],
  resumed: GangSearch | undefined,
): HoldPlan | undefined {
  const { turn } = review;
  const shares = review.shares.fork();
  shares.add(request.role, request.amounts, -sumOfTasks(replaced));
  const isPreempting = entitlements.length > 0;
  const earlier = resumed?.isPreempting === isPreempting ? resumed : { isPreempting, suitable: noAgents, searched: 0, work: 0 };
  const plan = planHolds({
    view: turn,
    shares,
    request,
    tasks: request.isGang ? tasks : Math.min(tasks, tasksPerPlan),
    agentIds: rotated(agentsOf(review, request), request.cursor, earlier.searched),
    avoided: turn.state.sharing.demands.get(request.frameworkId)?.backoffs.get(request.key)?.agentIds,
    preemptsFor: entitlements,
    replaced,
    maxWork: request.isGang ? workPerGangPlan : workPerSearch,
    slice: request.isGang ? { earlier, maxWork: workPerGangSlice } : undefined,
  });
  review.work += plan.work;
  const total = { searched: earlier.searched + plan.searched, work: earlier.work + plan.work };
  if (!plan.suitable) return { ...plan, ...total };
  request.gangSearch = { isPreempting, suitable: plan.suitable, ...total };
  return undefined;
}

function agentsOf(review: Review, request: WaitingRequest): readonly string[] {
  return request.agentIds ? [...request.agentIds] : review.agentIds;
}

function* rotated(ids: readonly string[], first: number, skipped: number): Iterable<string> {
  for (let i = skipped; i < ids.length; i++) yield ids[(first + i) % ids.length]!;
}

/** A search that ran out of time continues in the next slice, until it has covered all agents. */
function retryLater(review: Review, request: WaitingRequest, plans: readonly HoldPlan[]): void {
  const searches = plans.map(({ searched }) => searched).filter((searched) => searched > 0);
  const work = plans.reduce((sum, plan) => sum + plan.work, 0);
  if (searches.length === 0)
    return void (request.planAtMs = Math.max(request.planAtMs, review.turn.nowMs + work / workPerRetryMs));
  const [searched, agents] = [Math.min(...searches), agentsOf(review, request).length];
  request.cursor = (request.cursor + searched) % Math.max(1, agents);
  request.searched = request.searched + searched < agents ? request.searched + searched : 0;
  const delayMs = request.searched > 0 ? 0 : Math.max(reviewIntervalMs, ((work / searched) * agents) / workPerRetryMs);
  request.planAtMs = review.turn.nowMs + Math.min(delayMs, 30_000);
}

/**
 * @param saving the request's holds that wait for tasks to finish. They end as far as the plan covers their tasks.
 * @param uncovered the number of the request's tasks without a hold
 */
function commit(
  review: Review,
  request: WaitingRequest,
  plan: HoldPlan,
  isPreempting: boolean,
  saving: readonly HoldRecord[],
  uncovered: number,
): void {
  const { turn, shares, budget } = review;
  const team = topLevelRole(request.role);
  let placed = 0;
  for (const agents of request.isGang ? [plan.agents] : plan.agents.map((agent): readonly AgentPlan[] => [agent])) {
    const victims = agents.flatMap((agent) => agent.victims);
    const killed = victimTasks(turn, agents).length;
    if (!isWithinRate(turn, killed)) {
      request.obstacle = "rateLimit";
      break;
    }
    // An overtaken hold could otherwise complete first, with the room that is made for this one.
    if (agents[0]?.isAtLimit)
      for (const hold of plan.overtaken ?? []) if (turn.state.sharing.holds.has(hold)) endHold(turn, hold);
    startHold(turn, request, agents, isPreempting);
    review.work += workPerChange * (agents.length + killed);
    if (!isPreempting) budget.agents.set(team, (budget.agents.get(team) ?? 0) + agents.length);
    for (const victim of victims) shares.add(victim.role, heldBy(victim), -1);
    placed += agents.reduce((sum, agent) => sum + agent.tasks, 0);
  }
  shares.add(request.role, request.amounts, placed);
  if (!isPreempting) budget.wanted += placed * shares.dominant((name) => request.amounts.get(name) ?? 0);
  const remaining = saving.filter((hold) => turn.state.sharing.holds.has(hold));
  let surplus = placed - uncovered - (sumOfTasks(saving) - sumOfTasks(remaining));
  for (const hold of remaining.toReversed()) {
    if (surplus <= 0) break;
    surplus -= heldTasks(hold);
    endHold(turn, hold);
  }
  request.cursor = (request.cursor + plan.searched) % agentsOf(review, request).length;
  request.searched = 0;
  if (isPreempting && placed > 0 && placed < uncovered + sumOfTasks(saving)) request.planAtMs = turn.nowMs;
}
