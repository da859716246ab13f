import type { Offer_Operation, TaskInfo, TaskState, TaskStatus_Reason } from "@mesolite/wire";
import { countTerminalTask } from "../../accounting/task-counters.ts";
import { sendEvent, sendStatus } from "../../outbox/scheduler-events.ts";
import type { OperationPortion } from "../../state/accept.ts";
import type { FrameworkRecord } from "../../state/framework.ts";
import { masterStatus, stateFor } from "../../state/task-status.ts";
import { log, type Turn } from "../../turn.ts";

/** Rejects a task at launch. The framework gets a terminal status update, and the master keeps no record of the task. */
export function rejectTask(
  turn: Turn,
  framework: FrameworkRecord,
  task: TaskInfo,
  state: TaskState,
  reason: TaskStatus_Reason,
  message: string,
): void {
  const about = { taskId: task.task_id.value, agentId: task.agent_id.value, executorId: task.executor?.executor_id.value };
  const status = masterStatus(turn, about, stateFor(framework, state), reason, message);
  countTerminalTask(turn, framework.id, status.state, status);
  sendStatus(turn, framework, status);
}

/**
 * Rejects an operation other than a launch. Every rejection is logged, but only an operation with an ID gets feedback.
 * @param agentId absent if the operation's offers are unknown
 */
export function rejectOperation(
  turn: Turn,
  framework: FrameworkRecord,
  operation: Offer_Operation,
  message: string,
  agentId?: string,
): void {
  const where = agentId === undefined ? "" : ` on agent ${agentId}`;
  log(turn, "warn", `Operation ${operation.type ?? "UNKNOWN"} of framework ${framework.id}${where} rejected: ${message}`);
  if (!operation.id) return;
  const status = { operation_id: operation.id, state: "OPERATION_ERROR" as const, message };
  sendEvent(turn, framework, {
    type: "UPDATE_OPERATION_STATUS",
    update_operation_status: { status: agentId === undefined ? status : { ...status, agent_id: { value: agentId } } },
  });
}

/**
 * Drops an operation whose offers are invalid. Each of its tasks is reported as TASK_DROPPED, or as TASK_LOST if the framework is
 * not partition-aware. An operation other than a launch gets feedback if it has an ID.
 */
export function dropOperation(
  turn: Turn,
  framework: FrameworkRecord,
  { operation, tasks, isFirst }: OperationPortion,
  problem: string,
): void {
  const message = `Task launched with invalid offers: ${problem}`;
  for (const task of tasks) rejectTask(turn, framework, task, "TASK_DROPPED", "REASON_INVALID_OFFERS", message);
  if (isFirst && !isLaunch(operation))
    rejectOperation(turn, framework, operation, `Operation attempted with invalid offers: ${problem}`);
}

/**
 * Whether the operation launches tasks. Launches report their outcome through task status updates, never through operation status
 * updates.
 */
export function isLaunch({ type }: Offer_Operation): boolean {
  return type === "LAUNCH" || type === "LAUNCH_GROUP";
}

/** The tasks that an operation would launch. */
export function tasksOf(operation: Offer_Operation): readonly TaskInfo[] {
  return operation.launch?.task_infos ?? operation.launch_group?.task_group.tasks ?? [];
}
