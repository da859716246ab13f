import { type Job, jobKey } from "../state/job.ts";
import { setTimer, type Turn } from "../turn.ts";

// One queue for all long work: a step does one slice of the first job, so that whatever else happens waits for a few milliseconds at most.

/** Puts what is left of a job at the queue's end. Of each kind there is one, or one a framework: the queue is as bounded as these are. */
export function goOnLater(turn: Turn, job: Job): void {
  const { jobs } = turn.state;
  const isAlone = jobs.size === 0;
  jobs.set(jobKey(job), job); // One that is there already keeps its place.
  if (isAlone) wakeForFirst(turn);
}

export function wakeForFirst(turn: Turn): void {
  for (const { kind, ...rest } of turn.state.jobs.values()) {
    const job = "frameworkId" in rest ? { kind, frameworkId: rest.frameworkId } : { kind };
    return setTimer(turn, 0, { kind: "jobDue", job });
  }
}
