/**
 * Rollbacks with Apache Marathon, which does not record whether a version was healthy.
 */
import type { Deployment } from "@mesolite/api";
import { change, marathonAt, optional } from "../cluster/request.ts";
import { print } from "../terminal/print.ts";
import { deployChange, follow, type Options, startDeployment } from "../change/deploy-change.ts";
import { findApp, type FoundApp } from "../change/find-app.ts";
import { CommandError } from "../report.ts";
import { affectedBy } from "../apply/deployments.ts";

/**
 * Rolls back the app's deployment if one is in progress, and otherwise deploys the app's previous version.
 * @param to a version to deploy instead
 */
export async function legacyRollBack(
  id: string,
  deployment: Deployment | undefined,
  to: string | undefined,
  options: Options,
): Promise<void> {
  if (deployment && affectedBy(deployment).length > 1)
    throw new CommandError(
      `Deployment ${deployment.id} also changes other apps. This Marathon can only roll back the whole deployment. ` +
        `To do that, send DELETE /v2/deployments/${deployment.id}`,
    );
  if (!deployment || to !== undefined)
    return deployVersion(await findApp(id, options.marathon), to, deployment ? { ...options, force: true } : options);
  await print(`Rolling back deployment ${deployment.id} of ${id}\n`);
  await deployChange({ id }, marathonAt(options.marathon).deployments.rollBack(deployment.id), options);
}

async function deployVersion({ kind, id, definition }: FoundApp, to: string | undefined, options: Options): Promise<void> {
  const client = marathonAt(options.marathon);
  const { force } = options;
  const stored = to === undefined ? await optional(client[kind].versions(id)) : undefined;
  // Choose the newest version that is older than the current one. The list can also contain newer versions, which are left by
  // deployments that were rolled back.
  const version = to ?? stored?.versions.toSorted().findLast((one) => one < (definition.version ?? ""));
  if (version === undefined) throw new CommandError(`${id} has no earlier version.`);
  const pod = kind === "pods" ? await optional(client.pods.version(id, version)) : undefined;
  if (kind === "pods" && !pod) throw new CommandError(`${id} has no version ${version}.`);
  await print(`${id}: rolling back to version ${version}\n`);
  const request = pod ? client.pods.put(id, pod, { force }) : client.apps.update(id, { version }, { force });
  const deploymentId = await startDeployment(id, request);
  if (kind === "apps" && definition.upgradeStrategy?.canary) await change(id, client.deployments.promote(deploymentId));
  await follow(deploymentId, { id }, options);
}
