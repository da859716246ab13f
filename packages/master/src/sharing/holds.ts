import { isReserved, type Quantities, topLevelRole } from "@mesolite/resources";
import { isOutstanding, offersOnAgent } from "../accounting/offers.ts";
import { backOff } from "../accounting/request-backoff.ts";
import { makeOffers } from "../offers/create-offers.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import type { OfferRecord } from "../state/offer.ts";
import { heldTasks, type HoldRecord, type WaitingRequest } from "../state/sharing.ts";
import type { TaskRecord } from "../state/task.ts";
import { log, type Turn } from "../turn.ts";
import { streamingTeams } from "./hold-precedence.ts";
import type { AgentPlan } from "./plan-holds.ts";
import { preempt } from "./preempt.ts";
import { isSameTeam, Shares } from "./shares.ts";
import { dimensionsOf, isOverdue, surveyAgent, surveyTeam } from "./survey.ts";
import { victimTasks } from "./victims.ts";

// The life of a hold: it collects resources, closes its agents until their offers have returned, is offered, and ends when that
// offer has been used or declined.

/** The least time for which a hold waits for its victims after their grace period, and a framework may keep its offers. */
const minWaitMs = 60_000;
const checkIntervalMs = 2_000;

/** Starts one hold on the given agents, and preempts the victims there. It displaces the other holds on those agents. */
export function startHold(turn: Turn, request: WaitingRequest, agents: readonly AgentPlan[], isPreempting: boolean): void {
  const { state, nowMs } = turn;
  const entitlement = agents[0]?.entitlement ?? "fairShare";
  const victims = victimTasks(turn, agents);
  const graceMs = victims.reduce((longest, task) => Math.max(longest, gracePeriodMs(task)), 0);
  const hold: HoldRecord = {
    request,
    tasks: new Map(agents.map(({ agentId, tasks }) => [agentId, tasks])),
    entitlement,
    isPreempting,
    isAtLimit: agents.some((agent) => agent.isAtLimit),
    victims: victims.map((task) => preempt(turn, task, request, entitlement)),
    sinceMs: nowMs,
    untilMs: nowMs + graceMs + Math.max(state.flags.requestHoldTimeoutMs, isPreempting ? minWaitMs : 0),
    checkAtMs: nowMs + checkIntervalMs,
    isClosed: false,
    offerIds: undefined,
    launched: 0,
  };
  for (const { agentId } of agents) {
    const displaced = state.sharing.holdsByAgent.get(agentId);
    if (displaced && displaced.request.role !== request.role) displaced.request.wasDisplaced = true;
    if (displaced) endHold(turn, displaced);
    state.sharing.holdsByAgent.set(agentId, hold);
  }
  state.sharing.holds.add(hold);
  withhold(turn, hold);
}

/** A hold waits for at most an hour of a victim's grace period, which its framework chose. */
function gracePeriodMs({ definition }: TaskRecord): number {
  return Math.min(3_600_000, Math.max(0, Number(definition.kill_policy?.grace_period?.nanoseconds ?? 0) / 1e6));
}

export function endHold({ state, allocator }: Turn, hold: HoldRecord): void {
  state.sharing.holds.delete(hold);
  for (const agentId of hold.tasks.keys()) {
    state.sharing.holdsByAgent.delete(agentId);
    allocator.setHold(agentId, undefined);
  }
}

function withhold(turn: Turn, hold: HoldRecord): void {
  const { request, entitlement, isClosed } = hold;
  const excluded = (hold.excluded = streamingTeams(turn, hold));
  for (const [agentId, amounts] of neededBy(hold))
    turn.allocator.setHold(agentId, {
      role: request.role,
      amounts,
      isGuaranteed: entitlement === "guarantee",
      isClosed,
      excluded,
    });
}

/** Returns the scalars that the hold collects, by agent ID. */
export function neededBy({ request, tasks }: HoldRecord): ReadonlyMap<string, Quantities> {
  const times = (count: number): Quantities => new Map([...request.amounts].map(([name, millis]) => [name, count * millis]));
  return new Map([...tasks].map(([agentId, count]) => [agentId, count === 1 ? request.amounts : times(count)]));
}

