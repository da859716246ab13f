/** The write routes of Metronome's `/v1/jobs` API. Each route completes synchronously. */
import type { ErrorCode, ScheduleDefinition as Schedule } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { differencesBetween } from "../dry-run/differences.ts";
import { renderCause } from "../explain/messages.ts";
import { scheduleJob } from "../jobs/cron-scheduler.ts";
import { checkRunSize, type RunTooLarge } from "../jobs/run-size.ts";
import { forgetJob, forgetRun, saveJob, saveMarks, saveRun } from "../jobs/save-jobs.ts";
import { stopRunEarly, startRun, volumeRoleOf } from "../jobs/start-run.ts";
import { withApp } from "../jobs/with-app.ts";
import type { ApiResponse, ApiRequestEvent } from "../messages.ts";
import { otherRanks } from "../model/job-history.ts";
import { type ActiveRun, type JobRun, maxConcurrentRuns } from "../model/job-run.ts";
import { unavailableSecrets } from "../model/stored-secret.ts";
import { publishJob } from "../outbox/job-events.ts";
import { forbiddenFramework } from "../permissions/forbidden-framework.ts";
import { forbiddenMount } from "../permissions/forbidden-mount.ts";
import { forbiddenNetwork } from "../permissions/forbidden-network.ts";
import { forbiddenSidecar } from "../permissions/forbidden-sidecar.ts";
import { invalid, type Refusal } from "../refusal.ts";
import { forbiddenByPolicy, withDefaultUser } from "../permissions/app-policies.ts";
import { forbiddenIfHidden } from "../permissions/conceal.ts";
import { forbiddenDependency } from "../permissions/forbidden-dependency.ts";
import { forbiddenSecret } from "../permissions/forbidden-secrets.ts";
import { forbidden, type Caller } from "../permissions/permissions.ts";
import { forbiddenGrowth } from "../permissions/within-quota.ts";
import type { App } from "../runspec/app/app.ts";
import { violation } from "../runspec/failure.ts";
import { withOneOffDefaults } from "../runspec/job/one-off-defaults.ts";
import { pathInJob, readJob, readRunPriority, readSchedule } from "../runspec/job/read-job.ts";
import { jobPath, runSpecOf, shownJob, enforcedJobRole, type StoredJob as Job } from "../runspec/job/run-spec.ts";
import { teamRoleOf } from "../runspec/team-role.ts";
import { historyOf, marksOf } from "../state/job-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";
import { mountConflict } from "../volumes/mount-conflicts.ts";
import { jobOfApp, managedJobRefusal, manualRunProblem } from "./job-of-app.ts";
import { flag, json, refusalResponse } from "./responses.ts";
import { jobJson, runJson, scheduleJson } from "./job-json.ts";
import { jobNotFound, runNotFound, scheduleNotFound } from "./jobs-read.ts";
import { jobWithExtensions } from "./keep-extensions.ts";
import type { Params, Preview, Write } from "./request.ts";

/** How a request changes the definition of a job. */
interface JobChange {
  /** Absent for a new job. */
  readonly before?: Job | undefined;
  readonly after: Job;
}

type Resolve = (state: MarathonState, params: Params, request: ApiRequestEvent, nowMs: number) => Result<JobChange, Refusal>;

type Perform = (turn: Turn, change: JobChange, caller: Caller) => ApiResponse;

const resolveNew: Resolve = (state, _params, request, nowMs) => {
  const change = changeTo(state, request, undefined, request.body, nowMs);
  if (!change.ok || !state.jobs.jobs.has(change.value.after.id)) return change;
  const { id } = change.value.after;
  return err(
    forbidden(state, request, "create_apps", jobPath(id)) ?? {
      kind: "conflict",
      code: "alreadyExists",
      message: `A job with id '${id}' already exists`,
    },
  );
};

