/** Changes the number of instances of an app or pod without a definition file. */
import type { Group, Plan, Volume } from "@mesolite/api";
import { attempt, bestEffort, change, marathonAt, optional } from "../cluster/request.ts";
import { print } from "../terminal/print.ts";
import { jobRequest } from "../job/jobs-api.ts";
import { supportsDryRuns } from "../plan/dry-run.ts";
import { outageErrors } from "../plan/outage-errors.ts";
import { planReport } from "../plan/plan-report.ts";
import { CommandError } from "../report.ts";
import { deployChange, type Options } from "./deploy-change.ts";
import { find, findApp, type Found, idOf } from "./find-app.ts";
import { confirmDeletion, type ConfirmOptions } from "../terminal/confirm.ts";
import { volumeText } from "../volumes/volume.ts";
import { findVolumes } from "../volumes/volumes.ts";

export async function scale(name: string, instances: number, options: Options): Promise<void> {
  const { kind, id, definition } = await findApp(name, options.marathon);
  const { apps, pods } = marathonAt(options.marathon);
  const { force } = options;
  const request =
    kind === "pods"
      ? pods.put(id, { ...definition, scaling: { kind: "fixed", instances } }, { force })
      : apps.update(id, { instances }, { force });
  await deployChange({ id }, request, options);
}

export async function restart(name: string, options: Options): Promise<void> {
  const { kind, id } = await findApp(name, options.marathon);
  const client = marathonAt(options.marathon);
  if (!options.force && (await supportsDryRuns(options.marathon))) {
    const plan = await change(id, client.plans.restart(kind, id));
    const outages = outageErrors(plan);
    if (outages.length > 0) {
      await print(planReport(plan));
      throw new CommandError(outages.join("\n"));
    }
  }
  await deployChange({ id }, client[kind].restart(id, { force: options.force }), options);
}

/** Removes an app, a pod or a job. With `recursive`, also removes a group and its contents. */
export async function remove(name: string, options: Options & ConfirmOptions & { readonly recursive?: true }): Promise<void> {
  const client = marathonAt(options.marathon);
  const job = name.includes("/") ? undefined : await bestEffort(client.jobs.get(name));
  // A deployer's job `data.report` is in its group, but it may not read the app `/data.report`.
  const app = job && (await attempt(client.apps.get(idOf(name))));
  const found = app?.kind === "failed" && app.isForbidden ? undefined : await find(name, options.marathon);
  if (!found) {
    if (!job && options.recursive) await noteRemainingJobs(idOf(name), options);
    if (!job) throw new CommandError(`App${name.includes("/") ? "" : " or job"} ${name} not found`);
    await jobRequest(client.jobs.remove(name, { stopRuns: true }));
    return print(`Removed job ${name} with its schedules and history\n`);
  }
  const { kind, id } = found;
  const count = kind === "groups" ? sizeOf(found.definition) : 0;
  if (count > 0 && !options.recursive)
    throw new CommandError(
      `${id} is a group that contains ${count} ${count === 1 ? "app" : "apps"}. Use --recursive to remove the group and its apps`,
    );
  const volumes = (await findVolumes(options.marathon, id)) ?? [];
  // Apache Marathon lists no volumes. It must never receive the dry run, because it would ignore `dryRun` and delete the app.
  if (volumes.length > 0) await confirmDataLoss(found, options);
  await deployChange({ id, isGroup: kind === "groups" }, client[kind].remove(id, { force: options.force }), options);
  if (kind === "groups") await noteRemainingJobs(id, options);
  await noteKeptVolumes(id, volumes);
  if (!options.wait) return;
  if (await optional<object>(client[kind].get(id)))
    throw new CommandError(`${id} still exists: another client rolled back its removal`);
  await print(`Removed ${id}\n`);
}

async function noteRemainingJobs(group: string, { marathon }: Options): Promise<void> {
  const jobs = (await bestEffort(marathonAt(marathon).jobs.list({ embed: ["activeRuns"] }))) ?? [];
  // Marathon itself deletes finished one-off jobs, and the jobs of scheduled apps.
  const staying = jobs.filter(({ managedBy, isOneOff, activeRuns }) => !managedBy && (!isOneOff || activeRuns.length > 0));
  const ids = staying.map(({ id }) => id).filter((id) => `/${id.replaceAll(".", "/")}`.startsWith(`${group}/`));
  if (ids.length === 0) return;
  const names = ids.slice(0, 5).join(", ") + (ids.length > 5 ? ` and ${ids.length - 5} more (see "mesolite job")` : "");
  await print(
    `The jobs of ${group} stay, with their schedules and runs: ${names}. Remove each with "mesolite remove JOB"\n`,
    process.stderr,
  );
}

/** Names the named volumes that no app or pod mounts any longer. */
async function noteKeptVolumes(id: string, volumes: readonly Volume[]): Promise<void> {
  const isOtherApp = (user: string): boolean => user.startsWith("/") && !`${user}/`.startsWith(`${id}/`);
  const names = volumes.flatMap(({ name, usedBy }) => (name !== undefined && usedBy && !usedBy.some(isOtherApp) ? name : []));
  if (names.length === 0) return;
  await print(
    `The named volumes of ${id} are kept, with their data. To delete them, run "mesolite volumes delete ${names.join(" ")}"\n`,
    process.stderr,
  );
}

/** Names the persistent volumes that a delete destroys, and asks for confirmation if there are any. */
async function confirmDataLoss({ kind, id }: Found, options: Options & ConfirmOptions): Promise<void> {
  const dryRun = marathonAt(options.marathon).write<Plan>("DELETE", `/v2/${kind}${id}`, { query: { dryRun: true } });
  const volumes = (await change(id, dryRun)).body.apps.flatMap((app) => app.volumes ?? []);
  for (const volume of volumes) await print(`${volume.appId}: deleting ${volumeText(volume)}\n`, process.stderr);
  if (volumes.length > 0) await confirmDeletion(options);
}

function sizeOf({ apps = [], pods = [], groups = [] }: Group): number {
  return groups.reduce((sum, group) => sum + sizeOf(group), apps.length + pods.length);
}
