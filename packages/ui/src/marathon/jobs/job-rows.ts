import type { JobRun, FinishedJobRun, JobRunTask } from "@mesolite/api";
import type { Tone } from "../../shared/state-label.tsx";
import type { Job } from "./jobs.ts";

/** A row of the job list. */
export interface JobRow {
  readonly job: Job;
  readonly last: { readonly isSuccess: boolean; readonly atMs: number } | undefined;
  readonly running: number;
  readonly waiting: number;
  /** The time of the next scheduled run, or Infinity if there is none. */
  readonly nextMs: number;
}

export function jobRow(job: Job): JobRow {
  const { lastSuccessAt = null, lastFailureAt = null } = job.historySummary ?? {};
  const [successMs, failureMs] = [timeOf(lastSuccessAt), timeOf(lastFailureAt)];
  const waiting = job.activeRuns.filter(({ status }) => status === "STARTING").length;
  return {
    job,
    last:
      Math.max(successMs, failureMs) > 0
        ? { isSuccess: successMs >= failureMs, atMs: Math.max(successMs, failureMs) }
        : undefined,
    running: job.activeRuns.length - waiting,
    waiting,
    nextMs: Math.min(...job.schedules.map(({ nextRunAt }) => (nextRunAt === undefined ? Infinity : timeOf(nextRunAt)))),
  };
}

/** One run of a job, either active or finished. */
export interface RunRow {
  readonly id: string;
  readonly state: "running" | "waitingForPlace" | "stopping" | "succeeded" | "failed";
  readonly beganMs: number;
  readonly tookMs: number | undefined;
  readonly tries: number;
  readonly task: JobRunTask | undefined;
  readonly reason: FinishedJobRun["reason"];
}

export const toneOfRun: Readonly<Record<RunRow["state"], Tone>> = {
  running: "busy",
  waitingForPlace: "wait",
  stopping: "wait",
  succeeded: "ok",
  failed: "bad",
};

/** Returns the runs, newest first. */
export function runRows({ activeRuns, history }: Pick<Job, "activeRuns" | "history">): RunRow[] {
  const finished = [
    ...(history?.successfulFinishedRuns ?? []).map((run) => finishedRow(run, "succeeded")),
    ...(history?.failedFinishedRuns ?? []).map((run) => finishedRow(run, "failed")),
  ];
  return [...activeRuns.map(activeRow), ...finished].sort((a, b) => b.beganMs - a.beganMs);
}

function activeRow({ id, status, createdAt, isStopping, tasks }: JobRun): RunRow {
  const state = isStopping ? "stopping" : status === "STARTING" ? "waitingForPlace" : "running";
  return { id, state, beganMs: timeOf(createdAt), tookMs: undefined, tries: tasks.length, task: tasks.at(-1), reason: undefined };
}

function finishedRow(run: FinishedJobRun, state: "succeeded" | "failed"): RunRow {
  const beganMs = timeOf(run.createdAt);
  const { id, finishedAt, taskCount: tries, lastTask: task, reason } = run;
  return { id, state, beganMs, tookMs: timeOf(finishedAt) - beganMs, tries, task, reason };
}

function timeOf(time: string | null): number {
  return time === null ? 0 : Date.parse(time);
}
