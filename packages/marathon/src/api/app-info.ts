import type { App as AppJson, AppStatus, ReadinessCheckResult, Rollout } from "@mesolite/api";
import { restartsOf } from "../history/restarts.ts";
import { isBusyWith } from "../model/deployment.ts";
import { appFieldToJson, appToJson } from "../runspec/app/app-json.ts";
import type { App } from "../runspec/app/app.ts";
import { completionOf, endedOf } from "../state/completions.ts";
import { shownApp } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { tasksOf } from "./task-json.ts";
import { countTasks, taskStats } from "./task-stats.ts";

export type AppEmbed =
  | "tasks"
  | "counts"
  | "deployments"
  | "readiness"
  | "readinessResponses"
  | "lastTaskFailure"
  | "taskStats"
  | "unreachable"
  | "restarts"
  | "rollout";

const names: Readonly<Record<string, readonly AppEmbed[]>> = {
  tasks: ["tasks", "deployments"],
  counts: ["counts"],
  deployments: ["deployments"],
  readiness: ["readiness"],
  lastTaskFailure: ["lastTaskFailure"],
  failures: ["lastTaskFailure", "tasks", "deployments"],
  taskStats: ["taskStats"],
  unreachable: ["unreachable"],
  restarts: ["restarts"],
  rollout: ["rollout"],
};

/** Parses the values of `?embed=`. Each name must start with one of `prefixes`, such as "apps.". Unknown values are ignored. */
export function parseAppEmbed(values: readonly string[], prefixes: readonly string[], showsOutput: boolean): Set<AppEmbed> {
  const found = new Set<AppEmbed>();
  for (const value of values) {
    const prefix = prefixes.find((candidate) => value.startsWith(candidate));
    if (prefix === undefined) continue;
    for (const embed of names[value.slice(prefix.length)] ?? []) found.add(embed);
  }
  if (showsOutput && found.has("readiness")) found.add("readinessResponses");
  return found;
}

/**
 * Returns an app with the requested embeds. Each embed has the same keys as in Marathon, because strict clients reject unknown
 * keys.
 */
export function appInfo(state: MarathonState, app: App, embed: ReadonlySet<AppEmbed>, nowMs: number): AppJson {
  return { ...appToJson(shownApp(state, app)), ...embedded(state, app, embed, nowMs) };
}

/**
 * Like `appInfo`, but returns JSON text. Definitions rarely change, so their text is cached and only the runtime state is
 * serialized for each request. This speeds up requests that list thousands of apps.
 */
export function appInfoText(state: MarathonState, app: App, embed: ReadonlySet<AppEmbed>, nowMs: number): string {
  // Do not cache an app whose instance count depends on the agents or on its owner.
  if (app.onEveryAgent || app.sidecar) return JSON.stringify(appInfo(state, app, embed, nowMs));
  const text = JSON.stringify(embedded(state, app, embed, nowMs));
  return text === "{}" ? `${unclosedJson(app)}}` : `${unclosedJson(app)},${text.slice(1)}`;
}

/** Like `appInfoText`, but returns only the fields with the given names, at every nesting level. */
export function selectedInfoText(
  state: MarathonState,
  app: App,
  embed: ReadonlySet<AppEmbed>,
  nowMs: number,
  fields: string[],
): string {
  const shown = shownApp(state, app);
  const selected: Record<string, unknown> = embedded(state, app, embed, nowMs);
  for (const name of fields) {
    const value = appFieldToJson(shown, name);
    if (value !== undefined) selected[name] = value;
  }
  return JSON.stringify(selected, fields);
}

const texts = new WeakMap<App, string>();
/**
 * The maximum length of a definition's JSON text in the cache. Some definitions embed files of a megabyte, and caching those
 * would take too much memory.
 */
const maxCachedChars = 10_000;

/** Returns the JSON text of the definition without its closing brace. */
function unclosedJson(app: App): string {
  const known = texts.get(app);
  if (known !== undefined) return known;
  const text = JSON.stringify(appToJson(app)).slice(0, -1);
  if (text.length <= maxCachedChars) texts.set(app, text);
  return text;
}

/** Avoids closures and copies, because a list request calls this for thousands of apps. */
export function embedded(state: MarathonState, app: App, embed: ReadonlySet<AppEmbed>, nowMs: number): AppStatus {
  const fields: { -readonly [K in keyof AppStatus]: AppStatus[K] } = {};
  if (embed.has("counts")) {
    const counts = countTasks(state, app);
    fields.tasksStaged = counts.staged;
    fields.tasksRunning = counts.running;
    fields.tasksHealthy = counts.healthy;
    fields.tasksUnhealthy = counts.unhealthy;
  }
  // These counts are Mesolite extensions. They have their own embed, so that Marathon clients never see a key that they do not know.
  if (embed.has("unreachable")) {
    fields.tasksUnreachable = state.instances.tallyOf(app.id).unreachable;
    fields.tasksUnconfirmed = state.instances.unconfirmedCountOf(app.id);
  }
  if (embed.has("restarts")) fields.restarts = restartsOf(state, app, nowMs);
  const completion = embed.has("restarts") && endedOf(state, app) > 0 ? completionOf(state, app) : undefined;
  if (completion) fields.ended = { complete: completion.complete, failed: completion.failed };
  if (embed.has("rollout")) fields.rollout = rolloutOf(state, app.id);
  if (embed.has("deployments")) fields.deployments = deploymentsOf(state, app.id);
  if (embed.has("readiness")) fields.readinessCheckResults = readinessResults(state, app.id, embed.has("readinessResponses"));
  if (embed.has("lastTaskFailure")) fields.lastTaskFailure = state.failures.get(app.id);
  if (embed.has("tasks")) fields.tasks = tasksOf(state, app.id);
  if (embed.has("taskStats")) Object.assign(fields, statsFields(state, app, nowMs));
  return fields;
}

export function rolloutOf({ deployments }: MarathonState, appId: string): Rollout {
  const deployment = deployments.ofApp(appId).find((one) => isBusyWith(one, appId));
  if (!deployment) return "none";
  if (deployment.paused.has(appId)) return "paused";
  return deployment.open.has(appId) ? "active" : "blocked";
}

/** Marathon 1.9 and later call the key `tasksStats`. Older clients and Marathon's own web UI expect `taskStats`. */
function statsFields(state: MarathonState, app: App, nowMs: number): AppStatus {
  const stats = taskStats(state, app, nowMs);
  return { taskStats: stats, tasksStats: stats };
}

function deploymentsOf(state: MarathonState, appId: string): readonly { id: string }[] {
  return state.deployments.ofApp(appId).map(({ plan }) => ({ id: plan.id }));
}

export function readinessResults(state: MarathonState, appId: string, showsOutput: boolean): readonly ReadinessCheckResult[] {
  return state.instances.ofApp(appId).flatMap((instance) => {
    return [...(state.health.readiness.get(instance.id)?.values() ?? [])].map(({ name, ready, lastResponse }) => ({
      name,
      ready,
      lastResponse: showsOutput ? lastResponse : undefined,
      taskId: instance.task?.id,
    }));
  });
}
