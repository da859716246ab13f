import { unreachable } from "@mesolite/base";
import { lacksSidecars } from "../endpoints/endpoint-state.ts";
import { keepOnePerAgent } from "../every-agent/update-coverage.ts";
import type { DeploymentAction, DeploymentPlan } from "../model/deployment.ts";
import {
  counts,
  hasLiveTask,
  isHealthy,
  isStopping,
  isNew,
  isSuspended,
  isUnreachable,
  type Instance,
} from "../model/instance.ts";
import { maxConcurrentInstances, provenAtMs, replaceMoves } from "../model/replace.ts";
import { isAwaited, isReady } from "../probes/readiness-checks.ts";
import type { App } from "../runspec/app/app.ts";
import { namedMountsOf } from "../runspec/app/named-mounts.ts";
import { isResident } from "../runspec/app/resident.ts";
import { inKillOrder } from "../scaling/kill-selection.ts";
import { awaitLostData, retireInstances, decommissionAll, scaleTo, scheduleInstances } from "../scaling/scale-app.ts";
import { yieldToDeployment } from "../scaling/update-move.ts";
import { endedOf, hasFailed } from "../state/completions.ts";
import { updateStrategyOf } from "../state/container-files.ts";
import { isDiscoveringAgents, sized } from "../state/coverage.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { pendingCopies } from "../state/release-copies.ts";
import { replacedWriters } from "../state/volume-hand-over.ts";
import { setTimer, type Turn } from "../turn.ts";
import { canariesOf, heldUpdateOf } from "../versions/canaries.ts";
import { recordDeployed, steadyMs } from "../versions/version-health.ts";
import { awaitsSidecars, followsOwner, updateSidecar } from "./follow-owner.ts";
import { makeRoom } from "./make-room.ts";
import { runMigration, skipMigration, stopUnwanted } from "./run-migration.ts";

/**
 * The result of advancing an action. `paused` means that the action has launched its canaries, and will not replace any more
 * instances until the deployment is promoted.
 */
type Progress = "done" | "inProgress" | "paused";

/** Advances one deployment action. Level-triggered: it compares the current state with the target and applies the difference. */
export function advanceAction(turn: Turn, plan: DeploymentPlan, action: DeploymentAction): Progress {
  yieldToDeployment(turn, action.app);
  const found = turn.state.root.apps.get(action.app);
  const isPlaced = action.action === "ScaleApplication" || action.action === "RestartApplication";
  // The old instance serves until the copy stops it.
  if (isPlaced && pendingCopies(turn.state, plan).some(({ users }) => users.includes(action.app))) return "inProgress";
  if (found?.lifecycle === "once" && isPlaced) {
    if ((action.action === "RestartApplication" ? runMigration : skipMigration)(turn, found)) return "done";
    if (!failsDeployment(turn.state, plan, action)) return "inProgress";
  }
  if (failsDeployment(turn.state, plan, action)) {
    setTimer(turn, `failed/${plan.id}`, turn.nowMs, { kind: "deploymentOverdue", deploymentId: plan.id });
    return "inProgress";
  }
  if (found && isPlaced && followsOwner(found)) return updateSidecar(turn, found) ? "done" : "inProgress";
  if (found && isPlaced && isDiscoveringAgents(turn.state, found, turn.nowMs)) return "inProgress";
  if (found?.onEveryAgent && isPlaced) keepOnePerAgent(turn, found);
  const app = found && sized(turn.state, found);
  if (app && isPlaced) stopBlockingWriters(turn, plan, app);
  const canaries = app && action.action === "RestartApplication" ? canariesOf(plan, app) : undefined;
  if (app && canaries !== undefined)
    return replace(turn, app, canaries, heldUpdateOf(turn.state, app.id)?.stable) ? "paused" : "inProgress";
  if (!isFinished(turn, plan, action, app) || (isPlaced && awaitsSidecars(turn, plan, action.app))) return "inProgress";
  if (found && app && isPlaced) recordDeployed(turn, found, app.instances);
  return "done";
}

/** Whether an app has failed with no retry left, and is a migration or has old instances that still serve. */
export function failsDeployment(state: MarathonState, plan: DeploymentPlan, { action, app: id }: DeploymentAction): boolean {
  const app = state.root.apps.get(id);
  if (!app || plan.isReturn || action !== "RestartApplication" || !hasFailed(state, app)) return false;
  return app.lifecycle === "once" || state.instances.countWhere(id, (one) => counts(one) && !isNew(app, one)) > 0;
}

/**
 * Stops the previous writers of an app's named volumes if their own update cannot, because it is in a later step or also waits for
 * a volume.
 */
