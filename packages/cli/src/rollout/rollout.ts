import { known } from "../ask/ask.ts";
import { askToChange } from "../ask/ask-to-change.ts";
import { print } from "../ask/print.ts";
import { begin, carryOut, follow, type Options } from "../change/carry-out.ts";
import { findApp, type Found, idOf } from "../change/find-app.ts";
import { CommandError } from "../report.ts";

interface Deployment {
  readonly id: string;
  readonly affectedApps: readonly string[];
  readonly affectedPods?: readonly string[];
  readonly isPaused?: boolean;
}

/** The other instances of an app or pod follow its canaries. */
export async function promote(name: string, options: Options): Promise<void> {
  const id = idOf(name);
  const deployment = await deploymentOf(options.marathon, id);
  if (!deployment?.isPaused) throw new CommandError(`${id} has no deployment that waits to be promoted.`);
  await promoteAll(deployment.id, id, options);
  await print(`${id}: its other instances are being replaced, too\n`);
  await follow(deployment.id, { id }, options);
}

async function promoteAll(deploymentId: string, about: string, { marathon }: Options): Promise<void> {
  await askToChange(`${marathon}/v2/deployments/${deploymentId}/promote`, { method: "POST", json: "{}", about });
}

/** An app or pod goes back to what it was before its deployment, or where none is under way before its last change. */
export async function rollBack(name: string, options: Options): Promise<void> {
  const id = idOf(name);
  const { marathon } = options;
  const deployment = await deploymentOf(marathon, id);
  if (!deployment) return undoLastChange(await findApp(name, marathon), options);
  await print(await takenBackText(marathon, deployment));
  await carryOut({ method: "DELETE", path: `deployments/${deployment.id}`, id }, options);
}

async function takenBackText(marathon: string, { id, affectedApps, affectedPods = [] }: Deployment): Promise<string> {
  // Before a deployment that makes an app there was nothing to go back to.
  const fresh: string[] = [];
  for (const app of affectedApps) if ((await versionsOf(marathon, "apps", app)).length === 1) fresh.push(app);
  for (const pod of affectedPods) if ((await versionsOf(marathon, "pods", pod)).length === 1) fresh.push(pod);
  const removed =
    fresh.length === 0 ? "" : `; ${fresh.join(", ")} ${fresh.length === 1 ? "was" : "were"} new, and will be removed`;
  return `Taking back deployment ${id} of ${[...affectedApps, ...affectedPods].join(", ")}${removed}\n`;
}

async function undoLastChange({ kind, id, definition }: Found, options: Options): Promise<void> {
  const versions = (await versionsOf(options.marathon, kind, id)).toSorted();
  // A deployment that was taken back has left its version behind: what runs is older.
  const version = versions.findLast((one) => one < (definition.version ?? ""));
  if (version === undefined) throw new CommandError(`${id} is as it was made: there is nothing to go back to.`);
  await print(`${id}: back to its definition of ${version}\n`);
  // Marathon knows what an app was at a version; a pod has to be sent whole.
  const before =
    kind === "pods" ? await known(`${options.marathon}/v2/pods${id}::versions/${version}`, "--marathon") : { version };
  const deploymentId = await begin({ method: "PUT", path: `${kind}${id}`, json: JSON.stringify(before), id }, options);
  // What ran before has proved itself: it needs no canaries.
  if (definition.upgradeStrategy?.canary) await promoteAll(deploymentId, id, options);
  await follow(deploymentId, { id }, options);
}

async function versionsOf(marathon: string, kind: Found["kind"], id: string): Promise<readonly string[]> {
  if (kind === "pods") return (await known<readonly string[]>(`${marathon}/v2/pods${id}::versions`, "--marathon")) ?? [];
  const found = await known<{ readonly versions: readonly string[] }>(`${marathon}/v2/apps${id}/versions`, "--marathon");
  return found?.versions ?? [];
}

async function deploymentOf(marathon: string, id: string): Promise<Deployment | undefined> {
  const deployments = await known<readonly Deployment[]>(`${marathon}/v2/deployments?embed=waitsFor`, "--marathon");
  return deployments?.find(({ affectedApps, affectedPods = [] }) => [...affectedApps, ...affectedPods].includes(id));
}
