import { noteChange, noteStopped, recordRolledOut } from "../history/deployment-history.ts";
import { removeLaunchRecords } from "../launch-queue/remove-from-queue.ts";
import {
  affectedApps,
  atStep,
  isBusyWith,
  isPaused,
  type Deployment,
  type DeploymentPlan,
  isStepFinished,
} from "../model/deployment.ts";
import { isNew } from "../model/instance.ts";
import { type CancelReason, publishFailed, publishStep, publishSucceeded } from "../outbox/deployment-events.ts";
import { awaitReadiness, forgetReadiness } from "../probes/readiness-checks.ts";
import { msOfTimestamp } from "../runspec/timestamp.ts";
import { appsPerSlice } from "../slices.ts";
import { copyFailureOf } from "../state/release-copies.ts";
import { storeKeys } from "../store-keys.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { forgetHealthyVersions } from "../versions/version-health.ts";
import { advanceAction } from "./actions.ts";
import { clearDeploymentTimers, recordPause, updateDeadline, watchDeadline, watchPause } from "./deployment-timers.ts";
import { discardAbandonedSecrets, settleSecretsOfFinished, settleSecretsOfStopped } from "./settle-secrets.ts";
import { deploymentOfApps } from "./split-plan.ts";
import { startEarly } from "./start-early.ts";

/**
 * Starts a deployment. The deployment advances once the current event has been handled, and again after every later event that
 * affects one of its apps.
 */
export function startDeployment(turn: Turn, deployment: Deployment, encoded: Uint8Array): void {
  const { plan } = deployment;
  turn.state.deployments.set(plan.id, deployment);
  turn.state.counters["deployments"]++;
  turn.persist(storeKeys.deployment(plan.id), encoded);
  logChange(turn, plan, "starts");
  publishStep(turn, "deployment_info", deployment);
  noteChange(turn, plan);
  const affected = affectedApps(plan);
  for (const appId of affected) turn.touchedApps.add(appId);
  if (affected.length > appsPerSlice) turn.leaveAppsUnsettled();
  checkReadinessOfRunning(turn, plan);
  watchDeadline(turn, plan);
  // Deployments normally advance when one of their apps changes. An empty plan has no apps, so advance it here.
  if (deployment.open.size === 0) advance(turn, deployment, []);
}

/** Resumes the deployments of the previous leader, and repeats the readiness checks of the instances that they launched. */
export function resumeDeployments(turn: Turn): void {
  discardAbandonedSecrets(turn);
  for (const deployment of [...turn.state.deployments.values()]) {
    const { plan } = deployment;
    for (const appId of affectedApps(plan)) turn.touchedApps.add(appId);
    noteChange(turn, plan);
    checkReadinessOfRunning(turn, plan, msOfTimestamp(plan.version));
    if (copyFailureOf(turn.state, plan) !== undefined)
      setTimer(turn, `failed/${plan.id}`, turn.nowMs, { kind: "deploymentOverdue", deploymentId: plan.id });
    watchDeadline(turn, plan);
    if (deployment.open.size === 0) advance(turn, deployment, []);
  }
}

/**
 * Starts readiness checks for instances that are already running. For a restart action, these are the instances that already have
 * the new definition, which is possible in a rollback. For a scale action, they are the instances that started at or after
 * `sinceMs`.
 */
function checkReadinessOfRunning(turn: Turn, plan: DeploymentPlan, sinceMs = Infinity): void {
  const { root, instances } = turn.state;
  for (const { action, app: appId } of plan.steps.flatMap((step) => step.actions)) {
    const app = root.apps.get(appId);
    if (!app?.readinessChecks.length) continue;
    const isRestart = action === "RestartApplication";
    for (const instance of instances.ofApp(appId)) {
      const isWaitedFor = isRestart ? isNew(app, instance) : (instance.task?.startedAtMs ?? 0) >= sinceMs;
      if (instance.condition === "Running" && isWaitedFor) awaitReadiness(turn, instance);
    }
  }
}

/**
 * Cancels a deployment without undoing the changes that it has made.
 * @param successor the plan that replaces the deployment; readiness results are kept for the apps that are in both plans
 */
export function cancelDeployment(turn: Turn, deployment: Deployment, reason: CancelReason, successor?: DeploymentPlan): void {
  removeDeployment(turn, deployment, successor);
  log(
    turn,
    "warn",
    `Deployment ${deployment.plan.id} of ${namesOf(deployment.plan)} stopped before completion: ${reason.message}`,
  );
  noteStopped(turn, deployment.plan, reason.code);
  turn.state.releases.endDeployment(turn, deployment.plan.id, reason);
  settleSecretsOfStopped(turn, deployment.plan.id, reason, successor);
  publishFailed(turn, deployment.plan, reason);
}

/**
 * Removes from a deployment all apps that a newer plan (`successor`) also changes. The deployment continues with its remaining
 * apps, or is cancelled if none remain.
 */
