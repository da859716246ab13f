/** The routes for jobs. They follow Metronome's API. */
import { appExplanationSchema } from "../explain.ts";
import { jobFields, scheduleFields } from "../job-definition.ts";
import {
  jobEmbeds,
  jobQueueItemSchema,
  jobRunSchema,
  jobSchema,
  runPrioritySchema,
  runQueueLimits,
  runQueueSchema,
  scheduleSchema,
} from "../jobs.ts";
import { dryRun, embed, type Errors, type Operation } from "../operation.ts";
import { planSchema } from "../plan.ts";
import { array, boolean, integer, union } from "../schema.ts";
import { leaderSchema, metricsSchema, metronomeInfoSchema } from "../server-info.ts";
import { json, planned, returns } from "./shared-parts.ts";

const jobEmbed = { embed: embed(jobEmbeds) };
const jobCreated = { 200: planned, 201: returns(jobSchema, "The new job.") };
const jobUpdated = {
  200: returns(union([jobSchema, planSchema]), "The stored job. With `dryRun`, the response is the plan instead."),
};
const invalidDefinition: Errors = { 422: ["invalidField", "validationFailed"] };

export const jobOperations = {
  getMetronomeInfo: {
    method: "GET",
    path: "/info",
    summary: "Get the version and configuration, for Metronome clients",
    responses: { 200: returns(metronomeInfoSchema) },
  },
  getMetronomeLeader: {
    method: "GET",
    path: "/leader",
    summary: "Get the address of the leader, for Metronome clients",
    responses: { 200: returns(leaderSchema) },
  },
  getMetronomeMetrics: {
    method: "GET",
    path: "/v1/metrics",
    summary: "Get metrics as JSON, for Metronome clients",
    responses: { 200: returns(metricsSchema) },
  },
  listJobs: {
    method: "GET",
    path: "/v1/jobs",
    summary: "List jobs",
    query: jobEmbed,
    responses: { 200: returns(array(jobSchema, "The jobs.")) },
    errors: { 400: ["invalidParameter"] },
  },
  createJob: {
    method: "POST",
    path: "/v1/jobs",
    summary: "Create a job",
    query: { dryRun },
    body: json(jobFields),
    responses: jobCreated,
    errors: { ...invalidDefinition, 409: ["alreadyExists"] },
  },
  getJob: {
    method: "GET",
    path: "/v1/jobs/{jobId}",
    summary: "Get a job",
    query: jobEmbed,
    responses: { 200: returns(jobSchema) },
    errors: { 400: ["invalidParameter"], 404: ["jobNotFound"] },
  },
  putJob: {
    method: "PUT",
    path: "/v1/jobs/{jobId}",
    summary: "Update a job and keep its schedules",
    query: { dryRun },
    body: json(jobFields),
    responses: jobUpdated,
    errors: { ...invalidDefinition, 404: ["jobNotFound"], 409: ["conflict"] },
  },
  deleteJob: {
    method: "DELETE",
    path: "/v1/jobs/{jobId}",
    summary: "Delete a job and its history",
    query: {
      stopCurrentJobRuns: boolean(
        "Stops the active runs of the job. Without this parameter, deleting a job with active runs returns status 409.",
      ).default(false),
    },
    responses: { 200: returns(jobSchema, "The deleted job.") },
    errors: { 404: ["jobNotFound"], 409: ["inUse", "conflict"] },
  },
  listSchedules: {
    method: "GET",
    path: "/v1/jobs/{jobId}/schedules",
    summary: "List the schedules of a job",
    responses: { 200: returns(array(scheduleSchema, "The schedules.")) },
    errors: { 404: ["jobNotFound"] },
  },
  createSchedule: {
    method: "POST",
    path: "/v1/jobs/{jobId}/schedules",
    summary: "Add a schedule to a job",
    body: json(scheduleFields),
    responses: { 201: returns(scheduleSchema, "The new schedule.") },
    errors: { ...invalidDefinition, 404: ["jobNotFound"], 409: ["alreadyExists", "conflict"] },
  },
  getSchedule: {
    method: "GET",
    path: "/v1/jobs/{jobId}/schedules/{scheduleId}",
    summary: "Get a schedule",
    responses: { 200: returns(scheduleSchema) },
    errors: { 404: ["jobNotFound", "scheduleNotFound"] },
  },
  putSchedule: {
    method: "PUT",
    path: "/v1/jobs/{jobId}/schedules/{scheduleId}",
    summary: "Update a schedule",
    body: json(scheduleFields),
    responses: { 200: returns(scheduleSchema) },
    errors: { ...invalidDefinition, 404: ["jobNotFound", "scheduleNotFound"], 409: ["conflict"] },
  },
  deleteSchedule: {
    method: "DELETE",
    path: "/v1/jobs/{jobId}/schedules/{scheduleId}",
    summary: "Delete a schedule",
    responses: { 200: { description: "The schedule was deleted." } },
    errors: { ...invalidDefinition, 404: ["jobNotFound", "scheduleNotFound"], 409: ["conflict"] },
  },
  listRuns: {
    method: "GET",
    path: "/v1/jobs/{jobId}/runs",
    summary: "List the active runs of a job",
    responses: { 200: returns(array(jobRunSchema, "The active runs.")) },
    errors: { 404: ["jobNotFound"] },
  },
  startRun: {
    method: "POST",
    path: "/v1/jobs/{jobId}/runs",
    summary: "Start a run of a job",
    query: {
      resume: boolean(
        "Continues the last run, which has not succeeded, from its outputs. An array repeats only its unfinished ranks. Mesolite only.",
      ).default(false),
    },
    responses: { 201: returns(jobRunSchema, "The new run.") },
    errors: { 404: ["jobNotFound"], 409: ["conflict"], 422: ["runTooLarge"] },
  },
  getRun: {
    method: "GET",
    path: "/v1/jobs/{jobId}/runs/{runId}",
    summary: "Get an active run",
    responses: { 200: returns(jobRunSchema) },
    errors: { 404: ["jobNotFound", "runNotFound"] },
  },
  putRunPriority: {
    method: "PUT",
    path: "/v1/jobs/{jobId}/runs/{runId}/priority",
    summary: "Change the priority of a run",
    body: json(runPrioritySchema),
    responses: { 200: returns(jobRunSchema) },
    errors: { ...invalidDefinition, 404: ["jobNotFound", "runNotFound"] },
  },
  stopRun: {
    method: "POST",
    path: "/v1/jobs/{jobId}/runs/{runId}/actions/stop",
    summary: "Stop a run",
    responses: { 200: returns(jobRunSchema, "The run that is being stopped.") },
    errors: { 404: ["jobNotFound", "runNotFound"] },
  },
  explainJob: {
    method: "GET",
    path: "/v1/jobs/{jobId}/explain",
    summary: "Explain why a job is waiting or has failed, and when it runs next",
    responses: { 200: returns(appExplanationSchema) },
    errors: { 404: ["jobNotFound"] },
  },
  getJobQueue: {
    method: "GET",
    path: "/v1/queue",
    summary: "List the job runs that are waiting for an offer",
    responses: { 200: returns(array(jobQueueItemSchema, "The waiting runs, by job.")) },
  },
  getRunQueue: {
    method: "GET",
    path: "/v1/runs",
    summary: "List the active runs of all jobs, with their position in the queue",
    query: { limit: integer("The maximum number of runs.").min(1).max(runQueueLimits.max).default(runQueueLimits.default) },
    responses: { 200: returns(runQueueSchema) },
    errors: { 400: ["invalidParameter"] },
  },
  submitRun: {
    method: "POST",
    path: "/v1/runs",
    summary: "Create a one-off job, which Marathon deletes later, and start its run",
    query: { dryRun },
    body: json(jobFields),
    responses: { 200: planned, 201: returns(jobRunSchema, "The new run.") },
    errors: { 409: ["alreadyExists"], 422: ["invalidField", "validationFailed", "runTooLarge"] },
  },
  createScheduledJob: {
    method: "POST",
    path: "/v0/scheduled-jobs",
    summary: "Create a job with its schedules",
    query: { dryRun },
    body: json(jobFields),
    responses: jobCreated,
    errors: { ...invalidDefinition, 409: ["alreadyExists"] },
  },
  putScheduledJob: {
    method: "PUT",
    path: "/v0/scheduled-jobs/{jobId}",
    summary: "Update a job and its schedules",
    query: { dryRun, mayCreate: boolean("Creates the job if it does not exist. Mesolite only.").default(false) },
    body: json(jobFields),
    responses: { ...jobCreated, ...jobUpdated },
    errors: { ...invalidDefinition, 404: ["jobNotFound"], 409: ["conflict"] },
  },
} satisfies Record<string, Operation>;
