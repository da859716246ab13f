import { appState, appStateEmbeds } from "@mesolite/api";
import { maxNotices, type Notice, noticeKinds, type NoticeReport } from "@mesolite/http-api";
import { pauseSeconds } from "../deployments/deployment-timers.ts";
import { volumeProblemOf } from "../explain/volume-causes.ts";
import type { App } from "../runspec/app/app.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { delayLeftMs } from "../scaling/launch-backoff.ts";
import type { Sliced } from "../slices.ts";
import { instancesOf } from "../state/coverage.ts";
import { wallClockMs } from "../state/job-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type AppEmbed, embedded } from "./app-info.ts";

/** If the cluster has capacity, an instance starts well within this time. */
const waitingAfterMs = 10_000;
const slowDeploymentAfterMs = 15 * 60_000;
/** A job that is never run again would otherwise be reported forever. */
const failedJobMs = 24 * 3_600_000;
/** Checking an app is about a tenth of the work of encoding it. */
const workPerApp = 0.1;

const embed: ReadonlySet<AppEmbed> = new Set(["counts", ...appStateEmbeds]);

/**
 * Lists the apps, pods and jobs that need an operator, most severe first. Problems of agents are left to the master. The state may
 * change between slices, which at worst makes a notice stale until the next report.
 */
export function* listNotices(state: MarathonState, nowMs: number): Sliced<NoticeReport> {
  const byKind = new Map<Notice["kind"], Notice[]>(noticeKinds.map((kind) => [kind, []]));
  for (const app of state.root.apps.values()) {
    const ofVolume = volumeNotice(state, app, nowMs);
    // Lost data is the reason why the app waits.
    for (const problem of [ofVolume, ofVolume?.kind === "dataLost" ? undefined : problemOf(state, app, nowMs)])
      if (problem) byKind.get(problem.kind)?.push({ ...problem, id: app.id, user: userOf(app) });
    yield workPerApp;
  }
  for (const [id, { lastFailureAtMs: sinceMs, lastSuccessAtMs = 0, failed }] of state.jobs.histories) {
    const isLast = sinceMs !== undefined && sinceMs > Math.max(lastSuccessAtMs, wallClockMs(state, nowMs) - failedJobMs);
    if (isLast && failed[0]?.ends !== "stopped")
      byKind.get("jobFailed")?.push({ kind: "jobFailed", id, count: 0, sinceMs, user: state.jobs.jobs.get(id)?.run.user });
    yield workPerApp;
  }
  const all = [...byKind.values()].flat();
  return { notices: all.slice(0, maxNotices), omitted: Math.max(0, all.length - maxNotices) };
}

function volumeNotice(state: MarathonState, app: App, nowMs: number): Omit<Notice, "id"> | undefined {
  const problem = volumeProblemOf(state, app, nowMs);
  if (problem?.kind !== "volumeNearlyFull") return problem && { kind: "dataLost", count: 0 };
  return { kind: "volumeFull", count: Math.floor((100 * problem.usedMiB) / (problem.sizeMiB ?? Infinity)) };
}

function problemOf(state: MarathonState, app: App, nowMs: number): Omit<Notice, "id"> | undefined {
  const facts = { ...embedded(state, app, embed, nowMs), instances: instancesOf(state, app), onEveryAgent: app.onEveryAgent };
  const entry = state.queue.get(app.id);
  const queued = entry?.scheduled ? entry : undefined;
  const item = queued && {
    count: queued.scheduled,
    since: timestampOf(queued.sinceMs),
    delay: { timeLeftSeconds: delayLeftMs(queued, app, nowMs) / 1000 },
  };
  const shown = appState(facts, item, nowMs);
  if (shown === "crashing") return { kind: "crashing", count: facts.restarts?.count ?? 0 };
  if (shown === "unhealthy") return { kind: "unhealthy", count: facts.tasksUnhealthy ?? 0 };
  if (queued && nowMs - queued.sinceMs > waitingAfterMs)
    return { kind: "waiting", count: queued.scheduled, sinceMs: queued.sinceMs };
  // An app that waits for an earlier step of its deployment has no notice, because the app that blocks it has one.
  if (facts.rollout === "blocked") return undefined;
  if (shown === "waiting" && facts.instances === 0 && nowMs - Date.parse(app.version) > waitingAfterMs)
    return { kind: "waiting", count: 0 };
  if (facts.rollout === "paused") return pauseSeconds(state, app.id) === undefined ? { kind: "promotion", count: 0 } : undefined;
  if (facts.rollout !== "active") return undefined;
  const sinceMs = Date.parse(state.deployments.ofApp(app.id)[0]?.plan.version ?? "");
  return nowMs - sinceMs > slowDeploymentAfterMs ? { kind: "slowDeployment", count: 0, sinceMs } : undefined;
}

/** A user who may view the tasks of one container sees the ID of the pod. */
function userOf({ pod, user }: App): string | undefined {
  return pod ? (pod.containers[0]?.user ?? pod.user) : user;
}
