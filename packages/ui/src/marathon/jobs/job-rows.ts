import type { JobRun, FinishedJobRun, JobRunTask } from "@mesolite/api";
import type { Tone } from "../../shared/state-label.tsx";
import type { Job } from "./jobs.ts";

/** A row of the job list. */
export interface JobRow {
  readonly job: Job;
  readonly last: { readonly state: RunRow["state"]; readonly atMs: number } | undefined;
  readonly running: number;
  readonly waiting: number;
  /** The time of the next scheduled run, or Infinity if there is none. */
  readonly nextMs: number;
}

export function jobRow(job: Job): JobRow {
  const { lastSuccessAt = null, lastFailureAt = null, wasLastCanceled } = job.historySummary ?? {};
  const [successMs, failureMs] = [timeOf(lastSuccessAt), timeOf(lastFailureAt)];
  const waiting = job.activeRuns.filter(isWaiting).length;
  return {
    job,
    last:
      Math.max(successMs, failureMs) > 0
        ? {
            state: successMs >= failureMs ? "succeeded" : wasLastCanceled ? "canceled" : "failed",
            atMs: Math.max(successMs, failureMs),
          }
        : undefined,
    running: job.activeRuns.length - waiting,
    waiting,
    nextMs: Math.min(...job.schedules.map(({ nextRunAt }) => (nextRunAt === undefined ? Infinity : timeOf(nextRunAt)))),
  };
}

/** Whether a run has not started yet, or has no task because it was preempted or its ranks wait. */
function isWaiting({ status, ranks, tasks }: JobRun): boolean {
  return status === "STARTING" || ranks?.running === 0 || (!ranks && tasks.at(-1)?.isPreempted === true);
}

/** One run of a job, either active or finished. */
export interface RunRow {
  readonly id: string;
  readonly state: "running" | "waitingForPlace" | "stopping" | "succeeded" | "failed" | "canceled";
  readonly beganMs: number;
  readonly tookMs: number | undefined;
  readonly tries: number;
  readonly task: JobRunTask | undefined;
  readonly reason: FinishedJobRun["reason"];
  /** The progress of an active run with ranks. */
  readonly ranks?: JobRun["ranks"];
  readonly unfinishedRanks?: FinishedJobRun["unfinishedRanks"];
  /** The tasks of a run with ranks, sorted by rank and then by age. */
  readonly rankTasks?: readonly JobRunTask[] | undefined;
}

export const toneOfRun: Readonly<Record<RunRow["state"], Tone>> = {
  running: "busy",
  waitingForPlace: "wait",
  stopping: "wait",
  succeeded: "ok",
  failed: "bad",
  canceled: "wait",
};

export const toneOfTask = { running: "busy", succeeded: "ok", failed: "bad", killedTask: "wait", preemptedTask: "wait" } as const;

export function taskStateOf({ status, completedAt, isPreempted }: JobRunTask): keyof typeof toneOfTask {
  if (completedAt === null) return "running";
  if (isPreempted) return "preemptedTask";
  return status === "TASK_FINISHED" ? "succeeded" : status === "TASK_KILLED" ? "killedTask" : "failed";
}

/** Returns the runs, newest first. */
export function runRows({ activeRuns, history }: Pick<Job, "activeRuns" | "history">): RunRow[] {
  const finished = [
    ...(history?.successfulFinishedRuns ?? []).map((run) => finishedRow(run, "succeeded")),
    ...(history?.failedFinishedRuns ?? []).map((run) => finishedRow(run, run.reason === "stopped" ? "canceled" : "failed")),
  ];
  return [...activeRuns.map(activeRow), ...finished].sort((a, b) => b.beganMs - a.beganMs);
}

function byRank(tasks: readonly JobRunTask[] | undefined): readonly JobRunTask[] | undefined {
  return tasks?.toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
}

function activeRow(run: JobRun): RunRow {
  const { id, createdAt, isStopping, tasks, ranks } = run;
  const state = isStopping ? "stopping" : isWaiting(run) ? "waitingForPlace" : "running";
  const rankTasks = ranks && byRank(tasks);
  return {
    id,
    state,
    beganMs: timeOf(createdAt),
    tookMs: undefined,
    tries: tasks.length,
    task: tasks.at(-1),
    reason: undefined,
    ranks,
    rankTasks,
  };
}

function finishedRow(run: FinishedJobRun, state: RunRow["state"]): RunRow {
  const beganMs = timeOf(run.createdAt);
  const { id, finishedAt, taskCount: tries, lastTask: task, reason, unfinishedRanks } = run;
  return {
    id,
    state,
    beganMs,
    tookMs: timeOf(finishedAt) - beganMs,
    tries,
    task,
    reason,
    unfinishedRanks,
    rankTasks: byRank(run.rankTasks),
  };
}

function timeOf(time: string | null): number {
  return time === null ? 0 : Date.parse(time);
}
