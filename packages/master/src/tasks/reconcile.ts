import type { scheduler, TaskState, TaskStatus } from "@mesolite/wire";
import { findTask } from "../accounting/tasks.ts";
import { isUncheckpointed } from "../agents/uncheckpointed-tasks.ts";
import { enqueueJob } from "../outbox/job-queue.ts";
import { sendStatus } from "../outbox/scheduler-events.ts";
import { awaitMigratingAgent, mayBeMigrating } from "../registry/migration-window.ts";
import { sliceOf } from "../state/flags.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { JobOf } from "../state/job.ts";
import { lastKnown, masterStatus, statusOf, timeInfo } from "../state/task-status.ts";
import type { TaskRecord } from "../state/task.ts";
import { count, log, type Turn } from "../turn.ts";

/** Handles RECONCILE for the listed tasks, or for all active tasks if none are listed. */
export function reconcile(turn: Turn, framework: FrameworkRecord, call: scheduler.Call_Reconcile): void {
  count(turn, "messages_reconcile_tasks");
  const requested = call.tasks ?? [];
  if (requested.length > 0) queueReconciliation(turn, framework, requested);
  else
    continueImplicitReconciliation(turn, {
      kind: "reconcileAll",
      frameworkId: framework.id,
      taskIds: activeIds(turn, framework.id),
    });
}

function activeIds({ state }: Turn, frameworkId: string): readonly string[] {
  return [...(state.tasks.get(frameworkId)?.active.keys() ?? [])];
}

/**
 * The number of tasks that are reconciled in one slice. Reconciling 100,000 tasks without interruption would block the master.
 */
const sliceSize = 1_000;

/**
 * The maximum number of tasks that one framework may have queued for reconciliation. It leaves room for two reconciliations of
 * a million tasks. A call beyond this limit is ignored, and the framework has to retry.
 */
const maxQueued = 2_000_000;

/** Queues an explicit reconciliation. The master responds to a framework's requests in order, one slice at a time. */
function queueReconciliation(turn: Turn, framework: FrameworkRecord, requested: readonly scheduler.Call_Reconcile_Task[]): void {
  const { reconciling } = turn.state;
  const inProgress = reconciling.get(framework.id);
  const waiting = inProgress ? inProgress.tasks.length - inProgress.next : 0;
  if (waiting + requested.length > maxQueued)
    return log(
      turn,
      "warn",
      `Ignoring RECONCILE from framework ${framework.id}: ${waiting} reconciliation responses are already queued`,
    );
  if (inProgress) {
    for (const task of requested) inProgress.tasks.push(task);
    return;
  }
  reconciling.set(framework.id, { tasks: [...requested], next: 0 });
  continueExplicitReconciliation(turn, { kind: "reconcile", frameworkId: framework.id });
}

/** Answers the next slice of a framework's explicit reconciliations. */
export function continueExplicitReconciliation(turn: Turn, { frameworkId }: JobOf<"reconcile">): void {
  const { reconciling, frameworks } = turn.state;
  const { tasks, next } = reconciling.get(frameworkId) ?? { tasks: [], next: 0 };
  reconciling.delete(frameworkId);
  const framework = frameworks.get(frameworkId);
  if (!framework) return;
  const end = next + sliceOf(turn.state.flags, sliceSize);
  const deferred: string[] = [];
  for (const { task_id, agent_id } of tasks.slice(next, end))
    if (!sendTaskState(turn, framework, task_id.value, agent_id?.value)) deferred.push(task_id.value);
  logDeferred(turn, deferred);
  if (end >= tasks.length) return;
  // Dropping the answered tasks only when they are the majority keeps the total cost of copying linear.
  reconciling.set(frameworkId, end * 2 > tasks.length ? { tasks: tasks.slice(end), next: 0 } : { tasks, next: end });
  enqueueJob(turn, { kind: "reconcile", frameworkId });
}

/**
 * Sends the state of each task in `taskIds` that is still active, one slice at a time. A new implicit reconciliation replaces the
 * one in progress.
 */
export function continueImplicitReconciliation(turn: Turn, { frameworkId, taskIds, next = 0 }: JobOf<"reconcileAll">): void {
  const framework = turn.state.frameworks.get(frameworkId);
  if (!framework) return;
  const end = next + sliceOf(turn.state.flags, sliceSize);
  for (const id of taskIds.slice(next, end)) {
    const task = findTask(turn.state, frameworkId, id);
    if (task) sendStatus(turn, framework, latest(turn, task));
  }
  if (end < taskIds.length) enqueueJob(turn, { kind: "reconcileAll", frameworkId, taskIds, next: end });
}

/**
 * Sends the state of one task, even if the task is unknown. Nothing is sent if the task may be on an agent that has not
 * reregistered yet.
 */
export function reconcileTask(turn: Turn, framework: FrameworkRecord, taskId: string, agentId: string | undefined): void {
  if (!sendTaskState(turn, framework, taskId, agentId)) logDeferred(turn, [taskId]);
}

/** After a failover, a framework may ask about all of its tasks before any agent has reregistered. */
const maxLoggedPerSlice = 10;

