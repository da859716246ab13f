/**
 * Reports the waiting instances to the master with REQUEST calls, so that the master can save up resources for them. An Apache
 * Mesos master accepts the call and ignores it.
 */
import { schedulePoll } from "../instances/volume-records.ts";
import { instanceAmounts } from "../matching/agent-capacity.ts";
import type { KnownAgents } from "../state/known-agents.ts";
import { setTimer, type Turn } from "../turn.ts";
import { AgentSearch } from "./eligible-agents.ts";
import { type Demand, demandsOf, requestOf } from "./waiting-requests.ts";

/** The delay after a change of the launch queue. Most instances get an offer within this time, and need no request. */
const delayMs = 500;
const minIntervalMs = 1_000;
/** If a request depends on the known agents, Marathon polls them again when the list is older than this. */
const maxAgentListAgeMs = 30_000;
const emptyList = "[]";

/** Called after every event. The first REQUEST of a subscription is sent immediately, even if it is empty. */
export function settleRequests(turn: Turn): void {
  const { requests, agents, queue, isSubscribed } = turn.state;
  if (!isSubscribed) return;
  if (requests.sent === undefined) sendRequests(turn);
  if (requests.isTimerSet || !(requests.isStale || requests.agentsRevision !== agents.revision)) return;
  if (queue.size === 0 && requests.sent === emptyList) return;
  requests.isTimerSet = true;
  setTimer(turn, "requests", Math.max(turn.nowMs + delayMs, requests.sentAtMs + minIntervalMs), { kind: "sendRequests" });
}

export function onRequestTimer(turn: Turn): void {
  const { requests, isSubscribed } = turn.state;
  requests.isTimerSet = false;
  if (isSubscribed && turn.nowMs >= requests.sentAtMs + minIntervalMs) sendRequests(turn);
}

/** Called if the last REQUEST may have been lost. */
export function resendRequests({ state: { requests } }: Turn): void {
  if (requests.sent !== undefined) requests.sent = "";
  requests.isStale = true;
}

function sendRequests(turn: Turn): void {
  const { state, nowMs } = turn;
  const { requests, agents, volumes } = state;
  if (requests.agentsRevision !== agents.revision) requests.eligible = new Map();
  requests.agentsRevision = agents.revision;
  const search = new AgentSearch(state);
  const demands = demandsOf(turn, search);
  requests.eligible = search.eligible;
  requests.isStale = search.isUnfinished;
  requests.savedFor = largestFirst(
    demands.filter(({ spec }) => !spec.onEveryAgent && state.root.apps.has(spec.id)),
    agents,
  );
  if (search.usesAgentList)
    schedulePoll(turn, Math.min(volumes.nextPollAtMs, Math.max(nowMs, volumes.polledAtMs + maxAgentListAgeMs)));
  const list = inMatchOrder(demands, requests.savedFor).flatMap((demand) => requestOf(demand) ?? []);
  const text = JSON.stringify(list);
  const launchCount = state.counters["tasks.launched"];
  // After a launch the master has lowered the count of a request, so even an unchanged list must be sent again.
  if (text === requests.sent && (text === emptyList || launchCount === requests.launchCount)) return;
  requests.sent = text;
  requests.sentAtMs = nowMs;
  requests.launchCount = launchCount;
  turn.call({ type: "REQUEST", request: { requests: list } });
}

/** Sorts the demands of each role into the order in which they get offers. Each role keeps its positions in the list. */
function inMatchOrder(demands: readonly Demand[], savedFor: readonly string[]): readonly Demand[] {
  const ranks = new Map(savedFor.map((id, rank) => [id, rank]));
  const rankOf = ({ spec }: Demand): number => (spec.onEveryAgent ? -1 : (ranks.get(spec.id) ?? savedFor.length));
  const byRole = new Map<string, Demand[]>(demands.map(({ spec }) => [spec.role, []]));
  for (const demand of demands.toSorted((a, b) => rankOf(a) - rankOf(b))) byRole.get(demand.spec.role)?.push(demand);
  return demands.flatMap(({ spec }) => byRole.get(spec.role)?.shift() ?? []);
}

/** Returns the app IDs, sorted by the largest share of any resource of the cluster that one task needs. */
function largestFirst(demands: readonly Demand[], { byId }: KnownAgents): string[] {
  if (demands.length < 2) return demands.map(({ spec }) => spec.id);
  const totals = new Map<string, number>();
  for (const { total = {} } of byId.values())
    for (const name in total) totals.set(name, (totals.get(name) ?? 0) + (total[name] ?? 0));
  const shareOf = ({ spec }: Demand): number =>
    totals.size === 0
      ? spec.cpus
      : Math.max(0, ...Object.entries(instanceAmounts(spec)).map(([name, amount]) => amount / (totals.get(name) ?? amount)));
  return demands
    .map((demand) => ({ id: demand.spec.id, share: shareOf(demand) }))
    .sort((a, b) => b.share - a.share)
    .map(({ id }) => id);
}