export function detachApps(turn: Turn, deployment: Deployment, reason: CancelReason, successor: DeploymentPlan): void {
  const others = new Set(affectedApps(deployment.plan).filter((id) => !successor.change.apps[id]));
  if (others.size === 0) return cancelDeployment(turn, deployment, reason, successor);
  const detached = affectedApps(deployment.plan).filter((id) => !others.has(id));
  noteStopped(turn, deployment.plan, reason.code, detached);
  turn.state.releases.endDeployment(turn, deployment.plan.id, reason);
  settleSecretsOfStopped(turn, deployment.plan.id, reason, successor);
  const rest = deploymentOfApps(deployment, others);
  const { deployments } = turn.state;
  deployments.delete(rest.plan.id);
  deployments.set(rest.plan.id, rest);
  turn.persist(storeKeys.deployment(rest.plan.id), rest.plan);
  log(turn, "info", `Deployment ${rest.plan.id} continues without ${namesOf(successor)}: ${reason.message}`);
  updateDeadline(turn, deployment, rest);
  for (const appId of rest.open.keys()) turn.touchedApps.add(appId);
  if (isStepFinished(rest)) advance(turn, rest, []);
}

/**
 * Logs a message about a deployment, unless the deployment affects no apps. Such empty deployments exist because every request
 * needs a deployment ID for its response and its events, even if it changes nothing.
 */
function logChange(turn: Turn, plan: DeploymentPlan, what: string): void {
  if (affectedApps(plan).length > 0) log(turn, "info", `Deployment ${plan.id} of ${namesOf(plan)} ${what}`);
}

/** Lists only the first few apps, to keep log lines short. */
function namesOf(plan: DeploymentPlan): string {
  const ids = affectedApps(plan);
  return ids.length > 5 ? `${ids.slice(0, 5).join(", ")} and ${ids.length - 5} more` : ids.join(", ") || "nothing";
}

/**
 * Removes a finished or cancelled deployment. If the deployment deleted apps, their records are removed too, unless the apps have
 * since been created again.
 */
export function removeDeployment(turn: Turn, deployment: Deployment, successor?: DeploymentPlan): void {
  const { plan } = deployment;
  turn.state.deployments.delete(plan.id);
  turn.persist(storeKeys.deployment(plan.id), undefined);
  clearDeploymentTimers(turn, deployment);
  forgetReadiness(turn, (appId) => plan.change.apps[appId] !== undefined && successor?.change.apps[appId] === undefined);
  for (const appId of affectedApps(plan)) {
    turn.touchedApps.add(appId);
    if (plan.change.apps[appId]?.after === null && !turn.state.root.apps.has(appId)) forgetApp(turn, appId);
  }
}

/** Returns the deployment that is still changing an app, if any. */
export function deploymentBusyWith(turn: Turn, appId: string): Deployment | undefined {
  return turn.state.deployments.ofApp(appId).find((deployment) => isBusyWith(deployment, appId));
}

/**
 * Advances a deployment as far as possible, based on the apps whose state has changed (`touched`). If a new step begins, its apps
 * are marked as touched, so that they are evaluated later.
 */
export function advance(turn: Turn, deployment: Deployment, touched: readonly string[]): void {
  const next = advanceStep(turn, deployment, touched);
  if (!next) return;
  for (const appId of next.open.keys()) turn.touchedApps.add(appId);
  if (isStepFinished(next)) advance(turn, next, []);
}

/** @returns the deployment at its next step, or undefined if it must wait or has finished */
function advanceStep(turn: Turn, deployment: Deployment, touched: readonly string[]): Deployment | undefined {
  const { plan, open, stepIndex } = deployment;
  const wasPaused = isPaused(deployment);
  for (const appId of touched) {
    const action = open.get(appId);
    if (!action) continue;
    const progress = advanceAction(turn, plan, action);
    if (progress === "done") open.delete(appId);
    if (!isBusyWith(deployment, appId)) recordRolledOut(turn, plan, appId);
    recordPause(turn, deployment, appId, progress === "paused");
  }
  startEarly(turn, deployment);
  watchPause(turn, deployment, wasPaused);
  if (!isStepFinished(deployment)) return undefined;
  if (stepIndex >= plan.steps.length) {
    if (plan.isolates) setTimer(turn, `isolation/${plan.id}`, turn.nowMs, { kind: "isolationDue", deploymentId: plan.id });
    else finish(turn, deployment);
    return undefined;
  }
  publishStep(turn, "deployment_step_success", deployment);
  const next = atStep(deployment, stepIndex + 1);
  turn.state.deployments.set(plan.id, next);
  if (next.stepIndex < plan.steps.length) publishStep(turn, "deployment_info", next);
  return next;
}

function finish(turn: Turn, deployment: Deployment): void {
  const { plan } = deployment;
  settleSecretsOfFinished(turn, plan.id);
  removeDeployment(turn, deployment);
  turn.state.counters["deployments.finished"]++;
  logChange(turn, plan, "finished");
  turn.state.releases.endDeployment(turn, plan.id);
  publishSucceeded(turn, plan);
}

function forgetApp(turn: Turn, appId: string): void {
  turn.publish("app_terminated_event", { appId });
  removeLaunchRecords(turn, appId);
  forgetHealthyVersions(turn, appId);
  if (turn.state.unknownFields.delete(appId)) turn.persist(storeKeys.unknownFields(appId), undefined);
}
