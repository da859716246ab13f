import { must } from "@mesolite/base";
import { hasCapability } from "../state/framework-record.ts";
import { taskIdOf, type TaskRun } from "../state/task-run.ts";
import { taskRunKey } from "../store/store-keys.ts";
import { encodeTaskRun } from "../store/task-checkpoint.ts";
import { runStatus, type StatusFields } from "./task-status.ts";
import { enqueueUpdate, runOfTask, replaceRun, withStatus } from "./task-updates.ts";
import { put, type Turn } from "../state/turn.ts";

/**
 * Moves a task to a new status and sends the update, unless its framework is being removed. Returns the updated task, which the
 * caller must save.
 */
export function report(turn: Turn, run: TaskRun, fields: StatusFields): TaskRun {
  const update = runStatus(turn, run, fields);
  replaceRun(turn.state, { ...run, task: withStatus(run.task, update) });
  const framework = must(turn.state.frameworks.get(run.frameworkId), "the framework of an executor");
  if (!framework.terminating) enqueueUpdate(turn, update);
  return must(runOfTask(turn.state, run.frameworkId, taskIdOf(run)), "the task whose status is being reported");
}

/** Sends TASK_RUNNING again, with the last results of the task's checks. */
export function reportStillRunning(
  turn: Turn,
  run: TaskRun,
  fields: Pick<StatusFields, "reason" | "message" | "labels">,
): TaskRun {
  const last = run.task.statuses.at(-1);
  const checks = { healthy: last?.healthy, checkStatus: run.check?.last ?? last?.check_status };
  return report(turn, run, { state: "TASK_RUNNING", source: "SOURCE_AGENT", ...checks, ...fields });
}

/** Sends TASK_KILLING if the framework supports it, except for a task that exceeded its max_completion_time. */
export function reportKilling(turn: Turn, run: TaskRun, message = run.kill?.reason): TaskRun {
  const framework = turn.state.frameworks.get(run.frameworkId);
  const wanted = framework && hasCapability(framework.info, "TASK_KILLING_STATE") && run.kill?.cause !== "completionTime";
  if (!wanted) return run;
  return report(turn, run, { state: "TASK_KILLING", source: "SOURCE_EXECUTOR", message });
}

/**
 * Saves a task in memory and in the store. Each call costs a write, so avoid saving the same task twice while handling one event.
 */
export function save(turn: Turn, run: TaskRun): void {
  replaceRun(turn.state, run);
  put(turn, taskRunKey(run.frameworkId, taskIdOf(run)), encodeTaskRun(run));
}
