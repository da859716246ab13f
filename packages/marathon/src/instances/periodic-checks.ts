import type { MarathonConfig } from "../config.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { requestKill } from "./kill-service.ts";
import { expungeInstance, putInstance, retire } from "./update-instance.ts";

/** First after 30 s, then every 5 s. */
export const overdueInitialDelayMs = 30_000;
const overdueIntervalMs = 5_000;

/** Kills tasks that nobody confirmed or that do not get going; the instance is launched again. The kill service repeats what is not obeyed. */
export function checkOverdue(turn: Turn): void {
  const { config, instances } = turn.state;
  for (const instance of [...instances.all()]) {
    if (overdueAtMs(instance, config, turn.nowMs) > turn.nowMs) continue;
    if (isBeingKilled(turn.state.kills, instance)) continue;
    log(
      turn,
      "warn",
      `Task ${instance.task?.id ?? instance.id} is still ${instance.condition} after ${launchLimitMs(instance, config)} ms: killing it`,
    );
    requestKill(turn, instance.id);
  }
  setTimer(turn, "overdue", turn.nowMs + overdueIntervalMs, { kind: "overdueCheck" });
}

/** When an instance is killed for not getting going; Infinity for one that did. */
export function overdueAtMs(instance: Instance, config: MarathonConfig, nowMs: number): number {
  return (instance.task?.stagedAtMs ?? nowMs) + launchLimitMs(instance, config);
}

function launchLimitMs({ condition }: Instance, config: MarathonConfig): number {
  if (condition === "Provisioned") return config.taskLaunchConfirmTimeoutMs;
  return condition === "Staging" || condition === "Starting" ? config.taskLaunchTimeoutMs : Number.POSITIVE_INFINITY;
}

/** How many instances one check changes, some 10 ms of work: when a rack is lost they are thousands. */
const maxExpired = 500;

/** Unreachable instances become inactive (and are replaced) after a while, and are forgotten after a longer one. */
export function checkUnreachable(turn: Turn): void {
  const { config, instances } = turn.state;
  let left = maxExpired;
  for (const instance of [...instances.all()]) {
    const sinceMs = instance.task?.unreachableSinceMs;
    const strategy = instance.unreachableStrategy;
    if (escalatesAtMs(turn.state, instance) <= turn.nowMs) retire(turn, instance);
    if (sinceMs === undefined || strategy === "disabled" || !hasLiveTask(instance)) continue;
    const isOver = sinceMs + strategy.expungeAfterSeconds * 1000 <= turn.nowMs;
    const isLong = instance.condition === "Unreachable" && sinceMs + strategy.inactiveAfterSeconds * 1000 <= turn.nowMs;
    if (!isOver && !isLong) continue;
    if (left-- === 0) return setTimer(turn, "unreachable", turn.nowMs, { kind: "unreachableCheck" });
    if (isOver) expungeInstance(turn, instance);
    else putInstance(turn, { ...instance, condition: "UnreachableInactive", sinceMs: turn.nowMs });
  }
  setTimer(turn, "unreachable", turn.nowMs + config.taskLostExpungeIntervalMs, { kind: "unreachableCheck" });
}

/**
 * When an instance with data, whose agent cannot be reached, gives way to one without. Its data stays where it is, for an instance that is
 * wanted later. Infinity: it is waited for, as most such apps want it.
 */
export function escalatesAtMs({ root }: Pick<MarathonState, "root">, { appId, goal, reservation, task }: Instance): number {
  const residency = root.apps.get(appId)?.residency;
  const isAwaited = residency?.taskLostBehavior !== "RELAUNCH_AFTER_TIMEOUT";
  if (isAwaited || !reservation || goal !== "Running" || task?.unreachableSinceMs === undefined) return Number.POSITIVE_INFINITY;
  return task.unreachableSinceMs + residency.relaunchEscalationTimeoutSeconds * 1000;
}

/** Every app is looked at again, and instances of apps that no longer exist (nor are being stopped) are given up. */
export function checkScale(turn: Turn): void {
  const { config, instances, root } = turn.state;
  for (const appId of root.apps.keys()) turn.touchedApps.add(appId);
  for (const appId of instances.appIds()) turn.touchedApps.add(appId);
  setTimer(turn, "scale-check", turn.nowMs + config.scaleAppsIntervalMs, { kind: "scaleCheck" });
}
