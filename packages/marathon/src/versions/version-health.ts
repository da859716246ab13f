/** Records which versions of an app have been healthy. Rollbacks return to these. */
import { isBusyWith } from "../model/deployment.ts";
import { counts, hasLiveTask, type Instance, isHealthy, isNew } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { validBackoff } from "../scaling/launch-backoff.ts";
import type { HealthyVersions, MarathonState } from "../state/marathon-state.ts";
import { storeKeys } from "../store-keys.ts";
import { setTimer, type Turn } from "../turn.ts";

/**
 * How long an instance must run before it counts as steady. Reaching Running is not enough, because an instance that crashes at
 * startup is also Running for a moment.
 */
export const steadyMs = 10_000;

/** `unknown`: the version was never started, or it is older than the records. */
export type VersionHealth = "healthy" | "never" | "unknown";

type HealthView = Pick<MarathonState, "versions" | "healthyVersions" | "healthRecordedAfter">;

/** Versions that differ only in the number of instances have the same health. */
export function healthOf(state: HealthView, app: App): VersionHealth {
  const configVersion = app.versionInfo.lastConfigChangeAt;
  if (state.healthyVersions.get(app.id)?.versions.some((one) => one.configVersion === configVersion)) return "healthy";
  if (configVersion <= state.healthRecordedAfter) return "unknown";
  const wasStarted = (one: App): boolean => one.instances > 0 && one.versionInfo.lastConfigChangeAt === configVersion;
  return [app, ...(state.versions.get(app.id)?.values() ?? [])].some(wasStarted) ? "never" : "unknown";
}

/** Returns the stored versions that have been healthy, most recently deployed first. */
export function healthyVersionsOf({ versions, healthyVersions }: HealthView, appId: string): readonly App[] {
  return (healthyVersions.get(appId)?.versions ?? []).flatMap(({ version }) => versions.get(appId)?.get(version) ?? []).reverse();
}

export function lastHealthy(state: HealthView, appId: string): App | undefined {
  return healthyVersionsOf(state, appId)[0];
}

/**
 * Records a version as healthy when a deployment has brought up all instances of the app. Instances without health checks count
 * as up almost immediately, even if they are about to crash. The record is therefore removed again if a task fails within the
 * next few seconds.
 */
export function recordDeployed(turn: Turn, app: App, wanted: number): void {
  const { state, nowMs } = turn;
  if (healthOf(state, app) === "healthy") return markHealthy(turn, app);
  const running = state.instances.countWhere(app.id, (instance) => counts(instance) && isNew(app, instance));
  if (wanted > 0 && running >= wanted) markHealthy(turn, app, nowMs + steadyMs);
}

/**
 * Records the current version as healthy if its instances are running steadily, even though no deployment of that version has
 * finished. This covers a deployment that was cancelled, an app that recovered later, and a cluster that has no capacity for the
 * remaining instances.
 */
export function recordIfSteady(turn: Turn, appId: string): void {
  const { state, nowMs } = turn;
  const app = state.root.apps.get(appId);
  if (!app || state.healthyVersions.get(appId)?.versions.at(-1)?.version === app.version) return;
  const { running, staged, scheduled } = state.instances.tallyOf(appId);
  if (running === 0 || staged > 0) return;
  const deployment = state.deployments.ofApp(appId).find((one) => isBusyWith(one, appId));
  const isFirstScale = deployment?.open.get(appId)?.action === "ScaleApplication" && healthOf(state, app) !== "healthy";
  if (deployment && !isFirstScale) return;
  const entry = state.queue.get(appId);
  if (scheduled > 0 && entry && validBackoff(entry, app, nowMs)) return;
  const launched = state.instances.ofApp(appId).filter((instance) => counts(instance) && hasLiveTask(instance));
  if (launched.length === 0 || !launched.every((instance) => isHealthyOnVersion(app, instance))) return;
  const steadyAtMs = launched.reduce((last, { sinceMs }) => Math.max(last, sinceMs), 0) + steadyMs;
  if (steadyAtMs <= nowMs) markHealthy(turn, app);
  else setTimer(turn, `healthy/${appId}`, steadyAtMs, { kind: "steadyCheck", appId });
}

/**
 * Whether at least `wanted` instances of a definition are currently healthy and steady. This can be true even if the definition is
 * not recorded as healthy, because a newer definition may have replaced it before Marathon made that record.
 */
export function isRunningWell({ instances }: Pick<MarathonState, "instances">, app: App, wanted: number, nowMs: number): boolean {
  const isSteady = (instance: Instance): boolean => isHealthyOnVersion(app, instance) && instance.sinceMs + steadyMs <= nowMs;
  return wanted > 0 && instances.countWhere(app.id, isSteady) >= wanted;
}

function isHealthyOnVersion(app: App, instance: Instance): boolean {
  return isNew(app, instance) && isHealthy(instance, app.healthChecks.length > 0);
}

/** Called when the task of an instance has exited by itself. */
export function recordCrash(turn: Turn, { appId, configVersion }: Instance): void {
  const record = turn.state.healthyVersions.get(appId);
  if (record?.probation?.configVersion !== configVersion || record.probation.untilMs <= turn.nowMs) return;
  putRecord(turn, { appId, versions: record.versions.filter((one) => one.configVersion !== configVersion) });
}

export function forgetHealthyVersions(turn: Turn, appId: string): void {
  if (turn.state.healthyVersions.delete(appId)) turn.persist(storeKeys.healthyVersions(appId), undefined);
}

export function markHealthy(turn: Turn, { id: appId, version, versionInfo }: App, probationUntilMs?: number): void {
  const { healthyVersions, versions } = turn.state;
  const record = healthyVersions.get(appId);
  if (record?.versions.at(-1)?.version === version) return;
  const configVersion = versionInfo.lastConfigChangeAt;
  const others = record?.versions.filter((one) => one.version !== version && versions.get(appId)?.has(one.version)) ?? [];
  const probation = probationUntilMs === undefined ? record?.probation : { configVersion, untilMs: probationUntilMs };
  putRecord(turn, { appId, versions: [...others, { version, configVersion }], probation });
}

function putRecord(turn: Turn, record: HealthyVersions): void {
  turn.state.healthyVersions.set(record.appId, record);
  turn.persist(storeKeys.healthyVersions(record.appId), record);
}
