import { topLevelRole } from "@mesolite/resources";
import { recentTurnover } from "../accounting/turnover.ts";
import type { Obstacle, Turnover, WaitingRequest } from "../state/sharing.ts";
import { holdsAtLimit, isAhead } from "./hold-precedence.ts";
import { neededBy } from "./holds.ts";
import { type ClusterView, isSameTeam, type Shares, usedBy } from "./shares.ts";

// Decides whether resources may be held for a request until tasks finish. Such holds keep resources idle, so they are rationed.

/** No new request gets a hold while holds keep this fraction of the cluster idle. */
const maxIdleShare = 0.1;

/**
 * The most agents on which one role saves up, as a fraction of all agents but at least `minAgentsPerRole`. An agent has only one
 * hold, so a backlog of medium-sized tasks would otherwise leave no agents for large tasks and gangs.
 */
const maxAgentShare = 0.1;
const minAgentsPerRole = 10;

/** After this time, a request that later ones overtake may save up regardless of shares. */
const maxOvertakenMs = 30_000;

/** The state of the cluster that the decisions of one review share. */
export interface SavingBudget {
  /** The roles that have finished tasks recently. */
  readonly turnover: ReadonlyMap<string, Turnover>;
  /** The dominant fraction of the cluster that holds have collected. */
  readonly idle: number;
  /** The dominant fraction of the cluster that they wait for. It grows with each new hold. */
  wanted: number;
  /** By top-level role, the number of agents on which it saves up. It grows with each new hold. */
  readonly agents: Map<string, number>;
}

export function savingBudget({ state, allocator, nowMs }: ClusterView, shares: Shares): SavingBudget {
  const turnover = new Map([...state.sharing.turnover].filter(([role]) => recentTurnover(state, role, nowMs)));
  const [idle, wanted] = [new Map<string, number>(), new Map<string, number>()];
  const agents = new Map<string, number>();
  for (const hold of state.sharing.holds) {
    if (hold.isPreempting || hold.offerIds) continue;
    const team = topLevelRole(hold.request.role);
    agents.set(team, (agents.get(team) ?? 0) + hold.tasks.size);
    for (const [agentId, amounts] of neededBy(hold))
      for (const [name, millis] of amounts) {
        wanted.set(name, (wanted.get(name) ?? 0) + millis);
        // Free memory beside busy CPUs would be idle without the hold too, so only CPUs and GPUs count.
        if (name === "cpus" || name === "gpus")
          idle.set(name, (idle.get(name) ?? 0) + Math.min(millis, allocator.freeAmount(agentId, name)));
      }
  }
  return {
    turnover,
    agents,
    idle: shares.dominant((name) => idle.get(name) ?? 0),
    wanted: shares.dominant((name) => wanted.get(name) ?? 0),
  };
}

/**
 * Returns for how many more tasks of the request resources may be held.
 * @param uncovered the number of its tasks without a hold
 * @returns a positive number, or what prevents a hold. Undefined means that the request needs no hold.
 */
export function savingAllowance(
  view: ClusterView,
  shares: Shares,
  budget: SavingBudget,
  request: WaitingRequest,
  uncovered: number,
): number | Obstacle | undefined {
  if (request.isAssumed || view.state.flags.requestHoldTimeoutMs === 0) return undefined;
  // A hold at the limit stops all offers to the role, so the requests that are ahead of it need holds of their own.
  if (holdsAtLimit(view, request.role).some((hold) => isAhead(request, hold.request))) return uncovered;
  if (!request.isGang && budget.turnover.size === 0) return "nothingToFree";
  if (!request.isGang && !needsSeveralToFinish(request, budget)) return undefined;
  const size = shares.dominant((name) => request.amounts.get(name) ?? 0);
  const isFirst = uncovered === request.count;
  const agentsLeft =
    Math.max(minAgentsPerRole, maxAgentShare * view.state.agents.size) - (budget.agents.get(topLevelRole(request.role)) ?? 0);
  const tasksLeft = (maxIdleShare - budget.wanted) / Math.max(size, 1e-9);
  const affordable = Math.max(isFirst ? 1 : 0, Math.floor(Math.min(agentsLeft, tasksLeft)));
  // The holds of a deep queue must not use up the budget before the head of that queue gets one.
  const isHead = (): boolean => {
    const own = [...view.state.sharing.holds].filter((hold) => hold.request.role === request.role);
    return own.length > 0 && own.every((hold) => isAhead(request, hold.request));
  };
  if (affordable === 0 || (budget.idle >= maxIdleShare && !isHead())) return "tooManyHolds";
  for (
    let tasks = request.isGang ? uncovered : Math.min(uncovered, affordable);
    tasks > 0;
    tasks = request.isGang ? 0 : tasks >> 1
  )
    if (isItsTurn(view, shares, budget, request, tasks)) return tasks;
  return isFirst && isOvertaken(request) ? (request.isGang ? uncovered : 1) : "notItsTurn";
}