const resolveOneOff: Resolve = (state, params, request, nowMs) => {
  const change = resolveNew(state, params, request, nowMs);
  if (!change.ok) return change;
  const { id, schedules, dependencies } = change.value.after;
  if (schedules.length + dependencies.length > 0)
    return err(invalid([violation("/", "a one-off job cannot have schedules or dependencies")]));
  // Starting a run needs this permission, in addition to the one for creating the job.
  const refusal = forbidden(state, request, "create_apps", jobPath(id)) ?? forbidden(state, request, "update_apps", jobPath(id));
  return refusal ? err(refusal) : ok({ after: withOneOffDefaults(change.value.after) });
};

/** Keeps the existing schedules, which have their own routes. */
const resolveUpdate: Resolve = (state, [id = ""], request, nowMs) => {
  const before = state.jobs.jobs.get(id);
  const body = jobWithExtensions(request, before);
  return before
    ? changeTo(state, request, before, { ...asObject(body), id, schedules: before.schedules }, nowMs)
    : err(jobNotFound(id));
};

/** Replaces a job including its schedules. With `mayCreate`, a Mesolite extension, a missing job is created. */
const resolveWhole: Resolve = (state, [id = ""], request, nowMs) => {
  const before = state.jobs.jobs.get(id);
  const body = jobWithExtensions(request, before);
  return before || flag(request.query, "mayCreate")
    ? changeTo(state, request, before, { ...asObject(body), id }, nowMs)
    : err(jobNotFound(id));
};

function changeTo(
  state: MarathonState,
  caller: Caller,
  before: Job | undefined,
  body: unknown,
  nowMs: number,
): Result<JobChange, Refusal> {
  const managed = managedJobRefusal(before);
  if (managed) return err(managed);
  const read = readJob(body, state.config, nowMs);
  const job = read.ok ? jobOfApp({ state, nowMs }, caller, read.value, body) : read;
  return job.ok ? ok({ before, after: withDefaultUser(state.config, before, job.value) }) : job;
}

function asObject(body: unknown): object {
  return typeof body === "object" && body !== null && !Array.isArray(body) ? body : {};
}

/** Builds a route that changes a job definition. The route also supports `dryRun`. */
function definitionRoute(wanted: Resolve, perform: Perform = putJob): { readonly write: Write; readonly preview: Preview } {
  const resolve: Resolve = (state, params, request, nowMs) => {
    const [id] = params;
    const isNew = id !== undefined && !state.jobs.jobs.has(id) && flag(request.query, "mayCreate");
    const hidden = id === undefined ? undefined : forbiddenIfHidden(state, request, jobPath(id), isNew);
    if (hidden) return err(hidden);
    const change = wanted(state, params, request, nowMs);
    if (!change.ok) return change;
    const { before, after } = change.value;
    const path = jobPath(after.id);
    const appOf = (job: Job): App => runSpecOf(job, path, state.config, state.root.version);
    const refusal =
      forbidden(state, request, before ? "update_apps" : "create_apps", path) ??
      forbiddenSecret(state, request, before && appOf(before), appOf(after)) ??
      forbiddenMount(state, request, before && appOf(before), appOf(after)) ??
      forbiddenByPolicy(state.config, before && appOf(before), appOf(after), (field) =>
        pathInJob(field, after.run.ucr !== undefined),
      ) ??
      forbiddenNetwork(state, request, before && appOf(before), appOf(after)) ??
      forbiddenFramework(state, after) ??
      forbiddenSidecar(state, request, before && appOf(before), appOf(after)) ??
      forbiddenDependency(state, request, before && parentPaths(before), parentPaths(after)) ??
      conflictingMount(state, request, change.value, appOf);
    return refusal ? err(refusal) : change;
  };
  return {
    write: (turn, params, request) => {
      const change = resolve(turn.state, params, request, turn.nowMs);
      return change.ok ? perform(turn, change.value, request) : refusalResponse(change.error);
    },
    // A dry run does not check that the job's dependencies exist, because the client may be about to create those jobs too.
    preview: (state, params, request, nowMs) => {
      const change = resolve(state, params, request, nowMs);
      if (!change.ok) return refusalResponse(change.error);
      const { after } = change.value;
      const lacking = unavailableSecrets(state, runSpecOf(after, jobPath(after.id), state.config, state.root.version));
      return json(jobDryRunPlan(change.value, lacking ? [renderCause(lacking, nowMs)] : []));
    },
  };
}

