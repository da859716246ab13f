import type { App } from "../runspec/app/app.ts";
import type { RootChange } from "../runspec/root.ts";
import { type Deployment, type DeploymentPlan, isBusyWith } from "./deployment.ts";

/**
 * Apps of which a deployment that is about to be cancelled has only canaries, and what they were before: they have not proved themselves, and
 * a change of something else, such as the number of instances, is no reason to promote them.
 */
export function provenBefore(cancelled: readonly Deployment[], { apps }: RootChange): NonNullable<DeploymentPlan["proven"]> {
  const proven = cancelled.flatMap((deployment) => {
    const { plan } = deployment;
    if (plan.isPromoted || plan.isReturn) return [];
    return Object.entries(plan.change.apps).flatMap(([id, { before, after }]): [string, App][] => {
      const app = plan.proven?.[id] ?? before;
      const isCanary = after?.upgradeStrategy.canary !== undefined && isBusyWith(deployment, id);
      return app && isCanary && apps[id]?.after ? [[id, app]] : [];
    });
  });
  return Object.fromEntries(proven);
}

/** What there is to go back to, with as many instances as the app has by now. */
export function provenChange({ change, proven = {} }: DeploymentPlan, version: string): RootChange {
  const apps = Object.entries(change.apps).map(([id, { before, after }]) => {
    const app = proven[id];
    if (!app || !after || app.instances === after.instances) return [id, { before: app ?? before, after }] as const;
    const versionInfo = { ...app.versionInfo, lastScalingAt: version };
    return [id, { before: { ...app, instances: after.instances, version, versionInfo }, after }] as const;
  });
  return { ...change, apps: Object.fromEntries(apps) };
}
