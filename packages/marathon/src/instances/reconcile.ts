import { liveTasks } from "../model/containers.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { setTimer, type Turn } from "../turn.ts";
import { resendKillsOn } from "./kill-service.ts";

/** The number of tasks in one RECONCILE call, about 100 KB. */
const tasksPerReconcile = 1_000;
/** The responses to one call take less time than this to process, so they do not pile up in front of other status updates. */
const callIntervalMs = 100;
/** If the list of missing agents shrinks by this many between two polls, a large cluster is reregistering. */
const minMassReturn = 20;
/** Longer than the interval of those polls plus their timeout. */
const massReturnPauseMs = 5_000;
const launchRetryMs = { min: 1_000, max: 10_000 };

/**
 * Runs explicit reconciliation for all known tasks, followed by implicit reconciliation. Each step sends one call.
 */
export function reconcile(turn: Turn): void {
  const { state, nowMs } = turn;
  if (nowMs < state.reconcilesFromMs) return setTimer(turn, "reconcile", state.reconcilesFromMs, { kind: "reconcile" });
  if (!state.unreconciled) state.returnedAgents.clear();
  const remaining = state.unreconciled ?? state.instances.all();
  state.unreconciled = undefined;
  if (state.isSubscribed) {
    const slice: Instance[] = [];
    for (let next = remaining.next(); !next.done; next = remaining.next()) {
      if (slice.push(next.value) === tasksPerReconcile) break;
    }
    reconcileInstances(turn, slice.filter(hasLiveTask));
    if (slice.length === tasksPerReconcile) {
      state.unreconciled = remaining;
      return setTimer(turn, "reconcile", nowMs + callIntervalMs, { kind: "reconcile" });
    }
    turn.call({ type: "RECONCILE", reconcile: { tasks: [] } });
  }
  setTimer(turn, "reconcile", nowMs + state.config.reconciliationIntervalMs, { kind: "reconcile" });
}

/**
 * Schedules a reconciliation after a subscription. The master does not resend the loss of an agent that happened while Marathon was
 * disconnected, so its instances would otherwise count as running until the next periodic reconciliation.
 */
export function scheduleReconciliation(turn: Turn): void {
  const { config } = turn.state;
  if (!config.reconcilesOnConnect) return;
  turn.state.unreconciled = undefined;
  setTimer(turn, "reconcile", turn.nowMs + config.reconciliationInitialDelayMs, { kind: "reconcile" });
}

/**
 * Schedules a reconciliation for the agents that are no longer missing. A new master ignores requests about an agent that has not
 * reregistered, so the health and the loss of its tasks would stay unknown until the next periodic reconciliation. Launches and
 * kills are handled immediately, because deployments wait for them.
 */
export function queueReturnedAgents(turn: Turn, missingIds: ReadonlySet<string>): void {
  const { state, nowMs } = turn;
  const returned = new Set([...state.missing.sinceMs.keys()].filter((id) => !missingIds.has(id)));
  if (returned.size === 0 || !state.isSubscribed || !state.config.reconcilesOnConnect) return;
  if (state.missing.sinceMs.size - missingIds.size >= minMassReturn) state.reconcilesFromMs = nowMs + massReturnPauseMs;
  for (const id of returned) state.returnedAgents.add(id);
  const launches = state.instances.launching().filter(({ agent }) => agent && returned.has(agent.agentId));
  reconcileInstances(turn, launches.slice(0, tasksPerReconcile));
  resendKillsOn(turn, returned);
  scheduleReturnedAgents(turn);
}

export function reconcileReturnedAgents(turn: Turn): void {
  const { returnedAgents, instances, isSubscribed } = turn.state;
  if (!isSubscribed) return; // The next subscription reconciles all tasks.
  let slice: readonly Instance[] = [];
  for (const id of returnedAgents) {
    if (slice.length >= tasksPerReconcile) break;
    returnedAgents.delete(id);
    slice = slice.concat(instances.onAgent(id));
  }
  reconcileInstances(turn, slice.filter(hasLiveTask));
  if (returnedAgents.size > 0) scheduleReturnedAgents(turn);
}

function scheduleReturnedAgents(turn: Turn): void {
  const atMs = Math.max(turn.nowMs, turn.state.reconcilesFromMs) + callIntervalMs;
  setTimer(turn, "reconcile-returned", atMs, { kind: "reconcile", scope: "returnedAgents" });
}

/**
 * Reconciles unconfirmed launches, which may have been lost in a disconnect or a restart of Marathon. It retries with a backoff,
 * because an agent can reregister after the request, but before any poll has listed it as missing.
 */
export function reconcileUnconfirmed(turn: Turn): void {
  const { state, nowMs } = turn;
  if (!state.isSubscribed) return;
  const launches = state.instances.launching().filter(({ condition }) => condition === "Provisioned");
  const { subscribedAtMs } = state.kills;
  // The first request includes all launches, because the clock of the previous leader may have been ahead.
  const doubtful = nowMs === subscribedAtMs ? launches : launches.filter(({ sinceMs }) => sinceMs <= subscribedAtMs);
  reconcileInstances(turn, doubtful);
  if (doubtful.length === 0 || !state.config.reconcilesOnConnect) return;
  const delayMs = Math.min(Math.max(nowMs - subscribedAtMs, launchRetryMs.min), launchRetryMs.max);
  setTimer(turn, "reconcile-launches", nowMs + delayMs, { kind: "reconcile", scope: "launches" });
}

/**
 * Reconciles the tasks of a lost agent. A newly elected master may not know which tasks the agent was running, so it reports the
 * loss of the agent but not the loss of the tasks. Without this call, Marathon would find out only at the next periodic
 * reconciliation, up to ten minutes later.
 */
export function reconcileAgent(turn: Turn, agentId: string): void {
  reconcileInstances(turn, turn.state.instances.onAgent(agentId).filter(hasLiveTask));
}

/** Reconciles the tasks of these instances. The master responds with status updates. */
export function reconcileInstances(turn: Turn, instances: readonly Instance[]): void {
  const tasks = instances.flatMap((instance) => {
    const agent_id = instance.agent && { value: instance.agent.agentId };
    return liveTasks(instance).map(({ id }) => ({ task_id: { value: id }, agent_id }));
  });
  for (let i = 0; i < tasks.length; i += tasksPerReconcile) {
    turn.call({ type: "RECONCILE", reconcile: { tasks: tasks.slice(i, i + tasksPerReconcile) } });
  }
}
