import { recordHealth } from "../endpoints/endpoint-records.ts";
import type { ProbeResult } from "../messages.ts";
import { requestProbe } from "../probes/probe-queue.ts";
import { probeTarget } from "../probes/probe-target.ts";
import { scheduleCheck } from "../probes/watch-health.ts";
import type { HealthCheck } from "../runspec/app/app.ts";
import type { HealthResult } from "../state/health-state.ts";
import { definitionOf } from "../state/spec-of.ts";
import { mayBePaused } from "../state/volume-operation-state.ts";
import type { Turn } from "../turn.ts";
import { applyHealth } from "./apply-health.ts";
import { nextResult } from "./check-result.ts";

/**
 * The maximum interval between health checks while a task is starting: during the grace period, until a check first succeeds.
 * Without this limit, a service that came up just after the first check would delay its deployment by a whole interval, which is
 * a minute by default.
 */
const startingIntervalMs = 5_000;

/** Sends a health probe and schedules the next one. The checks stop once the instance is no longer running. */
export function onHealthCheckDue(turn: Turn, instanceId: string, index: number): void {
  const instance = turn.state.instances.get(instanceId);
  const app = instance && definitionOf(turn.state, instance);
  const check = app?.healthChecks[index];
  if (!instance || !check || instance.condition !== "Running") return;
  const isStarting = isInGrace(turn, instanceId, check, turn.state.health.results.get(instanceId)?.get(index));
  const intervalMs = Math.max(1, check.intervalSeconds) * 1000;
  const { startIntervalSeconds } = check;
  const ageMs = turn.nowMs - instance.sinceMs;
  const startingMs = startIntervalSeconds ? Math.ceil(Math.max(startIntervalSeconds * 1000, ageMs / 10)) : startingIntervalMs;
  scheduleCheck(turn, instanceId, index, turn.nowMs + (isStarting ? Math.min(intervalMs, startingMs) : intervalMs));
  const address = probeTarget(turn.state, app, instance, check.port, check.portIndex);
  if (!address || !instance.task) return;
  requestProbe(turn, {
    purpose: "health",
    instanceId,
    taskId: instance.task.id,
    index,
    effect: {
      probeId: `health/${instance.task.id}/${index}`,
      protocol: check.protocol === "HTTP" ? "http" : check.protocol === "HTTPS" ? "https" : "tcp",
      ...address,
      path: check.protocol === "TCP" ? undefined : (check.path ?? "/"),
      timeoutMs: check.timeoutSeconds * 1000,
    },
  });
}

/** An `ignored` result counts as neither a success nor a failure. */
type Verdict = { readonly kind: "alive" | "ignored" } | { readonly kind: "failed"; readonly cause: string };

function verdictOf(check: HealthCheck, result: ProbeResult): Verdict {
  switch (result.kind) {
    case "tcp":
      return { kind: "alive" };
    case "failed":
      return { kind: "failed", cause: result.message };
    case "http":
      if (result.status >= 200 && result.status <= 399) return { kind: "alive" };
      if (result.status < 200 && check.ignoreHttp1xx) return { kind: "ignored" };
      // Viewers read the cause, and a query may contain a token.
      return { kind: "failed", cause: `HTTP status ${result.status} for ${check.path?.split("?")[0] ?? "/"}` };
  }
}

export function onHealthProbed(turn: Turn, instanceId: string, index: number, result: ProbeResult): void {
  const instance = turn.state.instances.get(instanceId);
  const app = instance && definitionOf(turn.state, instance);
  const check = app?.healthChecks[index];
  if (!instance || !check || instance.condition !== "Running") return;
  const before = turn.state.health.results.get(instanceId)?.get(index);
  if (result.kind === "failed" && result.isLocal)
    return void turn.state.health.excused.set(instanceId, { cause: result.message, untilMs: turn.nowMs });
  const verdict = verdictOf(check, result);
  if (verdict.kind === "ignored" || (verdict.kind === "failed" && mayBePaused(turn.state, app, instanceId))) return;
  if (verdict.kind === "failed" && isInGrace(turn, instanceId, check, before)) {
    const untilMs = graceEndMs(turn, instanceId, check);
    turn.state.health.excused.set(instanceId, { cause: verdict.cause, untilMs });
    // The grace period starts again after a failover, but an instance that now fails must not keep receiving traffic.
    recordHealth(turn, instance, false);
    return;
  }
  const next = nextResult(index, before, verdict.kind === "failed" ? verdict.cause : undefined, turn.nowMs);
  applyHealth(turn, instance, app, check, before, next);
}

/** Failures before the first success do not count until the grace period is over. */
function isInGrace(turn: Turn, instanceId: string, check: HealthCheck, before: HealthResult | undefined): boolean {
  return before?.firstSuccessMs === undefined && turn.nowMs < graceEndMs(turn, instanceId, check);
}

function graceEndMs(turn: Turn, instanceId: string, check: HealthCheck): number {
  return (turn.state.health.watchedSinceMs.get(instanceId) ?? turn.nowMs) + check.gracePeriodSeconds * 1000;
}
