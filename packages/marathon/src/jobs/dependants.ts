import type { JobDefinition as Job } from "@mesolite/api";
import { maxConcurrentRuns } from "../model/job-run.ts";
import { historyOf, type JobState, marksOf } from "../state/job-state.ts";
import type { Turn } from "../turn.ts";
import { startRun } from "./start-run.ts";

/** Starts the dependent jobs that were waiting only for this job to succeed. */
export function startDependants(turn: Turn, jobId: string): void {
  const { jobs } = turn.state;
  for (const job of jobs.jobs.values()) {
    if (job.dependencies.some(({ id }) => id === jobId) && isDue(jobs, job, jobId)) startRun(turn, job);
  }
}

/**
 * Whether a job should start now that one of its dependencies (`succeededId`) has succeeded. Each of the other dependencies must
 * have succeeded since the job last started, and must not have failed after that success. Runs that are still active are ignored.
 */
function isDue(state: JobState, job: Job, succeededId: string): boolean {
  const { lastStartAtMs = -Infinity } = marksOf(state, job.id);
  return (
    state.runs.countOf(job.id) < maxConcurrentRuns &&
    job.dependencies.every(({ id }) => {
      const { lastSuccessAtMs = -Infinity, lastFailureAtMs = -Infinity } = historyOf(state, id);
      return id === succeededId || (lastSuccessAtMs > lastStartAtMs && lastSuccessAtMs >= lastFailureAtMs);
    })
  );
}
