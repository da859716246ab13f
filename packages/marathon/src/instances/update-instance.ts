/**
 * All changes to instances go through these functions. They keep the store, events, health check timers, endpoints and kill
 * queue consistent.
 */
import { forgetEndpoint, trackEndpoint } from "../endpoints/endpoint-records.ts";
import { recordHealth } from "../history/record-history.ts";
import { isTerminal } from "../model/condition.ts";
import { hasLiveTask, isUnreachable, type Instance } from "../model/instance.ts";
import { publishHealthChanged, publishInstanceChanged } from "../outbox/instance-events.ts";
import { awaitReadiness } from "../probes/readiness-checks.ts";
import { forgetHealth, watchHealth } from "../probes/watch-health.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";
import { killFinished, requestKill } from "./kill-service.ts";
import { noteLeftFiles } from "./left-files.ts";
import { releaseMounts } from "./named-records.ts";
import { recordVacancy } from "./record-vacancy.ts";
import { releaseReservation } from "./volume-records.ts";

/** Stores a new or changed instance. */
export function putInstance(turn: Turn, next: Instance): void {
  const { instances } = turn.state;
  const before = instances.get(next.id);
  instances.set(next);
  turn.touchedApps.add(next.appId);
  trackEndpoint(turn, before, next);
  noteLeftFiles(turn, before, next);
  if (hasChanged(before, next)) {
    turn.persist(storeKeys.instance(next.id), storedForm(next));
    publishInstanceChanged(turn, next);
  }
  if (before && before.healthy !== next.healthy && next.healthy !== undefined) {
    publishHealthChanged(turn, next);
    recordHealth(turn, before, next);
  }
  if (isTerminal(next.condition)) killFinished(turn, next.id);
  if (next.condition === "Running" && before?.condition !== "Running") {
    watchHealth(turn, next);
    awaitReadiness(turn, next);
  }
  if (!isUp(next) && before && isUp(before)) forgetHealth(turn, next.id);
}

function hasChanged(before: Instance | undefined, next: Instance): boolean {
  const keys = ["condition", "goal", "task", "reservation", "replica"] as const;
  return keys.some((key) => before?.[key] !== next[key]);
}

/**
 * Whether the instance is running or being killed. An instance that is being killed keeps its health check results, because they
 * may explain the kill.
 */
function isUp({ condition }: Instance): boolean {
  return condition === "Running" || condition === "Killing";
}

/** Health is not stored. It is determined again after a restart. */
function storedForm(instance: Instance): Instance {
  const { task } = instance;
  if (!task?.containers) return { ...instance, healthy: undefined };
  const containers = task.containers.map((container) => ({ ...container, healthy: undefined }));
  return { ...instance, healthy: undefined, task: { ...task, containers } };
}

/** Removes an instance. Its volumes are retained unless a client has deleted them. */
export function expungeInstance(turn: Turn, instance: Instance): void {
  turn.state.instances.delete(instance.id);
  forgetEndpoint(turn, instance);
  releaseReservation(turn, instance);
  releaseMounts(turn, instance);
  recordVacancy(turn, instance);
  if (isUnreachable(instance) && turn.state.jobs.runs.get(instance.appId))
    turn.lostInstances.set(instance.appId, [...(turn.lostInstances.get(instance.appId) ?? []), instance]);
  turn.touchedApps.add(instance.appId);
  turn.persist(storeKeys.instance(instance.id), undefined);
  forgetHealth(turn, instance.id);
  killFinished(turn, instance.id);
}

/**
 * Removes an instance permanently. The instance is expunged immediately if it has no live task or is unreachable. Otherwise its
 * task is killed. If an unreachable task returns later, it is killed because it belongs to no instance.
 */
export function decommission(turn: Turn, instance: Instance): void {
  if (!hasLiveTask(instance) || isUnreachable(instance)) {
    expungeInstance(turn, instance);
    return;
  }
  // A copy that adds a property is slow to make and slow to read, so only the instances that need `stoppedAtMs` get it.
  if (instance.goal === "Running" && instance.reservation)
    putInstance(turn, { ...instance, goal: "Decommissioned", stoppedAtMs: turn.nowMs });
  else if (instance.goal !== "Decommissioned") putInstance(turn, { ...instance, goal: "Decommissioned" });
  requestKill(turn, instance.id);
}

/**
 * Stops an instance that is no longer needed. An instance with persistent volumes is killed but kept, so that the app can reuse
 * its data later.
 */
export function retire(turn: Turn, instance: Instance): void {
  if (!instance.reservation) return decommission(turn, instance);
  if (instance.goal === "Running") putInstance(turn, { ...instance, goal: "Stopped", stoppedAtMs: turn.nowMs });
  if (hasLiveTask(instance) && !isUnreachable(instance)) requestKill(turn, instance.id);
}
