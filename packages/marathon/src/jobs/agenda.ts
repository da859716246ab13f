/** Starts runs when their schedules say so. */
import type { JobDefinition as Job, ScheduleDefinition as Schedule } from "@mesolite/api";
import { mostRunsAtOnce } from "../model/job-run.ts";
import { nextAfter } from "../runspec/job/timetable.ts";
import { marksOf, type SkipReason, wallMs } from "../state/job-state.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { saveMarks } from "./save-jobs.ts";
import { startRun, watchStart } from "./start-run.ts";

/** Runs that one step starts: some 5 ms. At midnight there may be ten thousand, and other events come between. */
const mostPerStep = 20;

/** A clock that is set back by less may make runs late, and none run twice. One that was wrong by more is forgotten. */
const mostAheadMs = 3_600_000;

/** Begins to look after a job's schedules, or goes on with those that it has now. Of what is new nothing was due before. */
export function planJob(turn: Turn, job: Job, before?: Job): void {
  const { jobs } = turn.state;
  const isSame = (schedule: Schedule): boolean => {
    const former = before?.schedules.find(({ id }) => id === schedule.id);
    return former?.cron === schedule.cron && former.timezone === schedule.timezone && former.enabled === schedule.enabled;
  };
  const marks = marksOf(jobs, job.id);
  const nowMs = wallMs(turn.state, turn.nowMs);
  const doneUntilMs = Object.fromEntries(
    job.schedules.map((schedule) => [schedule.id, (isSame(schedule) && marks.doneUntilMs[schedule.id]) || nowMs]),
  );
  if (job.schedules.length > 0 || before?.schedules.length) saveMarks(turn, { ...marks, doneUntilMs });
  setNext(turn, job);
  const { nextMs, wakeAtMs, aheadMs } = jobs.agenda;
  const atMs = (nextMs.get(job.id) ?? Infinity) - aheadMs;
  if (atMs < wakeAtMs) wakeAt(turn, atMs);
}

/** When the first of a job's schedules is due next. */
function setNext(turn: Turn, job: Job): void {
  const { nextMs, due } = turn.state.jobs.agenda;
  const times = job.schedules.flatMap((schedule) => nextOf(turn, job, schedule) ?? []);
  const firstMs = Math.min(...times);
  due.delete(job.id);
  if (firstMs <= wallMs(turn.state, turn.nowMs)) due.add(job.id); // Behind the others.
  if (times.length > 0) nextMs.set(job.id, firstMs);
  else nextMs.delete(job.id);
}

function nextOf({ state, nowMs }: Turn, { id }: Job, schedule: Schedule): number | undefined {
  if (!schedule.enabled) return undefined;
  const presentMs = wallMs(state, nowMs);
  return nextAfter(schedule, marksOf(state.jobs, id).doneUntilMs[schedule.id] ?? presentMs);
}

/** Nobody wants to wait for ten years because a clock was wrong for a minute. */
function forgetFuture(turn: Turn, job: Job, schedule: Schedule): void {
  const marks = marksOf(turn.state.jobs, job.id);
  const presentMs = wallMs(turn.state, turn.nowMs);
  if ((marks.doneUntilMs[schedule.id] ?? 0) <= presentMs + mostAheadMs) return;
  saveMarks(turn, { ...marks, doneUntilMs: { ...marks.doneUntilMs, [schedule.id]: presentMs } });
}

/** Sets the timer for whatever is due first. */
export function wakeForAgenda(turn: Turn): void {
  const { nextMs, due, aheadMs } = turn.state.jobs.agenda;
  let firstMs = Infinity;
  for (const atMs of nextMs.values()) if (atMs < firstMs) firstMs = atMs;
  wakeAt(turn, due.size > 0 ? turn.nowMs : firstMs - aheadMs);
}

function wakeAt(turn: Turn, atMs: number): void {
  turn.state.jobs.agenda.wakeAtMs = atMs;
  if (atMs < Infinity) setTimer(turn, "agenda", atMs, { kind: "agenda" });
}

/** All schedules are looked at again: what was to come may be over, and the other way round. */
export function onClockSet(turn: Turn, aheadMs: number): void {
  const { agenda, runs } = turn.state.jobs;
  agenda.aheadMs = aheadMs;
  for (const id of agenda.nextMs.keys()) agenda.due.add(id);
  for (const active of runs.all()) watchStart(turn, active);
  wakeForAgenda(turn);
}

export function onAgenda(turn: Turn): void {
  const { jobs, agenda } = turn.state.jobs;
  const { nextMs, due } = agenda;
  const nowMs = wallMs(turn.state, turn.nowMs);
  if (due.size === 0) for (const [id, atMs] of nextMs) if (atMs <= nowMs) due.add(id);
  for (const id of [...due].slice(0, mostPerStep)) {
    const job = jobs.get(id);
    for (const schedule of job?.schedules ?? []) if (job) startDue(turn, job, schedule);
    if (job) setNext(turn, job);
  }
  if (due.size > 0) wakeAt(turn, turn.nowMs);
  else wakeForAgenda(turn);
}

/**
 * Starts the first run that is due and not dealt with. A Marathon that begins to lead finds all that were due meanwhile, one after the
 * other; those whose deadline is over are passed by.
 */
function startDue(turn: Turn, job: Job, schedule: Schedule): void {
  const { jobs } = turn.state;
  forgetFuture(turn, job, schedule);
  const marks = marksOf(jobs, job.id);
  const nowMs = wallMs(turn.state, turn.nowMs);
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
  if (wallMs(state, nowMs) > startByMs) return "missed";
  const active = state.jobs.runs.countOf(id);
  if (active > 0 && schedule.concurrencyPolicy === "FORBID") return "forbidden";
  return active >= mostRunsAtOnce ? "tooMany" : undefined;
}
