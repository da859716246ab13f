import { unreachable } from "@mesolite/base";
import { keepOnePerAgent } from "../every-agent/follow-agents.ts";
import type { DeploymentAction, DeploymentPlan } from "../model/deployment.ts";
import {
  counts,
  hasLiveTask,
  isHealthy,
  isLeaving,
  isNew,
  isSuspended,
  isUnreachable,
  type Instance,
} from "../model/instance.ts";
import { mostAtOnce, replaceMoves, strategyOf } from "../model/replace.ts";
import { isAwaited, isReady } from "../probes/readiness-checks.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { inKillOrder } from "../scaling/kill-selection.ts";
import { awaitLostData, giveUp, giveUpAll, scaleTo, scheduleInstances } from "../scaling/scale-app.ts";
import { isLookingAround, sized } from "../state/coverage.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { canariesOf, heldUpdateOf } from "../versions/canaries.ts";
import { recordDeployed, steadyMs } from "../versions/version-health.ts";

/** A paused action has its canaries, and replaces no more instances until its deployment is promoted. */
type Progress = "done" | "underWay" | "paused";

/** One step towards the end of one action. Level-triggered: looks at what is, and changes what is missing. */
export function advanceAction(turn: Turn, plan: DeploymentPlan, action: DeploymentAction): Progress {
  const found = turn.state.root.apps.get(action.app);
  const isPlaced = action.action === "ScaleApplication" || action.action === "RestartApplication";
  if (found && isPlaced && isLookingAround(turn.state, found, turn.nowMs)) return "underWay";
  if (found?.onEveryAgent && isPlaced) keepOnePerAgent(turn, found);
  const app = found && sized(turn.state, found);
  const canaries = app && action.action === "RestartApplication" ? canariesOf(plan, app) : undefined;
  if (app && canaries !== undefined)
    return replace(turn, app, canaries, heldUpdateOf(turn.state, app.id)?.stable) ? "paused" : "underWay";
  if (!isFinished(turn, plan, action, app)) return "underWay";
  if (found && app && isPlaced) recordDeployed(turn, found, app.instances);
  return "done";
}

/** Replaces lost instances of an app whose update waits for an earlier step of its deployment, which may be paused for days. */
export function keepStableScale(turn: Turn, appId: string): void {
  const app = turn.state.root.apps.get(appId);
  const held = heldUpdateOf(turn.state, appId);
  if (!app || held?.canaries !== 0 || turn.state.deployments.ofApp(appId).some(({ open }) => open.has(appId))) return;
  // After a failover a deployment repeats its finished steps, although the update of this app may have begun.
  if (turn.state.instances.countWhere(appId, (instance) => isNew(app, instance)) > 0) return;
  fillWithStable(turn, app, held.stable, Math.min(app.instances, held.stable.instances));
}

/** Schedules instances of the stable definition until there are `wanted` old ones, within the capacity limit of the app. */
function fillWithStable(turn: Turn, app: App, stable: App, wanted: number): void {
  const { instances } = turn.state;
  const old = instances.countWhere(app.id, (instance) => counts(instance) && !isNew(app, instance));
  const { counted, leaving } = instances.tallyOf(app.id);
  scheduleInstances(turn, stable, Math.min(wanted - old, mostAtOnce(app) - counted - leaving));
}

function isFinished(turn: Turn, plan: DeploymentPlan, { action, app: appId }: DeploymentAction, app: App | undefined): boolean {
  if (action === "StopApplication") return stop(turn, appId);
  if (!app) return true; // A forced later deployment has removed it.
  switch (action) {
    case "StartApplication":
      return true; // Nothing to start yet; its instances come with the scale step of its layer.
    case "ScaleApplication":
      return scale(turn, app, new Set(plan.toKill[appId])) && giveUpReplaced(turn, app);
    case "RestartApplication":
      return replace(turn, app) && giveUpReplaced(turn, app);
    default:
      return unreachable(action);
  }
}

function stop(turn: Turn, appId: string): boolean {
  giveUpAll(turn, appId);
  return turn.state.instances.ofApp(appId).every(isUnreachable);
}

/**
 * Instances of a former definition that have been out of reach for long do not hold a deployment up. When it ends they are given up: one that
 * came back later would be kept in place of a new one.
 * @returns false when there are more than one step may give up
 */
function giveUpReplaced(turn: Turn, app: App): boolean {
  const { instances } = turn.state;
  if (instances.countOf(app.id) === instances.tallyOf(app.id).counted) return true;
  const isReplaced = (instance: Instance): boolean => !isNew(app, instance) && instance.condition === "UnreachableInactive";
  giveUp(turn, app.id, instances.ofApp(app.id).filter(isReplaced));
  return instances.countWhere(app.id, isReplaced) === 0;
}

/** Finished when the surplus is gone and enough instances run, healthy where the app has health checks, and the new ones ready. */
function scale(turn: Turn, app: App, preferred: ReadonlySet<string>): boolean {
  scaleTo(turn, app, app.instances, preferred);
  const { instances } = turn.state;
  const { leaving, counted, healthy, notSick } = instances.tallyOf(app.id);
  if (leaving > 0) return false;
  if (counted > app.instances) return false; // More than one step may give up.
  if (notSick < app.instances) return false;
  if (healthy >= app.instances && app.readinessChecks.length === 0 && !isCautious(app)) return true;
  const isFit = (instance: Instance): boolean =>
    counts(instance) && isGood(app, instance) && !isAwaited(turn.state, instance) && isSteady(turn, app, instance);
  return instances.countWhere(app.id, isFit) >= app.instances;
}

