import { type TaskScope, taskScope } from "@mesolite/http-api";
import type { FrameworkInfo } from "@mesolite/wire";
import type { AgentState } from "./agent-state.ts";
import type { ExecutorRecord } from "./executor-record.ts";
import type { TaskRecord, TaskRun } from "./task-run.ts";

/** Returns the scope that ACLs for a task or an executor are checked against. */
export function ownerScope(framework: FrameworkInfo | undefined, owner: TaskRecord | TaskRun | ExecutorRecord): TaskScope {
  const { info } = "task" in owner ? owner.task : owner;
  const id = "task_id" in info ? info.task_id : info.executor_id;
  return taskScope(framework, id.value, info.resources?.[0]?.allocation_info?.role);
}

export function roleOfContainer({ containers }: AgentState, containerId: string): string | undefined {
  const owner = containers.get(containerId);
  return owner && ("task" in owner ? owner.task : owner).info.resources?.[0]?.allocation_info?.role;
}
