/** The cron scheduler: starts job runs when their schedules are due. */
import type { JobDefinition as Job, ScheduleDefinition as Schedule } from "@mesolite/api";
import { maxConcurrentRuns } from "../model/job-run.ts";
import { nextAfter } from "../runspec/job/cron-schedule.ts";
import { marksOf, type SkipReason, wallClockMs } from "../state/job-state.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { saveMarks } from "./save-jobs.ts";
import { startRun, setStartDeadline } from "./start-run.ts";

/**
 * The maximum number of due jobs to handle in one batch, which takes about 5 ms. Ten thousand jobs may be due at midnight, and
 * other events must be handled between batches.
 */
const maxPerStep = 20;

/**
 * Determines how schedules react when the clock is set back. If the jump is smaller than this value, a schedule waits for the clock
 * to catch up, so runs may be late but never happen twice. If the jump is larger, the schedule restarts from the current time.
 */
const maxAheadMs = 3_600_000;

/**
 * Starts tracking a job's schedules, or updates them after a change. A new or changed schedule does not catch up on times that
 * are already in the past.
 */
export function scheduleJob(turn: Turn, job: Job, before?: Job): void {
  const { jobs } = turn.state;
  const isSame = (schedule: Schedule): boolean => {
    const former = before?.schedules.find(({ id }) => id === schedule.id);
    return former?.cron === schedule.cron && former.timezone === schedule.timezone && former.enabled === schedule.enabled;
  };
  const marks = marksOf(jobs, job.id);
  const nowMs = wallClockMs(turn.state, turn.nowMs);
  const doneUntilMs = Object.fromEntries(
    job.schedules.map((schedule) => [schedule.id, (isSame(schedule) && marks.doneUntilMs[schedule.id]) || nowMs]),
  );
  if (job.schedules.length > 0 || before?.schedules.length) saveMarks(turn, { ...marks, doneUntilMs });
  setNext(turn, job);
  const { nextMs, wakeAtMs, aheadMs } = jobs.cron;
  const atMs = (nextMs.get(job.id) ?? Infinity) - aheadMs;
  if (atMs < wakeAtMs) wakeAt(turn, atMs);
}

/** Records when the earliest of a job's schedules is next due. */
function setNext(turn: Turn, job: Job): void {
  const { nextMs, due } = turn.state.jobs.cron;
  const times = job.schedules.flatMap((schedule) => nextOf(turn, job, schedule) ?? []);
  const firstMs = Math.min(...times);
  due.delete(job.id);
  // Deleting the job and adding it again moves it to the end of the queue.
  if (firstMs <= wallClockMs(turn.state, turn.nowMs)) due.add(job.id);
  if (times.length > 0) nextMs.set(job.id, firstMs);
  else nextMs.delete(job.id);
}

function nextOf({ state, nowMs }: Turn, { id }: Job, schedule: Schedule): number | undefined {
  if (!schedule.enabled) return undefined;
  const presentMs = wallClockMs(state, nowMs);
  return nextAfter(schedule, marksOf(state.jobs, id).doneUntilMs[schedule.id] ?? presentMs);
}

/**
 * Resets the time up to which a schedule has been processed, if that time is far in the future. Without the reset, a clock that
 * was briefly ten years ahead would suspend the schedule for ten years.
 */
function resetFutureProgress(turn: Turn, job: Job, schedule: Schedule): void {
  const marks = marksOf(turn.state.jobs, job.id);
  const presentMs = wallClockMs(turn.state, turn.nowMs);
  if ((marks.doneUntilMs[schedule.id] ?? 0) <= presentMs + maxAheadMs) return;
  saveMarks(turn, { ...marks, doneUntilMs: { ...marks.doneUntilMs, [schedule.id]: presentMs } });
}

/** Sets the timer for the earliest due schedule. */
export function setCronTimer(turn: Turn): void {
  const { nextMs, due, aheadMs } = turn.state.jobs.cron;
  let firstMs = Infinity;
  for (const atMs of nextMs.values()) if (atMs < firstMs) firstMs = atMs;
  wakeAt(turn, due.size > 0 ? turn.nowMs : firstMs - aheadMs);
}

function wakeAt(turn: Turn, atMs: number): void {
  turn.state.jobs.cron.wakeAtMs = atMs;
  if (atMs < Infinity) setTimer(turn, "cronTick", atMs, { kind: "cronTick" });
}

/** Reevaluates all schedules after a clock change: future times may now be in the past, and vice versa. */
export function onClockSet(turn: Turn, aheadMs: number): void {
  const { cron, runs } = turn.state.jobs;
  cron.aheadMs = aheadMs;
  for (const id of cron.nextMs.keys()) cron.due.add(id);
  for (const active of runs.all()) setStartDeadline(turn, active);
  setCronTimer(turn);
}

export function onCronTimer(turn: Turn): void {
  const { jobs, cron } = turn.state.jobs;
  const { nextMs, due } = cron;
  const nowMs = wallClockMs(turn.state, turn.nowMs);
  if (due.size === 0) for (const [id, atMs] of nextMs) if (atMs <= nowMs) due.add(id);
  for (const id of [...due].slice(0, maxPerStep)) {
    const job = jobs.get(id);
    for (const schedule of job?.schedules ?? []) if (job) startDue(turn, job, schedule);
    if (job) setNext(turn, job);
  }
  if (due.size > 0) wakeAt(turn, turn.nowMs);
  else setCronTimer(turn);
}

/**
 * Starts the oldest run of a schedule that is due and has not been handled yet. If runs became due while there was no leader, the
 * new leader starts them one at a time. A run is skipped if its starting deadline has passed.
 */
function startDue(turn: Turn, job: Job, schedule: Schedule): void {
  const { jobs } = turn.state;
  resetFutureProgress(turn, job, schedule);
  const marks = marksOf(jobs, job.id);
  const nowMs = wallClockMs(turn.state, turn.nowMs);
  const dueAtMs = nextOf(turn, job, schedule);
  if (dueAtMs === undefined || dueAtMs > nowMs) return;
  const graceMs = schedule.startingDeadlineSeconds * 1000;
  const why = skipReason(turn, job, schedule, dueAtMs + graceMs);
  const doneMs = why === "missed" ? nowMs - graceMs - 1 : dueAtMs;
  const skipped = why ? { dueAtMs, why } : marks.skipped;
  saveMarks(turn, { ...marks, doneUntilMs: { ...marks.doneUntilMs, [schedule.id]: doneMs }, skipped });
  if (!why) startRun(turn, job, { scheduleId: schedule.id, atMs: dueAtMs, startByMs: dueAtMs + graceMs });
  else {
    turn.publish("job_run_skipped", {
      jobId: job.id,
      scheduleId: schedule.id,
      dueAt: new Date(dueAtMs).toISOString(),
      reason: why,
    });
    log(turn, "warn", `Skipped the run of job ${job.id} that was due at ${new Date(dueAtMs).toISOString()}: ${why}`);
  }
}

function skipReason({ nowMs, state }: Turn, { id }: Job, schedule: Schedule, startByMs: number): SkipReason | undefined {
  if (wallClockMs(state, nowMs) > startByMs) return "missed";
  const active = state.jobs.runs.countOf(id);
  if (active > 0 && schedule.concurrencyPolicy === "FORBID") return "forbidden";
  return active >= maxConcurrentRuns ? "tooMany" : undefined;
}
