import { forgetTraces } from "../launch-queue/remove-from-queue.ts";
import { affectedApps, atStep, isBusyWith, isPaused, type Deployment, type DeploymentPlan } from "../model/deployment.ts";
import { isNew } from "../model/instance.ts";
import { type CancelReason, publishFailed, publishStep, publishSucceeded } from "../outbox/deployment-events.ts";
import { awaitReadiness, forgetReadiness } from "../probes/readiness-checks.ts";
import { msOfTimestamp } from "../runspec/timestamp.ts";
import { appsPerSlice } from "../slices.ts";
import { storeKeys } from "../store-keys.ts";
import { log, type Turn } from "../turn.ts";
import { forgetHealthyVersions } from "../versions/version-health.ts";
import { advanceAction } from "./actions.ts";
import { forgetTimes, notePause, reviseDeadline, watchDeadline, watchPause } from "./deployment-times.ts";
import { deploymentOfApps } from "./split-plan.ts";

/** Begins to carry a plan out. It moves on at the end of this step, and of every later one that touches its apps. */
export function startDeployment(turn: Turn, deployment: Deployment, encoded: Uint8Array): void {
  const { plan } = deployment;
  turn.state.deployments.set(plan.id, deployment);
  turn.state.counters["deployments"]++;
  turn.persist(storeKeys.deployment(plan.id), encoded);
  logChange(turn, plan, "starts");
  publishStep(turn, "deployment_info", deployment);
  const affected = affectedApps(plan);
  for (const appId of affected) turn.touchedApps.add(appId);
  if (affected.length > appsPerSlice) turn.leaveAppsUnsettled();
  awaitSurvivors(turn, plan);
  watchDeadline(turn, plan);
  if (deployment.open.size === 0) advance(turn, deployment, []); // Nothing will touch it.
}

/** The deployments that another Marathon has begun go on: what they have launched is asked again whether it is ready. */
export function resumeDeployments(turn: Turn): void {
  for (const deployment of [...turn.state.deployments.values()]) {
    const { plan } = deployment;
    for (const appId of affectedApps(plan)) turn.touchedApps.add(appId);
    awaitSurvivors(turn, plan, msOfTimestamp(plan.version));
    watchDeadline(turn, plan);
    if (deployment.open.size === 0) advance(turn, deployment, []);
  }
}

/**
 * A restart waits also for running instances that are of the new definition already: a rollback finds such. Scaling waits for those
 * only that run since `sinceMs`.
 */
function awaitSurvivors(turn: Turn, plan: DeploymentPlan, sinceMs = Infinity): void {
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
 * Takes a deployment off the list without finishing it. What it has changed so far stays.
 * @param successor the plan that takes its place: it waits for the same instances to be ready
 */
export function cancelDeployment(turn: Turn, deployment: Deployment, reason: CancelReason, successor?: DeploymentPlan): void {
  remove(turn, deployment, successor);
  log(
    turn,
    "warn",
    `Deployment ${deployment.plan.id} of ${namesOf(deployment.plan)} stopped before completion: ${reason.message}`,
  );
  publishFailed(turn, deployment.plan, reason);
}

/** Moves the apps of `successor` out of a deployment, which continues with its other apps. It is cancelled if it has no others. */
export function detachApps(turn: Turn, deployment: Deployment, reason: CancelReason, successor: DeploymentPlan): void {
  const others = new Set(affectedApps(deployment.plan).filter((id) => !successor.change.apps[id]));
  if (others.size === 0) return cancelDeployment(turn, deployment, reason, successor);
  const rest = deploymentOfApps(deployment, others);
  const { deployments } = turn.state;
  deployments.delete(rest.plan.id);
  deployments.set(rest.plan.id, rest);
  turn.persist(storeKeys.deployment(rest.plan.id), rest.plan);
  log(turn, "info", `Deployment ${rest.plan.id} continues without ${namesOf(successor)}: ${reason.message}`);
  reviseDeadline(turn, deployment, rest);
  for (const appId of rest.open.keys()) turn.touchedApps.add(appId);
  if (rest.open.size === 0) advance(turn, rest, []);
}

/** A request that changes nothing makes a deployment, too, which its answer and the events name: for the log it is none. */
function logChange(turn: Turn, plan: DeploymentPlan, what: string): void {
  if (affectedApps(plan).length > 0) log(turn, "info", `Deployment ${plan.id} of ${namesOf(plan)} ${what}`);
}

/** The first few apps: a log line stays a line. */
function namesOf(plan: DeploymentPlan): string {
  const ids = affectedApps(plan);
  return ids.length > 5 ? `${ids.slice(0, 5).join(", ")} and ${ids.length - 5} more` : ids.join(", ") || "nothing";
}

/** However a deployment ends, the apps that it removed are gone, unless the present root has them (again). */
function remove(turn: Turn, deployment: Deployment, successor?: DeploymentPlan): void {
  const { plan } = deployment;
  turn.state.deployments.delete(plan.id);
  turn.persist(storeKeys.deployment(plan.id), undefined);
  forgetTimes(turn, deployment);
  forgetReadiness(turn, (appId) => plan.change.apps[appId] !== undefined && successor?.change.apps[appId] === undefined);
  for (const appId of affectedApps(plan)) {
    turn.touchedApps.add(appId);
    if (plan.change.apps[appId]?.after === null && !turn.state.root.apps.has(appId)) forgetApp(turn, appId);
  }
}

/** The deployment that an app has to wait for, if any. */
export function deploymentBusyWith(turn: Turn, appId: string): Deployment | undefined {
  return turn.state.deployments.ofApp(appId).find((deployment) => isBusyWith(deployment, appId));
}

/** Moves a deployment as far as it goes by what has become of these apps. Those of the next step are looked at when their turn comes. */
export function advance(turn: Turn, deployment: Deployment, touched: readonly string[]): void {
  const next = advanceStep(turn, deployment, touched);
  if (!next) return;
  for (const appId of next.open.keys()) turn.touchedApps.add(appId);
  if (next.open.size === 0) advance(turn, next, []);
}

/** @returns the deployment at its next step; `undefined` when it has to wait or is finished */
function advanceStep(turn: Turn, deployment: Deployment, touched: readonly string[]): Deployment | undefined {
  const { plan, open, stepIndex } = deployment;
  const wasPaused = isPaused(deployment);
  for (const appId of touched) {
    const action = open.get(appId);
    if (!action) continue;
    const progress = advanceAction(turn, plan, action);
    if (progress === "done") open.delete(appId);
    notePause(turn, deployment, appId, progress === "paused");
  }
  watchPause(turn, deployment, wasPaused);
  if (open.size > 0) return undefined;
  if (stepIndex >= plan.steps.length) {
    finish(turn, deployment);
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
  remove(turn, deployment);
  turn.state.counters["deployments.finished"]++;
  logChange(turn, plan, "finished");
  publishSucceeded(turn, plan);
}

function forgetApp(turn: Turn, appId: string): void {
  turn.publish("app_terminated_event", { appId });
  forgetTraces(turn, appId);
  forgetHealthyVersions(turn, appId);
  if (turn.state.unknownFields.delete(appId)) turn.persist(storeKeys.unknownFields(appId), undefined);
}
