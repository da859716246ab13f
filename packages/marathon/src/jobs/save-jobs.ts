/** The only functions that modify jobs and runs. They keep the in-memory state and the store consistent. */
import { removeLaunchRecords } from "../launch-queue/remove-from-queue.ts";
import type { JobHistory } from "../model/job-history.ts";
import type { ActiveRun } from "../model/job-run.ts";
import type { StoredJob } from "../runspec/job/run-spec.ts";
import type { JobMarks } from "../state/job-state.ts";
import { wantRevive } from "../state/revive-state.ts";
import { storeKeys } from "../store-keys.ts";
import { clearTimer, type Turn } from "../turn.ts";

export function saveJob(turn: Turn, job: StoredJob): void {
  turn.state.jobs.jobs.set(job.id, job);
  turn.state.jobs.bySecret.set(job);
  turn.state.jobs.byVolume.set(job, turn.state.config);
  turn.persist(storeKeys.job(job.id), job);
}

export function saveMarks(turn: Turn, marks: JobMarks): void {
  turn.state.jobs.marks.set(marks.jobId, marks);
  turn.persist(storeKeys.jobMarks(marks.jobId), marks);
}

export function saveHistory(turn: Turn, history: JobHistory): void {
  turn.state.jobs.histories.set(history.jobId, history);
  turn.persist(storeKeys.jobHistory(history.jobId), history);
}

/**
 * Stores a run and marks it to be processed after the current event. The run may need a new instance, or its instance may have to
 * be stopped.
 */
export function saveRun(turn: Turn, active: ActiveRun): void {
  turn.state.jobs.runs.set(active);
  turn.touchedApps.add(active.spec.id);
  turn.persist(storeKeys.jobRun(active.spec.id), active.run);
}

/** Removes a run. Any remaining instance is cleaned up like that of a deleted app. */
export function forgetRun(turn: Turn, active: ActiveRun): void {
  turn.state.jobs.runs.delete(active);
  turn.touchedApps.add(active.spec.id);
  turn.persist(storeKeys.jobRun(active.spec.id), undefined);
  if (active.run.job.run.framework) wantRevive(turn, active.spec.role); // The next driver may start.
  removeLaunchRecords(turn, active.spec.id);
  clearTimer(turn, `run-start/${active.spec.id}`);
  if (active.run.job.timeLimitSeconds !== undefined) clearTimer(turn, `run-limit/${active.spec.id}`);
}

/** Removes a job with its history and schedule progress. The caller removes its runs individually. */
export function forgetJob(turn: Turn, id: string): void {
  const { jobs, bySecret, byVolume, marks, histories, cron } = turn.state.jobs;
  jobs.delete(id);
  bySecret.delete(id);
  byVolume.delete(id);
  cron.nextMs.delete(id);
  cron.due.delete(id);
  turn.persist(storeKeys.job(id), undefined);
  if (marks.delete(id)) turn.persist(storeKeys.jobMarks(id), undefined);
  if (histories.delete(id)) turn.persist(storeKeys.jobHistory(id), undefined);
}
