import type { TaskState } from "@mesolite/wire";
import { Violation } from "../violation.ts";

/** The status updates that a framework received for one task, in order. */
export interface TaskHistory {
  readonly agentId: string;
  /** The framework's ID when the task was launched. */
  readonly frameworkId: string | undefined;
  /** Undefined for a command task. */
  readonly executorId: string | undefined;
  readonly states: TaskState[];
  readonly uuids: string[];
}

const over: ReadonlySet<TaskState> = new Set<TaskState>([
  "TASK_FINISHED",
  "TASK_FAILED",
  "TASK_KILLED",
  "TASK_ERROR",
  "TASK_LOST",
  "TASK_DROPPED",
  "TASK_GONE",
  "TASK_GONE_BY_OPERATOR",
  "TASK_UNKNOWN",
]);

/** Returns whether the framework was notified that the task will not run again. */
export function isOver(task: TaskHistory): boolean {
  const last = task.states.at(-1);
  return last !== undefined && over.has(last);
}

/** The part of a framework's state that the check reads. */
export interface FrameworkView {
  readonly name: string;
  /**
   * The framework's current ID. A task with a different framework ID belongs to an earlier framework, and terminated when that
   * framework was removed.
   */
  readonly frameworkId: string | undefined;
  readonly tasks: ReadonlyMap<string, TaskHistory>;
  readonly lastOfferMs: number;
}

/**
 * At quiescence, a framework that wants offers must get one within this time. The value is several times the `refuse_seconds` of
 * the framework's decline filters.
 */
const maxOfferWaitMs = 60_000;

/**
 * Checks two things at quiescence: the framework gets offers if it wants them, and it has received a terminal update for each
 * task.
 * @param agentIds the IDs of the live agents. An agent returns under a new ID if its disk lost the record of its first
 * registration. The old ID and its tasks then stay unreachable forever.
 * @param isRemoved whether any master has removed the framework. Such a framework may miss terminal updates, as follows. It
 * resubscribes to a second master. A delayed message from the first master then makes an agent kill the framework's tasks without
 * sending updates. The second master keeps tracking those tasks until the agent reregisters.
 */
export function checkLiveness(
  { name, frameworkId, tasks, lastOfferMs }: FrameworkView,
  agentIds: ReadonlySet<string>,
  nowMs: number,
  isRemoved: (frameworkId: string) => boolean = () => false,
): void {
  if (tasks.size === 0) throw new Violation("liveness", `${name} never launched a task`);
  if (lastOfferMs < nowMs - maxOfferWaitMs)
    throw new Violation("liveness", `${name} wants offers, but received none for ${(nowMs - lastOfferMs) / 1000} s`);
  if (frameworkId !== undefined && isRemoved(frameworkId)) return;
  for (const [id, task] of tasks) {
    if (!isOver(task) && task.frameworkId === frameworkId && agentIds.has(task.agentId))
      throw new Violation("liveness", `task ${id} of ${name} never terminated: its last status is ${task.states.at(-1)}`);
  }
}
