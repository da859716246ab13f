/**
 * Timers for deployment deadlines and for the automatic promotion of canaries. A new leader restarts both timers from zero,
 * because the cluster may have been without a leader for a long time.
 */
import { dataStepsOf, type Deployment, type DeploymentPlan, isPaused } from "../model/deployment.ts";
import { isScheduled } from "../model/instance.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { copyFailureOf } from "../state/release-copies.ts";
import { migrationBackups, volumeOperationOf } from "../state/volume-operation-state.ts";
import { clearTimer, setTimer, type Turn } from "../turn.ts";

/** Starts the deadline timer of a deployment, using the shortest deadline among its apps. */
export function watchDeadline(turn: Turn, plan: DeploymentPlan): void {
  const seconds = deadlineSeconds(plan);
  if (seconds === undefined) return;
  setTimer(turn, deadlineTimer(plan), turn.nowMs + seconds * 1000, { kind: "deploymentOverdue", deploymentId: plan.id });
}

/**
 * Updates the deadline timer after some apps were removed from a deployment. The timer is cleared if none of the remaining apps
 * has a deadline.
 */
export function updateDeadline(turn: Turn, before: Deployment, after: Deployment): void {
  const isSame = deadlineSeconds(before.plan) === deadlineSeconds(after.plan) && isPaused(before) === isPaused(after);
  if (isSame) return;
  clearTimer(turn, deadlineTimer(before.plan));
  if (!isPaused(after)) watchDeadline(turn, after.plan);
}

/**
 * Restarts the deadline of an overdue deployment if one of its instances was preempted during the last period, or is still waiting
 * after a preemption, or if it has been downloading, or copying or saving a volume. The delay then says nothing about the new version.
 * @returns whether the deadline was restarted
 */
export function extendDeadline(turn: Turn, deploymentId: string): boolean {
  const { deployments, preemptions, instances } = turn.state;
  const plan = deployments.get(deploymentId)?.plan;
  if (!plan || copyFailureOf(turn.state, plan) !== undefined) return false;
  const sinceMs = Math.max(Date.parse(plan.version), turn.nowMs - (deadlineSeconds(plan) ?? 0) * 1000);
  const isPreempted = [...preemptions].some(([appId, { instanceId, taskId, atMs }]) => {
    const instance = instances.get(instanceId);
    return appId in plan.change.apps && (atMs > sinceMs || (instance?.task?.id === taskId && isScheduled(instance)));
  });
  const isCopying = dataStepsOf(plan).some(({ operationId }) => {
    const { step, order, finishedAtMs = Infinity } = volumeOperationOf(turn.state, operationId) ?? { finishedAtMs: 0 };
    // Without a transfer, this step waits for the deployment.
    return finishedAtMs > sinceMs && (step !== "copying" || order !== undefined);
  });
  const isSaving = migrationBackups(turn.state, plan.version).some(({ finishedAtMs = Infinity }) => finishedAtMs > sinceMs);
  const isDownloading = [...instances.launching()].some(
    ({ appId, task }) => appId in plan.change.apps && (task?.progress?.atMs ?? 0) > sinceMs,
  );
  const isDelayed = isPreempted || isDownloading || isCopying || isSaving;
  if (isDelayed) watchDeadline(turn, plan);
  return isDelayed;
}

export function deadlineSeconds({ change, isReturn }: DeploymentPlan): number | undefined {
  if (isReturn) return undefined;
  let shortest: number | undefined;
  for (const { after } of Object.values(change.apps)) {
    const seconds = after?.upgradeStrategy.deadlineSeconds;
    if (seconds !== undefined && (shortest === undefined || seconds < shortest)) shortest = seconds;
  }
  return shortest;
}

/**
 * Stops the deadline timer when the deployment pauses, and restarts the timer when the deployment resumes. A deployment is paused
 * while all unfinished apps of its current step are waiting for promotion.
 */
export function watchPause(turn: Turn, deployment: Deployment, wasPaused: boolean): void {
  if (isPaused(deployment) === wasPaused) return;
  if (wasPaused) watchDeadline(turn, deployment.plan);
  else clearTimer(turn, deadlineTimer(deployment.plan));
}

/** Records whether an app is waiting for promotion. Each app has its own timer for `pauseSeconds`. */
export function recordPause(turn: Turn, { plan, paused }: Deployment, appId: string, isWaiting: boolean): void {
  if (paused.has(appId) === isWaiting) return;
  const seconds = pauseSeconds(turn.state, appId);
  if (!isWaiting) {
    paused.delete(appId);
    return clearTimer(turn, pauseTimer(plan, appId));
  }
  paused.add(appId);
  if (seconds !== undefined)
    setTimer(turn, pauseTimer(plan, appId), turn.nowMs + seconds * 1000, { kind: "pauseEnded", deploymentId: plan.id, appId });
}

/** Returns undefined if the canaries of the app wait for a manual promotion. */
export function pauseSeconds({ root }: Pick<MarathonState, "root">, appId: string): number | undefined {
  return root.apps.get(appId)?.upgradeStrategy.canary?.pauseSeconds;
}

export function clearDeploymentTimers(turn: Turn, { plan, paused }: Deployment): void {
  if (deadlineSeconds(plan) !== undefined) clearTimer(turn, deadlineTimer(plan));
  for (const appId of paused) clearTimer(turn, pauseTimer(plan, appId));
}

function deadlineTimer({ id }: DeploymentPlan): string {
  return `deadline/${id}`;
}

function pauseTimer({ id }: DeploymentPlan, appId: string): string {
  return `pause/${id}${appId}`;
}
