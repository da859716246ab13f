import { liveTasks } from "../model/containers.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { setTimer, type Turn } from "../turn.ts";

/** Tasks asked about in one call: some 100 KB. */
const tasksPerReconcile = 1_000;

/** Asks the master for the state of all tasks that we know of, then for all that it knows of. */
export function reconcile(turn: Turn): void {
  const { config, instances, isSubscribed } = turn.state;
  if (isSubscribed) {
    askAbout(turn, [...instances.all()].filter(hasLiveTask));
    turn.call({ type: "RECONCILE", reconcile: { tasks: [] } });
  }
  setTimer(turn, "reconcile", turn.nowMs + config.reconciliationIntervalMs, { kind: "reconcile" });
}

/** A connection that ended may have taken launches with it, and so may the end of this process: the master knows which it has had. */
export function reconcileUnconfirmed(turn: Turn): void {
  askAbout(
    turn,
    [...turn.state.instances.all()].filter((instance) => instance.condition === "Provisioned"),
  );
}

/**
 * An agent is lost. A master that has begun since its tasks did does not know them, and says no more than that: the next regular question may be ten
 * minutes away.
 */
export function askAboutAgent(turn: Turn, agentId: string): void {
  const isThere = (instance: Instance): boolean => instance.agent?.agentId === agentId && hasLiveTask(instance);
  askAbout(turn, [...turn.state.instances.all()].filter(isThere));
}

/** Asks for the state of the tasks of these instances. The answers are status updates. */
export function askAbout(turn: Turn, instances: readonly Instance[]): void {
  const tasks = instances.flatMap((instance) => {
    const agent_id = instance.agent && { value: instance.agent.agentId };
    return liveTasks(instance).map(({ id }) => ({ task_id: { value: id }, agent_id }));
  });
  for (let i = 0; i < tasks.length; i += tasksPerReconcile) {
    turn.call({ type: "RECONCILE", reconcile: { tasks: tasks.slice(i, i + tasksPerReconcile) } });
  }
}
