/** Maintains the stored `EndpointRecord` of each task, so that no endpoint changes its state because of a failover. */
import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type EndpointRecord, markEndpointChanged } from "../state/service-state.ts";
import { definitionOf } from "../state/spec-of.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";

/** Called for every change to an instance. */
export function trackEndpoint(turn: Turn, before: Instance | undefined, next: Instance): void {
  const { services } = turn.state;
  markEndpointChanged(services, next);
  const record = services.records.get(next.id);
  if (record && (record.taskId !== next.task?.id || !hasLiveTask(next))) deleteRecord(turn, next.id);
  if (next.healthy === false) recordHealth(turn, next, false);
  if (next.condition !== "Running" || before?.task?.startedAtMs !== undefined) return;
  const checks = definitionOf(turn.state, next)?.readinessChecks ?? [];
  if (checks.length > 0) update(turn, next, { pendingReadiness: checks.map((_, index) => index) });
}

export function forgetEndpoint(turn: Turn, instance: Instance): void {
  markEndpointChanged(turn.state.services, instance);
  deleteRecord(turn, instance.id);
}

export function recordHealth(turn: Turn, instance: Instance, isHealthy: boolean): void {
  const wasHealthy = turn.state.services.records.get(instance.id)?.wasHealthy === true;
  if (isHealthy !== wasHealthy) update(turn, instance, { wasHealthy: isHealthy || undefined });
}

export function pendingReadinessOf({ services }: MarathonState, instanceId: string): readonly number[] {
  return services.records.get(instanceId)?.pendingReadiness ?? [];
}

/** Records that a readiness check has passed. */
export function recordReadiness(turn: Turn, instance: Instance, index: number): void {
  const pending = pendingReadinessOf(turn.state, instance.id);
  if (!pending.includes(index)) return;
  turn.touchedApps.add(instance.appId); // An evacuation may be waiting for the instance.
  update(turn, instance, { pendingReadiness: pending.length === 1 ? undefined : pending.filter((one) => one !== index) });
}

/** Called when a kill is requested or cancelled. */
export function recordKill(turn: Turn, instance: Instance, isRequested: boolean): void {
  const { services } = turn.state;
  // Move the instance to the end of the queue, so that watchers learn of its replacement before they stop using it.
  services.changedInstances.delete(instance.id);
  markEndpointChanged(services, instance);
  const needsRecord =
    isRequested && instance.goal === "Running" && instance.condition === "Running" && services.published.has(instance.appId);
  const hasRecord = services.records.get(instance.id)?.isKillRequested === true;
  if (hasRecord ? !isRequested : needsRecord) update(turn, instance, { isKillRequested: isRequested || undefined });
}

function update(turn: Turn, instance: Instance, fields: Omit<EndpointRecord, "instanceId" | "taskId">): void {
  const { services } = turn.state;
  const { id, task } = instance;
  if (!task) return;
  markEndpointChanged(services, instance);
  const record = { instanceId: id, taskId: task.id, ...services.records.get(id), ...fields };
  if (!record.wasHealthy && !record.pendingReadiness && !record.isKillRequested) return deleteRecord(turn, id);
  services.records.set(id, record);
  turn.persist(storeKeys.endpoint(id), record);
}

export function deleteRecord(turn: Turn, instanceId: string): void {
  if (turn.state.services.records.delete(instanceId)) turn.persist(storeKeys.endpoint(instanceId), undefined);
}
