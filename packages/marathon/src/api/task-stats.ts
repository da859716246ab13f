import type { TaskCounts, TaskGroupStats, TaskStats } from "@mesolite/api";
import { type Instance, isLaunching } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { taskJson } from "./task-json.ts";

/** Counts the tasks of an app in constant time, without iterating over its instances. */
export function countTasks({ instances }: MarathonState, app: App): TaskCounts {
  const { staged, running, shownHealthy, shownUnhealthy } = instances.tallyOf(app.id);
  const hasChecks = app.healthChecks.length > 0;
  return { staged, running, healthy: hasChecks ? shownHealthy : 0, unhealthy: hasChecks ? shownUnhealthy : 0 };
}

/** Returns the `taskStats` statistics by version. Categories without tasks are omitted. */
export function taskStats(state: MarathonState, app: App, nowMs: number): TaskStats {
  const instances = state.instances.ofApp(app.id).filter((instance) => taskJson(state, instance) !== undefined);
  const latest = instances.filter((instance) => instance.configVersion === app.versionInfo.lastConfigChangeAt);
  const categories: Record<keyof TaskStats, readonly Instance[]> = {
    startedAfterLastScaling: instances.filter((instance) => instance.runSpecVersion >= app.versionInfo.lastScalingAt),
    withLatestConfig: latest,
    withOutdatedConfig: instances.filter((instance) => !latest.includes(instance)),
    totalSummary: instances,
  };
  const filled = Object.entries(categories).filter(([, members]) => members.length > 0);
  return Object.fromEntries(filled.map(([name, members]) => [name, { stats: statsOf(app, members, nowMs) }]));
}

function statsOf(app: App, instances: readonly Instance[], nowMs: number): TaskGroupStats["stats"] {
  const seconds = instances
    .flatMap((instance) => (instance.task?.startedAtMs === undefined ? [] : [(nowMs - instance.task.startedAtMs) / 1000]))
    .sort((a, b) => a - b);
  const lifeTime = seconds.length === 0 ? undefined : { averageSeconds: average(seconds), medianSeconds: median(seconds) };
  return { counts: countAmong(app, instances), lifeTime };
}

function countAmong(app: App, instances: readonly Instance[]): TaskCounts {
  const running = instances.filter((instance) => instance.condition === "Running");
  const hasChecks = app.healthChecks.length > 0;
  return {
    staged: instances.filter(isLaunching).length,
    running: running.length,
    healthy: hasChecks ? running.filter((instance) => instance.healthy === true).length : 0,
    unhealthy: hasChecks ? running.filter((instance) => instance.healthy === false).length : 0,
  };
}

function average(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

function median(sorted: readonly number[]): number {
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? 0;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? 0) + upper) / 2;
}
