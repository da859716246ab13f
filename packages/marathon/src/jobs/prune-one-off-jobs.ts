import { publishJob } from "../outbox/job-events.ts";
import { historyOf } from "../state/job-state.ts";
import type { Turn } from "../turn.ts";
import { forgetJob } from "./save-jobs.ts";

/** The number of finished one-off jobs that a top-level group keeps regardless of their age. */
const minKept = 100;
/** Further jobs are kept this long, so that the results of a large batch can be read on the next day. */
const keepMs = 24 * 3_600_000;
/** The limit for a top-level group, which is about 2 MB in the store. */
const maxKept = 1_000;
/** Keeps one step short. The next runs delete the rest. */
const maxDeletedPerStep = 50;

/** Deletes the oldest finished one-off jobs in the top-level group of a job. One team's runs never displace another's. */
export function pruneOneOffJobs(turn: Turn, finishedId: string): void {
  const { jobs } = turn.state;
  const group = groupOf(finishedId);
  const finished: { readonly jobId: string; readonly atMs: number }[] = [];
  for (const { jobId, isOneOff } of jobs.marks.values()) {
    if (!isOneOff || jobs.runs.countOf(jobId) > 0 || groupOf(jobId) !== group) continue;
    const { lastSuccessAtMs = 0, lastFailureAtMs = 0 } = historyOf(jobs, jobId);
    finished.push({ jobId, atMs: Math.max(lastSuccessAtMs, lastFailureAtMs) });
  }
  const expired = finished
    .sort((a, b) => b.atMs - a.atMs)
    .filter(({ atMs }, i) => i >= maxKept || (i >= minKept && turn.nowMs - atMs > keepMs));
  if (expired.length === 0) return;
  const needed = new Set([...jobs.jobs.values()].flatMap(({ dependencies }) => dependencies.map(({ id }) => id)));
  for (const { jobId } of expired.filter((one) => !needed.has(one.jobId)).slice(-maxDeletedPerStep)) {
    const job = jobs.jobs.get(jobId);
    forgetJob(turn, jobId);
    if (job) publishJob(turn, "job_deleted", job);
  }
}

function groupOf(jobId: string): string {
  return jobId.slice(0, jobId.indexOf(".") + 1);
}
