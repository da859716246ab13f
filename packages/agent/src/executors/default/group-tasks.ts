import type { AgentState } from "../../state.ts";
import type { TaskRecord } from "../../tasks/task-run.ts";
import type { ExecutorRecord } from "../executor-record.ts";
import { findExecutor, tasksOf } from "../executor-table.ts";

export interface GroupTask {
  readonly task: TaskRecord;
  readonly containerId: string | undefined;
}

/** The running and the completed tasks of a default executor, newest first. */
export function groupTasks(state: AgentState, executor: ExecutorRecord): readonly GroupTask[] {
  const { frameworkId, executorId, completedTasks } = executor;
  const framework = state.frameworks.get(frameworkId);
  const isCurrent = findExecutor(state, frameworkId, executorId)?.containerId === executor.containerId;
  const completed = completedTasks.map((task) => ({
    task,
    containerId: task.statuses.findLast((status) => status.container_status)?.container_status?.container_id?.value,
  }));
  return [...completed, ...(framework && isCurrent ? tasksOf(framework, executorId) : [])].toReversed();
}
