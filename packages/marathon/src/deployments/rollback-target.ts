/** Chooses the definition that a rollback returns to. */
import type { DeploymentPlan } from "../model/deployment.ts";
import type { App } from "../runspec/app/app.ts";
import { withAutoscaledCount } from "../runspec/app/autoscale-settings.ts";
import { hasSameLiveSettings, isSameConfig } from "../runspec/app/same-config.ts";
import type { ReadContext } from "../turn.ts";
import { healthOf, healthyVersionsOf, isRunningWell } from "../versions/version-health.ts";

/**
 * Returns the last working definition of an app that a deployment updates. Usually this is the definition from before the
 * deployment. However, that definition may never have worked, because it may belong to an earlier deployment that was also
 * failing. In that case the result is an older definition with the current instance count.
 * @param version the version to give the result if it differs from the stored definition
 * @returns undefined if no definition of the app has worked
 */
export function lastWorking(
  { state, nowMs }: ReadContext,
  plan: DeploymentPlan,
  appId: string,
  version: string,
): App | undefined {
  const { before, after } = plan.change.apps[appId] ?? {};
  if (!before || !after) return undefined;
  if (plan.unmigrated?.[appId] !== undefined) return plan.unmigrated[appId] ?? undefined;
  const hasWorked = (app: App): boolean =>
    healthOf(state, app) === "healthy" ||
    isRunningWell(state, app, app.onEveryAgent ? 1 : Math.min(app.instances, after.instances), nowMs);
  const healthy = healthyVersionsOf(state, appId).find(
    (one) => one.version !== after.version || before.version === after.version,
  );
  const isOnlyScaled = (app: App): boolean => app.versionInfo.lastConfigChangeAt === after.versionInfo.lastConfigChangeAt;
  // If the deployment changed only the instance count, return to the last healthy version. The count in `before` is not reliable,
  // because it may have been set by an earlier deployment that was also failing.
  if (healthy && isOnlyScaled(before) && isOnlyScaled(healthy)) return healthy;
  const stable = plan.proven?.[appId];
  // A definition with canaries counts as working only after its promotion, even if the canaries are healthy.
  const isCanary = stable !== undefined && before.upgradeStrategy.canary !== undefined;
  if (isCanary ? healthOf(state, before) === "healthy" : hasWorked(before)) return before;
  const isUntested = stable !== undefined && healthOf(state, stable) === "unknown";
  if (isUntested && stable.instances === 0) return stable;
  if (stable && (isUntested || hasWorked(stable))) return atScaleOf(stable, after, version);
  if (healthOf(state, before) === "unknown") return before;
  if (healthOf(state, after) === "healthy") return after;
  return healthy && atScaleOf(healthy, after, version);
}

/**
 * Returns the definition that an app had before a deployment. If that definition was itself still in its canary phase, returns
 * the definition that the non-canary instances were running.
 */
export function lastPromoted({ change, proven, unmigrated }: DeploymentPlan, appId: string): App | null {
  if (unmigrated?.[appId] !== undefined) return unmigrated[appId];
  const before = change.apps[appId]?.before ?? null;
  return (before?.upgradeStrategy.canary && proven?.[appId]) ?? before;
}

/**
 * Returns the previous version of an app. Versions that only restarted the app and versions that never worked are skipped. If the
 * current configuration never worked and the app was scaled after that configuration was deployed, the result keeps the current
 * instance count.
 */
export function previousWorking({ state }: Pick<ReadContext, "state">, app: App, version: string): App | undefined {
  const stored = [...(state.versions.get(app.id)?.values() ?? [])].sort((a, b) => (a.version < b.version ? 1 : -1));
  const candidates = [...healthyVersionsOf(state, app.id), ...stored.filter((one) => healthOf(state, one) === "unknown")];
  const target = candidates.find(
    (one) => one.version < app.version && (!hasSameLiveSettings(withAutoscaledCount(one, app), app) || !isSameConfig(one, app)),
  );
  const { lastScalingAt, lastConfigChangeAt } = app.versionInfo;
  const keepsScale = healthOf(state, app) === "never" && lastScalingAt > lastConfigChangeAt;
  return target && asVersion(keepsScale ? atScaleOf(target, app, version) : target, version);
}

/**
 * Returns a copy of a stored definition with a new `version`. The configuration version (`lastConfigChangeAt`) is unchanged, so
 * instances that still run this definition are not replaced.
 */
export function asVersion(app: App, version: string): App {
  return { ...app, version, versionInfo: { ...app.versionInfo, lastScalingAt: version } };
}

function atScaleOf(app: App, { instances, onEveryAgent }: App, version: string): App {
  return app.instances === instances || app.onEveryAgent || onEveryAgent ? app : asVersion({ ...app, instances }, version);
}
