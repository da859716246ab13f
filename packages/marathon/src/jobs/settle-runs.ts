import { must } from "@mesolite/base";
import { requestKill } from "../instances/kill-service.ts";
import { expungeInstance } from "../instances/update-instance.ts";
import { resetDelay } from "../scaling/launch-backoff.ts";
import { isTerminal } from "../model/condition.ts";
import { hasLiveTask, type Instance, isUnreachable } from "../model/instance.ts";
import { withFinished } from "../model/job-history.ts";
import {
  type ActiveRun,
  decisiveTask,
  type EndedTask,
  isBrokenGang,
  isFailing,
  type JobRun,
  lastInterrupted,
  maxStoredTasks,
  rankTasksToStore,
  recentTasks,
  wantedTasksOf,
} from "../model/job-run.ts";
import { publishRun } from "../outbox/job-events.ts";
import { hasRanks } from "../runspec/job/run-spec.ts";
import { historyOf } from "../state/job-state.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { startDependants } from "./dependants.ts";
import { pruneOneOffJobs } from "./prune-one-off-jobs.ts";
import { forgetRun, saveHistory, saveRun, saveJob } from "./save-jobs.ts";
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

function settleRun(turn: Turn, before: ActiveRun): void {
  const active = applyTimeLimit(turn, recordEndedTasks(turn, before));
  const { run, spec } = active;
  const live = turn.state.instances.ofApp(spec.id).filter(hasLiveTask);
  if (!run.ends && spec.instances === 0) return endRun(turn, active, !run.abandonedRanks);
  const isOver = run.ends !== undefined || isFailing(run, live, turn.nowMs);
  if (isOver && live.length === 0) return endRun(turn, active, false);
  const isBroken = isBrokenGang(run, live.length);
  if (isOver || isBroken) for (const instance of live) requestKill(turn, instance.id);
  // The last member of a broken gang has terminated. The ranks that had already succeeded run again too.
  const next = isBroken && live.length === 0 ? withChanges(active, { finishedRanks: [] }) : active;
  if (next === before) return;
  saveRun(turn, next); // The ranks without a task get a new one after the backoff.
  setStartDeadline(turn, next);
}

/** Ends a run whose oldest task has reached the time limit, or sets a timer for that moment. An array loses only that rank. */
function applyTimeLimit(turn: Turn, active: ActiveRun): ActiveRun {
  const { run, spec } = active;
  if (run.job.timeLimitSeconds === undefined || run.ends) return active;
  const live = turn.state.instances.ofApp(spec.id).filter(hasLiveTask);
  const overdue = live.filter(({ task }) => limitAtMs(run, task) <= turn.nowMs);
  if (overdue.length > 0 && !run.job.array) return withChanges(active, { ends: "timeLimit" });
  for (const { id } of overdue) requestKill(turn, id);
  const atMs = Math.min(...live.map(({ task }) => limitAtMs(run, task)).filter((ms) => ms > turn.nowMs));
  if (atMs < Infinity) setTimer(turn, `run-limit/${spec.id}`, atMs, { kind: "steadyCheck", appId: spec.id });
  return active;
}

function limitAtMs({ job: { timeLimitSeconds = Infinity } }: JobRun, task: Pick<EndedTask, "startedAtMs"> | undefined): number {
  return (task?.startedAtMs ?? Infinity) + timeLimitSeconds * 1000;
}

/** Returns the run with the tasks that have terminated since it was last settled, or the same object if there are none. */
function recordEndedTasks(turn: Turn, active: ActiveRun): ActiveRun {
  const { run, spec } = active;
  const instances = turn.state.instances.ofApp(spec.id);
  const lost = turn.lostInstances.get(spec.id) ?? [];
  turn.lostInstances.delete(spec.id);
  const ended = instances.filter((instance) => hasEnded(instance) && instance.task?.id !== run.tasks.at(-1)?.id);
  if (ended.length + lost.length === 0) return active;
  const wereLive = [...instances.filter(hasLiveTask), ...ended, ...lost];
  const wasAborting = isBrokenGang(run, wereLive.length) || isFailing(run, wereLive, turn.nowMs);
  const tasks = [...ended, ...lost].map((instance) => endedTask(turn, instance, wasAborting));
  // A rank gets a new instance for each task, so that the run does not have to remember which of its tasks it has recorded.
  if (hasRanks(run.job)) for (const instance of ended) expungeInstance(turn, instance);
  const next = tasks.reduce(withTask, active);
  // The other members of a gang may have crashed when they lost the preempted one.
  if (run.job.gang && lastInterrupted(next.run.tasks)?.isPreempted && tasks.some(isInterruption)) resetDelay(turn, spec.id);
  // The backoff applies to the whole run, so one bad input would delay all others.
  if (run.job.array && tasks.some(({ condition }) => condition !== "Finished")) resetDelay(turn, spec.id);
  return next;
}

function isInterruption({ isPreempted, isAborted }: EndedTask): boolean {
  return isPreempted === true || isAborted === true;
}

