import { recordHistory } from "../history/record-history.ts";
import { type Deployment, type DeploymentPlan, isPaused } from "../model/deployment.ts";
import { storeKeys } from "../store-keys.ts";
import { log, type Turn } from "../turn.ts";
import { isPromoted } from "../versions/canaries.ts";
import { recordPause, watchPause } from "./deployment-timers.ts";

export function onPauseEnded(turn: Turn, deploymentId: string, appId: string): void {
  const deployment = turn.state.deployments.get(deploymentId);
  if (deployment?.paused.has(appId)) promote(turn, deployment, [appId]);
}

/**
 * Returns the apps that the next promotion applies to. These are the apps with unpromoted canaries in the first unfinished step
 * that has any. The apps of later steps are promoted separately.
 */
export function nextToPromote({ plan, stepIndex }: Deployment): readonly string[] {
  const hasCanaries = (id: string): boolean =>
    plan.change.apps[id]?.after?.upgradeStrategy.canary !== undefined && !isPromoted(plan, id);
  const byStep = plan.steps
    .slice(stepIndex)
    .map(({ actions }) => actions.flatMap(({ action, app }) => (action === "RestartApplication" && hasCanaries(app) ? app : [])));
  return byStep.find((ids) => ids.length > 0) ?? [];
}

/** Promotes the canaries of these apps, so that their remaining instances are updated. */
export function promote(turn: Turn, deployment: Deployment, appIds: readonly string[]): void {
  const ids = appIds.filter((id) => !isPromoted(deployment.plan, id));
  if (ids.length === 0) return;
  const promoted = { ...deployment.plan.promoted, ...Object.fromEntries(ids.map((id) => [id, true] as const)) };
  const plan: DeploymentPlan = { ...deployment.plan, promoted };
  const next: Deployment = { ...deployment, plan };
  const wasPaused = isPaused(deployment);
  turn.state.deployments.set(plan.id, next);
  turn.persist(storeKeys.deployment(plan.id), plan);
  for (const id of ids) {
    log(turn, "info", `Promoted the canaries of ${id} in deployment ${plan.id}`);
    recordHistory(turn, id, { code: "promoted", deploymentId: plan.id });
    recordPause(turn, next, id, false);
    turn.touchedApps.add(id);
  }
  watchPause(turn, next, wasPaused);
}
