import type { Run } from "../shared/share-needles.ts";
import type { Tone } from "../shared/state-label.tsx";
import type { QueueItem } from "./api.ts";
import type { App } from "./app.ts";

/** The app states, in the display order of the filter chips. */
export const appStates = [
  "running",
  "deploying",
  "waiting",
  "delayed",
  "unhealthy",
  "unconfirmed",
  "unreachable",
  "suspended",
] as const;
export type AppState = (typeof appStates)[number];

export const toneOfState: Readonly<Record<AppState, Tone>> = {
  running: "ok",
  deploying: "busy",
  waiting: "wait",
  delayed: "bad", // The app's tasks keep exiting too early, so its launches are backed off.
  unhealthy: "bad",
  unconfirmed: "wait",
  unreachable: "bad",
  suspended: "idle",
};

/**
 * How long a new app may go without an offer before it is shown as waiting. If the cluster has capacity, an offer arrives within
 * a second.
 */
const offerTimeoutMs = 10_000;

/** Returns the most important state that applies to the app, in Marathon's terminology. */
export function appState(app: App, queued: QueueItem | undefined, nowMs: number): AppState {
  if (countUnconfirmed(app) > 0) return "unconfirmed";
  if (queued && queued.delay.timeLeftSeconds > 0) return "delayed";
  if (app.tasksUnhealthy > 0) return "unhealthy";
  if (queued && queued.count > 0 && isWaiting(app, queued, nowMs)) return "waiting";
  if (app.deployments.length > 0) return "deploying";
  if (app.instances === 0 && app.tasksRunning + app.tasksStaged === 0) return app.onEveryAgent ? "waiting" : "suspended";
  if (missing(app) === 0 || queued) return "running";
  // Instances are missing, but none is queued for launch. The missing instances are either stopping or on unreachable agents,
  // where they may still be running.
  return countUnreachable(app) > 0 ? "unreachable" : "deploying";
}

/** Counts the instances whose agent is missing. */
export function countUnconfirmed({ tasks = [], tasksUnconfirmed }: App): number {
  return tasksUnconfirmed ?? tasks.filter(({ unconfirmedSince }) => unconfirmedSince !== undefined).length;
}

function countUnreachable({ tasks = [], tasksUnreachable }: App): number {
  return tasksUnreachable ?? tasks.filter(({ state }) => state === "TASK_UNREACHABLE").length;
}

function isWaiting({ deployments }: App, { since, processedOffersSummary }: QueueItem, nowMs: number): boolean {
  const isRefused = (processedOffersSummary?.unusedOffersCount ?? 0) > 0;
  return deployments.length === 0 || isRefused || (since !== undefined && nowMs - Date.parse(since) > offerTimeoutMs);
}

function missing({ instances, tasksRunning, tasksStaged }: App): number {
  return Math.max(0, instances - tasksRunning - tasksStaged);
}

/** Groups the app's instances by state for the `Needles` bar: running, unconfirmed, unhealthy, starting and missing. */
export function instanceRuns(app: App, state: AppState): Run[] {
  const good = Math.max(0, app.tasksRunning - app.tasksUnhealthy);
  const unconfirmed = Math.min(good, countUnconfirmed(app));
  return [
    { tone: "ok", count: good - unconfirmed },
    ...(unconfirmed > 0 ? [{ tone: "wait", count: unconfirmed } as const] : []),
    { tone: "bad", count: app.tasksUnhealthy },
    { tone: "busy", count: app.tasksStaged },
    { tone: state === "unreachable" ? "bad" : state === "deploying" ? "busy" : "wait", count: missing(app) },
  ];
}

/** Returns when the app was last changed or scaled, in milliseconds since the epoch, or 0 if unknown. */
export function changedMs({ versionInfo }: Pick<App, "versionInfo">): number {
  return Math.max(0, Date.parse(versionInfo?.lastScalingAt ?? "") || 0, Date.parse(versionInfo?.lastConfigChangeAt ?? "") || 0);
}
