import { killWithoutDrain } from "../instances/kill-service.ts";
import { recordTaskFailure } from "../instances/task-failure.ts";
import { putInstance } from "../instances/update-instance.ts";
import type { Instance } from "../model/instance.ts";
import { published } from "../permissions/hidden-values.ts";
import type { App, HealthCheck } from "../runspec/app/app.ts";
import type { HealthResult } from "../state/health-state.ts";
import type { Turn } from "../turn.ts";
import { combinedHealth, publishAlive } from "./check-result.ts";

/**
 * Records the result of a Marathon-level health check, publishes events, and kills the task after too many consecutive failures.
 */
export function applyHealth(
  turn: Turn,
  instance: Instance,
  app: App,
  check: HealthCheck,
  before: HealthResult | undefined,
  next: HealthResult,
): void {
  const results = turn.state.health.results.get(instance.id) ?? new Map<number, HealthResult>();
  results.set(next.index, next);
  turn.state.health.results.set(instance.id, results);
  if (before?.alive !== next.alive) publishAlive(turn, instance, next.alive);
  if (!next.alive) {
    turn.state.counters["health-checks.failed"]++;
    const { appId, id: instanceId } = instance;
    const healthCheck = published(app).healthChecks[next.index]!;
    turn.publish("failed_health_check_event", { appId, taskId: instance.task?.id, instanceId, healthCheck });
  }
  const healthy = combinedHealth(app, results);
  if (healthy !== instance.healthy) putInstance(turn, { ...instance, healthy });
  if (check.keepUntilHealthy && next.firstSuccessMs === undefined) return;
  if (!next.alive && check.maxConsecutiveFailures > 0 && next.consecutiveFailures >= check.maxConsecutiveFailures)
    killUnhealthy(turn, instance, next);
}

/** Kills the task of an unhealthy instance. The instance's goal stays Running, so a new task replaces the killed one. */
function killUnhealthy(turn: Turn, instance: Instance, result: HealthResult): void {
  if (turn.state.kills.inFlight.has(instance.id) || turn.state.kills.waiting.has(instance.id)) return;
  reportUnhealthyKill(turn, instance, result.lastFailureCause ?? "health check failed");
  killWithoutDrain(turn, instance.id);
}

/**
 * Reports that Marathon or the executor is killing a task because it failed its health checks. A kill does not normally count as
 * a task failure, so without this report the operator would not see the cause.
 */
export function reportUnhealthyKill(turn: Turn, instance: Instance, reason: string): void {
  turn.publish("unhealthy_instance_kill_event", {
    appId: instance.appId,
    taskId: instance.task?.id,
    instanceId: instance.id,
    version: instance.runSpecVersion,
    reason,
    host: instance.agent?.host,
    slaveId: instance.agent?.agentId,
  });
  // Tools match on this message, which is the same as in Apache Marathon.
  recordTaskFailure(turn, instance, "TASK_KILLED", `Task was killed since health check failed. Reason: ${reason}`);
}
