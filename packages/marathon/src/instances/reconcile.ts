import { liveTasks } from "../model/containers.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { setTimer, type Turn } from "../turn.ts";

/** The number of tasks in one RECONCILE call, about 100 KB. */
const tasksPerReconcile = 1_000;

/** Runs explicit reconciliation for all known tasks, followed by implicit reconciliation. */
export function reconcile(turn: Turn): void {
  const { config, instances, isSubscribed } = turn.state;
  if (isSubscribed) {
    reconcileInstances(turn, [...instances.all()].filter(hasLiveTask));
    turn.call({ type: "RECONCILE", reconcile: { tasks: [] } });
  }
  setTimer(turn, "reconcile", turn.nowMs + config.reconciliationIntervalMs, { kind: "reconcile" });
}

/**
 * Schedules a reconciliation after a subscription. The master does not resend the loss of an agent that happened while Marathon was
 * disconnected, so its instances would otherwise count as running until the next periodic reconciliation.
 */
export function scheduleReconciliation(turn: Turn): void {
  const { config } = turn.state;
  if (!config.reconcilesOnConnect) return;
  setTimer(turn, "reconcile", turn.nowMs + config.reconciliationInitialDelayMs, { kind: "reconcile" });
}

/** Reconciles unconfirmed launches, which may have been lost in a disconnect or a restart of Marathon. */
export function reconcileUnconfirmed(turn: Turn): void {
  reconcileInstances(
    turn,
    [...turn.state.instances.all()].filter((instance) => instance.condition === "Provisioned"),
  );
}

/**
 * Reconciles the tasks of a lost agent. A newly elected master may not know which tasks the agent was running, so it reports the
 * loss of the agent but not the loss of the tasks. Without this call, Marathon would find out only at the next periodic
 * reconciliation, up to ten minutes later.
 */
export function reconcileAgent(turn: Turn, agentId: string): void {
  const isOnAgent = (instance: Instance): boolean => instance.agent?.agentId === agentId && hasLiveTask(instance);
  reconcileInstances(turn, [...turn.state.instances.all()].filter(isOnAgent));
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
