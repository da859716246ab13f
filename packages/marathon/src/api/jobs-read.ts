/** The read routes of Metronome's `/v1/jobs` API. */
import { type JobDefinition as Job, jobEmbeds, type JobQueueItem } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { ApiResponse, Query } from "../messages.ts";
import type { Refusal } from "../refusal.ts";
import { viewOf } from "../permissions/permissions.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { OfferStats } from "../state/offer-stats.ts";
import { json, refusalResponse } from "./responses.ts";
import { type Embed, jobJson, runJson, scheduleJson } from "./job-json.ts";
import { arrayPieces } from "./json-pieces.ts";
import { offersSummary } from "./queue.ts";
import type { Read } from "./request.ts";

export function jobNotFound(id: string): Refusal {
  return { kind: "notFound", code: "jobNotFound", message: `Job '${id}' does not exist` };
}

export function runNotFound(id: string): Refusal {
  return { kind: "notFound", code: "runNotFound", message: `JobRun '${id}' does not exist` };
}

export function scheduleNotFound(id: string): Refusal {
  return { kind: "notFound", code: "scheduleNotFound", message: `Schedule '${id}' does not exist` };
}

/** Parses `embed`, which may be repeated or comma-separated. */
function embedOf(query: Query): Result<ReadonlySet<Embed>, Refusal> {
  const names = (query["embed"] ?? []).flatMap((value) => value.split(",")).filter((name) => name !== "");
  const unknown = names.find((name) => !jobEmbeds.includes(name as Embed));
  if (unknown === undefined) return ok(new Set(names as Embed[]));
  return err({
    kind: "badRequest",
    code: "invalidParameter",
    message: `Unknown embed '${unknown}': expected any of ${jobEmbeds.join(", ")}`,
  });
}

export const listJobs: Read = (state, _params, request, nowMs) => {
  const embed = embedOf(request.query);
  if (!embed.ok) return refusalResponse(embed.error);
  const canView = viewOf(state, request);
  const jobs = [...state.jobs.jobs.values()].filter(({ id }) => canView(jobPath(id)));
  return {
    status: 200,
    body: arrayPieces(jobs, (job) => JSON.stringify(jobJson(state, job, embed.value, nowMs))),
  };
};

export const getJob: Read = (state, [id = ""], { query }, nowMs) => {
  const embed = embedOf(query);
  if (!embed.ok) return refusalResponse(embed.error);
  return withJob(state, id, (job) => json(jobJson(state, job, embed.value, nowMs)));
};

function withJob(state: MarathonState, id: string, respond: (job: Job) => ApiResponse): ApiResponse {
  const job = state.jobs.jobs.get(id);
  return job ? respond(job) : refusalResponse(jobNotFound(id));
}

export const listSchedules: Read = (state, [id = ""], _request, nowMs) =>
  withJob(state, id, ({ schedules }) => json(schedules.map((schedule) => scheduleJson(state, schedule, nowMs))));

export const getSchedule: Read = (state, [id = "", scheduleId = ""], _request, nowMs) =>
  withJob(state, id, ({ schedules }) => {
    const schedule = schedules.find((one) => one.id === scheduleId);
    return schedule ? json(scheduleJson(state, schedule, nowMs)) : refusalResponse(scheduleNotFound(scheduleId));
  });

/** Lists the active runs. Finished runs are in the job's history. */
export const listRuns: Read = (state, [id = ""]) =>
  withJob(state, id, () => json(state.jobs.runs.ofJob(id).map((active) => runJson(state, active))));

export const getRun: Read = (state, [id = "", runId = ""]) =>
  withJob(state, id, () => {
    const active = state.jobs.runs.ofJob(id).find(({ run }) => run.id === runId);
    return active ? json(runJson(state, active)) : refusalResponse(runNotFound(runId));
  });

/** Lists the runs that wait for an offer, grouped by job. Unlike Metronome, this also reports the results of offer matching. */
export const listWaitingRuns: Read = (state, _params, request) => {
  const canView = viewOf(state, request);
  const { runs } = state.jobs;
  const byJob = new Map<string, { readonly runId: string; readonly stats: OfferStats }[]>();
  for (const { appId, scheduled, stats } of state.queue.values()) {
    const run = scheduled > 0 ? runs.get(appId)?.run : undefined;
    if (!run || !canView(jobPath(run.job.id))) continue;
    const found = byJob.get(run.job.id) ?? [];
    byJob.set(run.job.id, found);
    found.push({ runId: run.id, stats });
  }
  const runJson = ({ runId, stats }: { readonly runId: string; readonly stats: OfferStats }): JobQueueItem["runs"][number] => ({
    runId,
    processedOffersSummary: offersSummary(stats),
  });
  return {
    status: 200,
    body: arrayPieces(byJob, ([jobId, waiting]) => JSON.stringify({ jobId, runs: waiting.map(runJson) } satisfies JobQueueItem)),
  };
};
