import { atStep, beginDeployment, type Deployment, type DeploymentPlan } from "../model/deployment.ts";
import { ancestorsOf } from "../runspec/path-id.ts";

/** Returns the part of a plan that affects the given apps, including the changes to their ancestor groups. */
export function planOfApps(plan: DeploymentPlan, appIds: ReadonlySet<string>, id = plan.id): DeploymentPlan {
  const pick = <T>(all: Readonly<Record<string, T>>, keys: Iterable<string> = appIds): Record<string, T> =>
    Object.fromEntries([...keys].flatMap((key) => (all[key] === undefined ? [] : [[key, all[key]]])));
  const steps = plan.steps.map(({ actions }) => ({ actions: actions.filter(({ app }) => appIds.has(app)) }));
  return {
    ...plan,
    id,
    steps: steps.filter(({ actions }) => actions.length > 0),
    change: { apps: pick(plan.change.apps), groups: pick(plan.change.groups, [...appIds].flatMap(ancestorsOf)) },
    needs: plan.needs && pick(plan.needs),
    toKill: pick(plan.toKill),
    unmigrated: plan.unmigrated && pick(plan.unmigrated),
    proven: plan.proven && pick(plan.proven),
    fills: plan.fills?.filter(({ users }) => users.some((user) => appIds.has(user))),
    copies: plan.copies?.filter(({ users }) => users.some((user) => appIds.has(user))),
    isolates: plan.isolates?.filter(({ appId }) => appIds.has(appId) || !plan.change.apps[appId]),
    promoted: plan.promoted && pick(plan.promoted),
  };
}

/** Restricts a deployment to the given apps and keeps its progress. */
export function deploymentOfApps(deployment: Deployment, appIds: ReadonlySet<string>): Deployment {
  const { plan, stepIndex, open, paused, early } = deployment;
  const remains = plan.steps.map(({ actions }) => actions.some(({ app }) => appIds.has(app)));
  const rest = { ...beginDeployment(planOfApps(plan, appIds)), open, paused, early };
  const next = atStep(rest, remains.slice(0, stepIndex).filter(Boolean).length);
  if (!remains[stepIndex]) return next;
  return {
    ...next,
    open: new Map([...open].filter(([id]) => appIds.has(id))),
    paused: new Set([...paused].filter((id) => appIds.has(id))),
  };
}
