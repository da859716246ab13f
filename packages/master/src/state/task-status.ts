import type { TaskState, TaskStatus, TaskStatus_Reason } from "@mesolite/wire";
import type { FrameworkRecord } from "./framework.ts";
import type { TaskRecord } from "./task.ts";

/** States that only PARTITION_AWARE frameworks support. Other frameworks get TASK_LOST instead. */
const partitionStates: ReadonlySet<TaskState> = new Set<TaskState>([
  "TASK_UNREACHABLE",
  "TASK_DROPPED",
  "TASK_GONE",
  "TASK_GONE_BY_OPERATOR",
  "TASK_UNKNOWN",
]);

/** Converts a state to one that the framework supports. */
export function stateFor(framework: Pick<FrameworkRecord, "capabilities">, state: TaskState): TaskState {
  return partitionStates.has(state) && !framework.capabilities.has("PARTITION_AWARE") ? "TASK_LOST" : state;
}

interface Moment {
  readonly nowMs: number;
}

/** Builds a status that the master generates itself. It has no UUID, so it is not acknowledged. */
export function masterStatus(
  { nowMs }: Moment,
  about: { readonly taskId: string; readonly agentId?: string | undefined; readonly executorId?: string | undefined },
  state: TaskState,
  reason: TaskStatus_Reason,
  message: string,
): TaskStatus {
  return {
    task_id: { value: about.taskId },
    state,
    message,
    source: "SOURCE_MASTER",
    reason,
    timestamp: nowMs / 1000,
    ...(about.agentId !== undefined ? { agent_id: { value: about.agentId } } : {}),
    ...(about.executorId ? { executor_id: { value: about.executorId } } : {}),
  };
}

/** `masterStatus` for a known task. */
export function statusOf(
  now: Moment,
  task: TaskRecord,
  state: TaskState,
  reason: TaskStatus_Reason,
  message: string,
): TaskStatus {
  return masterStatus(now, { taskId: task.id, agentId: task.agentId, executorId: task.executorId }, state, reason, message);
}

/** Returns the fields of a task's last status that are copied into a reconciliation response, apart from the state. */
export function lastKnown(task: TaskRecord): Partial<TaskStatus> {
  const last = task.statuses.at(-1);
  return {
    ...(last?.healthy !== undefined ? { healthy: last.healthy } : {}),
    ...(last?.check_status !== undefined ? { check_status: last.check_status } : {}),
    ...(last?.container_status !== undefined ? { container_status: last.container_status } : {}),
  };
}

/** Converts a time to a protobuf TimeInfo. Nanoseconds beyond 2^53 are inexact, with a precision of about 0.25 µs. */
export function timeInfo(ms: number): { readonly nanoseconds: number } {
  return { nanoseconds: ms * 1e6 };
}
