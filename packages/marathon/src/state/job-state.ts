import type { MarathonConfig } from "../config.ts";
import { type JobHistory, newHistory } from "../model/job-history.ts";
import { type JobRun, RunIndex, wantedTasksOf } from "../model/job-run.ts";
import type { App } from "../runspec/app/app.ts";
import { runSpecId, runSpecOf, type StoredJob } from "../runspec/job/run-spec.ts";
import { inRole } from "../runspec/team-role.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { JobSecretIndex } from "./job-secret-index.ts";
import { JobVolumeIndex } from "./job-volume-index.ts";

export interface JobState {
  readonly jobs: Map<string, StoredJob>;
  /** The scheduled apps whose job waits for a deployment or a migration before it gets their current definition. */
  readonly heldApps: Set<string>;
  readonly bySecret: JobSecretIndex;
  readonly byVolume: JobVolumeIndex;
  readonly runs: RunIndex;
  readonly histories: Map<string, JobHistory>;
  readonly marks: Map<string, JobMarks>;
  readonly cron: CronState;
}

/** The state of the cron scheduler. */
export interface CronState {
  /** For each job, when its next run is due. Jobs without an upcoming run have no entry. */
  readonly nextMs: Map<string, number>;
  /** Jobs that are due. They are processed in small batches. */
  readonly due: Set<string>;
  /** When the timer fires, on the core's clock. All other times here are wall clock times. */
  wakeAtMs: number;
  /** How far the wall clock is ahead of the core's clock. */
  aheadMs: number;
}

/** Returns the wall clock time, which job schedules follow. */
export function wallClockMs({ jobs }: { readonly jobs: Pick<JobState, "cron"> }, nowMs: number): number {
  return nowMs + jobs.cron.aheadMs;
}

/**
 * Records how far each schedule of a job has been processed. This record is written whenever a run starts, so it is stored
 * separately from the job's much larger history.
 */
export interface JobMarks {
  readonly jobId: string;
  readonly lastStartAtMs?: number;
  /** Set if Marathon may delete the job after its run. Changing the definition clears it. */
  readonly isOneOff?: true;
  /** For each schedule, the time up to which all due runs have been started or skipped. */
  readonly doneUntilMs: Readonly<Record<string, number>>;
  /** The last run that was due but not started. */
  readonly skipped?: { readonly dueAtMs: number; readonly why: SkipReason };
}

/**
 * `missed`: there was no leader before the run's start deadline. `forbidden`: the previous run was still active and the schedule
 * forbids concurrent runs. `tooMany`: the job has reached the limit on concurrent runs.
 */
export type SkipReason = "missed" | "forbidden" | "tooMany";

export function newJobState(): JobState {
  const cron = { nextMs: new Map(), due: new Set<string>(), wakeAtMs: Infinity, aheadMs: 0 };
  return {
    jobs: new Map(),
    heldApps: new Set(),
    bySecret: new JobSecretIndex(),
    byVolume: new JobVolumeIndex(),
    runs: new RunIndex(),
    histories: new Map(),
    marks: new Map(),
    cron,
  };
}

export function marksOf({ marks }: JobState, jobId: string): JobMarks {
  return marks.get(jobId) ?? { jobId, doneUntilMs: {} };
}

export function historyOf({ histories }: JobState, jobId: string): JobHistory {
  return histories.get(jobId) ?? newHistory(jobId);
}

/** @param all returns the stored records under a key prefix */
export function recoverJobs(all: <T>(prefix: string) => T[], config: MarathonConfig): JobState {
  const state: JobState = {
    ...newJobState(),
    jobs: new Map(all<StoredJob>("jobs/").map((job) => [job.id, job])),
    histories: new Map(all<JobHistory>("job-history/").map((history) => [history.jobId, history])),
    marks: new Map(all<JobMarks>("job-marks/").map((marks) => [marks.jobId, marks])),
  };
  for (const job of state.jobs.values()) {
    state.bySecret.set(job);
    state.byVolume.set(job, config);
  }
  for (const run of all<JobRun>("job-runs/").sort((a, b) => a.createdAtMs - b.createdAtMs))
    state.runs.set({ run, spec: specOfRun(run, config) });
  // Mark all jobs with schedules as due. The cron scheduler later determines, in batches, which of them really are.
  for (const [id, { schedules }] of state.jobs) if (schedules.length > 0) state.cron.due.add(id);
  return state;
}

export function specOfRun(run: JobRun, config: MarathonConfig): App {
  const { id, job, createdAtMs, role, projectNetworks } = run;
  // Use the role that was chosen when the run began. The default for `acceptedResourceRoles` must also be based on that role,
  // even if the job's group enforces a different role now.
  const withRole: MarathonConfig = { ...config, mesosRole: role ?? config.mesosRole, newGroupEnforceRole: "off" };
  const networks = projectNetworks?.map((name) => ({ mode: "container", name }) as const);
  const joined = networks?.length ? { ...job, run: { ...job.run, networks } } : job;
  const spec = runSpecOf(joined, runSpecId(job.id, id), withRole, timestampOf(createdAtMs));
  return {
    ...(job.base ? inRole(spec, role ?? spec.role) : spec),
    instances: wantedTasksOf(run),
    ...(projectNetworks && { isInProject: true }),
    ...(joined !== job && { hasProjectNetworks: true }),
  };
}
