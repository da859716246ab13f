import { isBusyWith, type Deployment, migrationsOf } from "../model/deployment.ts";
import type { Root, RootChange } from "../runspec/root.ts";

/**
 * Returns the apps that are in the middle of a rolling update in one of the cancelled deployments. The new deployment finishes
 * these updates. In Apache Marathon, such an app keeps running two configurations indefinitely.
 */
export function unfinishedRestarts(cancelled: readonly Deployment[], target: Root): ReadonlySet<string> {
  const restarting = cancelled.flatMap((deployment) => {
    // New apps must not start before a migration either.
    const isMigrating = migrationsOf(deployment.plan).some((app) => isBusyWith(deployment, app));
    const isHeld = (app: string): boolean => isMigrating && target.apps.get(app)?.lifecycle !== "once";
    return deployment.plan.steps
      .flatMap((step) => step.actions)
      .filter(({ action, app }) => (action === "RestartApplication" || isHeld(app)) && isBusyWith(deployment, app))
      .map(({ app }) => app);
  });
  return new Set(restarting.filter((app) => target.apps.has(app)));
}

/**
 * Adds unchanged apps to a change, so that the new deployment locks them too. Each app is recorded with the same `before` and
 * `after`, so a rollback of the change does not modify it.
 */
export function withApps(change: RootChange, apps: ReadonlySet<string>, target: Root): RootChange {
  const added = [...apps].flatMap((id) => {
    const app = target.apps.get(id);
    return app && !change.apps[id] ? [[id, { before: app, after: app }] as const] : [];
  });
  return added.length === 0 ? change : { ...change, apps: { ...change.apps, ...Object.fromEntries(added) } };
}
