import type { JobDefinition as Job } from "@mesolite/api";
import type { Instance } from "../model/instance.ts";
import { decisiveTask, type JobRun } from "../model/job-run.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { Turn } from "../turn.ts";

export function publishJob(turn: Turn, eventType: "job_created" | "job_updated" | "job_deleted", { id }: Job): void {
  turn.publish(eventType, { jobId: id });
}

export function publishRun(turn: Turn, eventType: "job_run_started" | "job_run_finished" | "job_run_failed", run: JobRun): void {
  const { id, job, due, ends, tasks } = run;
  const dueAt = due && timestampOf(due.atMs);
  turn.publish(eventType, {
    jobId: job.id,
    runId: id,
    dueAt,
    reason: ends,
    message: decisiveTask(tasks, eventType !== "job_run_failed")?.message,
  });
}

/** Publishes a state change of a job run's task. */
export function publishRunUpdated(turn: Turn, { appId, condition, agent }: Instance): void {
  const run = turn.state.jobs.runs.get(appId)?.run;
  if (run) turn.publish("job_run_updated", { jobId: run.job.id, runId: run.id, condition, host: agent?.host });
}
