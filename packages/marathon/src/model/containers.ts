/** A pod instance has one task per container. The tasks are launched together, but each sends its own status updates. */
import { isTerminal, type Condition } from "./condition.ts";
import type { ContainerRun, Instance, Task } from "./instance.ts";

/** Returns the Mesos tasks of an instance that may still be running. */
export function liveTasks({ task }: Pick<Instance, "task">): readonly Task[] {
  if (!task?.containers) return task ? [task] : [];
  return task.containers.flatMap((container) => (isTerminal(container.condition) ? [] : [container.task]));
}

/** Returns a view of the instance that has only this task, or undefined if the instance has no such task. */
export function withOnly(instance: Instance, taskId: string): Instance | undefined {
  const { task } = instance;
  if (!task?.containers) return task?.id === taskId ? instance : undefined;
  const container = task.containers.find((one) => one.task.id === taskId);
  if (!container) return undefined;
  const { condition, sinceMs, healthy } = container;
  return { ...instance, condition, sinceMs, healthy, task: container.task };
}

/** Merges an updated single-task view from {@link withOnly} back into the instance. */
export function withTask(instance: Instance, changed: Instance, nowMs: number): Instance {
  const { task } = instance;
  if (!task?.containers || !changed.task) return changed;
  const { condition: state, sinceMs: since, healthy: health, task: own } = changed;
  const containers = task.containers.map((one) =>
    one.task.id === own.id ? { ...one, condition: state, sinceMs: since, healthy: health, task: own } : one,
  );
  const { ipAddresses, networks } = own.networks || (own.ipAddresses.length > 0 && !task.networks) ? own : task;
  const found = conditionOfAll(containers.map((container) => container.condition));
  const condition = found === "Unreachable" && instance.condition === "UnreachableInactive" ? instance.condition : found;
  return {
    ...instance,
    condition,
    sinceMs: condition === instance.condition ? instance.sinceMs : nowMs,
    healthy: healthOfAll(containers, condition),
    reservation: changed.reservation,
    task: {
      ...task,
      containers,
      startedAtMs: task.startedAtMs ?? (condition === "Running" ? nowMs : undefined),
      ipAddresses,
      networks,
      message: own.message ?? task.message,
      heldBack: own.heldBack ?? task.heldBack,
      unreachableSinceMs: condition.startsWith("Unreachable") ? (task.unreachableSinceMs ?? own.unreachableSinceMs) : undefined,
    },
  };
}

/** Terminal conditions in order of precedence, worst first. Used when all containers have terminated. */
const terminalConditions: readonly Condition[] = ["Error", "Failed", "Gone", "Dropped", "Unknown", "Killed", "Finished"];
/** Non-terminal conditions in order of precedence, furthest from Running first. */
const phases: readonly Condition[] = [
  "UnreachableInactive",
  "Unreachable",
  "Killing",
  "Provisioned",
  "Staging",
  "Starting",
  "Running",
];

/**
 * Combines the conditions of a pod's containers. If any container terminates with a condition other than Finished, the whole
 * instance counts as being killed.
 */
export function conditionOfAll(conditions: readonly Condition[]): Condition {
  const first = (order: readonly Condition[]): Condition | undefined => order.find((condition) => conditions.includes(condition));
  const phase = first(phases);
  if (phase === undefined) return first(terminalConditions) ?? "Unknown";
  const isTerminating = conditions.some((condition) => isTerminal(condition) && condition !== "Finished");
  return isTerminating && !phase.startsWith("Unreachable") ? "Killing" : phase;
}

/**
 * Computes the health of an instance that was loaded from the store. Health check results are not stored, so health is normally
 * unknown at this point. The exception is a pod in which every container with a health check has already finished.
 */
export function withDerivedHealth(instance: Instance): Instance {
  const containers = instance.task?.containers;
  return containers ? { ...instance, healthy: healthOfAll(containers, instance.condition) } : instance;
}

/**
 * Combines the health of a pod's containers. The pod is unhealthy if any container is unhealthy. It is healthy if all containers
 * with health checks are healthy. Containers that exited with status 0 are ignored.
 */
function healthOfAll(containers: readonly ContainerRun[], ofInstance: Condition): boolean | undefined {
  const checked = containers.filter(({ isChecked }) => isChecked);
  const live = checked.filter(({ condition }) => condition !== "Finished");
  if (live.some(({ healthy }) => healthy === false)) return false;
  if (live.length === 0) return checked.length > 0 && ofInstance === "Running" ? true : undefined;
  return live.every(({ healthy }) => healthy === true) ? true : undefined;
}
