import { type internal, isTerminal } from "@mesolite/wire";
import { addExecutor } from "../accounting/executors.ts";
import { countTerminalTask } from "../accounting/task-counters.ts";
import { addTasks } from "../accounting/tasks.ts";
import type { AgentDescription } from "../agents/describe.ts";
import { cancelRemoval } from "../agents/removal-rate.ts";
import { publishAgentAdded, publishTaskUpdated } from "../outbox/operator-events.ts";
import { sendStatus } from "../outbox/scheduler-events.ts";
import { stopAwaiting } from "../registry/adopted-registry.ts";
import { erase, keys } from "../registry/registry.ts";
import { adminStateOf } from "../state/agent.ts";
import { recordFailoverProgress } from "../state/failover-progress.ts";
import { completedKey } from "../state/framework-tasks.ts";
import { lastKnown, statusOf } from "../state/task-status.ts";
import type { TaskRecord } from "../state/task.ts";
import { killToResend } from "../tasks/kill.ts";
import { repeatEarlyReconciliations } from "../tasks/reconcile.ts";
import { count, log, persist, type Turn } from "../turn.ts";
import { countFailoverGap } from "../usage/failover-gap.ts";
import { admitAgent, replaceAgentAt } from "./register.ts";
import { reportedExecutors, reportedFrameworks, reportedTasks, importCompletedTasks, usedBy } from "./report.ts";

/**
 * Readmits an agent that is not registered with this master. The agent may have been recovered from the registry, may have been
 * unreachable, or may be unknown because its registry entry was garbage collected. Its tasks keep running. If a task was reported
 * as lost earlier, its framework gets a new status update.
 * @returns the kill messages to send after the reregistration is acknowledged
 */
export function readmitAgent(
  turn: Turn,
  pid: string,
  id: string,
  description: AgentDescription,
  message: internal.ReregisterSlaveMessage,
): readonly internal.KillTaskMessage[] {
  const { state } = turn;
  replaceAgentAt(turn, pid, id);
  const recovered = state.recoveredAgents.get(id);
  const unreachable = state.unreachableAgents.get(id);
  const adminState = adminStateOf(recovered ?? unreachable ?? { deactivated: false });
  cancelRemoval(turn, id);
  stopAwaiting(turn, id);
  if (state.recoveredAgents.delete(id)) recordFailoverProgress(state, turn.nowMs);
  state.unreachableAgents.delete(id);
  if (unreachable) persist(turn, erase(keys.unreachable(id)));
  reportedFrameworks(turn, message);
  const { tasks, kills } = reportedTasks(turn, id, message);
  // Resend the kills that were requested before the agent was marked unreachable.
  const resentKills = tasks.flatMap(
    (task) => killToResend(turn, task, state.tasks.get(task.frameworkId)?.unreachable.get(task.id)) ?? [],
  );
  const executors = reportedExecutors(turn, id, message);
  const since = { registeredAtMs: turn.nowMs, reregisteredAtMs: turn.nowMs, ...adminState };
  const usedByTasks = usedBy(tasks, []);
  admitAgent(turn, pid, id, description, since, executors.length > 0 ? usedBy(tasks, executors) : usedByTasks, recovered);
  for (const executor of executors) addExecutor(turn, executor);
  addTasks(turn, id, tasks, usedByTasks.values());
  if (recovered) countFailoverGap(turn, id, tasks, executors);
  publishAgentAdded(turn, id);
  if (!recovered)
    reportReturnedTasks(turn, id, tasks, unreachable ? "Unreachable agent reregistered" : "Unknown agent reregistered");
  importCompletedTasks(turn, message);
  repeatEarlyReconciliations(turn, id, tasks);
  count(turn, "slave_reregistrations");
  log(turn, "info", `Agent ${id} at ${pid} (${description.info.hostname}) reregistered with ${tasks.length} tasks`);
  return [...kills, ...resentKills];
}

function reportReturnedTasks(turn: Turn, agentId: string, tasks: readonly TaskRecord[], message: string): void {
  const back = new Set(tasks.map((task) => `${task.frameworkId}/${task.id}`));
  for (const task of tasks) {
    const framework = turn.state.frameworks.get(task.frameworkId);
    const status = { ...statusOf(turn, task, task.state, "REASON_AGENT_REREGISTERED", message), ...lastKnown(task) };
    if (framework) sendStatus(turn, framework, status);
    const others = turn.state.tasks.get(task.frameworkId);
    others?.unreachable.delete(task.id);
    // Use the index to check whether the task is listed as completed. Removing it scans all completed tasks of the framework, which
    // would be too slow to do for every task of the agent.
    if (others?.completed.has(completedKey(agentId, task.id))) {
      others.completed.remove((old) => old.id === task.id && old.agentId === agentId);
    }
  }
  for (const tasksOf of turn.state.tasks.values()) {
    for (const task of [...tasksOf.unreachable.values()]) {
      if (task.agentId !== agentId || back.has(`${task.frameworkId}/${task.id}`)) continue;
      tasksOf.unreachable.delete(task.id);
      tasksOf.completed.push(markMissingTaskGone(turn, task));
    }
  }
}

/** Reports a task as gone because its agent came back without it. Mesos drops such a task silently. */
function markMissingTaskGone(turn: Turn, task: TaskRecord): TaskRecord {
  if (isTerminal(task.state)) return task; // The task was already reported lost, because its framework is not partition-aware.
  const status = statusOf(turn, task, "TASK_GONE", "REASON_AGENT_REREGISTERED", "The agent reregistered without this task");
  const framework = turn.state.frameworks.get(task.frameworkId);
  if (framework) sendStatus(turn, framework, status);
  countTerminalTask(turn, task.frameworkId, "TASK_GONE", status);
  publishTaskUpdated(turn, task, status, "TASK_GONE");
  return { ...task, state: "TASK_GONE", statuses: [...task.statuses, status] };
}
