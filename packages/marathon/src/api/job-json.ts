import { taskStateOf, type Condition } from "../model/condition.ts";
import { hasLiveTask } from "../model/instance.ts";
import type { FinishedRun, JobHistory } from "../model/job-history.ts";
import type { ActiveRun, EndedTask } from "../model/job-run.ts";
import type { Job, Schedule } from "../runspec/job/job.ts";
import { nextAfter } from "../runspec/job/timetable.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { historyOf, marksOf, wallMs } from "../state/job-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** What a job is shown with beside its definition. */
export const embeds = ["activeRuns", "schedules", "history", "historySummary"] as const;
export type Embed = (typeof embeds)[number];

export function jobJson(state: MarathonState, job: Job, embed: ReadonlySet<Embed>, nowMs: number): Record<string, unknown> {
  const history = historyOf(state.jobs, job.id);
  const { skipped } = marksOf(state.jobs, job.id);
  return {
    ...job,
    schedules: job.schedules.map((schedule) => scheduleJson(state, schedule, nowMs)),
    activeRuns: embed.has("activeRuns") ? state.jobs.runs.ofJob(job.id).map((active) => runJson(state, active)) : undefined,
    history: embed.has("history") ? historyJson(history) : undefined,
    historySummary: embed.has("historySummary") ? summaryJson(history) : undefined,
    lastSkipped: skipped && { dueAt: timeJson(skipped.dueAtMs), reason: skipped.why },
  };
}

export function scheduleJson(state: MarathonState, schedule: Schedule, nowMs: number): Record<string, unknown> {
  const nextMs = schedule.enabled ? nextAfter(schedule, wallMs(state, nowMs)) : undefined;
  return { ...schedule, nextRunAt: nextMs === undefined ? undefined : timeJson(nextMs) };
}

/** As Metronome writes times: clients read them with a pattern that takes no `Z`. */
function timeJson(ms: number | undefined): string | null {
  return ms === undefined ? null : timestampOf(ms).replace("Z", "+0000");
}

/** A run that is under way. `tasks` has those that failed before, too. */
export function runJson(state: MarathonState, { run, spec }: ActiveRun): Record<string, unknown> {
  const [instance] = state.instances.ofApp(spec.id);
  const task = instance && hasLiveTask(instance) && instance.condition !== "Provisioned" ? instance.task : undefined;
  const live = instance &&
    task && {
      id: task.id,
      status: stateJson(instance.condition),
      startedAt: timeJson(task.startedAtMs ?? task.stagedAtMs),
      completedAt: null,
      agentId: instance.agent?.agentId,
      host: instance.agent?.host,
    };
  return {
    id: run.id,
    jobId: run.job.id,
    status: run.taskCount > 0 || live ? "ACTIVE" : "STARTING",
    createdAt: timeJson(run.createdAtMs),
    completedAt: null,
    tasks: [...run.tasks.map((ended) => endedTaskJson(ended, run.createdAtMs)), ...(live ? [live] : [])],
    dueAt: run.due && timeJson(run.due.atMs),
    isStopping: run.ends === undefined ? undefined : true,
  };
}

function endedTaskJson(task: EndedTask, runStartMs: number): Record<string, unknown> {
  const { id, condition, startedAtMs = runStartMs, endedAtMs, message, agentId, host } = task;
  return {
    id,
    status: stateJson(condition),
    startedAt: timeJson(startedAtMs),
    completedAt: timeJson(endedAtMs),
    message,
    agentId,
    host,
  };
}

/** Metronome knows three ends of a task: whatever is neither finished nor killed has failed. */
function stateJson(condition: Condition): string {
  const state = taskStateOf[condition];
  if (condition === "Killing") return "TASK_RUNNING";
  return ["TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED", "TASK_KILLED"].includes(state)
    ? state
    : "TASK_FAILED";
}

function summaryJson({ successCount, failureCount, lastSuccessAtMs, lastFailureAtMs }: JobHistory): Record<string, unknown> {
  return { successCount, failureCount, lastSuccessAt: timeJson(lastSuccessAtMs), lastFailureAt: timeJson(lastFailureAtMs) };
}

function historyJson(history: JobHistory): Record<string, unknown> {
  return {
    ...summaryJson(history),
    successfulFinishedRuns: history.successful.map(finishedJson),
    failedFinishedRuns: history.failed.map(finishedJson),
  };
}

/** `tasks` are ids alone; of the last one, and of how many there were, `lastTask` and `taskCount` tell more. */
function finishedJson({ id, createdAtMs, finishedAtMs, due, ends, tasks, taskCount }: FinishedRun): Record<string, unknown> {
  const last = tasks.at(-1);
  return {
    id,
    createdAt: timeJson(createdAtMs),
    finishedAt: timeJson(finishedAtMs),
    tasks: tasks.map((task) => task.id),
    taskCount,
    lastTask: last && endedTaskJson(last, createdAtMs),
    dueAt: due && timeJson(due.atMs),
    reason: ends,
  };
}