/** A role whose later requests keep launching has its turns, even if a competitor with a lower share waits for something else. */
function isOvertaken(request: WaitingRequest): boolean {
  return request.overtakenAtMs !== undefined && request.overtakenAtMs > request.progressAtMs + maxOvertakenMs;
}

/** A task that fits wherever any batch task finishes is served by ordinary allocation. */
function needsSeveralToFinish({ amounts }: WaitingRequest, { turnover }: SavingBudget): boolean {
  if ([...amounts.keys()].some((name) => name !== "cpus" && name !== "mem")) return true;
  for (const { sizes } of turnover.values())
    for (const [cpus, mem] of sizes.values())
      if (cpus < (amounts.get("cpus") ?? 0) || mem < (amounts.get("mem") ?? 0)) return true;
  return false;
}

/**
 * A request may save up if it is within its role's guarantee, if no competitor has a lower share, or if a competitor has at least
 * the share that the request would lead to. The competitors are the other roles and frameworks that run batch tasks.
 */
function isItsTurn(view: ClusterView, shares: Shares, budget: SavingBudget, request: WaitingRequest, tasks: number): boolean {
  const { role, amounts } = request;
  const after = shares.fork();
  after.add(role, amounts, tasks);
  const others = [...budget.turnover].flatMap(([other, record]) =>
    other !== role && competitors(view, other, record).length > 0 ? [other] : [],
  );
  const isTurnAmong = (isRival: (other: string) => boolean): boolean =>
    others.filter(isRival).every((other) => shares.compare(role, other) <= 0) ||
    [...budget.turnover.keys()].some((other) => other !== role && isRival(other) && after.compare(other, role) >= 0);
  const names = [...amounts.keys()];
  // At its limit, a team saves up only what its own tasks free.
  const isTeamsTurn =
    after.entitlement(role, names) === "guarantee" ||
    after.overLimit(role, names).some((millis) => millis > 0) ||
    isTurnAmong((other) => !isSameTeam(other, role));
  if (!isTeamsTurn || !isTurnAmong((other) => isSameTeam(other, role))) return false;
  const shareOf = (frameworkId: string, more: number): number => {
    const used = usedBy(view, frameworkId, role);
    return shares.dominant((name) => (used.get(name) ?? 0) + more * (amounts.get(name) ?? 0));
  };
  const peers = competitors(view, role, budget.turnover.get(role)).filter((id) => id !== request.frameworkId);
  if (peers.length === 0) return true;
  const [now, then] = [shareOf(request.frameworkId, 0), shareOf(request.frameworkId, tasks)];
  const theirs = peers.map((id) => shareOf(id, 0));
  return theirs.every((share) => share >= now) || theirs.some((share) => share >= then);
}

/** Returns the frameworks that have finished tasks in the role and still want offers. */
function competitors({ state }: ClusterView, role: string, record: Turnover | undefined): readonly string[] {
  return [...(record?.frameworkIds ?? [])].filter((id) => {
    const framework = state.frameworks.get(id);
    return framework?.phase === "active" && !framework.suppressedRoles.has(role);
  });
}
