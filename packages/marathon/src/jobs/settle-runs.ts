import { requestKill } from "../instances/kill-service.ts";
import { expungeInstance } from "../instances/update-instance.ts";
import { isTerminal } from "../model/condition.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { withFinished } from "../model/job-history.ts";
import { type ActiveRun, type EndedTask, maxStoredTasks, retryDeadlineMs } from "../model/job-run.ts";
import { publishRun } from "../outbox/job-events.ts";
import { historyOf } from "../state/job-state.ts";
import { log, type Turn } from "../turn.ts";
import { startDependants } from "./dependants.ts";
import { forgetRun, saveHistory, saveRun } from "./save-jobs.ts";
import { setStartDeadline } from "./start-run.ts";

/**
 * Updates the job runs that the current event has affected. This must be done for all of them before any offer is used.
 * Otherwise, if the task of a run has just terminated, Marathon would relaunch it like the task of an app.
 */
export function settleRuns(turn: Turn): void {
  const { runs } = turn.state.jobs;
  if (runs.size === 0) return;
  for (const id of turn.touchedApps) {
    const active = runs.get(id);
    if (active) settleRun(turn, active);
  }
}

function settleRun(turn: Turn, active: ActiveRun): void {
  const { run, spec } = active;
  const [instance] = turn.state.instances.ofApp(spec.id);
  const task = instance ? endedTask(turn, instance) : lostTask(turn, spec.id);
  const isNewlyEnded = task !== undefined && task.id !== run.tasks.at(-1)?.id;
  const next = isNewlyEnded
    ? { spec, run: { ...run, tasks: [...run.tasks, task].slice(-maxStoredTasks), taskCount: run.taskCount + 1 } }
    : active;
  if (run.ends) {
    if (instance && hasLiveTask(instance)) requestKill(turn, instance.id);
    else endRun(turn, next, instance, false);
  } else if (isNewlyEnded && task.condition === "Finished") endRun(turn, next, instance, true);
  else if (turn.nowMs >= retryDeadlineMs(next.run) && (isNewlyEnded || !instance || !hasLiveTask(instance)))
    endRun(turn, next, instance, false);
  else if (isNewlyEnded) {
    saveRun(turn, next); // The instance gets a new task after the backoff.
    setStartDeadline(turn, next);
  }
}

/**
 * Returns the instance's task if it has terminated. A task that never started does not count: it is relaunched regardless of the
 * job's restart policy.
 */
function endedTask({ nowMs }: Turn, { condition, task, agent }: Instance): EndedTask | undefined {
  if (!task || !isTerminal(condition) || condition === "Dropped") return undefined;
  const hasVanished = condition === "Gone" || condition === "Unknown";
  if (hasVanished && task.startedAtMs === undefined) return undefined;
  const { id, message, startedAtMs = task.stagedAtMs } = task;
  return {
    id,
    condition,
    message: truncated(message),
    agentId: agent?.agentId,
    host: agent?.host,
    startedAtMs,
    endedAtMs: nowMs,
  };
}

/**
 * Returns the task of a run whose agent became unreachable. The instance has already been expunged, so the task is reconstructed
 * from the last recorded failure.
 */
function lostTask({ state, nowMs }: Turn, specId: string): EndedTask | undefined {
  const failure = state.failures.get(specId);
  if (failure?.state !== "TASK_UNREACHABLE") return undefined;
  const { taskId: id, message, slaveId: agentId, host } = failure;
  return { id, condition: "Unreachable", message: truncated(message), agentId, host, endedAtMs: nowMs };
}

/** Truncates a status message, which may contain a program's entire output. */
function truncated(message: string | undefined): string | undefined {
  return message === undefined || message.length <= 300 ? message : `${message.slice(0, 300)}…`;
}

function endRun(turn: Turn, active: ActiveRun, instance: Instance | undefined, isSuccess: boolean): void {
  const { run } = active;
  const { job } = run;
  forgetRun(turn, active);
  if (instance) expungeInstance(turn, instance);
  publishRun(turn, isSuccess ? "job_run_finished" : "job_run_failed", run);
  const why = isSuccess ? "succeeded" : `failed: ${run.ends ?? run.tasks.at(-1)?.message ?? "no message"}`;
  log(turn, isSuccess ? "info" : "warn", `Run ${run.id} of job ${job.id} ${why}`);
  if (!turn.state.jobs.jobs.has(job.id)) return;
  saveHistory(turn, withFinished(historyOf(turn.state.jobs, job.id), run, isSuccess, turn.nowMs));
  if (isSuccess) startDependants(turn, job.id);
}