/** Offers the resources of every hold that has collected enough. Runs before each allocation round. */
export function offerCompleteHolds(turn: Turn): void {
  for (const hold of turn.state.sharing.holds) {
    if (hold.offerIds) continue;
    const isComplete =
      hasCollected(turn, hold) &&
      namesAtLimit(turn, hold).length === 0 &&
      !awaitsHeadroom(turn, hold) &&
      !arePortsInUse(turn, hold);
    if (isComplete && !awaitsPorts(turn, hold)) offerHold(turn, hold);
    else if (hold.isClosed !== isComplete) {
      hold.isClosed = isComplete;
      withhold(turn, hold);
    }
  }
}

function hasCollected({ allocator }: Turn, { request, tasks }: HoldRecord): boolean {
  for (const [agentId, count] of tasks)
    for (const [name, millis] of request.amounts) if (allocator.freeAmount(agentId, name) < count * millis) return false;
  return true;
}

/** Returns the resources for which the quota limit has too little room to offer the hold. */
function namesAtLimit({ allocator }: Turn, hold: HoldRecord): readonly string[] {
  const { role, amounts } = hold.request;
  const { limits, consumed } = allocator.roleAccount(topLevelRole(role));
  return [...amounts].flatMap(([name, millis]) =>
    (consumed.get(name) ?? 0) + heldTasks(hold) * millis > (limits.get(name) ?? Infinity) ? name : [],
  );
}

/** Whether the guarantees that the hold has kept from its agents have yet to be met elsewhere. */
function awaitsHeadroom({ allocator }: Turn, hold: HoldRecord): boolean {
  if (!hold.excluded?.length) return false;
  const headroom = allocator.roleAccount(hold.request.role).headroom();
  return [...hold.request.amounts].some(([name, millis]) => heldTasks(hold) * millis > (headroom.get(name) ?? Infinity));
}

/** Whether a task that is being killed, or is expected to finish, still has one of the request's fixed ports. */
function arePortsInUse({ state }: Turn, { request: { ports = [] }, tasks }: HoldRecord): boolean {
  if (ports.length === 0) return false;
  return [...tasks.keys()]
    .flatMap((agentId) => state.agents.get(agentId)?.used ?? [])
    .flatMap(({ name, ranges }) => (name === "ports" && ranges?.range) || [])
    .some(({ begin, end }) => ports.some((port) => begin <= port && port <= end));
}

/**
 * Most tasks also need ports, and some need their reservation. Both are offered with whatever the hold leaves, so overdue offers of
 * them are rescinded.
 */
function awaitsPorts(turn: Turn, hold: HoldRecord): boolean {
  const hasPorts = ({ role, resources }: OfferRecord): boolean =>
    resources.some((one) => one.name === "ports" || (isReserved(one) && isSameTeam(role, hold.request.role)));
  rescindOverdue(turn, hold, hasPorts);
  return [...hold.tasks.keys()].some((agentId) => offersOnAgent(turn, agentId).some(hasPorts));
}

/** The requester may be launching the requested tasks on its own offer, over a slow link. */
const ownOfferMs = 20_000;

function isKeptFrom({ request }: HoldRecord, offer: OfferRecord, nowMs: number): boolean {
  const isOwn = offer.frameworkId === request.frameworkId && offer.role === request.role;
  return isOwn ? nowMs - offer.madeAtMs >= ownOfferMs : isOverdue(offer, nowMs);
}

function rescindOverdue(turn: Turn, hold: HoldRecord, isWanted: (offer: OfferRecord) => boolean): void {
  for (const agentId of hold.tasks.keys())
    for (const offer of offersOnAgent(turn, agentId))
      if (isOutstanding(turn.state, offer) && isKeptFrom(hold, offer, turn.nowMs) && isWanted(offer)) rescindOffer(turn, offer);
}

