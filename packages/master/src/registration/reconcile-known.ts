import { must } from "@mesolite/base";
import { type internal, isTerminal } from "@mesolite/wire";
import { addExecutor, executorsOnAgent, findExecutor, removeExecutor } from "../accounting/executors.ts";
import { offerBan } from "../accounting/offer-ban.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { addTask, findTask, removeTask, tasksOnAgent } from "../accounting/tasks.ts";
import { traitsOf } from "../agents/sync.ts";
import { reclaimLostTasks } from "../agents/uncheckpointed-tasks.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import type { ExecutorRecord } from "../state/executor.ts";
import { completedKey } from "../state/framework-tasks.ts";
import { statusOf } from "../state/task-status.ts";
import type { TaskRecord } from "../state/task.ts";
import { killToResend } from "../tasks/kill.ts";
import type { Turn } from "../turn.ts";
import { reportedExecutors, reportedFrameworks, reportedTasks, usedBy } from "./report.ts";

/** The messages to send to an agent in response to its report. */
export interface Reconciliation {
  /**
   * The tasks that are missing from the agent's report. The master asks the agent to send status updates for them. Only the agent
   * knows whether a task's launch message was lost, or merely arrived after the agent had sent the report.
   */
  readonly missing: readonly internal.ReconcileTasksMessage[];
  /** The kills to send after the reregistration is acknowledged. */
  readonly kills: readonly internal.KillTaskMessage[];
}

/** Reconciles the master's view of a known agent's tasks and executors with the agent's report. */
export function reconcileKnownAgent(turn: Turn, agentId: string, message: internal.ReregisterSlaveMessage): Reconciliation {
  reportedFrameworks(turn, message);
  const { tasks, kills } = reportedTasks(turn, agentId, message);
  const missing = missingTasks(turn, agentId, tasks);
  dropMissingExecutors(turn, agentId, message, missing);
  addUnknownWork(turn, agentId, tasks, reportedExecutors(turn, agentId, message));
  const resentKills = tasks.flatMap((task) => killToResend(turn, task, findTask(turn.state, task.frameworkId, task.id)) ?? []);
  return { missing, kills: [...kills, ...resentKills] };
}

function missingTasks(turn: Turn, agentId: string, reported: readonly TaskRecord[]): internal.ReconcileTasksMessage[] {
  const mentioned = new Set(reported.map((task) => `${task.frameworkId}/${task.id}`));
  const byFramework = new Map<string, TaskRecord[]>();
  for (const task of tasksOnAgent(turn.state, agentId)) {
    if (mentioned.has(`${task.frameworkId}/${task.id}`)) continue;
    // The agent dropped this terminal task, so it must have received the acknowledgement.
    if (isTerminal(task.state)) removeTask(turn, task, "completed");
    else {
      const others = byFramework.get(task.frameworkId);
      if (others) others.push(task);
      else byFramework.set(task.frameworkId, [task]);
    }
  }
  return [...byFramework].map(([frameworkId, tasks]) => ({
    framework_id: { value: frameworkId },
    framework: turn.state.frameworks.get(frameworkId)?.info,
    statuses: tasks.map((task) =>
      statusOf(turn, task, task.forwardedState ?? task.state, "REASON_RECONCILIATION", "Reconciliation request"),
    ),
  }));
}

/**
 * Adds the tasks and executors that the agent reports but this master does not know. Either the master forgot their framework
 * while the agent was disconnected, or the master reported them as lost. Known tasks need no handling here, because the agent
 * resends their status updates.
 *  The allocator can learn of resources in use only when an agent is added. This function therefore removes the agent from the
 * allocator and adds it again.
 */
function addUnknownWork(turn: Turn, agentId: string, tasks: readonly TaskRecord[], executors: readonly ExecutorRecord[]): void {
  const { state, allocator, nowMs } = turn;
  // Skip two kinds of task, because their resources may already have been reallocated. The first kind is a terminal task that the
  // master does not know. Its last update was acknowledged while the report was in transit. The second kind is a task that the
  // master already lists as completed. That happens if the report was delayed and later messages on a new connection arrived first.
  const unknown = tasks.filter((task) => !isTerminal(task.state) && !findTask(state, task.frameworkId, task.id));
  const newTasks = reclaimLostTasks(turn, unknown).filter((task) => !isCompleted(turn, task));
  const newExecutors = executors.filter((executor) => !findExecutor(state, agentId, executor.frameworkId, executor.id));
  if (newTasks.length === 0 && newExecutors.length === 0) return;
  for (const offer of offersOnAgent(turn, agentId)) rescindOffer(turn, offer);
  for (const executor of newExecutors) addExecutor(turn, executor);
  for (const task of newTasks) addTask(turn, task);
  const agent = must(state.agents.get(agentId), `agent ${agentId}`);
  const used = usedBy(tasksOnAgent(state, agentId), executorsOnAgent(state, agentId));
  allocator.removeAgent(agentId);
  const active = offerBan(state, agent) === undefined;
  allocator.addAgent({ id: agentId, traits: traitsOf(agent), total: agent.total, used, active }, nowMs);
}

function isCompleted({ state }: Turn, { frameworkId, agentId, id }: TaskRecord): boolean {
  return state.tasks.get(frameworkId)?.completed.has(completedKey(agentId, id)) ?? false;
}

/**
 * Removes the executors that are missing from the agent's report. If an executor's task is missing too, the executor is kept
 * until the agent reports on that task, because both may still be in transit to the agent.
 */
function dropMissingExecutors(
  turn: Turn,
  agentId: string,
  message: internal.ReregisterSlaveMessage,
  missing: readonly internal.ReconcileTasksMessage[],
): void {
  const present = new Set((message.executor_infos ?? []).map((e) => `${e.framework_id?.value}/${e.executor_id.value}`));
  for (const { framework_id, statuses = [] } of missing)
    for (const { executor_id } of statuses) present.add(`${framework_id.value}/${executor_id?.value}`);
  for (const executor of executorsOnAgent(turn.state, agentId)) {
    if (!present.has(`${executor.frameworkId}/${executor.id}`)) removeExecutor(turn, executor);
  }
}
