import { type AppState, appState, podStateFacts, wantedInstances } from "@mesolite/api";
import type { Run } from "../shared/share-needles.ts";
import type { Tone } from "../shared/state-label.tsx";
import type { QueueItem } from "./api.ts";
import type { App } from "./app.ts";

export const toneOfState: Readonly<Record<AppState, Tone>> = {
  running: "ok",
  deploying: "busy",
  waiting: "wait",
  crashing: "bad",
  delayed: "bad", // A task has failed, so the next launch is backed off.
  unhealthy: "bad",
  unconfirmed: "wait",
  unreachable: "bad",
  failed: "bad",
  complete: "ok",
  scheduled: "idle",
  suspended: "idle",
};

/** Returns the state of an app or pod, which is the same as in `mesolite apps`. */
export function stateOf(app: App, queued: QueueItem | undefined, nowMs: number): AppState {
  return appState(app.pod ? { ...podStateFacts(app.pod), deployments: app.deployments } : app, queued, nowMs);
}

/** Counts the instances whose agent is missing. */
export function countUnconfirmed({ tasks = [], tasksUnconfirmed }: App): number {
  return tasksUnconfirmed ?? tasks.filter(({ unconfirmedSince }) => unconfirmedSince !== undefined).length;
}

function missing(app: App): number {
  return Math.max(0, wantedInstances(app) - app.tasksRunning - app.tasksStaged);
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
    {
      tone:
        state === "unreachable" || state === "crashing" || state === "failed" ? "bad" : state === "deploying" ? "busy" : "wait",
      count: missing(app),
    },
  ];
}

/** Returns when the app was last changed or scaled, in milliseconds since the epoch, or 0 if unknown. */
export function changedMs({ versionInfo }: Pick<App, "versionInfo">): number {
  return Math.max(0, Date.parse(versionInfo?.lastScalingAt ?? "") || 0, Date.parse(versionInfo?.lastConfigChangeAt ?? "") || 0);
}
