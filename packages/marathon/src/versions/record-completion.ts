/** Decides what the end of a task means for an app with a `lifecycle`, and stores the result. */
import type { TaskStatus } from "@mesolite/wire";
import { recordHistory, taskFacts } from "../history/record-history.ts";
import { resetDelay } from "../scaling/launch-backoff.ts";
import { type Instance, isNew } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { type Completion, completionOf, endedOf } from "../state/completions.ts";
import { migrationAmong } from "../state/due-migrations.ts";
import { isKillRequested } from "../state/kill-state.ts";
import { definitionOf, specOf } from "../state/spec-of.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";
import { markHealthy } from "./version-health.ts";

/** An executor can send a status message of any length. */
const maxMessageLength = 500;

/**
 * Called with the terminal status of a task.
 * @returns whether the instance has ended, and must not get another task
 */
export function recordTaskEnd(turn: Turn, instance: Instance, status: TaskStatus): boolean {
  const { state } = turn;
  const current = state.root.apps.get(instance.appId);
  if (!current) return false;
  const isCurrent = isNew(current, instance);
  if (current.lifecycle === "once" && (!isCurrent || endedOf(state, current) >= current.instances)) return true;
  const app = isCurrent ? current : definitionOf(state, instance);
  if (!app?.lifecycle || !isNew(app, instance)) return false;
  const isStopped = instance.goal !== "Running" || isKillRequested(state.kills, instance.id);
  const outcome = outcomeOf(app, instance, status, isStopped);
  if (!outcome || (!isCurrent && completionOf(state, current))) return false;
  const { complete = 0, failed = 0, retries = 0 } = completionOf(state, app) ?? {};
  const { taskId, agentId, host } = taskFacts(instance);
  const facts = { taskId, agentId, host, message: (status.message || status.state).slice(0, maxMessageLength) };
  const beside = (end: "complete" | "failed"): Partial<Completion> =>
    instance.ownerTaskId ? { byOwnerTask: { ...completionOf(state, app)?.byOwnerTask, [instance.ownerTaskId]: end } } : {};
  if (outcome === "success") {
    putCompletion(turn, app, { ...facts, ...beside("complete"), complete: complete + 1 });
    recordHistory(turn, app.id, { code: "completed", ...taskFacts(instance) });
    if (isCurrent) markHealthy(turn, app);
    return true;
  }
  const isRetried = !isStopped && retries < (app.maxRetries ?? 0);
  putCompletion(
    turn,
    app,
    isRetried ? { ...facts, retries: retries + 1 } : { ...facts, ...beside("failed"), failed: failed + 1 },
  );
  return !isRetried;
}

/** Returns undefined if the task is simply launched again. */
function outcomeOf(
  app: App,
  { condition, task }: Instance,
  { reason }: TaskStatus,
  isStopped: boolean,
): "success" | "failure" | undefined {
  // Many programs exit with 0 after a signal. The agent gives this reason if the signal was not its own.
  const isInterrupted = reason === "REASON_EXECUTOR_TERMINATED";
  const hasStarted = task?.startedAtMs !== undefined;
  if (app.lifecycle === "once") {
    if (condition === "Finished") return isInterrupted ? "failure" : "success";
    // A migration that was cut off may have done part of its work, so it is not repeated without consent.
    return hasStarted || ["Failed", "Error", "Gone"].includes(condition) ? "failure" : undefined;
  }
  if (isStopped || isInterrupted) return undefined;
  if (condition === "Finished") return "success";
  return condition === "Failed" && hasStarted && app.maxRetries !== undefined ? "failure" : undefined;
}

export function putCompletion(turn: Turn, app: App, change: Partial<Completion>): void {
  const first = {
    appId: app.id,
    configVersion: app.versionInfo.lastConfigChangeAt,
    complete: 0,
    failed: 0,
    retries: 0,
    message: "",
  };
  const record = { ...(completionOf(turn.state, app) ?? first), atMs: turn.nowMs, ...change };
  turn.state.completions.set(app.id, record);
  turn.persist(storeKeys.completion(app.id), record);
  turn.touchedApps.add(app.id);
  if (record.complete > 0 && record.skipped !== "notRun") releaseDependants(turn, app.id);
}

/** Has a migration run again, and keeps its dependants from starting until it has succeeded. */
export function repeatMigration(turn: Turn, app: App): void {
  turn.state.dueMigrations.add(app.id);
  turn.persist(storeKeys.dueMigration(app.id), app.id);
  putCompletion(turn, app, { complete: 0, failed: 0, retries: 0, skipped: undefined });
}

export function releaseDependants(turn: Turn, migrationId: string): void {
  if (!turn.state.dueMigrations.delete(migrationId)) return;
  turn.persist(storeKeys.dueMigration(migrationId), undefined);
  wakeDependants(turn, migrationId);
}

export function wakeDependants(turn: Turn, migrationId: string): void {
  const { queue, root, revive } = turn.state;
  for (const id of queue.keys()) {
    const app = root.apps.get(specOf(turn.state, id)?.runOf ?? id);
    if (app && migrationAmong(root, app, [migrationId])) resetDelay(turn, id);
  }
  revive.lastAtMs = -Infinity;
}

/** Forgets the outcomes of a replaced definition, and of the instances that scaling has removed. */
export function trimCompletion(turn: Turn, appId: string): void {
  const { completions, root } = turn.state;
  if (!completions.has(appId)) return;
  const app = root.apps.get(appId);
  const record = app && completionOf(turn.state, app);
  if (!app || !record) {
    completions.delete(appId);
    turn.persist(storeKeys.completion(appId), undefined);
  } else if (app.lifecycle === "untilDone" && record.complete + record.failed > app.instances) {
    const complete = Math.min(record.complete, app.instances);
    putCompletion(turn, app, { complete, failed: app.instances - complete, retries: 0, atMs: record.atMs });
  }
}
