/** When a deployment has failed, and when one that is paused goes on by itself. A new leader counts both anew: it may have been missing for long. */
import { type Deployment, type DeploymentPlan, isPaused } from "../model/deployment.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { clearTimer, setTimer, type Turn } from "../turn.ts";

/** Sets the time by which a deployment has to be done: the shortest that one of its apps has. */
export function watchDeadline(turn: Turn, plan: DeploymentPlan): void {
  const seconds = deadlineSeconds(plan);
  if (seconds === undefined) return;
  setTimer(turn, deadlineTimer(plan), turn.nowMs + seconds * 1000, { kind: "deploymentOverdue", deploymentId: plan.id });
}

/** Called when apps have left a deployment. Its deadline goes with them if none of the remaining apps has one. */
export function reviseDeadline(turn: Turn, before: Deployment, after: Deployment): void {
  const isSame = deadlineSeconds(before.plan) === deadlineSeconds(after.plan) && isPaused(before) === isPaused(after);
  if (isSame) return;
  clearTimer(turn, deadlineTimer(before.plan));
  if (!isPaused(after)) watchDeadline(turn, after.plan);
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

/** The deadline does not count while all open apps of a deployment are paused. Afterwards it starts again. */
export function watchPause(turn: Turn, deployment: Deployment, wasPaused: boolean): void {
  if (isPaused(deployment) === wasPaused) return;
  if (wasPaused) watchDeadline(turn, deployment.plan);
  else clearTimer(turn, deadlineTimer(deployment.plan));
}

/** Records whether an app waits for its promotion. Each app has its own timer for `pauseSeconds`. */
export function notePause(turn: Turn, { plan, paused }: Deployment, appId: string, isWaiting: boolean): void {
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

export function forgetTimes(turn: Turn, { plan, paused }: Deployment): void {
  if (deadlineSeconds(plan) !== undefined) clearTimer(turn, deadlineTimer(plan));
  for (const appId of paused) clearTimer(turn, pauseTimer(plan, appId));
}

function deadlineTimer({ id }: DeploymentPlan): string {
  return `deadline/${id}`;
}

function pauseTimer({ id }: DeploymentPlan, appId: string): string {
  return `pause/${id}${appId}`;
}
