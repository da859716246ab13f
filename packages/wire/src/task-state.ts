import type { OperationState, TaskState } from "./gen/index.ts";

/** Returns whether a task state is terminal. TASK_UNREACHABLE and TASK_UNKNOWN are not. */
export function isTerminal(state: TaskState): boolean {
  switch (state) {
    case "TASK_FINISHED":
    case "TASK_FAILED":
    case "TASK_KILLED":
    case "TASK_ERROR":
    case "TASK_LOST":
    case "TASK_DROPPED":
    case "TASK_GONE":
    case "TASK_GONE_BY_OPERATOR":
      return true;
    case "TASK_STAGING":
    case "TASK_STARTING":
    case "TASK_RUNNING":
    case "TASK_KILLING":
    case "TASK_UNREACHABLE":
    case "TASK_UNKNOWN":
      return false;
  }
}

/**
 * Returns whether an operation state is terminal. OPERATION_UNREACHABLE is not, because the agent may still report the outcome.
 */
export function isOperationOver(state: OperationState): boolean {
  switch (state) {
    case "OPERATION_FINISHED":
    case "OPERATION_FAILED":
    case "OPERATION_ERROR":
    case "OPERATION_DROPPED":
    case "OPERATION_GONE_BY_OPERATOR":
      return true;
    case "OPERATION_UNSUPPORTED":
    case "OPERATION_PENDING":
    case "OPERATION_UNREACHABLE":
    case "OPERATION_RECOVERING":
    case "OPERATION_UNKNOWN":
      return false;
  }
}
