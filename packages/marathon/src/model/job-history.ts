import { keptTasks, type EndedTask, type JobRun } from "./job-run.ts";

/** How the runs of a job ended. Gone with the job. */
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

export interface FinishedRun extends Pick<JobRun, "id" | "createdAtMs" | "due" | "ends" | "taskCount"> {
  readonly finishedAtMs: number;
  /** Oldest first: the last few. */
  readonly tasks: readonly EndedTask[];
}

/** Of the successful ones, and of the others. All are written again when a run ends: some 10 KB, as most have one task. */
export const keptRuns = 20;

export function newHistory(jobId: string): JobHistory {
  return { jobId, successCount: 0, failureCount: 0, successful: [], failed: [] };
}

export function withFinished(history: JobHistory, run: JobRun, isSuccess: boolean, nowMs: number): JobHistory {
  const { id, createdAtMs, due, ends, taskCount } = run;
  const tasks = run.tasks.slice(-keptTasks / 2);
  const finished: FinishedRun = { id, createdAtMs, due, ends, tasks, taskCount, finishedAtMs: nowMs };
  const add = (runs: readonly FinishedRun[]): FinishedRun[] => [finished, ...runs].slice(0, keptRuns);
  return isSuccess
    ? { ...history, successCount: history.successCount + 1, lastSuccessAtMs: nowMs, successful: add(history.successful) }
    : { ...history, failureCount: history.failureCount + 1, lastFailureAtMs: nowMs, failed: add(history.failed) };
}
