import { actionOn, type DeploymentAction, type DeploymentPlan, type DeploymentStep, migrationsOf } from "../model/deployment.ts";
import type { App } from "../runspec/app/app.ts";
import { dependencyLayers } from "../runspec/dependency-graph.ts";
import type { Root, RootChange } from "../runspec/root.ts";
import { needsOf } from "./start-early.ts";

/**
 * Plans the steps from one root group to the next. The plan first stops the removed apps, then creates the new apps with zero
 * instances, and finally scales or restarts the new and changed apps in dependency order. Empty steps are omitted.
 * @param mustRestart apps whose instances are replaced although their definition is unchanged, and the migrations to run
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
  const layered = layeredSteps(target, change, mustRestart);
  const migrations = migrationsOf({ steps: layered, change });
  // The old version keeps all its apps until the migrations have succeeded. A removed migration must not overlap with a new one.
  const stopsLater = (app: App): boolean => migrations.length > 0 && app.lifecycle !== "once";
  const stop = (some: readonly App[]): DeploymentAction[] => some.map((app) => actionOn(app, "StopApplication"));
  if (migrations.length > 0) {
    const next = layered.findLastIndex((step) => migrationsOf({ steps: [step], change }).length > 0) + 1;
    layered[next] = { actions: [...stop(removed.filter(stopsLater)), ...(layered[next]?.actions ?? [])] };
  }
  const steps: DeploymentStep[] = [
    { actions: stop(removed.filter((app) => !stopsLater(app))) },
    { actions: added.map((app) => actionOn(app, "StartApplication")) },
    ...layered,
  ];
  const needs = layered.length > 1 ? needsOf(target, change, migrations) : undefined;
  return { id, version: target.version, steps: steps.filter((step) => step.actions.length > 0), change, toKill, needs };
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
  const isRestart = after.instances > 0 && (mustRestart || (isChanged && after.lifecycle !== "once"));
  return actionOn(after, isRestart ? "RestartApplication" : "ScaleApplication");
}
