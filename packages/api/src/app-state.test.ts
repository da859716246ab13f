import { expect, test } from "vitest";
import { type AppState, appState, type AppStateFacts, type QueueFacts } from "./app-state.ts";

const app: AppStateFacts = { instances: 4, tasksRunning: 4 };
const queued: QueueFacts = { count: 2, delay: { timeLeftSeconds: 0 } };
const deployments = [{ id: "d" }];
const restarts = { count: 7, isCrashing: true };
const nowMs = 100_000;
const since = (secondsAgo: number): string => new Date(nowMs - secondsAgo * 1000).toISOString();

test.each<[string, Partial<AppStateFacts>, Partial<QueueFacts> | undefined, AppState]>([
  ["all instances run", {}, undefined, "running"],
  ["the app is being deployed", { rollout: "active" }, undefined, "deploying"],
  ["the server reports only the deployment", { deployments }, undefined, "deploying"],
  ["canaries wait for promotion", { rollout: "paused" }, undefined, "deploying"],
  ["only other apps of the deployment are unfinished", { deployments, rollout: "none" }, undefined, "running"],
  ["an update waits for other apps", { deployments, rollout: "blocked" }, undefined, "running"],
  ["a new app waits for other apps", { deployments, rollout: "blocked", tasksRunning: 0 }, undefined, "waiting"],
  ["a new app waits for its first offer", { rollout: "active" }, { since: since(1) }, "deploying"],
  ["no offer has arrived for a long time", { rollout: "active" }, { since: since(11) }, "waiting"],
  ["offers do not fit", { rollout: "active" }, { processedOffersSummary: { unusedOffersCount: 1 } }, "waiting"],
  ["a crashing task is running", { restarts }, undefined, "crashing"],
  ["a crashing task is backed off", { restarts, tasksRunning: 0 }, { delay: { timeLeftSeconds: 3 } }, "crashing"],
  ["a crash loop is over", { restarts: { ...restarts, isCrashing: false } }, undefined, "running"],
  ["one task has failed", { tasksRunning: 3 }, { delay: { timeLeftSeconds: 1 } }, "delayed"],
  ["an instance fails its health checks", { tasksUnhealthy: 1, deployments }, undefined, "unhealthy"],
  ["an agent is missing", { tasks: [{ unconfirmedSince: since(5) }] }, undefined, "unconfirmed"],
  ["instances are unreachable", { tasksRunning: 2, tasksUnreachable: 2 }, undefined, "unreachable"],
  ["the app is scaled to 0", { instances: 0, tasksRunning: 0 }, undefined, "suspended"],
  ["no agent matches a one-per-agent app", { instances: 0, tasksRunning: 0, onEveryAgent: true }, undefined, "waiting"],
])("when %s", (_when, change, item, state) => {
  expect(appState({ ...app, ...change }, item && { ...queued, ...item }, nowMs)).toBe(state);
});
