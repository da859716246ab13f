import type { SharingFact } from "@mesolite/api";
import { addQuantities, type Quantities, quantitiesToNumbers } from "@mesolite/resources";
import { isTerminal } from "@mesolite/wire";
import { findTask } from "../../accounting/tasks.ts";
import { neededBy } from "../../sharing/holds.ts";
import { type AgentPlan, planHolds } from "../../sharing/plan-holds.ts";
import { fairShareDueAtMs } from "../../sharing/preempt.ts";
import { reviewIntervalMs } from "../../sharing/requests.ts";
import { type ClusterView, isSameTeam } from "../../sharing/shares.ts";
import { victimTasks } from "../../sharing/victims.ts";
import { heldTasks, type HoldRecord, type Preemption, type WaitingRequest } from "../../state/sharing.ts";
import { type Need, only } from "./free-capacity.ts";
import type { FactData, SharingQuery } from "./sharing-query.ts";
import { seesTaskOf, visibleNames } from "./visible-names.ts";

type Victims = Extract<SharingFact, { kind: "preempting" }>["victims"];
type Obstacle = Extract<SharingFact, { kind: "notHeld" }>["obstacle"];

const maxHosts = 3;
const maxOthers = 3;
const maxPreempted = 5;
const maxVictimGroups = 5;
/** The number of agents and tasks that a search for victims examines, which takes about a millisecond. */
const maxWork = 1_500;

/** Returns the agents and victims that the master would choose for the tasks, once --preemption_delay has elapsed. */
export function predictPreemption(
  { shares }: SharingQuery,
  view: ClusterView,
  { frameworkId, tasks, agentIds, ...task }: Need,
): readonly AgentPlan[] {
  if (frameworkId === undefined || view.state.flags.preemptibleRoles.length === 0) return [];
  const request = { ...task, frameworkId, isGang: tasks > 1 };
  const preemptsFor = ["guarantee", "fairShare"] as const;
  const searched = agentIds ?? view.state.agents.keys();
  const { agents } = planHolds({ view, shares, request, tasks, agentIds: searched, preemptsFor, maxWork });
  return agents.some(({ victims }) => victims.length > 0) ? agents : [];
}

export function needOf(request: WaitingRequest): Need {
  return { ...request, isKnown: !request.isAssumed, tasks: request.isGang ? request.count : 1 };
}

/** Describes the holds of a request. Empty if it has none. */
export function holdFacts(query: SharingQuery, request: WaitingRequest): FactData[] {
  const { state, nowMs } = query.context;
  const holds = [...state.sharing.holds].filter((hold) => hold.request === request);
  const offered = holds.filter((hold) => hold.offerIds);
  const preempting = holds.filter((hold) => !hold.offerIds && hold.victims.some((victim) => isAlive(query, victim)));
  const saving = holds.filter((hold) => !hold.offerIds && !preempting.includes(hold));
  const facts: FactData[] = [];
  if (offered.length > 0) facts.push({ kind: "heldOffered", ...subjectOf(query, request, tasksOf(offered)) });
  if (preempting[0]) {
    const victims = preempting.flatMap((hold) => hold.victims).filter((victim) => isAlive(query, victim));
    facts.push({
      kind: "preempting",
      ...subjectOf(query, request, tasksOf(preempting)),
      ...agentsOf(query, preempting),
      victims: groupVictims(query, victims),
      entitlement: victims[0]?.entitlement ?? preempting[0].entitlement,
    });
  }
  if (saving.length > 0) {
    const { collected, amounts } = progressOf(query, saving);
    facts.push({
      kind: "savingUp",
      ...subjectOf(query, request, tasksOf(saving)),
      ...agentsOf(query, saving),
      collected: quantitiesToNumbers(collected),
      amounts: quantitiesToNumbers(amounts),
      leftMs: saving.reduce((longest, { untilMs }) => Math.max(longest, untilMs - nowMs), 0),
    });
  }
  return facts;
}

/** Explains what the master will do for a request without a hold, or why it does nothing. */
export function obstacleFact(query: SharingQuery, request: WaitingRequest): FactData {
  const { context } = query;
  const { flags, sharing } = context.state;
  const subject = subjectOf(query, request, request.count);
  const notHeld = { kind: "notHeld", ...subject, canPreempt: flags.preemptibleRoles.length > 0 } as const;
  const backoffMs = (sharing.demands.get(request.frameworkId)?.backoffs.get(request.key)?.untilMs ?? 0) - context.nowMs;
  if (backoffMs > 0) return { ...notHeld, obstacle: "backoff", leftMs: backoffMs };
  const plans = request.obstacle === "rateLimit" ? [] : predictPreemption(query, context, needOf(request));
  if (!plans[0]) return { ...notHeld, obstacle: obstacleOf(query, request) };
  const entitlement = plans[0].victims.some(({ role }) => isSameTeam(role, request.role)) ? "fairShare" : plans[0].entitlement;
  const dueAtMs = entitlement === "guarantee" ? request.planAtMs : fairShareDueAtMs(flags, request);
  const victims = victimTasks(context, plans);
  return {
    kind: "preemptionDue",
    ...subjectOf(query, request, request.isGang ? request.count : 1),
    victims: groupVictims(query, victims),
    entitlement,
    leftMs: Math.max(reviewIntervalMs, dueAtMs - context.nowMs),
  };
}

