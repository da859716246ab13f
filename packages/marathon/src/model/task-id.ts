import { underscoredId } from "../runspec/path-id.ts";

/** "/a/b" -> "a_b.instance-<uuid>". */
export function instanceIdOf(appId: string, uuid: string): string {
  return `${underscoredId(appId)}.instance-${uuid}`;
}

/** Returns the task ID of an app instance. The incarnation counts launches, starting at 1. */
export function taskIdOf(instanceId: string, incarnation: number): string {
  return `${instanceId}._app.${incarnation}`;
}

/**
 * Returns the executor ID of a pod instance. It includes the incarnation, because the executor exits together with the
 * containers' tasks.
 */
export function executorIdOf(instanceId: string, incarnation: number): string {
  return `${instanceId}.${incarnation}`;
}

export function containerTaskIdOf(instanceId: string, container: string, incarnation: number): string {
  return `${instanceId}.${container}.${incarnation}`;
}

const pattern = /^(.+\.(?:instance-|marathon-)[^.]+)(?:\.[^.]+(?:\.\d+)?)?$/;
/**
 * Task IDs of Marathon 1.7 and older: "a_b.<uuid>", or "a_b.<uuid>.3" with persistent volumes. The instance ID is
 * "a_b.marathon-<uuid>".
 */
const oldPattern = /^(.+)[._]([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?:\.\d+)?$/;

/** Returns the instance ID for a task ID, or undefined if it is not a Marathon task ID. */
export function instanceIdOfTask(taskId: string): string | undefined {
  const instanceId = pattern.exec(taskId)?.[1];
  if (instanceId !== undefined) return instanceId;
  const old = oldPattern.exec(taskId);
  return old ? `${old[1]}.marathon-${old[2]}` : undefined;
}

/** Returns 0 for a task id without an incarnation. */
export function incarnationOf(taskId: string): number {
  return Number(/\.(\d{1,12})$/.exec(taskId)?.[1] ?? 0);
}

/** Extracts the app ID from an instance ID or a task ID: "a_b.instance-..." -> "/a/b". */
export function appIdOfTask(taskId: string): string {
  const instanceId = instanceIdOfTask(taskId) ?? taskId;
  return `/${instanceId.slice(0, instanceId.lastIndexOf(".")).split("_").join("/")}`;
}

const ofContainer = /^(.+)\.(instance-|marathon-)([^.]+)\.(?!_app)[^.]+(?:\.(\d+))?$/;

/**
 * Returns the sandbox path of a task, relative to the framework's directory on the agent. The sandboxes of pod containers are
 * inside their executor's sandbox.
 */
export function sandboxOfTask(taskId: string): string {
  const [, pod, prefix, uuid, incarnation] = ofContainer.exec(taskId) ?? [];
  if (pod === undefined) return `executors/${taskId}/runs/latest`;
  // A task without an incarnation was launched by Marathon 1.7 or older.
  const executorId =
    incarnation === undefined ? `${prefix}${pod}.${uuid}` : executorIdOf(`${pod}.${prefix}${uuid}`, Number(incarnation));
  return `executors/${executorId}/runs/latest/tasks/${taskId}`;
}

/** Returns the instance ID for a pod executor that Apache Marathon launched: "instance-a_b.<uuid>" -> "a_b.instance-<uuid>". */
export function instanceIdOfImportedExecutor(executorId: string): string {
  return executorId.replace(/^(instance-|marathon-)(.+)\.([^.]+)$/, "$2.$1$3");
}
