import { underscoredId } from "../runspec/path-id.ts";

/** "/a/b" -> "a_b.instance-<uuid>". */
export function instanceIdOf(appId: string, uuid: string): string {
  return `${underscoredId(appId)}.instance-${uuid}`;
}

/** The app's task in an instance; incarnation counts launches from 1. */
export function taskIdOf(instanceId: string, incarnation: number): string {
  return `${instanceId}._app.${incarnation}`;
}

/** The executor of a pod's instance, which ends with the tasks of its containers. */
export function executorIdOf(instanceId: string, incarnation: number): string {
  return `${instanceId}.${incarnation}`;
}

export function containerTaskIdOf(instanceId: string, container: string, incarnation: number): string {
  return `${instanceId}.${container}.${incarnation}`;
}

const pattern = /^(.+\.(?:instance-|marathon-)[^.]+)(?:\.[^.]+(?:\.\d+)?)?$/;
/** As Marathon made them for apps until 1.7, "a_b.<uuid>", and "a_b.<uuid>.3" where data is: their instance is "a_b.marathon-<uuid>". */
const oldPattern = /^(.+)[._]([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?:\.\d+)?$/;

/** The instance that a task id belongs to; `undefined` when Marathon cannot have made this id. */
export function instanceIdOfTask(taskId: string): string | undefined {
  const instanceId = pattern.exec(taskId)?.[1];
  if (instanceId !== undefined) return instanceId;
  const old = oldPattern.exec(taskId);
  return old ? `${old[1]}.marathon-${old[2]}` : undefined;
}

/** Returns 0 for a task id without an incarnation. */
export function incarnationOf(taskId: string): number {
  return Number(/\.(\d{1,9})$/.exec(taskId)?.[1] ?? 0);
}

/** The app id that an instance id or task id begins with ("a_b.instance-..." -> "/a/b"). */
export function appIdOfTask(taskId: string): string {
  const instanceId = instanceIdOfTask(taskId) ?? taskId;
  return `/${instanceId.slice(0, instanceId.lastIndexOf(".")).split("_").join("/")}`;
}

const ofContainer = /^(.+)\.(instance-|marathon-)([^.]+)\.(?!_app)[^.]+(?:\.(\d+))?$/;

/** Where an agent has the files of a task, below its framework's: those of a pod's containers are in the sandbox of their executor. */
export function sandboxOfTask(taskId: string): string {
  const [, pod, prefix, uuid, incarnation] = ofContainer.exec(taskId) ?? [];
  if (pod === undefined) return `executors/${taskId}/runs/latest`;
  // A task without an incarnation was launched by Marathon 1.7 or older.
  const executorId =
    incarnation === undefined ? `${prefix}${pod}.${uuid}` : executorIdOf(`${pod}.${prefix}${uuid}`, Number(incarnation));
  return `executors/${executorId}/runs/latest/tasks/${taskId}`;
}

/** The instance of a pod executor that the original Marathon launched: "instance-a_b.<uuid>" -> "a_b.instance-<uuid>". */
export function instanceIdOfImportedExecutor(executorId: string): string {
  return executorId.replace(/^(instance-|marathon-)(.+)\.([^.]+)$/, "$2.$1$3");
}
