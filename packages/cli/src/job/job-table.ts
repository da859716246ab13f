import { type FinishedJobRun, type JobRun, type JobRunTask, outputRetentionDays, type Schedule } from "@mesolite/api";
import { spanText } from "@mesolite/base/span-text";
import { machineName } from "@mesolite/client";
import { cleanText } from "../terminal/print.ts";
import { columns, hostHeader } from "../terminal/columns.ts";
import { runSummary, progressText } from "./run-summary.ts";
import type { Job } from "./jobs-api.ts";

/** Formats a table with one row for each job. */
export function jobTable(jobs: readonly Job[], nowMs: number, width?: number): string {
  const rows = [...jobs]
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .map((job) => [job.id, lastText(job, nowMs), activeText(job), nextText(job, nowMs)]);
  return columns([["JOB", "LAST RUN", "ACTIVE", "NEXT RUN"], ...rows.map((row) => row.map(cleanText))], width);
}

function activeText({ activeRuns }: Job): string {
  const waiting = activeRuns.filter(isWaiting).length;
  const running = activeRuns.length - waiting;
  return [...(running > 0 ? [`${running} running`] : []), ...(waiting > 0 ? [`${waiting} waiting`] : [])].join(", ") || "-";
}

/** Whether a run has not started yet, or has no task because it was preempted or its ranks wait. */
function isWaiting({ status, ranks, tasks }: JobRun): boolean {
  return status === "STARTING" || ranks?.running === 0 || (!ranks && tasks.at(-1)?.isPreempted === true);
}

function lastText(job: Job, nowMs: number): string {
  const [last] = finishedRuns(job);
  return last === undefined
    ? "-"
    : `${outcomeText(last.run, last.isSuccess)} ${spanText(nowMs - Date.parse(last.run.finishedAt))} ago`;
}

function nextText({ schedules, dependencies }: Job, nowMs: number): string {
  const times = schedules.flatMap(({ nextRunAt }) => (nextRunAt === undefined ? [] : [Date.parse(nextRunAt)]));
  if (times.length > 0) return `in ${spanText(Math.min(...times) - nowMs)}`;
  if (dependencies.length > 0) return `after ${dependencies.map(({ id }) => id).join(", ")}`;
  return schedules.length > 0 ? "never: disabled" : "-";
}

/** Newest first. */
function finishedRuns({ history: { successfulFinishedRuns, failedFinishedRuns } }: Job) {
  const succeeded = successfulFinishedRuns.map((run) => ({ run, isSuccess: true }));
  const failed = failedFinishedRuns.map((run) => ({ run, isSuccess: false }));
  return [...succeeded, ...failed].sort((a, b) => Date.parse(b.run.finishedAt) - Date.parse(a.run.finishedAt));
}

/** Formats one job with its schedules and its runs, newest first. */
export function jobReport(job: Job, nowMs: number, width?: number): string {
  const head = [job.id, ...(job.description ? [`: ${cleanText(job.description)}`] : [])].join("");
  const runs = [
    ...job.activeRuns.toReversed().map((run) => activeRow(run, nowMs)),
    ...finishedRuns(job).map(({ run, isSuccess }) => finishedRow(run, isSuccess, nowMs)),
  ].map((row) => row.map(cleanText));
  const table = columns([["RUN", "STATE", "STARTED", "DURATION", "TASKS", hostHeader(), "LAST EXIT"], ...runs], width);
  const [last] = job.activeRuns.length > 0 ? [] : finishedRuns(job);
  const summary = last && runSummary(job, last.run);
  return [
    head,
    ...settingsLines(job),
    ...job.schedules.map((schedule) => `  ${scheduleText(schedule, nowMs)}`),
    "",
    runs.length > 0 ? table : "The job has not run yet.\n",
    ...(summary === undefined ? [] : [`${summary}\n`]),
  ].join("\n");
}

function settingsLines({ priority, parallelism, gang, array, revocable, timeLimitSeconds, run, managedBy }: Job): string[] {
  const settings = [
    ...(run.app === undefined ? [] : [`${managedBy ? "defined by" : "runs with"} the app ${run.app}`]),
    ...(priority === undefined ? [] : [`priority ${priority}`]),
    ...(parallelism === undefined ? [] : [`parallelism ${parallelism}`]),
    ...(gang ? ["gang"] : []),
    ...(array ? [array.maxConcurrent ? `array of ${array.maxConcurrent} at a time` : "array"] : []),
    ...(run.framework ? ["registers a framework"] : []),
    ...(run.outputs?.length ? [`keeps ${cleanText(run.outputs.join(" and "))} for ${outputRetentionDays} days`] : []),
    ...(timeLimitSeconds === undefined ? [] : [`time limit ${spanText(timeLimitSeconds * 1000)}`]),
    ...(revocable ? ["may use revocable CPUs"] : []),
  ];
  return settings.length > 0 ? [`  ${settings.join(", ")}`] : [];
}

export function scheduleText({ id, cron, timezone, nextRunAt, enabled }: Schedule, nowMs: number): string {
  const next = nextRunAt === undefined ? "no future runs" : `next run in ${spanText(Date.parse(nextRunAt) - nowMs)}`;
  return `schedule ${id}: ${cleanText(cron)} in ${timezone}, ${enabled ? next : "disabled"}`;
}

function activeRow(run: JobRun, nowMs: number): string[] {
  const { id, createdAt, tasks, ranks, isStopping } = run;
  const state = isStopping ? "stopping" : isWaiting(run) ? "waiting" : "running";
  // After a preemption, the last tasks of a gang are those that Marathon killed, and their messages explain nothing.
  const before =
    (ranks && tasks.findLast(({ isPreempted }) => isPreempted)) ?? tasks.findLast(({ message }) => message !== undefined);
  const count = ranks ? progressText(ranks, isStopping === true) : String(tasks.length);
  return [id, state, agoText(createdAt, nowMs), "-", count, machineName(tasks.at(-1)?.host ?? "-"), exitText(before) ?? "-"];
}

function outcomeText({ reason }: Pick<FinishedJobRun, "reason">, isSuccess: boolean): string {
  return isSuccess ? "succeeded" : reason === "stopped" ? "canceled" : "failed";
}

function exitText(task: JobRunTask | undefined): string | undefined {
  return task?.rank === undefined || task.message === undefined ? task?.message : `rank ${task.rank}: ${task.message}`;
}

const reasons = {
  stopped: "stopped on request",
  startedTooLate: "not started before its deadline",
  timeLimit: "reached its time limit",
  appUnavailable: "its app was not deployed",
} as const;

function finishedRow(
  { id, createdAt, finishedAt, taskCount, lastTask, reason }: FinishedJobRun,
  isSuccess: boolean,
  nowMs: number,
): string[] {
  const took = spanText(Date.parse(finishedAt) - Date.parse(createdAt));
  const why = reason === undefined ? exitText(lastTask) : reasons[reason];
  return [
    id,
    outcomeText({ reason }, isSuccess),
    agoText(createdAt, nowMs),
    took,
    String(taskCount),
    machineName(lastTask?.host ?? "-"),
    why ?? "-",
  ];
}

function agoText(time: string, nowMs: number): string {
  return `${spanText(nowMs - Date.parse(time))} ago`;
}