function conflictingMount(
  state: MarathonState,
  caller: Caller,
  { before, after }: JobChange,
  appOf: (job: Job) => App,
): Refusal | undefined {
  const withRole = (job: Job): App => {
    const spec = appOf(job);
    const [ofVolumes, enforced] = [volumeRoleOf(state, job), enforcedJobRole(job.id, state.root.groups, state.config)];
    const hasTeam = teamRoleOf(state.config, spec.id) !== undefined;
    return { ...spec, role: (hasTeam ? (ofVolumes ?? enforced) : (enforced ?? ofVolumes)) ?? spec.role };
  };
  const refusal = forbiddenGrowth(state, caller, before && withRole(before), withRole(after));
  if (refusal) return refusal;
  const conflict = mountConflict(state, before && withRole(before), withRole(after));
  return conflict === undefined ? undefined : invalid([violation("/run/volumes", conflict)]);
}

function parentPaths({ dependencies }: Job): readonly string[] {
  return dependencies.map(({ id }) => jobPath(id));
}

export const createJob = definitionRoute(resolveNew);
export const updateJob = definitionRoute(resolveUpdate);
export const updateScheduledJob = definitionRoute(resolveWhole);

/** The job and its run are stored in one commit, so a failover cannot leave a one-off job that never runs. */
export const submitRun = {
  ...definitionRoute(resolveOneOff, (turn, change, { principal }) => {
    const job = change.after;
    const size = checkOneOffSize(turn.state, job);
    if (typeof size === "object") return tooLarge(turn, job, size);
    putJob(turn, change);
    saveMarks(turn, { ...marksOf(turn.state.jobs, job.id), isOneOff: true });
    return json(runJson(turn.state, startRun(turn, job, undefined, { owner: principal, isOneOff: true })), 201);
  }),
  needsAgentList: (state: MarathonState, _params: Params, request: ApiRequestEvent): boolean => {
    const change = changeTo(state, request, undefined, request.body, 0);
    return change.ok && checkOneOffSize(state, change.value.after) !== undefined;
  },
};

/** A user waits for a one-off run, so even a single task that fits no agent is rejected. */
function checkOneOffSize(state: MarathonState, job: Job): ReturnType<typeof checkRunSize> {
  return checkRunSize(state, { ...job, parallelism: job.parallelism ?? 1 });
}

function tooLarge({ nowMs }: Turn, { id }: Job, size: RunTooLarge): ApiResponse {
  const message = `Job '${id}' cannot start: ${renderCause(size, nowMs).text}`;
  return refusalResponse({ kind: "unprocessable", code: "runTooLarge", message });
}

/** Returns the dry-run plan of a job change. It has the same format as for apps, with nothing to launch. */
function jobDryRunPlan({ before, after }: JobChange, causes: readonly unknown[]): Record<string, unknown> {
  const differences = before ? differencesBetween(shownJob(before), shownJob(after)) : [];
  const job = {
    id: after.id,
    isJob: true,
    change: before ? "update" : "create",
    differences,
    restarts: false,
    start: 0,
    stop: 0,
    keep: 0,
    ...(causes.length > 0 && { causes }),
  };
  return { steps: [], deployments: [], apps: before && differences.length === 0 ? [] : [job] };
}

function putJob(turn: Turn, { before, after }: JobChange): ApiResponse {
  const checked = checkDependencies(turn.state.jobs.jobs, after);
  if (!checked.ok) return refusalResponse(checked.error);
  saveJob(turn, after.base && turn.state.jobs.runs.countOf(after.id) === 0 ? { ...after, base: undefined } : after);
  const { isOneOff, ...marks } = marksOf(turn.state.jobs, after.id);
  if (isOneOff) saveMarks(turn, marks);
  scheduleJob(turn, after, before);
  publishJob(turn, before ? "job_updated" : "job_created", after);
  return json(jobJson(turn.state, after, new Set(), turn.nowMs), before ? 200 : 201);
}

