import type {
  FinishedJobRun,
  Job as JobJson,
  JobDefinition as Job,
  jobEmbeds,
  JobHistory as HistoryJson,
  JobHistorySummary,
  JobRun,
  JobRunTask,
  Schedule as ScheduleJson,
  ScheduleDefinition as Schedule,
} from "@mesolite/api";
import { taskStateOf, type Condition } from "../model/condition.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { FinishedRun, JobHistory } from "../model/job-history.ts";
import { type ActiveRun, decisiveTask, type EndedTask } from "../model/job-run.ts";
import { nextAfter } from "../runspec/job/cron-schedule.ts";
import { hasRanks } from "../runspec/job/run-spec.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { shownJob } from "../runspec/job/run-spec.ts";
import { historyOf, marksOf, wallClockMs } from "../state/job-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export type Embed = (typeof jobEmbeds)[number];

export function jobJson(state: MarathonState, job: Job, embed: ReadonlySet<Embed>, nowMs: number): JobJson {
  const history = historyOf(state.jobs, job.id);
  const { skipped, isOneOff } = marksOf(state.jobs, job.id);
  return {
    ...shownJob(job),
    isOneOff,
    schedules: job.schedules.map((schedule) => scheduleJson(state, schedule, nowMs)),
    activeRuns: embed.has("activeRuns") ? state.jobs.runs.ofJob(job.id).map((active) => runJson(state, active)) : undefined,
    history: embed.has("history") ? historyJson(history) : undefined,
    historySummary: embed.has("historySummary") ? summaryJson(history) : undefined,
    lastSkipped: skipped && { dueAt: timeJson(skipped.dueAtMs), reason: skipped.why },
  };
}

export function scheduleJson(state: MarathonState, schedule: Schedule, nowMs: number): ScheduleJson {
  const nextMs = schedule.enabled ? nextAfter(schedule, wallClockMs(state, nowMs)) : undefined;
  return { ...schedule, nextRunAt: nextMs === undefined ? undefined : timeJson(nextMs) };
}

/** Formats a time as Metronome does. Its clients parse times with a pattern that does not accept `Z`. */
function timeJson(ms: number): string {
  return timestampOf(ms).replace("Z", "+0000");
}

/** Renders an active run. `tasks` also includes earlier failed attempts. */
export function runJson(state: MarathonState, { run, spec }: ActiveRun): JobRun {
  const launched = state.instances.ofApp(spec.id).filter(hasLiveTask);
  const live = launched.toSorted((a, b) => (a.number ?? 0) - (b.number ?? 0)).flatMap(liveTaskJson);
  const ranks = {
    total: run.job.parallelism ?? 1,
    running: launched.length,
    succeeded: run.finishedRanks?.length ?? 0,
    failed: run.job.array && (run.abandonedRanks?.length ?? 0),
  };
  return {
    id: run.id,
    jobId: run.job.id,
    status: run.taskCount > 0 || live.length > 0 ? "ACTIVE" : "STARTING",
    createdAt: timeJson(run.createdAtMs),
    completedAt: null,
    tasks: [...run.tasks.map((ended) => endedTaskJson(ended, run.createdAtMs)), ...live],
    dueAt: run.due && timeJson(run.due.atMs),
    ranks: hasRanks(run.job) ? ranks : undefined,
    isStopping: run.ends === undefined ? undefined : true,
  };
}

/** A task is listed once Mesos has reported it. */
function liveTaskJson({ task, condition, agent, number }: Instance): JobRunTask[] {
  if (!task || condition === "Provisioned") return [];
  const startedAt = timeJson(task.startedAtMs ?? task.stagedAtMs);
  const { agentId, host } = agent ?? {};
  return [{ id: task.id, status: stateJson(condition), startedAt, completedAt: null, agentId, host, rank: number }];
}

function endedTaskJson(task: EndedTask, runStartMs: number): JobRunTask {
  const { id, condition, startedAtMs = runStartMs, endedAtMs, message, agentId, host, rank, isPreempted } = task;
  return {
    id,
    status: stateJson(condition),
    startedAt: timeJson(startedAtMs),
    completedAt: timeJson(endedAtMs),
    message,
    agentId,
    host,
    rank,
    isPreempted,
  };
}

/** Metronome has only three terminal states, so anything other than finished or killed is reported as failed. */
function stateJson(condition: Condition): string {
  const state = taskStateOf[condition];
  if (condition === "Killing") return "TASK_RUNNING";
  return ["TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED", "TASK_KILLED"].includes(state)
    ? state
    : "TASK_FAILED";
}

function summaryJson({ successCount, failureCount, lastSuccessAtMs, lastFailureAtMs, failed }: JobHistory): JobHistorySummary {
  return {
    successCount,
    failureCount,
    lastSuccessAt: lastSuccessAtMs === undefined ? null : timeJson(lastSuccessAtMs),
    lastFailureAt: lastFailureAtMs === undefined ? null : timeJson(lastFailureAtMs),
    wasLastCanceled: failed[0]?.ends === "stopped" || undefined,
  };
}

function historyJson(history: JobHistory): HistoryJson {
  return {
    ...summaryJson(history),
    successfulFinishedRuns: history.successful.map((run) => finishedJson(run, true)),
    failedFinishedRuns: history.failed.map((run) => finishedJson(run, false)),
  };
}

/**
 * Renders a finished run. `tasks` contains only task IDs, `lastTask` has the details of the last task, and `taskCount` is the
 * total number of tasks.
 */
function finishedJson(
  { id, createdAtMs, finishedAtMs, due, ends, tasks, taskCount, unfinishedRanks }: FinishedRun,
  isSuccess: boolean,
): FinishedJobRun {
  const last = decisiveTask(tasks, isSuccess);
  return {
    id,
    createdAt: timeJson(createdAtMs),
    finishedAt: timeJson(finishedAtMs),
    tasks: tasks.map((task) => task.id),
    taskCount,
    lastTask: last && endedTaskJson(last, createdAtMs),
    rankTasks: last?.rank === undefined ? undefined : tasks.map((task) => endedTaskJson(task, createdAtMs)),
    unfinishedRanks,
    dueAt: due && timeJson(due.atMs),
    reason: ends,
  };
}
