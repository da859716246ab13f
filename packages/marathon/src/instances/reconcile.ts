import { liveTasks } from "../model/containers.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { setTimer, type Turn } from "../turn.ts";

/** The number of tasks in one RECONCILE call, about 100 KB. */
const tasksPerReconcile = 1_000;
/** The responses to one call take less time than this to process, so they do not pile up in front of other status updates. */
const callIntervalMs = 100;

/**
 * Runs explicit reconciliation for all known tasks, followed by implicit reconciliation. Each step sends one call.
 */
export function reconcile(turn: Turn): void {
  const { state, nowMs } = turn;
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

/** Reconciles unconfirmed launches, which may have been lost in a disconnect or a restart of Marathon. */
export function reconcileUnconfirmed(turn: Turn): void {
  reconcileInstances(
    turn,
    turn.state.instances.launching().filter((instance) => instance.condition === "Provisioned"),
  );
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