function checkDependencies(jobs: ReadonlyMap<string, Job>, job: Job): Result<Job, Refusal> {
  const unknown = job.dependencies.find(({ id }) => !jobs.has(id));
  if (unknown) return err(invalid([violation("/dependencies", `job '${unknown.id}' does not exist`)]));
  const seen = new Set<string>();
  const open = job.dependencies.map(({ id }) => id);
  for (let id = open.pop(); id !== undefined; id = open.pop()) {
    if (id === job.id) return err(invalid([violation("/dependencies", "must not form a cycle: the job would wait for itself")]));
    if (seen.has(id)) continue;
    seen.add(id);
    for (const next of jobs.get(id)?.dependencies ?? []) open.push(next.id);
  }
  return ok(job);
}

/**
 * Whether the caller may edit a dependent job in order to remove its dependency. A job cannot be deleted while other jobs depend
 * on it. However, dependent jobs that the caller may not edit are ignored, because the caller would have no way to resolve that
 * conflict.
 */
function canDetach(state: MarathonState, caller: Caller, { id }: Job): boolean {
  return (["view_apps", "update_apps"] as const).every((action) => !forbidden(state, caller, action, jobPath(id)));
}

export const deleteJob: Write = (turn, [id = ""], request) =>
  withJob(turn, id, (job) => {
    const managed = managedJobRefusal(job);
    if (managed) return refusalResponse(managed);
    const { jobs, runs } = turn.state.jobs;
    const children = [...jobs.values()].filter(
      (child) => child.dependencies.some((one) => one.id === id) && canDetach(turn.state, request, child),
    );
    if (children.length > 0) {
      const names = children.slice(0, 10).map((child) => child.id);
      return conflict(
        "inUse",
        `Job '${id}' cannot be deleted because other jobs depend on it: ${names.join(", ")}${children.length > names.length ? ", and more" : ""}`,
      );
    }
    const active = runs.ofJob(id);
    if (active.length > 0 && !flag(request.query, "stopCurrentJobRuns"))
      return conflict("inUse", `Job '${id}' has active runs (${active.length}). Stop them with '?stopCurrentJobRuns=true'`);
    const response = json(jobJson(turn.state, job, new Set(), turn.nowMs));
    for (const run of active) forgetRun(turn, run);
    forgetJob(turn, id);
    publishJob(turn, "job_deleted", job);
    return response;
  });

export const createSchedule: Write = (turn, [id = ""], { body, principal }) =>
  withJob(turn, id, (job) => {
    const schedule = readSchedule(body, turn.nowMs);
    if (!schedule.ok) return refusalResponse(schedule.error);
    if (job.schedules.some((one) => one.id === schedule.value.id))
      return conflict("alreadyExists", `A schedule with id '${schedule.value.id}' already exists`);
    return putSchedules(turn, { principal }, job, [...job.schedules, schedule.value], schedule.value, 201);
  });

export const updateSchedule: Write = (turn, [id = "", scheduleId = ""], { body, principal }) =>
  withSchedule(turn, id, scheduleId, (job) => {
    const schedule = readSchedule({ ...asObject(body), id: scheduleId }, turn.nowMs);
    if (!schedule.ok) return refusalResponse(schedule.error);
    const schedules = job.schedules.map((one) => (one.id === scheduleId ? schedule.value : one));
    return putSchedules(turn, { principal }, job, schedules, schedule.value, 200);
  });

export const deleteSchedule: Write = (turn, [id = "", scheduleId = ""], { principal }) =>
  withSchedule(turn, id, scheduleId, (job) => {
    const schedules = job.schedules.filter((one) => one.id !== scheduleId);
    return putSchedules(turn, { principal }, job, schedules, undefined, 200);
  });

/**
 * Replaces the schedules of a job. The whole job is validated again, because two rules apply to the job as a whole: it may have
 * only a limited number of schedules, and it cannot have both schedules and dependencies.
 */
function putSchedules(
  turn: Turn,
  caller: Caller,
  job: Job,
  schedules: readonly Schedule[],
  shown: Schedule | undefined,
  status: number,
): ApiResponse {
  const change = changeTo(turn.state, caller, job, { ...job, schedules }, turn.nowMs);
  if (!change.ok) return refusalResponse(change.error);
  putJob(turn, change.value);
  return shown ? json(scheduleJson(turn.state, shown, turn.nowMs), status) : { status };
}

