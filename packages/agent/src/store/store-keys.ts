/**
 * The keys of the agent's store. Task IDs are percent-encoded, because they may contain a slash: such a task is rejected, but the
 * status update that rejects it must still be stored. Framework and container IDs need no encoding, because the agent validates
 * or generates them.
 */
import { idProblem } from "@mesolite/base";

export const agentInfoKey = "agent/info";
export const bootIdKey = "agent/boot_id";
/** The reservations and volumes. They belong to the host, so this key is kept when the agent gets a new ID. */
export const checkpointedResourcesKey = "agent/resources";

/** The drain in progress. */
export const drainKey = "agent/drain";

export function frameworkKey(frameworkId: string): string {
  return `frameworks/${frameworkId}`;
}

/**
 * The key of a custom or default executor. Recovery reads keys in sorted order, so this key must sort after the framework's key
 * and before the keys of the executor's tasks.
 */
export function executorKey(frameworkId: string, executorId: string): string {
  return `hosts/${frameworkId}/${encodeURIComponent(executorId)}`;
}

/** The key of a task's immutable data: its TaskInfo and container spec. */
export function taskInfoKey(frameworkId: string, taskId: string): string {
  return `tasks/${frameworkId}/${encodeURIComponent(taskId)}/info`;
}

/** The key of a task's mutable data: its phase, statuses and kill intent. */
export function taskRunKey(frameworkId: string, taskId: string): string {
  return `tasks/${frameworkId}/${encodeURIComponent(taskId)}/run`;
}

export function updateKey(frameworkId: string, taskId: string, sequence: number): string {
  return `updates/${frameworkId}/${encodeURIComponent(taskId)}/${String(sequence).padStart(10, "0")}`;
}

/** @param uuid in text form */
export function operationKey(uuid: string): string {
  return `operations/${uuid}`;
}

export function completedKey(frameworkId: string, containerId: string): string {
  return `completed/${frameworkId}/${containerId}`;
}

export function isCompletedKey(key: string): boolean {
  return key.startsWith("completed/");
}

/** Whether an ID is safe to use in a path. */
export function isUsableId(id: string): boolean {
  return idProblem(id) === undefined;
}
