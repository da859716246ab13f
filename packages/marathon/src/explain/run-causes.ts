import { checkRunSize } from "../jobs/run-size.ts";
import { mayLaunch } from "../launch-queue/launchable-apps.ts";
import { driversAhead, inQueueOrder } from "../launch-queue/run-order.ts";
import { hasLiveTask } from "../model/instance.ts";
import { type ActiveRun, isBrokenGang, isFailing, lastInterrupted } from "../model/job-run.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type CauseData, isOfferCause } from "./causes.ts";

/** The maximum number of earlier runs to name. */
const maxNamed = 3;

/**
 * Adds what is specific to a job run to its diagnosis as an app.
 * @param appCauses the causes of that diagnosis
 */
export function runCauses(
  state: MarathonState,
  active: ActiveRun,
  appCauses: readonly CauseData[],
  nowMs: number,
  mayView: (appId: string) => boolean,
): CauseData[] {
  const { run, spec } = active;
  const interrupted = lastInterrupted(run.tasks);
  const { id: taskId = "", host = "", message = "", endedAtMs: atMs = 0, isPreempted } = interrupted ?? {};
  const preempted: CauseData[] = isPreempted ? [{ kind: "preempted", taskId, host, message, atMs }] : [];
  // The members of a gang may crash because another member was preempted.
  const causes = isPreempted && run.job.gang ? appCauses.filter(({ kind }) => kind !== "tasksFail") : appCauses;
  const isWaiting = (cause: CauseData): boolean => isOfferCause(cause) || cause.kind === "asksSoon";
  const others = causes.filter((cause) => !isWaiting(cause));
  const live = state.instances.ofApp(spec.id).filter(hasLiveTask);
  const fails = isFailing(run, live, nowMs);
  if (run.ends) return others;
  if (live.length > 0 && (fails || isBrokenGang(run, live.length))) {
    const failures = others.filter(({ kind }) => kind === "tasksFail");
    return [...preempted, ...failures, { kind: "ranksStopping", instances: live.length, restarts: !fails }];
  }
  if (!causes.some(isWaiting)) return [...preempted, ...causes];
  const size = checkRunSize(state, run.job);
  if (typeof size === "object") return [...preempted, ...others, size];
  const drivers = driversAhead(state, active);
  if (drivers > 0) return [...preempted, ...others, { kind: "waitsForDrivers", drivers }];
  const fitting = state.queue.get(spec.id)?.stats.gangFit;
  const gang: CauseData[] = run.job.gang ? [{ kind: "gangWaiting", size: spec.instances, fitting }] : [];
  return [...preempted, ...gang, ...queuePosition(state, active, nowMs, mayView), ...causes];
}

function queuePosition(state: MarathonState, active: ActiveRun, nowMs: number, mayView: (appId: string) => boolean): CauseData[] {
  const waiting = [...state.queue.values()].flatMap((entry) => {
    const other = state.jobs.runs.get(entry.appId);
    return other?.spec.role === active.spec.role && mayLaunch({ state, nowMs }, entry, other.spec) ? other : [];
  });
  const ordered = inQueueOrder(state, waiting);
  const ahead = ordered.slice(0, Math.max(0, ordered.indexOf(active)));
  if (ahead.length === 0) return [];
  const runs: { jobId: string; runId: string; priority: number }[] = [];
  for (const { run } of ahead) {
    if (runs.length === maxNamed) break;
    if (mayView(jobPath(run.job.id))) runs.push({ jobId: run.job.id, runId: run.id, priority: run.job.priority ?? 0 });
  }
  return [{ kind: "queuedBehind", position: ahead.length + 1, priority: active.run.job.priority ?? 0, runs }];
}