function logDeferred(turn: Turn, taskIds: readonly string[]): void {
  const subjects = taskIds.slice(0, maxLoggedPerSlice).map((id) => `task ${id}`);
  if (taskIds.length > maxLoggedPerSlice) subjects.push(`${taskIds.length - maxLoggedPerSlice} more tasks`);
  for (const subject of subjects)
    log(turn, "info", `Deferring reconciliation of ${subject} until the remaining agents have reregistered`);
}

/** @returns false if nothing was sent */
function sendTaskState(turn: Turn, framework: FrameworkRecord, taskId: string, agentId: string | undefined): boolean {
  const task = findTask(turn.state, framework.id, taskId);
  const status = task ? latest(turn, task) : unknownTaskStatus(turn, framework, taskId, agentId);
  const isMigrating = !task && status.state === "TASK_UNKNOWN" && mayBeMigrating(turn.state, framework.id, agentId);
  if (isMigrating && agentId !== undefined) awaitMigratingAgent(turn.state, framework.id, agentId);
  if (!task && agentId !== undefined) rememberIfEarly(turn, framework.id, taskId, agentId);
  if (isMigrating || (!task && isAwaited(turn, agentId))) return false;
  sendStatus(turn, framework, status);
  return true;
}

/** These limits bound the memory of the remembered tasks. Other tasks wait for their framework's next reconciliation. */
const earlyLimits = { tasks: 200_000, idLength: 255 } as const;

function rememberIfEarly({ state }: Turn, frameworkId: string, taskId: string, agentId: string): void {
  const early = state.reconciledEarly;
  if (!early || early.count >= earlyLimits.tasks || taskId.length > earlyLimits.idLength) return;
  if (!state.recoveredAgents.has(agentId) && !state.unreachableAgents.has(agentId)) return;
  const byFramework = early.byAgent.get(agentId) ?? new Map<string, Set<string>>();
  const taskIds = byFramework.get(frameworkId) ?? new Set<string>();
  if (!taskIds.has(taskId)) early.count++;
  early.byAgent.set(agentId, byFramework.set(frameworkId, taskIds.add(taskId)));
}

/**
 * Repeats the reconciliations that preceded an agent's return after a restore. The agent sends no update for a task that has
 * started or terminated since the backup. Its current tasks come first, so that a framework does not reuse their IDs.
 */
export function repeatEarlyReconciliations(turn: Turn, agentId: string, tasks: readonly TaskRecord[]): void {
  const { reconciledEarly, frameworks } = turn.state;
  for (const [frameworkId, taskIds] of reconciledEarly?.byAgent.get(agentId) ?? []) {
    const framework = frameworks.get(frameworkId);
    const ids = new Set([...tasks.filter((task) => task.frameworkId === frameworkId).map(({ id }) => id), ...taskIds]);
    const requested = [...ids].map((value) => ({ task_id: { value }, agent_id: { value: agentId } }));
    if (framework) queueReconciliation(turn, framework, requested);
  }
  reconciledEarly?.byAgent.delete(agentId);
}

function isAwaited(turn: Turn, agentId: string | undefined): boolean {
  const { recoveredAgents } = turn.state;
  return agentId === undefined ? recoveredAgents.size > 0 : recoveredAgents.has(agentId);
}

/** Reports the last state forwarded to the scheduler rather than the latest one, so that updates stay in order. */
function latest(turn: Turn, task: TaskRecord): TaskStatus {
  const status = statusOf(
    turn,
    task,
    task.forwardedState ?? task.state,
    "REASON_RECONCILIATION",
    "Reconciliation: Latest task state",
  );
  return { ...status, ...lastKnown(task) };
}

function unknownTaskStatus(turn: Turn, framework: FrameworkRecord, taskId: string, agentId: string | undefined): TaskStatus {
  const { state } = turn;
  const unreachableTask = state.tasks.get(framework.id)?.unreachable.get(taskId);
  const id = agentId ?? unreachableTask?.agentId;
  const statusWith = (taskState: TaskState, what: string): TaskStatus =>
    masterStatus(turn, { taskId, agentId: id }, taskState, "REASON_RECONCILIATION", `Reconciliation: Task is ${what}`);
  const sinceMs = unreachableTask?.unreachableSinceMs ?? state.unreachableAgents.get(id ?? "")?.unreachableSinceMs;
  // Report TASK_LOST, because TASK_GONE would promise that the task has stopped. The task may still be running: the master cannot
  // kill it until its agent reconnects.
  if (state.agents.get(id ?? "")?.connected === false && isUncheckpointed(state, framework.id))
    return statusWith("TASK_LOST", "lost because its agent is disconnected");
  if (id !== undefined && state.agents.has(id)) return statusWith("TASK_GONE", "unknown to the agent");
  if (sinceMs !== undefined) return { ...statusWith("TASK_UNREACHABLE", "unreachable"), unreachable_time: timeInfo(sinceMs) };
  if (id !== undefined && state.goneAgents.has(id)) return statusWith("TASK_GONE_BY_OPERATOR", "gone");
  return statusWith("TASK_UNKNOWN", "unknown");
}
