import type { TaskStatus } from "@mesolite/wire";
import type { Instance } from "../model/instance.ts";
import { isMesosLevel } from "../runspec/app/validate-checks.ts";
import type { HealthResult } from "../state/health-state.ts";
import { definitionOf } from "../state/spec-of.ts";
import type { Turn } from "../turn.ts";
import { combinedHealth, nextResult, publishAlive } from "./check-result.ts";

/** Status updates with these reasons repeat an earlier health check result. */
const repeatedResultReasons: ReadonlySet<string | undefined> = new Set([
  "REASON_RECONCILIATION",
  "REASON_TASK_CHECK_STATUS_UPDATED",
]);

/**
 * Applies the executor's health check result from a status update. Results are ignored unless the task is running, so that they
 * do not carry over to the next task.
 */
export function withMesosHealth(turn: Turn, instance: Instance, { healthy, reason }: TaskStatus): Instance {
  if (healthy === undefined || instance.condition !== "Running") return instance;
  const app = definitionOf(turn.state, instance);
  const index = app?.healthChecks.findIndex(isMesosLevel) ?? -1;
  if (!app || index < 0) return instance;
  const results = turn.state.health.results.get(instance.id) ?? new Map<number, HealthResult>();
  const cause = healthy ? undefined : (instance.task?.message ?? "the executor reported the task unhealthy");
  const before = results.get(index);
  if (before?.alive === healthy && repeatedResultReasons.has(reason))
    return { ...instance, healthy: combinedHealth(app, results) };
  results.set(index, nextResult(index, before, cause, turn.nowMs));
  turn.state.health.results.set(instance.id, results);
  if (before?.alive !== healthy) publishAlive(turn, instance, healthy);
  return { ...instance, healthy: combinedHealth(app, results) };
}
