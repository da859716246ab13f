import type { ContainerStatus, TaskStatus } from "@mesolite/wire";
import type { TaskRecord } from "./task.ts";

/**
 * Returns a compact copy of a status, for storing in the task's record. The copy omits `data`, which may be large. It also reuses
 * the task's existing ID and container status objects if they are equal. A master keeps several statuses for each of 100,000
 * tasks, and duplicates of these objects would take half of the memory used for statuses.
 */
export function keptStatus({ definition, statuses }: TaskRecord, status: TaskStatus): TaskStatus {
  const last = statuses.at(-1);
  const kept: { -readonly [Field in keyof TaskStatus]: TaskStatus[Field] } = { ...status };
  if (kept.data !== undefined) delete kept.data;
  kept.task_id = definition.task_id;
  if (kept.agent_id?.value === definition.agent_id.value) kept.agent_id = definition.agent_id;
  // A command task's executor has the task's id.
  const executorId = [definition.task_id, last?.executor_id].find((id) => id?.value === kept.executor_id?.value);
  if (executorId) kept.executor_id = executorId;
  if (sameContainer(kept.container_status, last?.container_status)) kept.container_status = last?.container_status;
  return kept;
}

/**
 * Networks are compared by identity, because equal networks are decoded to the same object; see codec/interned.ts in the wire
 * package.
 */
function sameContainer(a: ContainerStatus | undefined, b: ContainerStatus | undefined): boolean {
  if (a === undefined || b === undefined || a.cgroup_info || b.cgroup_info || a.container_id?.parent) return false;
  const networks = a.network_infos ?? [];
  return (
    a.container_id?.value === b.container_id?.value &&
    a.executor_pid === b.executor_pid &&
    networks.length === (b.network_infos?.length ?? 0) &&
    networks.every((network, i) => network === b.network_infos?.[i])
  );
}
