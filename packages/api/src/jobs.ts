/** Jobs with their runs and history, as in Metronome's REST API. */
import { amountsSchema } from "./explain-fields.ts";
import { jobFields, priorityRange, scheduleFields } from "./job-definition.ts";
import { offersSummary } from "./queue.ts";
import { array, enumOf, type Infer, integer, literal, object, type Schema, string } from "./schema.ts";

/** The schema of a timestamp. The offset is written as `+0000`, because Metronome's clients cannot parse `Z`. */
function time(description: string): Schema<string> {
  return string(`${description} ISO 8601 with the offset \`+0000\`.`);
}

const dueAt = time(
  "The time at which the run was scheduled to start. Absent if the run was not started by a schedule.",
).optional();

/** The values of `?embed=`. */
export const jobEmbeds = ["activeRuns", "schedules", "history", "historySummary"] as const;

export const scheduleSchema = scheduleFields
  .extend({
    nextRunAt: time("The time of the next scheduled run. Absent if the schedule is disabled or has no future runs.").optional(),
  })
  .named("Schedule");

const runTask = object(
  {
    id: string("The task ID."),
    status: string("`TASK_STAGING`, `TASK_STARTING`, `TASK_RUNNING`, `TASK_FINISHED`, `TASK_KILLED` or `TASK_FAILED`."),
    startedAt: time("The start time."),
    completedAt: time("The time of termination, or null.").nullable(),
    message: string("The message of the terminal status update.").optional(),
    agentId: string("The ID of the agent.").optional(),
    host: string("The host name of the agent.").optional(),
    rank: integer("The rank of the task, if the job sets `parallelism` or `gang`.").optional(),
    isPreempted: literal(
      true,
      "Present if the task was preempted or its agent was drained. This is not a failure, and `message` has the reason.",
    ).optional(),
  },
  "One attempt of a run.",
).named("JobRunTask");

export const jobRunSchema = object(
  {
    id: string("The ID of the run."),
    jobId: string("The ID of the job."),
    status: enumOf(["STARTING", "ACTIVE"], "The status of the run. It is `STARTING` until Mesos reports the run's first task."),
    createdAt: time("The time at which the run was created."),
    completedAt: literal(null, "Always null: finished runs are in the job's `history`."),
    tasks: array(runTask, "The most recently terminated tasks, followed by the current tasks."),
    dueAt,
    ranks: object(
      {
        total: integer("The number of ranks."),
        running: integer("The number of ranks whose task has been launched."),
        succeeded: integer("The number of ranks that have succeeded."),
        failed: integer("For an array, the number of ranks that have failed for good.").optional(),
      },
      "The progress of the run, if the job sets `parallelism` or `gang`.",
    ).optional(),
    isStopping: literal(true, "Present while the run is being stopped.").optional(),
  },
  "An active run of a job.",
).named("JobRun");

const finishedRun = object(
  {
    id: string("The ID of the run."),
    createdAt: time("The time at which the run was created."),
    finishedAt: time("The time at which the run finished."),
    tasks: array(string(), "The IDs of the most recent tasks."),
    taskCount: integer("The total number of tasks."),
    lastTask: runTask
      .describe("The last task or, if a run with several ranks failed, the task that caused the failure.")
      .optional(),
    rankTasks: array(runTask, "The most recent tasks, if the job sets `parallelism` or `gang`.").optional(),
    unfinishedRanks: array(integer(), "For an array, the ranks that have not succeeded.").optional(),
    dueAt,
    reason: enumOf(
      ["stopped", "startedTooLate", "timeLimit", "appUnavailable"],
      "Why the run was canceled, if it was.",
    ).optional(),
  },
  "A finished run of a job.",
).named("FinishedJobRun");

const historySummary = object(
  {
    successCount: integer("The number of successful runs."),
    failureCount: integer("The number of failed runs."),
    lastSuccessAt: time("The time of the last success, or null.").nullable(),
    lastFailureAt: time("The time of the last failure, or null.").nullable(),
    wasLastCanceled: literal(true, "Present if the last failure was a run that a user stopped. Mesolite only.").optional(),
  },
  "The numbers of successful and failed runs. Returned only with `embed=historySummary`.",
).named("JobHistorySummary");

