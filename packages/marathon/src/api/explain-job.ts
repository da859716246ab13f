import { spanText } from "@mesolite/base";
import { hasLiveTask } from "../model/instance.ts";
import { type ActiveRun, mostRunsAtOnce } from "../model/job-run.ts";
import { viewOf } from "../rights/rights.ts";
import type { Job } from "../runspec/job/job.ts";
import { enforcedJobRole } from "../runspec/job/run-spec.ts";
import { nextAfter } from "../runspec/job/timetable.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { historyOf, marksOf, type SkipReason, wallMs } from "../state/job-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { json, refusalAnswer } from "./answers.ts";
import { explainedJson } from "./explain-app.ts";
import { jobNotFound } from "./jobs-read.ts";
import type { Read } from "./request.ts";

interface Reason {
  readonly kind: string;
  readonly text: string;
}

/** Not of Metronome: what a job's run waits for, in the form that apps have; and where none is under way, why, and how the last one ended. */
export const explainJob: Read = (state, [id = ""], request, nowMs) => {
  const job = state.jobs.jobs.get(id);
  if (!job) return refusalAnswer(jobNotFound(id));
  const active = state.jobs.runs.ofJob(id);
  const shown = active.find((one) => isWaiting(state, one)) ?? active[0];
  const reasons = [
    ...skipped(state, job, wallMs(state, nowMs)),
    ...(shown
      ? []
      : [...lastFailure(state, job, nowMs), ...missingDependencies(state, job), ...idleReasons(job, wallMs(state, nowMs))]),
  ];
  if (!shown) {
    const role = enforcedJobRole(id, state.root.groups, state.config) ?? state.config.mesosRole;
    const nothing = { wanted: 0, running: 0, scheduled: 0, needs: {}, role, agents: [], help: [] };
    return json({
      ...nothing,
      appId: id,
      jobId: id,
      frameworkId: state.frameworkId,
      headline: `${id}: no run is under way`,
      causes: reasons,
    });
  }
  const { causes, ...explained } = explainedJson(state, shown.spec, nowMs, viewOf(state, request));
  const more = active.length > 1 ? `, one of ${active.length}` : "";
  return json({
    ...explained,
    appId: id,
    jobId: id,
    runId: shown.run.id,
    headline: `${id}: run ${shown.run.id}${more}, ${isWaiting(state, shown) ? "waits" : "is under way"} since ${spanText(nowMs - shown.run.createdAtMs)}`,
    causes: [...(causes as Reason[]), ...reasons],
  });
};

function isWaiting({ instances }: MarathonState, { spec }: ActiveRun): boolean {
  return !instances.ofApp(spec.id).some(hasLiveTask);
}

function lastFailure({ jobs }: MarathonState, { id }: Job, nowMs: number): Record<string, unknown>[] {
  const { failed, lastSuccessAtMs = -Infinity } = historyOf(jobs, id);
  const [run] = failed;
  if (!run || run.finishedAtMs < lastSuccessAtMs) return [];
  const ago = `its last run, ${run.id}, failed ${spanText(nowMs - run.finishedAtMs)} ago`;
  if (run.ends === "stopped") return [{ kind: "stopped", text: `${ago}: somebody stopped it` }];
  if (run.ends === "startedTooLate")
    return [{ kind: "startedTooLate", text: `${ago}: it found no place before its startingDeadlineSeconds were over` }];
  const task = run.tasks.at(-1);
  const text = `${ago}${task?.host ? ` on ${task.host}` : ""}: ${task?.message ?? "no message"}`;
  // By this kind its stderr is added.
  return [{ kind: "tasksFail", text, taskId: task?.id, agentId: task?.agentId }];
}

const skipTexts: Readonly<Record<SkipReason, string>> = {
  missed: "no Marathon led until its startingDeadlineSeconds were over",
  forbidden: "the run before was not over, and its schedule forbids two at a time",
  tooMany: `it had ${mostRunsAtOnce} runs under way already`,
};

function skipped({ jobs }: MarathonState, { id }: Job, nowMs: number): Reason[] {
  const { skipped: last } = marksOf(jobs, id);
  if (!last) return [];
  return [
    {
      kind: last.why,
      text: `the run that was due ${spanText(nowMs - last.dueAtMs)} ago was not started: ${skipTexts[last.why]}`,
    },
  ];
}

function missingDependencies({ jobs }: MarathonState, { dependencies }: Job): Reason[] {
  return dependencies
    .filter(({ id }) => !jobs.jobs.has(id))
    .map(({ id }) => ({ kind: "missingDependency", text: `it depends on ${id}, which does not exist: remove the dependency` }));
}

/** What will start the next run. */
function idleReasons({ id, schedules, dependencies }: Job, nowMs: number): Reason[] {
  const names = dependencies.map((one) => one.id).join(", ");
  if (names !== "") return [{ kind: "waitsForJobs", text: `it runs when these have succeeded: ${names}` }];
  if (schedules.length === 0)
    return [{ kind: "noSchedule", text: `it has no schedule: it runs when it is told to (mesolite job run ${id})` }];
  return schedules.map((schedule) => {
    const its = `its schedule ${schedule.id} (${schedule.cron}, ${schedule.timezone})`;
    if (!schedule.enabled) return { kind: "disabled", text: `${its} is disabled` };
    const nextMs = nextAfter(schedule, nowMs);
    if (nextMs === undefined) return { kind: "over", text: `${its} is never due again` };
    return { kind: "notDue", text: `${its} is due in ${spanText(nextMs - nowMs)}, at ${timestampOf(nextMs)}` };
  });
}
