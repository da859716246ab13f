import type { ReadinessCheck } from "@mesolite/api";
import { pendingReadinessOf, recordReadiness } from "../endpoints/endpoint-records.ts";
import type { ProbeResult } from "../messages.ts";
import type { Instance } from "../model/instance.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { definitionOf } from "../state/spec-of.ts";
import { setTimer, type Turn } from "../turn.ts";
import { requestProbe } from "./probe-queue.ts";
import { probeTarget } from "./probe-target.ts";

/**
 * Starts the readiness checks of a running instance if its task has never passed them, or if a deployment includes its app. The
 * checks repeat until they have passed once. Only the results for a deployment are kept, because the API shows them.
 */
export function awaitReadiness(turn: Turn, instance: Instance, app = definitionOf(turn.state, instance)): void {
  const { readiness } = turn.state.health;
  if (!app?.readinessChecks.length) return;
  if (!turn.state.deployments.hasApp(instance.appId)) return resumeReadiness(turn, instance);
  if (!readiness.has(instance.id)) readiness.set(instance.id, new Map());
  app.readinessChecks.forEach((_, index) => scheduleCheck(turn, instance.id, index, turn.nowMs));
}

/** Starts the readiness checks that the task of an instance has never passed. */
export function resumeReadiness(turn: Turn, { id }: Instance): void {
  for (const index of pendingReadinessOf(turn.state, id)) scheduleCheck(turn, id, index, turn.nowMs);
}

function scheduleCheck(turn: Turn, instanceId: string, index: number, atMs: number): void {
  setTimer(turn, `readiness/${instanceId}/${index}`, atMs, { kind: "readinessCheck", instanceId, index });
}

/**
 * Discards the readiness results of a deployment that has ended. Stale results would affect the next deployment. Load balancers
 * would also keep excluding any instance whose last result was "not ready".
 */
export function forgetReadiness({ state }: Turn, isOver: (appId: string) => boolean): void {
  const { readiness } = state.health;
  for (const instanceId of readiness.keys()) {
    const instance = state.instances.get(instanceId);
    if (!instance || isOver(instance.appId)) readiness.delete(instanceId);
  }
}

export function onReadinessCheckDue(turn: Turn, instanceId: string, index: number): void {
  const { state } = turn;
  const instance = state.instances.get(instanceId);
  const app = instance && definitionOf(state, instance);
  const check = app?.readinessChecks[index];
  const results = state.health.readiness.get(instanceId);
  const isNeeded = (results !== undefined && !results.get(index)?.ready) || pendingReadinessOf(state, instanceId).includes(index);
  if (instance && !check) recordReadiness(turn, instance, index); // The version that defined the check is no longer stored.
  if (!instance || !check || instance.condition !== "Running" || !isNeeded) return;
  scheduleCheck(turn, instanceId, index, turn.nowMs + Math.max(1, check.intervalSeconds) * 1000);
  const portIndex = portsOf(app).findIndex((port) => port.name === check.portName);
  const address = probeTarget(state, app, instance, undefined, portIndex);
  if (!address || !instance.task) return;
  const effect = {
    probeId: `readiness/${instance.task.id}/${index}`,
    protocol: check.protocol === "HTTPS" ? ("https" as const) : ("http" as const),
    ...address,
    path: check.path,
    timeoutMs: check.timeoutSeconds * 1000,
    wantBody: check.preserveLastResponse,
  };
  requestProbe(turn, { purpose: "readiness", instanceId, taskId: instance.task.id, index, effect });
}

export function onReadinessProbed(turn: Turn, instanceId: string, index: number, result: ProbeResult): void {
  const { state } = turn;
  const instance = state.instances.get(instanceId);
  const check = instance && definitionOf(state, instance)?.readinessChecks[index];
  const results = state.health.readiness.get(instanceId);
  if (!instance || !check || instance.condition !== "Running") return;
  const isResponse = result.kind === "http";
  const ready = isResponse && check.httpStatusCodesForReady.includes(result.status);
  if (ready) recordReadiness(turn, instance, index);
  if (!results) return;
  const lastResponse =
    isResponse && check.preserveLastResponse
      ? { status: result.status, contentType: result.contentType ?? "application/octet-stream", body: result.body ?? "" }
      : undefined;
  results.set(index, { name: check.name, ready, lastResponse, problem: ready ? undefined : problemOf(check, result) });
  turn.touchedApps.add(instance.appId);
}

function problemOf({ path }: ReadinessCheck, result: ProbeResult): string | undefined {
  if (result.kind === "failed") return result.message;
  return result.kind === "http" ? `HTTP status ${result.status} for ${path}` : undefined;
}

/** True when every readiness check of the app has succeeded once. */
export function isReady(state: MarathonState, app: App, instance: Instance): boolean {
  const results = state.health.readiness.get(instance.id);
  return app.readinessChecks.every((_, index) => results?.get(index)?.ready === true);
}

/**
 * Whether a deployment in progress is waiting for the instance to pass its readiness checks. Instances from earlier deployments
 * are not checked, so they never block the current deployment.
 */
export function isAwaited(state: MarathonState, instance: Instance): boolean {
  if (!state.health.readiness.has(instance.id)) return false;
  const app = definitionOf(state, instance);
  return app !== undefined && !isReady(state, app, instance);
}
