import type { JobDefinition as Job } from "@mesolite/api";
import { hasLiveTask } from "../model/instance.ts";
import { type ActiveRun, type JobRun, retryDeadlineMs } from "../model/job-run.ts";
import { publishRun } from "../outbox/job-events.ts";
import { enforcedJobRole, runSpecId, volumeNamesOfJob } from "../runspec/job/run-spec.ts";
import { marksOf, specOfRun } from "../state/job-state.ts";
import { roleOfVolume } from "../state/volume-users.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { projectNetworksOf } from "./project-networks.ts";
import { saveMarks, saveRun, saveJob } from "./save-jobs.ts";
import { withApp } from "./with-app.ts";

/** A job cannot set a role, so it follows its named volumes. */
export function volumeRoleOf(state: Turn["state"], job: Job): string | undefined {
  return volumeNamesOfJob(job).flatMap((name) => roleOfVolume(state, name) ?? [])[0];
}

/** Starts a run. From now on it is managed like an app with one instance for each rank. */
export function startRun(
  turn: Turn,
  stored: Job,
  due?: JobRun["due"],
  request?: Pick<JobRun, "owner" | "isOneOff" | "repeats" | "finishedRanks">,
): ActiveRun {
  const job = withApp(turn.state, stored);
  if (job !== stored) saveJob(turn, job);
  const role = volumeRoleOf(turn.state, job) ?? enforcedJobRole(job.id, turn.state.root.groups, turn.state.config);
  const run: JobRun = {
    id: newRunId(turn, job.id),
    job,
    createdAtMs: turn.nowMs,
    role,
    projectNetworks: projectNetworksOf(turn.state, job),
    due,
    ...request,
    ...(job.run.app !== undefined && !job.base && { ends: "appUnavailable" }),
    tasks: [],
    taskCount: 0,
  };
  const active = { run, spec: specOfRun(run, turn.state.config) };
  saveRun(turn, active);
  saveMarks(turn, { ...marksOf(turn.state.jobs, job.id), lastStartAtMs: turn.nowMs });
  setStartDeadline(turn, active);
  publishRun(turn, "job_run_started", run);
  log(turn, "info", `Run ${run.id} of job ${job.id} started`);
  return active;
}

/**
 * Sets the timer for the deadline by which a run's next task must be launched. This is either the schedule's starting deadline or
 * the retry deadline.
 */
export function setStartDeadline(turn: Turn, { run, spec }: ActiveRun): void {
  const atMs = run.due && run.taskCount === 0 ? run.due.startByMs - turn.state.jobs.cron.aheadMs : retryDeadlineMs(run);
  if (run.ends || !Number.isFinite(atMs)) return;
  setTimer(turn, `run-start/${spec.id}`, atMs, { kind: "runStartDue", specId: spec.id });
}

export function onRunStartDue(turn: Turn, specId: string): void {
  const active = turn.state.jobs.runs.get(specId);
  if (!active) return;
  turn.touchedApps.add(specId); // If a retry is overdue, this makes `settleRuns` mark the run as failed.
  if (active.run.taskCount > 0) return;
  const isLaunched = turn.state.instances.ofApp(specId).some(hasLiveTask);
  if (!isLaunched) stopRunEarly(turn, active, "startedTooLate");
}

/** Stops a run early. Its task is killed with the usual grace period, and the run finishes when the task has terminated. */
export function stopRunEarly(turn: Turn, { run }: ActiveRun, ends: NonNullable<JobRun["ends"]>): ActiveRun {
  const ending = { ...run, ends: run.ends ?? ends };
  const active = { run: ending, spec: specOfRun(ending, turn.state.config) };
  saveRun(turn, active);
  return active;
}

const capitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
const alphanumeric = `${capitals}${capitals.toLowerCase()}0123456789`;

/**
 * Generates an ID such as `20261224020251Kx3dE`: a timestamp and a suffix of five letters or digits. The suffix starts with an
 * uppercase letter, which an app ID cannot contain.
 */
function newRunId(turn: Turn, jobId: string): string {
  const { random, jobs } = turn.state;
  const time = turn.timestamp.replace(/\D/g, "").slice(0, 14);
  const draw = (letters: string): string => letters[random.int(letters.length)] ?? "";
  for (;;) {
    const id = time + draw(capitals) + Array.from({ length: 4 }, () => draw(alphanumeric)).join("");
    if (!jobs.runs.get(runSpecId(jobId, id))) return id;
  }
}
