import type { JobDefinition as Job } from "@mesolite/api";
import type { MarathonConfig } from "../config.ts";
import { type JobHistory, newHistory } from "../model/job-history.ts";
import { type JobRun, RunIndex } from "../model/job-run.ts";
import type { App } from "../runspec/app/app.ts";
import { runSpecId, runSpecOf } from "../runspec/job/run-spec.ts";
import { timestampOf } from "../runspec/timestamp.ts";

export interface JobState {
  readonly jobs: Map<string, Job>;
  readonly runs: RunIndex;
  readonly histories: Map<string, JobHistory>;
  readonly marks: Map<string, JobMarks>;
  readonly agenda: Agenda;
}

/** When schedules are to be looked at. */
export interface Agenda {
  /** By job, when the first of its schedules is due. Jobs without one are not in it. */
  readonly nextMs: Map<string, number>;
  /** Jobs whose time has come: each step sees to a few of them. */
  readonly due: Set<string>;
  /** When the timer rings, by the core's clock. All other times here are the machine's. */
  wakeAtMs: number;
  /** How far the machine's clock is ahead of the core's. */
  aheadMs: number;
}

/** What the machine's clock says: schedules are for people, who look at that one. */
export function wallMs({ jobs }: { readonly jobs: Pick<JobState, "agenda"> }, nowMs: number): number {
  return nowMs + jobs.agenda.aheadMs;
}

/** How far a job's schedules are. They are written with each run: the history, which is larger, is not. */
export interface JobMarks {
  readonly jobId: string;
  readonly lastStartAtMs?: number;
  /** By schedule: everything that was due until then has been started or skipped. */
  readonly doneUntilMs: Readonly<Record<string, number>>;
  /** The last run that was due and not started. */
  readonly skipped?: { readonly dueAtMs: number; readonly why: SkipReason };
}

/** Nobody led until its deadline; the run before was not over, and the schedule forbids two; the job has as many runs as it may. */
export type SkipReason = "missed" | "forbidden" | "tooMany";

export function newJobState(): JobState {
  const agenda = { nextMs: new Map(), due: new Set<string>(), wakeAtMs: Infinity, aheadMs: 0 };
  return { jobs: new Map(), runs: new RunIndex(), histories: new Map(), marks: new Map(), agenda };
}

export function marksOf({ marks }: JobState, jobId: string): JobMarks {
  return marks.get(jobId) ?? { jobId, doneUntilMs: {} };
}

export function historyOf({ histories }: JobState, jobId: string): JobHistory {
  return histories.get(jobId) ?? newHistory(jobId);
}

/** @param all what the store has under a prefix */
export function recoverJobs(all: <T>(prefix: string) => T[], config: MarathonConfig): JobState {
  const state: JobState = {
    ...newJobState(),
    jobs: new Map(all<Job>("jobs/").map((job) => [job.id, job])),
    histories: new Map(all<JobHistory>("job-history/").map((history) => [history.jobId, history])),
    marks: new Map(all<JobMarks>("job-marks/").map((marks) => [marks.jobId, marks])),
  };
  for (const run of all<JobRun>("job-runs/").sort((a, b) => a.createdAtMs - b.createdAtMs)) {
    state.runs.set({ run, spec: specOfRun(run, config) });
  }
  // All schedules are due at once: what that means is found out slice by slice.
  for (const [id, { schedules }] of state.jobs) if (schedules.length > 0) state.agenda.due.add(id);
  return state;
}

export function specOfRun({ id, job, createdAtMs, role }: JobRun, config: MarathonConfig): App {
  // The role was chosen when the run began. The default for accepted resource roles must follow it, not the current groups.
  const withRole: MarathonConfig = { ...config, mesosRole: role ?? config.mesosRole, newGroupEnforceRole: "off" };
  return runSpecOf(job, runSpecId(job.id, id), withRole, timestampOf(createdAtMs));
}
