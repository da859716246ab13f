/**
 * Lets an app start as soon as its own dependencies allow it, without waiting for the other apps of earlier steps. Definitions that
 * use only the fields of Apache Marathon keep its strict steps.
 */
import { type Deployment, type DeploymentPlan, isBusyWith, type Need } from "../model/deployment.ts";
import { type Instance, isNew } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { wantedBy } from "../runspec/dependency-graph.ts";
import type { Root, RootChange } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";
import { canariesOf } from "../versions/canaries.ts";

/** The needs are checked after every event of a deployment. Beyond this many apps and dependencies, apps wait for their steps. */
const maxLinks = 2_000;

/** @param migrations the migrations that the plan runs, which removals wait for */
export function needsOf(root: Root, { apps }: RootChange, migrations: readonly string[]): DeploymentPlan["needs"] {
  const ids = Object.keys(apps);
  const optsIn = (app: App | null | undefined): boolean =>
    (app?.lifecycle ?? app?.dependencyOptions ?? app?.compose) !== undefined;
  let left = maxLinks - ids.length;
  if (left < 0 || !ids.some((id) => optsIn(apps[id]?.after))) return undefined;
  const ofApp = (app: App): Need[] | undefined => {
    const found: Need[] = [];
    const through = new Set([app]);
    for (const dependant of through) {
      for (const id of wantedBy(root, dependant)) {
        if (root.groups.has(id) || --left < 0) return undefined;
        const dependency = root.apps.get(id);
        if (dependency && apps[id]) found.push(needOf(dependant, id));
        else if (dependency) through.add(dependency);
      }
    }
    return found;
  };
  const ofRemoval = (): Need[] | undefined =>
    migrations.length > 0 && (left -= migrations.length) >= 0 ? migrations.map((app) => ({ app })) : undefined;
  const needs: Record<string, readonly Need[]> = {};
  for (const [id, { after }] of Object.entries(apps)) {
    const found = after ? ofApp(after) : ofRemoval();
    if (found) needs[id] = found;
  }
  return needs;
}

export function needOf({ dependencyOptions }: App, app: string): Need {
  const { condition, required = true } = dependencyOptions?.[app] ?? {};
  return { app, until: condition === "started" ? "started" : required ? undefined : "checked" };
}

export function startEarly(turn: Turn, deployment: Deployment): void {
  const { plan, stepIndex, open, early } = deployment;
  const isPlacing = ({ action }: { readonly action: string }): boolean =>
    action === "ScaleApplication" || action === "RestartApplication";
  if (!plan.needs || !plan.steps[stepIndex]?.actions.some(isPlacing)) return;
  for (const action of plan.steps.slice(stepIndex + 1).flatMap(({ actions }) => actions)) {
    if (early.has(action.app) || !plan.needs[action.app]?.every((need) => isMet(turn.state, deployment, need))) continue;
    early.add(action.app);
    open.set(action.app, action);
    turn.touchedApps.add(action.app);
  }
}

function isMet({ root, instances }: MarathonState, deployment: Deployment, { app: id, until }: Need): boolean {
  if (!isBusyWith(deployment, id)) return true;
  const [app, action] = [root.apps.get(id), deployment.open.get(id)?.action];
  if (!until || !app || !action) return false;
  if (action === "RestartApplication" && canariesOf(deployment.plan, app) !== undefined) return false;
  if (until === "checked" && app.lifecycle === "once") return false;
  const hasReached = ({ condition, healthy }: Instance): boolean =>
    until === "started" ? condition === "Running" : healthy === false || condition === "Failed";
  return instances.countWhere(id, (instance) => isNew(app, instance) && hasReached(instance)) > 0;
}