function offerHold(turn: Turn, hold: HoldRecord): void {
  const { frameworkId, role } = hold.request;
  const allocations = turn.allocator.offerHeld(frameworkId, role, neededBy(hold), turn.nowMs);
  if (!allocations) return failHold(turn, hold, "its resources can no longer be offered to the framework");
  hold.offerIds = (makeOffers(turn, allocations).get(frameworkId) ?? []).map(({ id }) => id.value);
  hold.untilMs = turn.nowMs + minWaitMs;
}

/**
 * Ends the hold if it has been used, has expired or can no longer complete.
 * @returns the number of tasks that were examined
 */
export function checkHold(turn: Turn, hold: HoldRecord): number {
  const { state, allocator, nowMs } = turn;
  const { request, offerIds } = hold;
  if (offerIds) {
    const isPending = offerIds.some((id) => state.offers.has(id)) && nowMs < hold.untilMs && heldTasks(hold) > 0;
    if (isPending) return 0;
    if (hold.launched > 0) endHold(turn, hold);
    else failHold(turn, hold, "the framework did not launch the tasks on the offered resources");
    return 0;
  }
  if (nowMs >= hold.untilMs) failHold(turn, hold, "the resources were not freed in time");
  if (nowMs >= hold.untilMs || nowMs < hold.checkAtMs) return 0;
  hold.checkAtMs = nowMs + checkIntervalMs;
  const dimensions = dimensionsOf(request);
  const scope = { needsFinishing: !hold.isPreempting, needsCandidates: (): boolean => false };
  let work = 0;
  for (const [agentId, count] of hold.tasks) {
    const { free, returning, finishing, tasks } = surveyAgent(turn, agentId, dimensions, scope);
    work += 1 + tasks;
    const isEnough = dimensions.size.every((millis, i) => free[i]! + returning[i]! + finishing[i]! >= count * millis);
    if (isEnough && allocator.mayUseAgent(request.frameworkId, request.role, agentId)) continue;
    endHold(turn, hold);
    return work;
  }
  if (namesAtLimit(turn, hold).length > 0) {
    const team = surveyTeam(turn, dimensions, scope);
    const shares = Shares.of(turn).withoutHolds();
    shares.add(request.role, request.amounts, heldTasks(hold));
    work += team.work;
    if (team.isComplete && shares.overLimit(request.role, dimensions.names).some((millis, i) => millis > team.expected[i]!)) {
      endHold(turn, hold);
      return work;
    }
  }
  withhold(turn, hold); // The allocator forgets a hold when the agent is added to it again.
  return work;
}

/** With preemption, a hold takes the resources that frameworks keep in offers before any task has to give way. */
export function rescindOverdueOffers(turn: Turn, hold: HoldRecord): void {
  if (hold.offerIds || turn.state.flags.preemptibleRoles.length === 0) return;
  const { amounts } = hold.request;
  const isShort = (agentId: string, name: string): boolean =>
    turn.allocator.freeAmount(agentId, name) < (hold.tasks.get(agentId) ?? 0) * (amounts.get(name) ?? 0);
  rescindOverdue(turn, hold, ({ agentId, resources }) => resources.some(({ name }) => isShort(agentId, name)));
  const limited = hasCollected(turn, hold) ? namesAtLimit(turn, hold) : [];
  if (limited.length === 0) return;
  for (const offer of turn.state.offers.values()) {
    if (!isKeptFrom(hold, offer, turn.nowMs) || !isSameTeam(offer.role, hold.request.role) || !isOutstanding(turn.state, offer))
      continue;
    if (offer.resources.some(({ name }) => limited.includes(name))) rescindOffer(turn, offer);
  }
}

/** Ends a hold that led to no launch, and delays the next one for its request. */
function failHold(turn: Turn, hold: HoldRecord, because: string): void {
  const { request } = hold;
  endHold(turn, hold);
  if (backOff(turn, request, { agentIds: hold.tasks.keys() }))
    log(turn, "info", `Released the hold for framework ${request.frameworkId} in role '${request.role}': ${because}`);
}