export const createRun: Write = (turn, [id = ""], { principal, query }) =>
  withJob(turn, id, (job) => {
    const { app } = job.run;
    const refusal = app === undefined ? undefined : forbidden(turn.state, { principal }, "update_apps", app);
    if (refusal) return refusalResponse(refusal);
    const scheduledOnly = app && manualRunProblem(turn.state, app);
    if (scheduledOnly) return conflict("conflict", scheduledOnly);
    if (app !== undefined && !withApp(turn.state, job).base)
      return conflict("conflict", `Job '${id}' cannot start, because its app ${app} is not deployed`);
    if (turn.state.jobs.runs.countOf(id) >= maxConcurrentRuns)
      return conflict("conflict", `Job '${id}' has reached the limit of ${maxConcurrentRuns} active runs`);
    const size = checkRunSize(turn.state, job);
    if (typeof size === "object") return tooLarge(turn, job, size);
    const repeated = flag(query, "resume") ? repetitionOf(turn.state, job) : {};
    if (typeof repeated === "string") return conflict("conflict", `Job '${id}' cannot be resumed, because ${repeated}`);
    return json(runJson(turn.state, startRun(turn, job, undefined, { owner: principal, ...repeated })), 201);
  });

/** Returns the state with which a run continues the last one, or why it cannot. */
function repetitionOf({ jobs }: MarathonState, job: Job): Pick<JobRun, "repeats" | "finishedRanks"> | string {
  if (!job.array && !job.run.outputs?.length) return "it is not an array, and has no outputs";
  if (jobs.runs.countOf(job.id) > 0) return "a run is still active";
  const { failed, lastSuccessAtMs = -Infinity } = historyOf(jobs, job.id);
  const [last] = failed;
  if (!last || last.unfinishedRanks?.length === 0 || last.finishedAtMs < lastSuccessAtMs) return "its last run has not failed";
  return {
    repeats: last.repeats ?? last.id,
    ...(job.array && last.unfinishedRanks && { finishedRanks: otherRanks(job, last.unfinishedRanks) }),
  };
}

/** Whether a new run of the job is too large for the agents that Marathon knows, or Marathon does not know their sizes. */
export function mayBeTooLarge(state: MarathonState, [id = ""]: Params): boolean {
  const job = state.jobs.jobs.get(id);
  return job !== undefined && checkRunSize(state, job) !== undefined;
}

export const stopRun: Write = (turn, [id = "", runId = ""]) =>
  withRun(turn, id, runId, (active) => json(runJson(turn.state, stopRunEarly(turn, active, "stopped"))));

export const putRunPriority: Write = (turn, [id = "", runId = ""], { body }) =>
  withRun(turn, id, runId, ({ run, spec }) => {
    const read = readRunPriority(body ?? {});
    if (!read.ok) return refusalResponse(read.error);
    const changed = { run: { ...run, job: { ...run.job, priority: read.value.priority } }, spec };
    saveRun(turn, changed);
    return json(runJson(turn.state, changed));
  });

function withRun(turn: Turn, id: string, runId: string, change: (active: ActiveRun) => ApiResponse): ApiResponse {
  return withJob(turn, id, () => {
    const active = turn.state.jobs.runs.ofJob(id).find(({ run }) => run.id === runId);
    return active ? change(active) : refusalResponse(runNotFound(runId));
  });
}

function withJob(turn: Turn, id: string, change: (job: Job) => ApiResponse): ApiResponse {
  const job = turn.state.jobs.jobs.get(id);
  return job ? change(job) : refusalResponse(jobNotFound(id));
}

function withSchedule(turn: Turn, id: string, scheduleId: string, change: (job: Job) => ApiResponse): ApiResponse {
  return withJob(turn, id, (job) =>
    job.schedules.some((one) => one.id === scheduleId) ? change(job) : refusalResponse(scheduleNotFound(scheduleId)),
  );
}

function conflict(code: ErrorCode, message: string): ApiResponse {
  return refusalResponse({ kind: "conflict", code, message });
}
