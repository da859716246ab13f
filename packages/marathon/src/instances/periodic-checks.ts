import type { MarathonConfig } from "../config.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isBeingRefilled } from "../state/volume-operation-state.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { requestKill } from "./kill-service.ts";
import { expungeInstance, putInstance, retire } from "./update-instance.ts";

/** The first check for overdue tasks runs after 30 s, and later checks run every 5 s. */
export const overdueInitialDelayMs = 30_000;
const overdueIntervalMs = 5_000;

/**
 * Kills tasks that were not confirmed or did not start in time, so that their instances are relaunched. The kill service handles
 * retries.
 */
export function checkOverdue(turn: Turn): void {
  const { config, instances } = turn.state;
  for (const instance of instances.launching()) {
    if (overdueAtMs(instance, config, turn.nowMs) > turn.nowMs) continue;
    if (isBeingKilled(turn.state.kills, instance)) continue;
    // The task has probably started, but its agent cannot report that yet.
    if (turn.state.missing.awaited?.has(instance.agent?.agentId ?? "")) continue;
    log(
      turn,
      "warn",
      `Task ${instance.task?.id ?? instance.id} is still ${instance.condition} after ${launchLimitMs(instance, config)} ms: killing it`,
    );
    requestKill(turn, instance.id);
  }
  setTimer(turn, "overdue", turn.nowMs + overdueIntervalMs, { kind: "overdueCheck" });
}

/** Returns the time at which a task is killed for not starting, or Infinity if it has started. */
export function overdueAtMs(instance: Instance, config: MarathonConfig, nowMs: number): number {
  return (instance.task?.progress?.atMs ?? instance.task?.stagedAtMs ?? nowMs) + launchLimitMs(instance, config);
}

function launchLimitMs({ condition }: Instance, config: MarathonConfig): number {
  if (condition === "Provisioned") return config.taskLaunchConfirmTimeoutMs;
  return condition === "Staging" || condition === "Starting" ? config.taskLaunchTimeoutMs : Number.POSITIVE_INFINITY;
}

/**
 * The maximum number of unreachable instances to expire in one check, which is about 10 ms of work. Losing a rack can make
 * thousands of instances unreachable.
 */
const maxExpired = 500;

/**
 * Marks unreachable instances as inactive after `inactiveAfterSeconds`, so that they are replaced, and expunges them after
 * `expungeAfterSeconds`.
 */
export function checkUnreachable(turn: Turn): void {
  const { config, instances } = turn.state;
  let left = maxExpired;
  for (const instance of instances.lastSeenUnreachable()) {
    const sinceMs = instance.task?.unreachableSinceMs;
    const strategy = instance.unreachableStrategy;
    if (escalatesAtMs(turn.state, instance) <= turn.nowMs) retire(turn, instance);
    if (sinceMs === undefined || strategy === "disabled" || !hasLiveTask(instance)) continue;
    // The replacement of a pinned instance waits for the same machine. If the task returns with it, it must not get a second writer.
    const isAwaited =
      turn.state.hostPins.has(instance.appId) &&
      (instance.condition === "Unreachable" || instances.tallyOf(instance.appId).scheduled > 0);
    const shouldExpunge = !isAwaited && sinceMs + strategy.expungeAfterSeconds * 1000 <= turn.nowMs;
    const shouldDeactivate = instance.condition === "Unreachable" && sinceMs + strategy.inactiveAfterSeconds * 1000 <= turn.nowMs;
    if (!shouldExpunge && !shouldDeactivate) continue;
    if (left-- === 0) return setTimer(turn, "unreachable", turn.nowMs, { kind: "unreachableCheck" });
    if (shouldExpunge) expungeInstance(turn, instance);
    else putInstance(turn, { ...instance, condition: "UnreachableInactive", sinceMs: turn.nowMs });
  }
  setTimer(turn, "unreachable", turn.nowMs + config.taskLostExpungeIntervalMs, { kind: "unreachableCheck" });
}

/**
 * Returns the time at which Marathon stops waiting for an unreachable instance with persistent volumes, and starts a new instance
 * without the data. The old volumes are kept for a later instance. Returns Infinity if the app waits indefinitely, as most
 * resident apps do.
 */
export function escalatesAtMs(state: Pick<MarathonState, "root" | "volumeOperations">, instance: Instance): number {
  const { appId, goal, reservation, task } = instance;
  const residency = state.root.apps.get(appId)?.residency;
  const isAwaited = residency?.taskLostBehavior !== "RELAUNCH_AFTER_TIMEOUT" || isBeingRefilled(state, instance);
  if (isAwaited || !reservation || goal !== "Running" || task?.unreachableSinceMs === undefined) return Number.POSITIVE_INFINITY;
  return task.unreachableSinceMs + residency.relaunchEscalationTimeoutSeconds * 1000;
}

/**
 * Re-evaluates every app. This also decommissions the instances of deleted apps, unless a deployment is already stopping them.
 */
export function checkScale(turn: Turn): void {
  const { config, instances, root } = turn.state;
  for (const appId of root.apps.keys()) turn.touchedApps.add(appId);
  for (const appId of instances.appIds()) turn.touchedApps.add(appId);
  setTimer(turn, "scale-check", turn.nowMs + config.scaleAppsIntervalMs, { kind: "scaleCheck" });
}
