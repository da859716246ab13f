/** Counts the restarts of each app, and detects crash loops. */
import type { Restarts } from "@mesolite/api";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { Crashes } from "../state/app-histories.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";

/** A task that has run this long before it fails is not part of a crash loop. */
const stableMs = 600_000;
/** A crash loop is over when a task has run twice as long as the last one that crashed, and at least this long. */
const minRecoveryMs = 60_000;
/** The second crash is that of the replacement. */
const crashesOfLoop = 2;

/**
 * Counts the restart of an instance whose task has terminated without a request.
 * @param isCrash false if the task was lost with its agent, which says nothing about the app
 * @param delayMs the launch backoff before the next task
 */
export function recordRestart(turn: Turn, instance: Instance, isCrash: boolean, delayMs: number): void {
  const { appId, configVersion } = instance;
  const { history, root } = turn.state;
  const app = root.apps.get(appId);
  if (!app) return;
  const before = history.restarts.get(appId);
  const isCurrent = configVersion === app.versionInfo.lastConfigChangeAt;
  const counts = isCrash && isCurrent && !hasReturningDependency(turn, app);
  const crashes = counts ? withCrash(before?.crashes, instance, turn.nowMs, delayMs) : before?.crashes;
  const record = { appId, count: (before?.count ?? 0) + 1, lastAtMs: turn.nowMs, crashes };
  history.restarts.set(appId, record);
  turn.persist(storeKeys.restarts(appId), record);
}

/** After a reboot, everything starts together, and many apps exit until their database accepts connections. */
function hasReturningDependency({ state, nowMs }: Turn, app: App): boolean {
  const isRelaunched = (one: Instance): boolean =>
    (!hasLiveTask(one) || (one.task?.incarnation ?? 0) > 1) && nowMs - one.sinceMs < minRecoveryMs;
  const isReturning = (id: string): boolean => {
    const dependency = state.root.apps.get(id);
    if (!dependency || state.instances.countOf(id) === 0 || restartsOf(state, dependency, nowMs).isCrashing) return false;
    return state.instances.ofApp(id).every(isRelaunched);
  };
  return !state.deployments.hasApp(app.id) && app.dependencies.some(isReturning);
}

function withCrash(before: Crashes | undefined, instance: Instance, nowMs: number, delayMs: number): Crashes | undefined {
  const { configVersion, task } = instance;
  const launchedAtMs = task?.stagedAtMs ?? nowMs;
  const lifetimeMs = nowMs - launchedAtMs;
  const recoveryMs = lifetimeMs < stableMs ? Math.min(stableMs, Math.max(minRecoveryMs, 2 * lifetimeMs)) : minRecoveryMs;
  const untilMs = nowMs + delayMs + recoveryMs;
  const first = { configVersion, count: 1, lastAtMs: nowMs, untilMs };
  if (before?.configVersion !== configVersion) return first;
  const isReplacement = launchedAtMs >= before.lastAtMs && launchedAtMs <= before.untilMs && lifetimeMs < stableMs;
  if (isReplacement) return { ...first, count: before.count + 1, untilMs: Math.max(untilMs, before.untilMs) };
  return nowMs < before.untilMs ? { ...before, untilMs: Math.max(untilMs, before.untilMs) } : first;
}

const noRestarts: Restarts = { count: 0, isCrashing: false };

/** Takes constant time, because a list request calls it for thousands of apps. */
export function restartsOf({ history }: MarathonState, app: App, nowMs: number): Restarts {
  const record = history.restarts.get(app.id);
  if (!record) return noRestarts;
  const { count, lastAtMs, crashes } = record;
  const isCrashing =
    crashes?.configVersion === app.versionInfo.lastConfigChangeAt &&
    crashes.count >= crashesOfLoop &&
    nowMs < crashes.untilMs &&
    (app.instances > 0 || app.onEveryAgent === true);
  return { count, lastAt: timestampOf(lastAtMs), isCrashing };
}
