import { hasRanks } from "../runspec/job/run-spec.ts";
import { type EndedTask, type JobRun, maxStoredTasks, rankTasksToStore, recentTasks } from "./job-run.ts";

/** The results of a job's runs. Deleted together with the job. */
export interface JobHistory {
  readonly jobId: string;
  readonly successCount: number;
  readonly failureCount: number;
  readonly lastSuccessAtMs?: number;
  readonly lastFailureAtMs?: number;
  /** Newest first. */
  readonly successful: readonly FinishedRun[];
  readonly failed: readonly FinishedRun[];
}

export interface FinishedRun extends Pick<JobRun, "id" | "createdAtMs" | "due" | "ends" | "taskCount" | "repeats"> {
  readonly finishedAtMs: number;
  /** For an array, the ranks that have not succeeded. */
  readonly unfinishedRanks?: readonly number[];
  /** The last few tasks, oldest first. */
  readonly tasks: readonly EndedTask[];
}

/**
 * The number of runs to keep in a job's history. The limit applies separately to successful and failed runs. The whole history is
 * rewritten after each run, but it is only about 10 KB because most runs have one task.
 */
export const maxStoredRuns = 20;

export function newHistory(jobId: string): JobHistory {
  return { jobId, successCount: 0, failureCount: 0, successful: [], failed: [] };
}

export function withFinished(history: JobHistory, run: JobRun, isSuccess: boolean, nowMs: number): JobHistory {
  const { id, createdAtMs, due, ends, taskCount } = run;
  const tasks = recentTasks(run.tasks, hasRanks(run.job) ? rankTasksToStore(run) : maxStoredTasks / 2);
  const arrayResult = run.job.array && { unfinishedRanks: otherRanks(run.job, run.finishedRanks) };
  const finished: FinishedRun = {
    id,
    createdAtMs,
    due,
    ends,
    tasks,
    taskCount,
    finishedAtMs: nowMs,
    ...(run.repeats && { repeats: run.repeats }),
    ...arrayResult,
  };
  const add = (runs: readonly FinishedRun[]): FinishedRun[] => [finished, ...runs].slice(0, maxStoredRuns);
  return isSuccess
    ? { ...history, successCount: history.successCount + 1, lastSuccessAtMs: nowMs, successful: add(history.successful) }
    : { ...history, failureCount: history.failureCount + 1, lastFailureAtMs: nowMs, failed: add(history.failed) };
}

export function otherRanks({ parallelism = 1 }: JobRun["job"], ranks: readonly number[] | undefined): readonly number[] {
  const excluded = new Set(ranks);
  return Array.from({ length: parallelism }, (_, rank) => rank).filter((rank) => !excluded.has(rank));
}
