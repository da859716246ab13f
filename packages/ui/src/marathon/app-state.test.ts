import type { AppState } from "@mesolite/api";
import { expect, test } from "vitest";
import type { QueueItem } from "./api.ts";
import type { App } from "./app.ts";
import { instanceRuns, stateOf } from "./app-state.ts";

const app: App = {
  id: "/web",
  cpus: 1,
  mem: 32,
  instances: 4,
  tasksStaged: 0,
  tasksRunning: 4,
  tasksHealthy: 0,
  tasksUnhealthy: 0,
  deployments: [],
};
const queued: QueueItem = { app: { id: "/web" }, count: 2, delay: { timeLeftSeconds: 0, overdue: true } };
const deployments = [{ id: "d" }];
const ending = { id: "t", host: "h", state: "TASK_KILLING" };
const nowMs = 100_000;
const since = (secondsAgo: number): string => new Date(nowMs - secondsAgo * 1000).toISOString();

test.each<[string, Partial<App>, Partial<QueueItem> | undefined, AppState]>([
  ["all instances run", {}, undefined, "running"],
  ["a deployment is in progress", { deployments }, undefined, "deploying"],
  ["a new app waits for its first offer", { deployments }, { since: since(1) }, "deploying"],
  ["no offer has arrived for a long time", { deployments }, { since: since(11) }, "waiting"],
  [
    "offers don't fit",
    { deployments },
    { since: since(1), processedOffersSummary: { processedOffersCount: 1, unusedOffersCount: 1 } },
    "waiting",
  ],
  ["a terminated instance awaits replacement", { tasksRunning: 3 }, {}, "waiting"],
  ["tasks exit immediately", { tasksRunning: 0 }, { delay: { timeLeftSeconds: 3, overdue: false } }, "delayed"],
  ["a crashing app runs for a moment", { restarts: { count: 4, isCrashing: true } }, undefined, "crashing"],
  ["only other apps of the deployment are unfinished", { deployments, rollout: "none" }, undefined, "running"],
  ["an instance fails its health checks", { tasksUnhealthy: 1, deployments }, undefined, "unhealthy"],
  ["some instances are unreachable and none is queued", { tasksRunning: 2, tasksUnreachable: 2 }, undefined, "unreachable"],
  [
    "an instance has terminated and its replacement is not yet queued",
    { tasksRunning: 3, tasksUnreachable: 0 },
    undefined,
    "deploying",
  ],
  ["an instance is stopping", { tasksRunning: 3, tasks: [ending] }, undefined, "deploying"],
  ["the app is scaled to 0", { instances: 0, tasksRunning: 0 }, undefined, "suspended"],
  ["the last instances are stopping", { instances: 0, tasksRunning: 1 }, undefined, "running"],
])("when %s", (_when, change, item, state) => {
  expect(stateOf({ ...app, ...change }, item && { ...queued, ...item }, nowMs)).toBe(state);
});

test("shows a needle for every desired instance", () => {
  const runs = instanceRuns({ ...app, instances: 8, tasksRunning: 4, tasksUnhealthy: 1, tasksStaged: 1 }, "waiting");
  expect(runs).toEqual([
    { tone: "ok", count: 3 },
    { tone: "bad", count: 1 },
    { tone: "busy", count: 1 },
    { tone: "wait", count: 3 },
  ]);
});