function stopBlockingWriters(turn: Turn, plan: DeploymentPlan, app: App): void {
  const { state } = turn;
  const awaitedBy = (spec: App): readonly Instance[] =>
    namedMountsOf(spec).flatMap(({ name, isWritable }) => {
      const record = state.volumes.named.get(name);
      return record && isWritable && spec.instances > 0 ? replacedWriters(state, spec, record) : [];
    });
  const blocking = awaitedBy(app).filter(({ appId, goal }) => {
    const next = state.root.apps.get(appId);
    if (goal !== "Running") return false;
    const isLater = plan.change.apps[appId] && !state.deployments.get(plan.id)?.open.has(appId);
    return isLater || (next !== undefined && awaitedBy(next).length > 0);
  });
  retireInstances(turn, app.id, [...new Set(blocking)]);
}

/**
 * Replaces the lost instances of an app whose update has not started yet, because the deployment is still at an earlier step. The
 * replacement cannot wait for the update, since the earlier step may be paused for days.
 */
export function keepStableScale(turn: Turn, appId: string): void {
  const app = turn.state.root.apps.get(appId);
  const held = heldUpdateOf(turn.state, appId);
  if (!app || turn.state.deployments.ofApp(appId).some(({ open }) => open.has(appId))) return;
  // A waiting instance of a migration would be launched from the new definition, before its turn.
  if (app.lifecycle === "once") return stopUnwanted(turn, app);
  if (app.autoscale) followAutoscaler(turn, app, held?.stable);
  if (held?.canaries !== 0) return;
  // After a failover, a deployment starts again from its first step, so the update of this app may in fact have begun already. Do
  // nothing if the app has instances of the new definition.
  if (turn.state.instances.countWhere(appId, (instance) => isNew(app, instance)) > 0) return;
  fillWithStable(turn, app, held.stable, app.autoscale ? app.instances : Math.min(app.instances, held.stable.instances));
}

/**
 * Applies the autoscaler's count to an app whose deployment is still at an earlier step. An app that has not started yet, or that
 * runs a mix of definitions, waits for its step. `keepStableScale` adds the instances of the stable definition.
 */
function followAutoscaler(turn: Turn, app: App, stable: App | undefined): void {
  const { instances, deployments } = turn.state;
  const { counted } = instances.tallyOf(app.id);
  const fresh = instances.countWhere(app.id, (instance) => counts(instance) && isNew(app, instance));
  const toKill = new Set(deployments.ofApp(app.id).flatMap(({ plan }) => plan.toKill[app.id] ?? []));
  if (fresh > 0 && fresh === counted && !stable) scaleTo(turn, app, app.instances, toKill);
  else if (fresh === 0 && stable && counted > app.instances) scaleTo(turn, stable, app.instances, toKill);
}

/**
 * Schedules instances of the stable (pre-update) definition until the app has `wanted` old instances, without exceeding the app's
 * capacity limit.
 */
function fillWithStable(turn: Turn, app: App, stable: App, wanted: number): void {
  const { instances } = turn.state;
  const old = instances.countWhere(app.id, (instance) => counts(instance) && !isNew(app, instance));
  const { counted, leaving } = instances.tallyOf(app.id);
  scheduleInstances(
    turn,
    stable,
    Math.min(wanted - old - endedOf(turn.state, stable), maxConcurrentInstances(app) - counted - leaving),
  );
}

function isFinished(turn: Turn, plan: DeploymentPlan, { action, app: appId }: DeploymentAction, app: App | undefined): boolean {
  if (action === "StopApplication") return stop(turn, appId);
  if (!app) return true; // A later forced deployment has removed the app.
  switch (action) {
    case "StartApplication":
      return true; // This action launches nothing. A later step of the plan scales the app, in dependency order.
    case "ScaleApplication":
      return scale(turn, app, new Set(plan.toKill[appId])) && retireReplaced(turn, app);
    case "RestartApplication":
      return replace(turn, app) && retireReplaced(turn, app);
    default:
      return unreachable(action);
  }
}

function stop(turn: Turn, appId: string): boolean {
  decommissionAll(turn, appId);
  return turn.state.instances.ofApp(appId).every(isUnreachable);
}

/**
 * Retires the old instances that are unreachable and already marked inactive. Called when the action finishes. These instances do
 * not block the deployment. However, if one of them became reachable again later, Marathon would keep it and remove a new
 * instance instead.
 * @returns false if some instances remain because the limit on kills per event has been reached
 */
