import { type Job, jobKey } from "../state/job.ts";
import { setTimer, type Turn } from "../turn.ts";

// A single queue for all long-running work. The master runs one slice of the first job at a time, so other events wait a few
// milliseconds at most.

/**
 * Appends the remainder of a job to the queue. There is at most one job per kind, or per kind and framework, which limits the
 * queue's length.
 */
export function enqueueJob(turn: Turn, job: Job): void {
  const { jobs } = turn.state;
  const wasEmpty = jobs.size === 0;
  jobs.set(jobKey(job), job); // A job that is already queued keeps its position.
  if (wasEmpty) scheduleFirstJob(turn);
}

export function scheduleFirstJob(turn: Turn): void {
  for (const { kind, ...rest } of turn.state.jobs.values()) {
    const job = "frameworkId" in rest ? { kind, frameworkId: rest.frameworkId } : { kind };
    return setTimer(turn, 0, { kind: "jobDue", job });
  }
}
