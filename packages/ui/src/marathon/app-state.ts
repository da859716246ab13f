import type { Run } from "../shared/share-needles.ts";
import type { Tone } from "../shared/state-word.tsx";
import type { QueueItem } from "./api.ts";
import type { App } from "./app.ts";

/** In the order in which the chips stand. */
export const appStates = ["running", "deploying", "waiting", "delayed", "unhealthy", "unreachable", "suspended"] as const;
export type AppState = (typeof appStates)[number];

export const toneOfState: Readonly<Record<AppState, Tone>> = {
  running: "ok",
  deploying: "busy",
  waiting: "wait",
  delayed: "bad", // Its tasks have ended, each time sooner than they should.
  unhealthy: "bad",
  unreachable: "bad",
  suspended: "idle",
};

/** An offer comes within a second where there is room; a new app that has none after this long waits for one. */
const soonMs = 10_000;

/** What of an app is most worth knowing, in Marathon's words; the first that applies. */
export function appState(app: App, queued: QueueItem | undefined, nowMs: number): AppState {
  if (queued && queued.delay.timeLeftSeconds > 0) return "delayed";
  if (app.tasksUnhealthy > 0) return "unhealthy";
  if (queued && queued.count > 0 && isWaiting(app, queued, nowMs)) return "waiting";
  if (app.deployments.length > 0) return "deploying";
  if (app.instances === 0 && app.tasksRunning + app.tasksStaged === 0) return app.onEveryAgent ? "waiting" : "suspended";
  if (missing(app) === 0 || queued) return "running";
  // Nobody looks for an offer for what is missing: it may still run on agents that can't be reached, or is just ending.
  return countUnreachable(app) > 0 ? "unreachable" : "deploying";
}

function countUnreachable({ tasks = [], tasksUnreachable }: App): number {
  return tasksUnreachable ?? tasks.filter(({ state }) => state === "TASK_UNREACHABLE").length;
}

function isWaiting({ deployments }: App, { since, processedOffersSummary }: QueueItem, nowMs: number): boolean {
  const isRefused = (processedOffersSummary?.unusedOffersCount ?? 0) > 0;
  return deployments.length === 0 || isRefused || (since !== undefined && nowMs - Date.parse(since) > soonMs);
}

function missing({ instances, tasksRunning, tasksStaged }: App): number {
  return Math.max(0, instances - tasksRunning - tasksStaged);
}

/** The app's instances as runs of needles: those that run, are in trouble, start, and are missing. */
export function instanceRuns(app: App, state: AppState): Run[] {
  return [
    { tone: "ok", count: Math.max(0, app.tasksRunning - app.tasksUnhealthy) },
    { tone: "bad", count: app.tasksUnhealthy },
    { tone: "busy", count: app.tasksStaged },
    { tone: state === "unreachable" ? "bad" : state === "deploying" ? "busy" : "wait", count: missing(app) },
  ];
}

/** When somebody last changed or scaled it, in milliseconds since the epoch; 0 when that is not known. */
export function changedMs({ versionInfo }: Pick<App, "versionInfo">): number {
  return Math.max(0, Date.parse(versionInfo?.lastScalingAt ?? "") || 0, Date.parse(versionInfo?.lastConfigChangeAt ?? "") || 0);
}