function retireReplaced(turn: Turn, app: App): boolean {
  const { instances } = turn.state;
  if (instances.countOf(app.id) === instances.tallyOf(app.id).counted) return true;
  const isReplaced = (instance: Instance): boolean =>
    !isNew(app, instance) && instance.condition === "UnreachableInactive" && instance.goal !== "Stopped";
  retireInstances(turn, app.id, instances.ofApp(app.id).filter(isReplaced));
  return instances.countWhere(app.id, isReplaced) === 0;
}

/**
 * Scales an app. Returns true once the surplus instances are gone, enough instances are running and healthy, and the new
 * instances are ready.
 */
function scale(turn: Turn, app: App, preferred: ReadonlySet<string>): boolean {
  scaleTo(turn, app, app.instances, preferred);
  const { instances } = turn.state;
  const { leaving, counted, healthy, notUnhealthy } = instances.tallyOf(app.id);
  if (leaving > 0) return false;
  if (counted > app.instances) return false; // Some surplus instances remain, because only a limited number are killed per event.
  if (notUnhealthy < app.instances) return false;
  if (healthy >= app.instances && app.readinessChecks.length === 0 && !requiresSteadyInstances(app)) return true;
  const isFit = (instance: Instance): boolean =>
    counts(instance) &&
    isHealthyForDeployment(app, instance) &&
    !isAwaited(turn.state, instance) &&
    isSteady(turn, app, instance);
  return instances.countWhere(app.id, isFit) >= app.instances;
}

/**
 * Whether a deployment may count an instance as healthy. A new instance must have passed the app's health checks, if there are
 * any. An old instance may come from a definition without checks, so it counts as healthy unless a check has failed.
 */
export function isHealthyForDeployment(app: App, instance: Instance): boolean {
  return isHealthy(instance, isNew(app, instance) && app.healthChecks.length > 0);
}

/**
 * Returns the time until an instance has run long enough to count as steady, or 0 if it already has. The wait ensures that a
 * crash at startup is detected while a rollback is still possible. It applies only to apps with a deployment deadline or
 * canaries.
 */
export function steadyInMs(app: App, { sinceMs }: Instance, nowMs: number): number {
  return requiresSteadyInstances(app) ? Math.max(0, sinceMs + steadyMs - nowMs) : 0;
}

function isSteady(turn: Turn, app: App, instance: Instance, leftMs = steadyInMs(app, instance, turn.nowMs)): boolean {
  if (leftMs > 0) setTimer(turn, `steady/${app.id}`, turn.nowMs + leftMs, { kind: "steadyCheck", appId: app.id });
  return leftMs === 0;
}

/** Whether a new instance has run long enough to replace an old one. */
function isProven(turn: Turn, app: App, instance: Instance, hasOldInstances: boolean): boolean {
  // The end of the update makes a pending secret permanent. Without checks, only uptime shows that its value works.
  const testsSecret = instance.task?.pendingSecrets !== undefined && app.healthChecks.length + app.readinessChecks.length === 0;
  const lastAtMs = testsSecret ? instance.sinceMs + steadyMs : 0;
  const uptimeLeftMs = Math.max(0, (hasOldInstances ? provenAtMs(app, instance) : lastAtMs) - turn.nowMs);
  return isSteady(turn, app, instance, Math.max(uptimeLeftMs, steadyInMs(app, instance, turn.nowMs)));
}

function requiresSteadyInstances({ upgradeStrategy: { deadlineSeconds, canary } }: App): boolean {
  return deadlineSeconds !== undefined || canary !== undefined;
}

/**
 * Performs a rolling update: replaces old instances with new ones within the limits of the upgrade strategy.
 * @param canaries how many instances to replace before the update pauses
 * @param stable the definition to use for the instances that are not canaries; if absent, missing instances are launched from the
 * new definition
 */
