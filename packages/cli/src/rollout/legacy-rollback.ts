/** Rollbacks with Apache Marathon and with older releases of Mesolite, which do not record whether a version was healthy. */
import { askToChange } from "../cluster/change-request.ts";
import { known } from "../cluster/request.ts";
import { print } from "../terminal/print.ts";
import { begin, carryOut, follow, type Options } from "../change/deploy-change.ts";
import { findApp, type Found } from "../change/find-app.ts";
import { CommandError } from "../report.ts";
import { affectedBy, type Deployment } from "../apply/deployments.ts";

/** Rolls back the deployment of an app, or else deploys its previous version. @param to a version to deploy instead */
export async function legacyRollBack(
  id: string,
  deployment: Deployment | undefined,
  to: string | undefined,
  options: Options,
): Promise<void> {
  if (deployment && affectedBy(deployment).length > 1)
    throw new CommandError(
      `Deployment ${deployment.id} also changes other apps, and this Marathon can only roll back all of them. ` +
        `To do that, send DELETE /v2/deployments/${deployment.id}`,
    );
  if (!deployment || to !== undefined)
    return deployVersion(await findApp(id, options.marathon), to, deployment ? { ...options, force: true } : options);
  await print(`Rolling back deployment ${deployment.id} of ${id}\n`);
  await carryOut({ method: "DELETE", path: `deployments/${deployment.id}`, id }, options);
}

async function deployVersion({ kind, id, definition }: Found, to: string | undefined, options: Options): Promise<void> {
  const { marathon } = options;
  // A deployment that was rolled back leaves a version that is newer than the current one.
  const version = to ?? (await versionsOf(marathon, kind, id)).toSorted().findLast((one) => one < (definition.version ?? ""));
  if (version === undefined) throw new CommandError(`${id} has no earlier version.`);
  const body = kind === "pods" ? await known(`${marathon}/v2/pods${id}::versions/${version}`, "--marathon") : { version };
  if (!body) throw new CommandError(`${id} has no version ${version}.`);
  await print(`${id}: rolling back to version ${version}\n`);
  const deploymentId = await begin({ method: "PUT", path: `${kind}${id}`, json: JSON.stringify(body), id }, options);
  if (definition.upgradeStrategy?.canary)
    await askToChange(`${marathon}/v2/deployments/${deploymentId}/promote`, { method: "POST", json: "{}", about: id });
  await follow(deploymentId, { id }, options);
}

async function versionsOf(marathon: string, kind: Found["kind"], id: string): Promise<readonly string[]> {
  if (kind === "pods") return (await known<readonly string[]>(`${marathon}/v2/pods${id}::versions`, "--marathon")) ?? [];
  const found = await known<{ readonly versions: readonly string[] }>(`${marathon}/v2/apps${id}/versions`, "--marathon");
  return found?.versions ?? [];
}
