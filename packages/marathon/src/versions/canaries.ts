/**
 * An update is on hold while the app's canaries are not promoted, or while the app waits for an earlier step of its deployment.
 * During that time, all instances except the canaries are launched from the previous definition, which is called the stable
 * definition.
 */
import { type Deployment, type DeploymentPlan, isBusyWith, migrationsOf, previousOf } from "../model/deployment.ts";
import { counts, type Instance, isNew, isStopping } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import type { RootChange } from "../runspec/root.ts";
import { completionOf } from "../state/completions.ts";
import { sized } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { healthOf, lastHealthy } from "./version-health.ts";

export function isPromoted({ promoted, isReturn }: DeploymentPlan, appId: string): boolean {
  return (isReturn ?? promoted?.[appId]) === true;
}

/** Returns how many instances are replaced before the deployment pauses, or undefined if all are replaced without a pause. */
export function canariesOf(plan: DeploymentPlan, { id, instances, upgradeStrategy, versionInfo }: App): number | undefined {
  const canaries = upgradeStrategy.canary?.instances;
  if (canaries === undefined || isPromoted(plan, id)) return undefined;
  if (canaries < instances) return canaries;
  // If the app is scaled down during its canary phase, keep one old instance. Otherwise only unpromoted canaries would remain.
  const isScaled = plan.change.apps[id]?.before?.versionInfo.lastConfigChangeAt === versionInfo.lastConfigChangeAt;
  return isScaled && plan.proven?.[id] ? Math.max(0, instances - 1) : undefined;
}

/** A rolling update that is on hold. Until the hold ends, only a limited number of instances may run the new definition. */
export interface HeldUpdate {
  readonly stable: App;
  /** How many instances may run the new definition. 0 while the app waits for an earlier step. */
  readonly canaries: number;
}

export function heldUpdateOf(state: MarathonState, appId: string): HeldUpdate | undefined {
  const deployment = state.deployments.ofApp(appId).find((one) => isBusyWith(one, appId));
  const app = deployment && state.root.apps.get(appId);
  if (!app || deployment.plan.isReturn || app.lifecycle === "once") return undefined;
  const { plan, open } = deployment;
  const before = plan.change.apps[appId]?.before;
  const recorded = previousOf(plan, appId);
  if (!recorded || !app.instances || recorded.lifecycle === "once") return undefined;
  if (recorded.versionInfo.lastConfigChangeAt === app.versionInfo.lastConfigChangeAt) return undefined;
  const canaries = open.has(appId) ? canariesOf(plan, sized(state, app)) : 0;
  if (canaries === undefined) return undefined;
  const stable = recorded.instances > 0 ? recorded : definitionOfOldInstances(state, app, before ?? recorded, recorded);
  if (!stable || !stable.onEveryAgent !== !app.onEveryAgent) return undefined;
  // Instances of the stable definition must be launched with the app's current role, because Marathon receives offers only for
  // that role.
  const { role, acceptedResourceRoles } = app;
  return { canaries, stable: stable.role === role ? stable : { ...stable, role, acceptedResourceRoles } };
}

/**
 * Returns the stable definition if the recorded one has 0 instances. The app can still have old instances, for example from an
 * interrupted update that resumed it. Without old instances, the update has nothing to hold and the result is undefined.
 * @param recorded the result if the definition of the old instances is no longer stored
 */
function definitionOfOldInstances({ instances, versions }: MarathonState, app: App, before: App, recorded: App): App | undefined {
  let oldest: Instance | undefined;
  for (const instance of instances.ofApp(app.id)) {
    if (isNew(app, instance) || (oldest && oldest.configVersion <= instance.configVersion)) continue;
    // A stopping instance needs a replacement, unless it is stopping because the app was suspended.
    if (instance.goal === "Running" || (before.instances > 0 && isStopping(instance))) oldest = instance;
  }
  if (!oldest) return undefined;
  const stored = [...(versions.get(app.id)?.values() ?? []), before];
  return stored.findLast((one) => one.instances > 0 && isNew(one, oldest)) ?? recorded;
}

/**
 * Returns a predicate for whether an instance is launched from `spec`. `spec` is the current or the stable definition of an app.
 */
export function launchedFrom(state: MarathonState, spec: App): (instance: Instance) => boolean {
  const app = state.root.apps.get(spec.id);
  if (!app || !heldUpdateOf(state, spec.id)) return () => true;
  return (instance) => isNew(app, instance) === (spec === app);
}

/**
 * Returns the definition from which the next instance of an `onEveryAgent` app is launched. It cannot be taken from a scheduled
 * instance, because such an app has none.
 */
export function nextSpec(state: MarathonState, app: App): App {
  const held = heldUpdateOf(state, app.id);
  const isCanary = (instance: Instance): boolean => counts(instance) && isNew(app, instance);
  return held && state.instances.countWhere(app.id, isCanary) >= held.canaries ? held.stable : app;
}

/**
 * Returns the canary state that a new plan inherits from the deployments that it cancels. Without this state, a forced change
 * could promote canaries or undo a promotion by accident.
 */
export function inheritedRollouts(
  state: MarathonState,
  cancelled: readonly Deployment[],
  { apps }: RootChange,
): Pick<DeploymentPlan, "proven" | "promoted" | "unmigrated"> {
  const unmigrated: Record<string, App | null> = {};
  const proven: Record<string, App> = {};
  const promoted: Record<string, true> = {};
  for (const [id, { before }] of Object.entries(apps)) {
    const running = before && healthOf(state, before) === "never" ? runningHealthyVersion(state, id) : undefined;
    if (running) proven[id] = running;
  }
  for (const deployment of cancelled) {
    const { plan, open } = deployment;
    const pending = new Set(migrationsOf(plan).filter((id) => !completionOf(state, plan.change.apps[id]!.after!)?.complete));
    for (const [id, { after }] of Object.entries(plan.change.apps)) {
      const isWaiting = pending.size > 0 && isBusyWith(deployment, id) && !open.has(id);
      if (apps[id] && (isWaiting || pending.has(id))) unmigrated[id] = previousOf(plan, id);
      const next = apps[id]?.after;
      if (!next || !after || !isBusyWith(deployment, id)) continue;
      const stable = previousOf(plan, id);
      const configVersion = after.versionInfo.lastConfigChangeAt;
      if (isPromoted(plan, id)) {
        if (next.versionInfo.lastConfigChangeAt === configVersion) promoted[id] = true;
      } else if (stable && stable.versionInfo.lastConfigChangeAt !== configVersion) proven[id] = stable;
    }
  }
  return {
    ...(Object.keys(proven).length > 0 && { proven }),
    ...(Object.keys(promoted).length > 0 && { promoted }),
    ...(Object.keys(unmigrated).length > 0 && { unmigrated }),
  };
}

/**
 * Returns the last healthy version if some instances still run it. Such instances remain when a deployment is cancelled without a
 * rollback.
 */
function runningHealthyVersion(state: MarathonState, appId: string): App | undefined {
  const healthy = lastHealthy(state, appId);
  return healthy && state.instances.countWhere(appId, (instance) => isNew(healthy, instance)) > 0 ? healthy : undefined;
}
