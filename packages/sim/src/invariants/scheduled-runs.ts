import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/** The part of Marathon's state that the check reads. */
export type RunsView = Pick<MarathonState, "jobs">;

/** The fields of job events that the check reads. */
export interface JobEvent {
  readonly eventType: string;
  readonly jobId?: string;
  readonly runId?: string;
  readonly dueAt?: string;
}

interface RunSeen {
  readonly dueAtMs: number | undefined;
  /** The run's outcome, once event subscribers have received it. */
  end?: "job_run_finished" | "job_run_failed";
}

/**
 * Tracks job runs as an outside observer. It learns of runs from Marathon's events. If events were lost in a failover, it reads
 * the store that the next leader recovers. Each scheduled time must start exactly one run regardless of leader changes, and each
 * run must finish exactly once.
 */
export class ScheduledRuns {
  readonly #runs = new Map<string, Map<string, RunSeen>>();

  eventReceived({ eventType, jobId, runId, dueAt }: JobEvent): void {
    if (jobId === undefined || runId === undefined) return;
    if (eventType === "job_run_started") this.began(jobId, runId, dueAt === undefined ? undefined : Date.parse(dueAt));
    if (eventType === "job_run_finished" || eventType === "job_run_failed") this.ended(jobId, runId, eventType);
  }

  /** @param dueAtMs undefined for a manually started run */
  began(jobId: string, runId: string, dueAtMs: number | undefined): void {
    const runs = this.#ofJob(jobId);
    if (runs.has(runId)) return;
    for (const [otherId, other] of runs)
      if (dueAtMs !== undefined && other.dueAtMs === dueAtMs)
        throw new Violation("jobs", `${jobId} was due at ${textOf(dueAtMs)}, and has run twice: ${otherId} and ${runId}`);
    runs.set(runId, { dueAtMs });
  }

  ended(jobId: string, runId: string, end: NonNullable<RunSeen["end"]>): void {
    const run = this.#ofJob(jobId).get(runId);
    if (!run) throw new Violation("jobs", `run ${runId} of ${jobId} ended but never started`);
    if (run.end) throw new Violation("jobs", `run ${runId} of ${jobId} has ended twice: ${run.end}, then ${end}`);
    run.end = end;
  }

  /**
   * Checks after every Marathon event that no run has launched a retry at or after its `activeDeadlineSeconds`. The launch time
   * and the deadline are both taken from Marathon's clock, because Marathon enforces the deadline by that clock.
   */
  checkStepped({ jobs, instances }: Pick<MarathonState, "jobs" | "instances">): void {
    for (const { run, spec } of jobs.runs.all()) {
      const { activeDeadlineSeconds = Infinity } = run.job.run.restart;
      const retries = instances.ofApp(spec.id).filter(({ number = 0 }) => run.failedRanks?.includes(number) ?? run.taskCount > 0);
      if (retries.some(({ task }) => (task?.stagedAtMs ?? -Infinity) >= run.createdAtMs + activeDeadlineSeconds * 1000))
        throw new Violation("jobs", `run ${run.id} of ${run.job.id} launched a retry after its deadline`);
    }
  }

  /** Called when a Marathon has recovered from its store. */
  checkRecovered({ jobs }: RunsView): void {
    for (const { run } of jobs.runs.all()) {
      this.began(run.job.id, run.id, run.due?.atMs);
      if (this.#ofJob(run.job.id).get(run.id)?.end)
        throw new Violation("jobs", `run ${run.id} of ${run.job.id} had ended, but is active again after a crash`);
    }
    for (const { jobId, successful, failed } of jobs.histories.values())
      for (const run of [...successful, ...failed]) this.began(jobId, run.id, run.due?.atMs);
  }

  /**
   * Checks at quiescence that no run is active, that each run was counted once, and that no run is missing. By then, no further
   * runs are due.
   * @param due the times at which the job must have run
   */
  checkSettled({ jobs }: RunsView, jobId: string, due: readonly number[]): void {
    const runs = this.#ofJob(jobId);
    const [active] = jobs.runs.ofJob(jobId);
    if (active) throw new Violation("jobs", `run ${active.run.id} of ${jobId} never finished`);
    const times = new Set([...runs.values()].map(({ dueAtMs }) => dueAtMs));
    const missing = due.find((atMs) => !times.has(atMs));
    if (missing !== undefined) throw new Violation("jobs", `${jobId} was due at ${textOf(missing)}, and has not run`);
    const { successCount = 0, failureCount = 0 } = jobs.histories.get(jobId) ?? {};
    if (successCount + failureCount !== runs.size)
      throw new Violation("jobs", `${jobId} has run ${runs.size} times: ${successCount} succeeded and ${failureCount} failed`);
  }

  #ofJob(jobId: string): Map<string, RunSeen> {
    const known = this.#runs.get(jobId) ?? new Map<string, RunSeen>();
    this.#runs.set(jobId, known);
    return known;
  }
}

function textOf(ms: number): string {
  return new Date(ms).toISOString();
}
