import type { Offer_Operation, TaskInfo, TaskState, TaskStatus_Reason } from "@mesolite/wire";
import { countTaskEnd } from "../../accounting/task-counters.ts";
import { tell, tellStatus } from "../../outbox/scheduler-events.ts";
import type { OperationPortion } from "../../state/accept.ts";
import type { FrameworkRecord } from "../../state/framework.ts";
import { masterStatus, stateFor } from "../../state/task-status.ts";
import { log, type Turn } from "../../turn.ts";

/** A task that never becomes one: the framework is told its end, the master keeps nothing of it. */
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
  countTaskEnd(turn, framework.id, status.state, status);
  tellStatus(turn, framework, status);
}

/**
 * Rejects an operation other than a launch. Only one that carries an id asked for feedback; the log has all.
 * @param agentId unknown where its offers are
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
  tell(turn, framework, {
    type: "UPDATE_OPERATION_STATUS",
    update_operation_status: { status: agentId === undefined ? status : { ...status, agent_id: { value: agentId } } },
  });
}

/**
 * An operation cannot be tried, for its offers are invalid: every task in it is dropped (lost, for a framework that is not
 * partition-aware); one without tasks is answered if it carries an id.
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

/** Launches are answered by statuses of their tasks, never by one of the operation. */
export function isLaunch({ type }: Offer_Operation): boolean {
  return type === "LAUNCH" || type === "LAUNCH_GROUP";
}

/** The tasks that an operation would launch. */
export function tasksOf(operation: Offer_Operation): readonly TaskInfo[] {
  return operation.launch?.task_infos ?? operation.launch_group?.task_group.tasks ?? [];
}