function withTask(active: ActiveRun, ended: EndedTask): ActiveRun {
  const { run } = active;
  const isOverdue =
    !!run.job.array && ended.condition === "Killed" && !ended.isPreempted && ended.endedAtMs >= limitAtMs(run, ended);
  const task = isOverdue ? { ...ended, message: "The time limit was reached" } : ended;
  const { rank = 0, condition, isPreempted, isAborted } = task;
  const tasks = recentTasks([...run.tasks, task], hasRanks(run.job) ? rankTasksToStore(run) : maxStoredTasks);
  const changes = { tasks, taskCount: run.taskCount + 1, failedRanks: run.failedRanks ?? [] };
  const others = changes.failedRanks.filter((other) => other !== rank);
  if (isAborted) return withChanges(active, changes);
  // Members of a gang often crash while a preempted member is still exiting. Those failures do not count.
  if (isPreempted && run.job.gang) {
    const wasCounted =
      run.failures &&
      run.tasks.some(
        (one) => !isInterruption(one) && one.condition !== "Finished" && one.endedAtMs > (task.startedAtMs ?? Infinity),
      );
    return withChanges(active, {
      ...changes,
      failedRanks: [],
      ...(wasCounted && { failures: { 0: Math.max(0, (run.failures?.[0] ?? 0) - 1) } }),
    });
  }
  if (isPreempted) return withChanges(active, { ...changes, failedRanks: others });
  if (condition === "Finished")
    return withChanges(active, { ...changes, failedRanks: others, finishedRanks: [...(run.finishedRanks ?? []), rank] });
  const { policy, maxRetries, activeDeadlineSeconds = Infinity } = run.job.run.restart;
  const key = run.job.gang ? 0 : rank;
  const count = (run.failures?.[key] ?? 0) + 1;
  const counted = { ...changes, ...(maxRetries !== undefined && { failures: { ...run.failures, [key]: count } }) };
  if (!run.job.array) return withChanges(active, { ...counted, failedRanks: [...others, rank] });
  const isInTime = !isOverdue && task.endedAtMs < run.createdAtMs + activeDeadlineSeconds * 1000;
  const isRetried = policy === "ON_FAILURE" && count <= (maxRetries ?? 0) && isInTime;
  return withChanges(active, isRetried ? counted : { ...changes, abandonedRanks: [...(run.abandonedRanks ?? []), rank] });
}

/** Changes a run, and scales its app to the ranks that need a task. */
function withChanges({ run, spec }: ActiveRun, changes: Partial<JobRun>): ActiveRun {
  const next = { ...run, ...changes };
  const instances = wantedTasksOf(next);
  return { run: next, spec: instances === spec.instances ? spec : { ...spec, instances } };
}

/**
 * Whether the instance's task has terminated. A task that never started does not count: it is relaunched regardless of the job's
 * restart policy.
 */
function hasEnded({ condition, task }: Instance): boolean {
  if (!task || !isTerminal(condition) || condition === "Dropped") return false;
  return task.startedAtMs !== undefined || (condition !== "Gone" && condition !== "Unknown");
}

function endedTask({ state, nowMs }: Turn, instance: Instance, wasAborting: boolean): EndedTask {
  const { appId, condition, agent, number } = instance;
  const { id, message, startedAtMs, stagedAtMs } = must(instance.task, "the task of a job run");
  const preemption = state.preemptions.get(appId);
  const isPreempted = preemption?.taskId === id;
  return {
    id,
    condition,
    message: truncated(isPreempted ? preemption.message : message),
    agentId: agent?.agentId,
    host: agent?.host,
    startedAtMs: isUnreachable(instance) ? undefined : (startedAtMs ?? stagedAtMs),
    endedAtMs: nowMs,
    rank: number,
    isPreempted: isPreempted || undefined,
    isAborted: (wasAborting && !isPreempted) || undefined,
  };
}

/** Truncates a status message, which may contain a program's entire output. */
function truncated(message: string | undefined): string | undefined {
  return message === undefined || message.length <= 300 ? message : `${message.slice(0, 300)}…`;
}

function endRun(turn: Turn, active: ActiveRun, isSuccess: boolean): void {
  const { run } = active;
  const { job } = run;
  forgetRun(turn, active);
  for (const instance of turn.state.instances.ofApp(active.spec.id)) expungeInstance(turn, instance);
  publishRun(turn, isSuccess ? "job_run_finished" : "job_run_failed", run);
  const why = isSuccess ? "succeeded" : `failed: ${run.ends ?? decisiveTask(run.tasks, false)?.message ?? "no message"}`;
  log(turn, isSuccess ? "info" : "warn", `Run ${run.id} of job ${job.id} ${why}`);
  const stored = turn.state.jobs.jobs.get(job.id);
  if (!stored) return;
  if (stored.base && !stored.managedBy && turn.state.jobs.runs.countOf(job.id) === 0)
    saveJob(turn, { ...stored, base: undefined });
  saveHistory(turn, withFinished(historyOf(turn.state.jobs, job.id), run, isSuccess, turn.nowMs));
  if (isSuccess) startDependants(turn, job.id);
  if (run.isOneOff) pruneOneOffJobs(turn, job.id);
}