function replace(turn: Turn, app: App, canaries = app.instances, stable?: App): boolean {
  const isFresh = (instance: Instance): boolean => isNew(app, instance);
  const isFit = (instance: Instance): boolean => isHealthyForDeployment(app, instance);
  // Old instances that are still waiting for an offer can be retired immediately, because they have no running task.
  const isIdle = (instance: Instance): boolean => !hasLiveTask(instance) && !isSuspended(instance);
  const idle = turn.state.instances.ofApp(app.id).filter((instance) => !isFresh(instance) && isIdle(instance));
  if (!stable) retireInstances(turn, app.id, idle);
  awaitLostData(turn, app);
  trimLost(turn, app);
  trimNew(turn, app, stable ? canaries : app.instances);
  trimWaiting(turn, app);
  const instances = turn.state.instances.ofApp(app.id).filter((instance) => !isSuspended(instance));
  const old = instances.filter((instance) => !isFresh(instance) && counts(instance));
  const fresh = instances.filter((instance) => isFresh(instance) && counts(instance));
  const wanted = stable ? canaries : Math.min(app.instances, Math.max(canaries, fresh.length, app.instances - old.length));
  const oldHealthy = old.filter(isFit).length;
  const [healthyStay, stay] = [Math.min(oldHealthy, app.instances - wanted), app.instances - wanted];
  const newReady = fresh.filter(
    (instance) =>
      isFit(instance) &&
      !turn.state.kills.draining.has(instance.id) &&
      isReady(turn.state, app, instance) &&
      !lacksSidecars(turn.state, app, instance, turn.nowMs) &&
      isProven(turn, app, instance, old.length > 0),
  ).length;
  const moves = replaceMoves(
    {
      wanted,
      oldHealthy: oldHealthy - healthyStay,
      oldUnhealthy: Math.max(0, old.length - oldHealthy - (stay - healthyStay)),
      oldDying: instances.filter((instance) => !counts(instance) && !isUnreachable(instance)).length,
      newTotal: fresh.length,
      newReady,
      staying: { healthy: healthyStay, unhealthy: stay - healthyStay },
    },
    updateStrategyOf(turn.state, app),
  );
  // Some old instances may be canaries that a cancelled deployment left behind. Replace those before the instances of the stable
  // definition.
  const isStable = (instance: Instance): number => Number(stable !== undefined && isNew(stable, instance));
  // A replica shares its host name with its successor, so it stops first once that one works.
  const successors = new Map(
    fresh.flatMap((one) => (one.replica === undefined ? [] : [[one.replica, isFit(one) ? 2 : 1] as const])),
  );
  const succession = ({ replica = 0 }: Instance): number => successors.get(replica) ?? 0;
  const order = orderOfKills(turn, app, old).sort((a, b) => isStable(a) - isStable(b) || succession(b) - succession(a));
  // An unreachable instance with persistent volumes is not replaced, because a new instance on another agent would not have its
  // data.
  const canKill = (instance: Instance): boolean => !isUnreachable(instance) || !instance.reservation;
  retireInstances(turn, app.id, order.filter((instance) => !isFit(instance) && canKill(instance)).slice(0, moves.killUnhealthy));
  retireInstances(turn, app.id, order.filter(isFit).slice(0, moves.killHealthy));
  scheduleInstances(turn, app, moves.start);
  // An old instance that is missing has already made room for one replacement.
  if (old.length + newReady >= app.instances) makeRoom(turn, app, newReady === fresh.filter(hasLiveTask).length);
  if (stable) fillWithStable(turn, app, stable, stay);
  return moves.isDone;
}

/**
 * Retires unreachable instances of a resident app if the app has too many instances. This can happen during an update, because the
 * update may also reduce the instance count.
 */
function trimLost(turn: Turn, app: App): void {
  const { instances } = turn.state;
  const surplus = instances.tallyOf(app.id).counted - app.instances;
  if (surplus <= 0 || !isResident(app)) return;
  const lost = instances.ofApp(app.id).filter((instance) => counts(instance) && isUnreachable(instance));
  retireInstances(turn, app.id, orderOfKills(turn, app, lost).slice(0, surplus));
}

/**
 * Retires surplus instances of the new definition. A surplus arises when the app is scaled down, or when an unreachable instance
 * returns after it was replaced.
 */
function trimNew(turn: Turn, app: App, max: number): void {
  const fresh = turn.state.instances.ofApp(app.id).filter((instance) => counts(instance) && isNew(app, instance));
  if (fresh.length > max) retireInstances(turn, app.id, orderOfKills(turn, app, fresh).slice(0, fresh.length - max));
}

/**
 * Retires instances that have no task yet if the app exceeds its instance limit. The limit can be exceeded when an unreachable
 * instance comes back after its replacement was scheduled. `replaceMoves` later continues the update: it chooses an old instance
 * to kill, and schedules a new instance once the old one is gone.
 */
function trimWaiting(turn: Turn, app: App): void {
  const maxInstances = maxConcurrentInstances(app);
  if (turn.state.instances.countOf(app.id) <= maxInstances) return;
  const present = turn.state.instances.ofApp(app.id).filter((instance) => counts(instance) || isStopping(instance));
  const waiting = present.filter((instance) => !hasLiveTask(instance));
  retireInstances(turn, app.id, waiting.slice(0, Math.max(0, present.length - maxInstances)));
}

function orderOfKills(turn: Turn, app: App, instances: readonly Instance[]): Instance[] {
  return inKillOrder(app, instances, (instance) => isBeingKilled(turn.state.kills, instance));
}
