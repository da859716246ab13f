import { actionOn, type DeploymentAction, type DeploymentPlan, type DeploymentStep } from "../model/deployment.ts";
import type { App } from "../runspec/app/app.ts";
import { dependencyLayers } from "../runspec/dependency-graph.ts";
import type { Root, RootChange } from "../runspec/root.ts";

/**
 * Plans the steps from one root group to the next. The plan first stops the removed apps, then creates the new apps with zero
 * instances, and finally scales or restarts the new and changed apps in dependency order. Empty steps are omitted.
 * @param mustRestart apps whose instances are replaced although their definition is unchanged
 */
export function planDeployment(
  id: string,
  target: Root,
  change: RootChange,
  toKill: DeploymentPlan["toKill"],
  mustRestart: ReadonlySet<string> = new Set(),
): DeploymentPlan {
  const apps = Object.values(change.apps);
  const removed = apps.flatMap(({ before, after }) => (before && !after ? [before] : []));
  const added = apps.flatMap(({ before, after }) => (after && !before ? [after] : []));
  const steps: DeploymentStep[] = [
    { actions: removed.map((app) => actionOn(app, "StopApplication")) },
    { actions: added.map((app) => actionOn(app, "StartApplication")) },
    ...layeredSteps(target, change, mustRestart),
  ];
  return { id, version: target.version, steps: steps.filter((step) => step.actions.length > 0), change, toKill };
}

function layeredSteps(target: Root, change: RootChange, mustRestart: ReadonlySet<string>): DeploymentStep[] {
  const layers = dependencyLayers(target) ?? new Map<string, number>();
  const byLayer = new Map<number, DeploymentAction[]>();
  for (const [id, { before, after }] of Object.entries(change.apps)) {
    const action = after && actionFor(before, after, mustRestart.has(id));
    if (!action) continue;
    const layer = layers.get(id) ?? 0;
    const actions = byLayer.get(layer);
    if (actions) actions.push(action);
    else byLayer.set(layer, [action]);
  }
  return [...byLayer].sort(([a], [b]) => a - b).map(([, actions]) => ({ actions }));
}

function actionFor(before: App | null, after: App, mustRestart: boolean): DeploymentAction {
  const isChanged = before !== null && before.versionInfo.lastConfigChangeAt !== after.versionInfo.lastConfigChangeAt;
  const isRestart = after.instances > 0 && (isChanged || mustRestart);
  return actionOn(after, isRestart ? "RestartApplication" : "ScaleApplication");
}
