import { Ring } from "./ring.ts";
import type { TaskRecord } from "./task.ts";

/** All tasks of one framework, grouped as in the API. Kept after the framework is removed. */
export interface FrameworkTasks {
  /** Non-terminal tasks, and terminal tasks whose last update is not acknowledged yet, by task ID. */
  readonly active: Map<string, TaskRecord>;
  /** Tasks on unreachable agents by task ID, oldest first. The oldest is evicted beyond `maxUnreachableTasksPerFramework`. */
  readonly unreachable: Map<string, TaskRecord>;
  readonly completed: CompletedTasks;
}

export class CompletedTasks extends Ring<TaskRecord> {
  protected keyOf({ agentId, id }: TaskRecord): string {
    return completedKey(agentId, id);
  }
}

export function newFrameworkTasks(maxCompleted: number): FrameworkTasks {
  return {
    active: new Map(),
    unreachable: new Map(),
    completed: new CompletedTasks(maxCompleted),
  };
}

/** The key of a completed task. It includes the agent because a task ID may be reused on another agent. */
export function completedKey(agentId: string, taskId: string): string {
  return `${agentId}/${taskId}`;
}
