import { isBusyWith, type Deployment } from "../model/deployment.ts";
import type { Root, RootChange } from "../runspec/root.ts";

/**
 * Returns the apps whose rolling update is interrupted by cancelling these deployments. The new deployment finishes those
 * updates. Apache Marathon leaves such an app running two configurations indefinitely.
 */
export function unfinishedRestarts(cancelled: readonly Deployment[], target: Root): ReadonlySet<string> {
  const restarting = cancelled.flatMap((deployment) =>
    deployment.plan.steps
      .flatMap((step) => step.actions)
      .filter(({ action, app }) => action === "RestartApplication" && isBusyWith(deployment, app))
      .map(({ app }) => app),
  );
  return new Set(restarting.filter((app) => target.apps.has(app)));
}

/** Adds these apps to a change so that the new deployment locks them too. Rolling the change back does not modify these apps. */
export function withApps(change: RootChange, apps: ReadonlySet<string>, target: Root): RootChange {
  const added = [...apps].flatMap((id) => {
    const app = target.apps.get(id);
    return app && !change.apps[id] ? [[id, { before: app, after: app }] as const] : [];
  });
  return added.length === 0 ? change : { ...change, apps: { ...change.apps, ...Object.fromEntries(added) } };
}