const history = historySummary
  .extend(
    {
      successfulFinishedRuns: array(finishedRun, "The last 20 successful runs, newest first."),
      failedFinishedRuns: array(finishedRun, "The last 20 failed runs, newest first."),
    },
    "The finished runs. Returned only with `embed=history`.",
  )
  .named("JobHistory");

export const jobSchema = jobFields
  .extend(
    {
      schedules: array(scheduleSchema, "The cron schedules."),
      activeRuns: array(jobRunSchema, "The active runs. Returned only with `embed=activeRuns`.").optional(),
      isOneOff: literal(true, "Present if Marathon deletes the job some time after its run. Mesolite only.").optional(),
      managedBy: string("The ID of the app whose `schedule` defines this job. Mesolite only.").optional(),
      history: history.optional(),
      historySummary: historySummary.optional(),
      lastSkipped: object(
        {
          dueAt: time("The time at which the run was due."),
          reason: enumOf(
            ["missed", "forbidden", "tooMany"],
            "Why the run was skipped. `missed`: Marathon had no leader until the starting deadline had passed. `forbidden`: `concurrencyPolicy` did not allow another run. `tooMany`: the job had too many active runs.",
          ),
        },
        "The last scheduled run that was skipped. Mesolite only.",
      ).optional(),
    },
    "The definition of a job, together with its runtime state. The `embed` parameter determines which state fields are included.",
  )
  .named("Job");

export const jobQueueItemSchema = object(
  {
    jobId: string("The ID of the job."),
    runs: array(object({ runId: string("The ID of the run."), processedOffersSummary: offersSummary }), "The waiting runs."),
  },
  "A job whose runs are waiting for an offer.",
).named("JobQueueItem");

/** Why a run waits, by code. */
export const waitReasons = {
  resources: "waiting for free resources or quota",
  behind: "waiting for resources, behind other runs",
  noAgent: "too few agents are large enough and meet the constraints",
  backoff: "waiting to retry after a failure",
  secrets: "a secret is unavailable",
  content: "its image or files are being restored",
  drivers: "waiting for other framework runs, so that their tasks have room",
  ranksStopping: "waiting for its other ranks to stop",
  notConnected: "Marathon is not connected to the master",
} as const;

const queuedRun = object(
  {
    id: string("The ID of the run."),
    jobId: string("The ID of the job."),
    role: string("The role. Each role has its own queue."),
    owner: string("The user who started the run. Absent for automatic runs, and without authentication.").optional(),
    state: enumOf(["waiting", "running", "stopping"], "A run is `waiting` while any of its tasks has not been launched."),
    position: integer("The position of a waiting run in the queue of its role, starting at 1.").optional(),
    priority: integer("The priority of the run."),
    createdAt: string("The time at which the run was created, in ISO 8601."),
    tasks: integer("The number of tasks that have not succeeded yet."),
    needs: amountsSchema.describe("The resources of one task."),
    reason: enumOf(
      Object.keys(waitReasons) as (keyof typeof waitReasons)[],
      `Why the run waits. ${Object.entries(waitReasons)
        .map(([code, text]) => `\`${code}\`: ${text}.`)
        .join(" ")}`,
    ).optional(),
  },
  "An active run and its place in the queue.",
).named("QueuedRun");

export const runQueueLimits = { default: 200, max: 10_000 } as const;

export const runQueueSchema = object(
  {
    runs: array(queuedRun, "The waiting runs by position, followed by the other active runs."),
    omitted: integer("The number of runs that `limit` has left out."),
    restricted: integer("The number of waiting runs that the caller may not view."),
  },
  "The active runs of all jobs.",
).named("RunQueue");

export const runPrioritySchema = object(
  { priority: integer("The new priority. The job keeps its own.").min(priorityRange.min).max(priorityRange.max) },
  "The priority of an active run.",
).named("JobRunPriority");

export type QueuedRun = Infer<typeof queuedRun>;
export type RunQueue = Infer<typeof runQueueSchema>;
export type Schedule = Infer<typeof scheduleSchema>;
export type JobRunTask = Infer<typeof runTask>;
export type JobRun = Infer<typeof jobRunSchema>;
export type FinishedJobRun = Infer<typeof finishedRun>;
export type JobHistorySummary = Infer<typeof historySummary>;
export type JobHistory = Infer<typeof history>;
export type Job = Infer<typeof jobSchema>;
export type JobQueueItem = Infer<typeof jobQueueItemSchema>;
