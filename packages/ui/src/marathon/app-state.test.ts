import { expect, test } from "vitest";
import type { QueueItem } from "./api.ts";
import type { App } from "./app.ts";
import { type AppState, appState, instanceRuns } from "./app-state.ts";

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
  ["all run", {}, undefined, "running"],
  ["a deployment is under way", { deployments }, undefined, "deploying"],
  ["a new one looks for its first offer", { deployments }, { since: since(1) }, "deploying"],
  ["no offer came for long", { deployments }, { since: since(11) }, "waiting"],
  [
    "offers don't fit",
    { deployments },
    { since: since(1), processedOffersSummary: { processedOffersCount: 1, unusedOffersCount: 1 } },
    "waiting",
  ],
  ["an ended one is to be replaced", { tasksRunning: 3 }, {}, "waiting"],
  ["tasks end at once", { tasksRunning: 0 }, { delay: { timeLeftSeconds: 3, overdue: false } }, "delayed"],
  ["one fails its checks", { tasksUnhealthy: 1, deployments }, undefined, "unhealthy"],
  ["some can't be reached, and none is looked for", { tasksRunning: 2, tasksUnreachable: 2 }, undefined, "unreachable"],
  ["one has ended, and its successor is not yet looked for", { tasksRunning: 3, tasksUnreachable: 0 }, undefined, "deploying"],
  ["one is ending", { tasksRunning: 3, tasks: [ending] }, undefined, "deploying"],
  ["none is wanted", { instances: 0, tasksRunning: 0 }, undefined, "suspended"],
  ["the last ones are ending", { instances: 0, tasksRunning: 1 }, undefined, "running"],
])("when %s", (_when, change, item, state) => {
  expect(appState({ ...app, ...change }, item && { ...queued, ...item }, nowMs)).toBe(state);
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
