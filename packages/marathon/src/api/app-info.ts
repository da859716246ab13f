import type { App as AppJson, AppStatus, ReadinessCheckResult } from "@mesolite/api";
import { appToJson } from "../runspec/app/app-json.ts";
import type { App } from "../runspec/app/app.ts";
import { shownApp } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { tasksOf } from "./task-json.ts";
import { countTasks, taskStats } from "./task-stats.ts";

export type AppEmbed = "tasks" | "counts" | "deployments" | "readiness" | "lastTaskFailure" | "taskStats" | "unreachable";

const names: Readonly<Record<string, readonly AppEmbed[]>> = {
  tasks: ["tasks", "deployments"],
  counts: ["counts"],
  deployments: ["deployments"],
  readiness: ["readiness"],
  lastTaskFailure: ["lastTaskFailure"],
  failures: ["lastTaskFailure", "tasks", "deployments"],
  taskStats: ["taskStats"],
  unreachable: ["unreachable"],
};

/** What `?embed=` asks for; `prefixes` such as "apps." may stand before a name. Unknown values are ignored. */
export function parseAppEmbed(values: readonly string[], prefixes: readonly string[]): Set<AppEmbed> {
  const found = new Set<AppEmbed>();
  for (const value of values) {
    const prefix = prefixes.find((candidate) => value.startsWith(candidate));
    if (prefix === undefined) continue;
    for (const embed of names[value.slice(prefix.length)] ?? []) found.add(embed);
  }
  return found;
}

/** An app with what was asked to be embedded. The key set of each is Marathon's: strict clients refuse unknown ones. */
export function appInfo(state: MarathonState, app: App, embed: ReadonlySet<AppEmbed>, nowMs: number): AppJson {
  return { ...appToJson(shownApp(state, app)), ...embedded(state, app, embed, nowMs) };
}

/** The same as JSON text. What runs changes all the time, definitions seldom: of a list of thousands only the former is written anew. */
export function appInfoText(state: MarathonState, app: App, embed: ReadonlySet<AppEmbed>, nowMs: number): string {
  if (app.onEveryAgent) return JSON.stringify(appInfo(state, app, embed, nowMs)); // The number of its instances is not its own.
  const text = JSON.stringify(embedded(state, app, embed, nowMs));
  return text === "{}" ? `${openText(app)}}` : `${openText(app)},${text.slice(1)}`;
}

const texts = new WeakMap<App, string>();
/** Of a definition that is kept as text: some have files of a megabyte in them. */
const mostChars = 10_000;

/** The definition without its closing brace. */
function openText(app: App): string {
  const known = texts.get(app);
  if (known !== undefined) return known;
  const text = JSON.stringify(appToJson(app)).slice(0, -1);
  if (text.length <= mostChars) texts.set(app, text);
  return text;
}

/** Without closures and copies: lists ask for thousands of apps. */
function embedded(state: MarathonState, app: App, embed: ReadonlySet<AppEmbed>, nowMs: number): AppStatus {
  const fields: { -readonly [K in keyof AppStatus]: AppStatus[K] } = {};
  if (embed.has("counts")) {
    const counts = countTasks(state, app);
    fields.tasksStaged = counts.staged;
    fields.tasksRunning = counts.running;
    fields.tasksHealthy = counts.healthy;
    fields.tasksUnhealthy = counts.unhealthy;
  }
  // Only here: who does not ask for it sees no key that Marathon does not have.
  if (embed.has("unreachable")) fields.tasksUnreachable = state.instances.tallyOf(app.id).unreachable;
  if (embed.has("deployments")) fields.deployments = deploymentsOf(state, app.id);
  if (embed.has("readiness")) fields.readinessCheckResults = readinessResults(state, app.id);
  if (embed.has("lastTaskFailure")) fields.lastTaskFailure = state.failures.get(app.id);
  if (embed.has("tasks")) fields.tasks = tasksOf(state, app.id);
  if (embed.has("taskStats")) Object.assign(fields, statsFields(state, app, nowMs));
  return fields;
}

/** Marathon since 1.9 spells the key with one s more; older clients and its own page look for the other. */
function statsFields(state: MarathonState, app: App, nowMs: number): AppStatus {
  const stats = taskStats(state, app, nowMs);
  return { taskStats: stats, tasksStats: stats };
}

function deploymentsOf(state: MarathonState, appId: string): readonly { id: string }[] {
  return state.deployments.ofApp(appId).map(({ plan }) => ({ id: plan.id }));
}

export function readinessResults(state: MarathonState, appId: string): readonly ReadinessCheckResult[] {
  return state.instances.ofApp(appId).flatMap((instance) => {
    return [...(state.health.readiness.get(instance.id)?.values() ?? [])].map(({ name, ready, lastResponse }) => ({
      name,
      ready,
      lastResponse,
      taskId: instance.task?.id,
    }));
  });
}