/** The master records the preemption delay before it has searched for victims. The caller has searched, and found none. */
function obstacleOf({ context: { state } }: SharingQuery, { obstacle, isAssumed }: WaitingRequest): Obstacle {
  if (obstacle !== undefined && obstacle !== "preemptionDelay" && obstacle !== "nothingToFree") return obstacle;
  if (state.flags.requestHoldTimeoutMs === 0) return "savingDisabled";
  return obstacle === undefined && !isAssumed && state.sharing.turnover.size > 0 ? "nextFreed" : "nothingToFree";
}

/** Describes the holds that keep scarce resources for requests other than `own`. */
export function heldForOthers(query: SharingQuery, own: readonly WaitingRequest[], scarce: readonly string[]): FactData[] {
  const byRequest = new Map<WaitingRequest, HoldRecord[]>();
  for (const hold of query.context.state.sharing.holds) {
    const { request } = hold;
    if (hold.offerIds || own.includes(request) || !scarce.some((name) => request.amounts.has(name))) continue;
    if (byRequest.has(request)) byRequest.get(request)?.push(hold);
    else if (byRequest.size < maxOthers) byRequest.set(request, [hold]);
  }
  return [...byRequest].map(([request, holds]) => ({
    kind: "heldForOther",
    ...subjectOf(query, request, tasksOf(holds)),
    agents: agentsOf(query, holds).agents,
    collected: quantitiesToNumbers(only(scarce, progressOf(query, holds).collected)),
  }));
}

/** Describes the latest preemptions that match and that the caller may view, newest first. */
export function preemptedFacts(context: SharingQuery["context"], matches: (preemption: Preemption) => boolean): FactData[] {
  const { state, viewer, nowMs } = context;
  const seesTask = ({ frameworkId, taskId }: Preemption): boolean => {
    if (viewer.seesAll) return true;
    const completed = state.tasks.get(frameworkId)?.completed ?? [];
    const task = findTask(state, frameworkId, taskId) ?? [...completed].find(({ id }) => id === taskId);
    return seesTaskOf(context, frameworkId, task);
  };
  const latest = state.sharing.preemptions.filter(matches).slice(-maxPreempted).reverse();
  return latest.filter(seesTask).map(({ taskId, agentId, atMs, beneficiary, entitlement }) => ({
    kind: "preempted",
    taskId,
    host: state.agents.get(agentId)?.info.hostname ?? agentId,
    agoMs: nowMs - atMs,
    beneficiary: {
      ...visibleNames(context, beneficiary),
      name: seesTaskOf(context, beneficiary.frameworkId) ? beneficiary.name : "",
    },
    entitlement,
  }));
}

function subjectOf({ context, frameworkId, requestName }: SharingQuery, request: WaitingRequest, tasks: number) {
  const isSibling = requestName !== undefined && request.frameworkId === frameworkId && request.name !== requestName;
  const name = !isSibling && seesTaskOf(context, request.frameworkId) ? request.name : "";
  return { ...visibleNames(context, request), name, tasks };
}

function isAlive({ context }: SharingQuery, { frameworkId, taskId }: Preemption): boolean {
  const task = findTask(context.state, frameworkId, taskId);
  return task !== undefined && !isTerminal(task.state);
}

function tasksOf(holds: readonly HoldRecord[]): number {
  return holds.reduce((sum, hold) => sum + heldTasks(hold), 0);
}

function agentsOf({ context }: SharingQuery, holds: readonly HoldRecord[]): { agents: number; hosts: string[] } {
  const ids = holds.flatMap((hold) => [...hold.tasks.keys()]);
  return { agents: ids.length, hosts: ids.slice(0, maxHosts).map((id) => context.state.agents.get(id)?.info.hostname ?? id) };
}

function progressOf({ context }: SharingQuery, holds: readonly HoldRecord[]): { collected: Quantities; amounts: Quantities } {
  let [collected, amounts]: [Quantities, Quantities] = [new Map(), new Map()];
  for (const hold of holds)
    for (const [agentId, needed] of neededBy(hold)) {
      const free = [...needed].map(
        ([name, millis]) => [name, Math.min(millis, context.allocator.freeAmount(agentId, name))] as const,
      );
      [collected, amounts] = [addQuantities(collected, new Map(free)), addQuantities(amounts, needed)];
    }
  return { collected: new Map([...amounts.keys()].map((name) => [name, collected.get(name) ?? 0])), amounts };
}

function groupVictims({ context }: SharingQuery, victims: readonly Pick<Preemption, "frameworkId" | "role">[]): Victims {
  const groups = new Map<string, Victims[number]>();
  for (const victim of victims) {
    const key = `${victim.role} ${victim.frameworkId}`;
    groups.set(key, { ...visibleNames(context, victim), tasks: (groups.get(key)?.tasks ?? 0) + 1 });
  }
  return [...groups.values()].slice(0, maxVictimGroups);
}