/** A new instance has to prove its health where the app has checks. One of another definition may have none: it is good until found sick. */
export function isGood(app: App, instance: Instance): boolean {
  return isHealthy(instance, isNew(app, instance) && app.healthChecks.length > 0);
}

/** Where nobody asked for more care: by then a program that isn't there, or that knows no such option, has ended. */
const firstMomentMs = 2_000;

/** Whoever has a way back in mind wants to know first that an instance does not end at once. @returns 0 when it counts */
export function steadyInMs(app: App, { sinceMs }: Instance, nowMs: number): number {
  return isCautious(app) ? Math.max(0, sinceMs + steadyMs - nowMs) : 0;
}

function isSteady(turn: Turn, app: App, instance: Instance, leftMs = steadyInMs(app, instance, turn.nowMs)): boolean {
  if (leftMs > 0) setTimer(turn, `steady/${app.id}`, turn.nowMs + leftMs, { kind: "steadyCheck", appId: app.id });
  return leftMs === 0;
}

/** Whether an old instance may give way to it, if one is left. Health checks tell more than time. */
function isProven(turn: Turn, app: App, instance: Instance, isLeft: boolean): boolean {
  const hasChecks = app.healthChecks.length + app.readinessChecks.length > 0;
  const momentMs = hasChecks || !isLeft ? 0 : Math.max(0, instance.sinceMs + firstMomentMs - turn.nowMs);
  return isSteady(turn, app, instance, Math.max(momentMs, steadyInMs(app, instance, turn.nowMs)));
}

function isCautious({ upgradeStrategy: { deadlineSeconds, canary } }: App): boolean {
  return deadlineSeconds !== undefined || canary !== undefined;
}

/**
 * The rolling restart: old instances give way to new ones within the bounds of the upgrade strategy.
 * @param canaries how many instances are replaced for now
 * @param stable the definition of all other instances; without one, missing instances are new
 */
function replace(turn: Turn, app: App, canaries = app.instances, stable?: App): boolean {
  const isFresh = (instance: Instance): boolean => isNew(app, instance);
  const isFit = (instance: Instance): boolean => isGood(app, instance);
  // An old one that only waits for an offer has nothing to keep alive.
  const isIdle = (instance: Instance): boolean => !hasLiveTask(instance) && !isSuspended(instance);
  const idle = turn.state.instances.ofApp(app.id).filter((instance) => !isFresh(instance) && isIdle(instance));
  if (!stable) giveUp(turn, app.id, idle);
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
  const moves = replaceMoves(
    {
      wanted,
      oldHealthy: oldHealthy - healthyStay,
      oldUnhealthy: Math.max(0, old.length - oldHealthy - (stay - healthyStay)),
      oldDying: instances.filter((instance) => !counts(instance) && !isUnreachable(instance)).length,
      newTotal: fresh.length,
      newReady: fresh.filter(
        (instance) => isFit(instance) && isReady(turn.state, app, instance) && isProven(turn, app, instance, old.length > 0),
      ).length,
      staying: { healthy: healthyStay, unhealthy: stay - healthyStay },
    },
    strategyOf(app),
  );
  // The canaries of a cancelled deployment are replaced before the instances of the stable definition.
  const isStable = (instance: Instance): number => Number(stable !== undefined && isNew(stable, instance));
  const order = orderOfKills(turn, app, old).sort((a, b) => isStable(a) - isStable(b));
  // What runs where data is and cannot be reached is waited for: a new instance elsewhere would be without it.
  const canEnd = (instance: Instance): boolean => !isUnreachable(instance) || !instance.reservation;
  giveUp(turn, app.id, order.filter((instance) => !isFit(instance) && canEnd(instance)).slice(0, moves.killUnhealthy));
  giveUp(turn, app.id, order.filter(isFit).slice(0, moves.killHealthy));
  scheduleInstances(turn, app, moves.start);
  if (stable) fillWithStable(turn, app, stable, stay);
  return moves.isDone;
}

/** Instances with data that can't be reached are waited for only as far as the app needs them: a restart may also scale down. */
function trimLost(turn: Turn, app: App): void {
  const { instances } = turn.state;
  const surplus = instances.tallyOf(app.id).counted - app.instances;
  if (surplus <= 0 || !isResident(app)) return;
  const lost = instances.ofApp(app.id).filter((instance) => counts(instance) && isUnreachable(instance));
  giveUp(turn, app.id, orderOfKills(turn, app, lost).slice(0, surplus));
}

/** There are too many new instances after the app is scaled down, or when an unreachable one returns after it was replaced. */
function trimNew(turn: Turn, app: App, max: number): void {
  const fresh = turn.state.instances.ofApp(app.id).filter((instance) => counts(instance) && isNew(app, instance));
  if (fresh.length > max) giveUp(turn, app.id, orderOfKills(turn, app, fresh).slice(0, fresh.length - max));
}

/**
 * What comes back from machines that could not be reached takes room that new instances were scheduled for. Those that have no task are
 * withdrawn: the moves decide anew which old one goes, and schedule new ones when it has gone.
 */
function trimWaiting(turn: Turn, app: App): void {
  const most = mostAtOnce(app);
  if (turn.state.instances.countOf(app.id) <= most) return;
  const present = turn.state.instances.ofApp(app.id).filter((instance) => counts(instance) || isLeaving(instance));
  const waiting = present.filter((instance) => !hasLiveTask(instance));
  giveUp(turn, app.id, waiting.slice(0, Math.max(0, present.length - most)));
}

function orderOfKills(turn: Turn, app: App, instances: readonly Instance[]): Instance[] {
  return inKillOrder(app, instances, (instance) => isBeingKilled(turn.state.kills, instance));
}
