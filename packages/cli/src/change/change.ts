/** Changes the number of instances of an app or pod without a definition file. */
import type { Group, Plan, Volume } from "@mesolite/api";
import type { ProjectAction } from "@mesolite/client";
import { problemText } from "../cluster/error-text.ts";
import { attempt, bestEffort, change, ifAvailable, lockedText, marathonAt, optional, required } from "../cluster/request.ts";
import { print } from "../terminal/print.ts";
import { jobRequest } from "../job/jobs-api.ts";
import { supportsDryRuns } from "../plan/dry-run.ts";
import { consentsOf, requireConsent } from "../plan/objections.ts";
import { planReport } from "../plan/plan-report.ts";
import { CommandError } from "../report.ts";
import { deployChange, type Options } from "./deploy-change.ts";
import { find, findApp, type Found, idOf } from "./find-app.ts";
import { confirmDeletion, type ConfirmOptions } from "../terminal/confirm.ts";
import { volumeText } from "../volumes/volume.ts";
import { findVolumes, deleteVolumes } from "../volumes/volumes.ts";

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
  const { kind, id } = (await find(name, options.marathon)) ?? (await findApp(name, options.marathon));
  if (kind === "groups") return void (await changeProject(id, "restart", options));
  const client = marathonAt(options.marathon);
  if (!options.force && (await supportsDryRuns(options.marathon))) {
    const plan = await change(id, client.plans.restart(kind, id));
    requireConsent(plan, options, planReport(plan));
  }
  await deployChange({ id }, client[kind].restart(id, { force: options.force, accept: consentsOf(options) }), options);
}

export async function stopOrStart(name: string, action: "stop" | "start", options: Options): Promise<void> {
  const id = idOf(name);
  if ((await changeProject(id, action, options)) && options.wait && action === "stop")
    await print(`Stopped ${id}. Its data stays. To start it again, run "mesolite start ${id}"\n`);
}

/** @returns whether anything has changed */
async function changeProject(id: string, action: ProjectAction, options: Options): Promise<boolean> {
  const { projects } = marathonAt(options.marathon);
  const { force } = options;
  const plan = await required(projects.plan(id, action, { force }), ({ code, body }) => {
    if (code === "routeNotFound")
      return `Apache Marathon cannot ${action} a project. Use "mesolite ${action === "restart" ? "restart APP" : "scale APP COUNT"}"`;
    return code === "groupNotFound"
      ? `There is no project or app ${id}. "mesolite apps" lists them, and "mesolite job" the jobs`
      : `${id}: ${problemText(body)}`;
  });
  if (plan.apps.length === 0) {
    await print(action === "start" ? `Nothing in ${id} was stopped with "mesolite stop"\n` : `Nothing in ${id} is running\n`);
    return false;
  }
  requireConsent(plan, options, planReport(plan));
  const isGroup = !plan.apps.some((app) => app.id === id);
  await deployChange({ id, isGroup, plan }, projects.change(id, action, { force, accept: consentsOf(options) }), options);
  return true;
}

type RemoveOptions = Options & ConfirmOptions & { readonly recursive?: true; readonly volumes?: true };

/** Removes an app, a pod or a job. With `recursive`, also removes a group and its contents. */
export async function remove(name: string, options: RemoveOptions): Promise<void> {
  const client = marathonAt(options.marathon);
  const job = name.includes("/") ? undefined : await ifAvailable(client.jobs.get(name));
  // A deployer's job `data.report` is in its group, but it may not read the app `/data.report`.
  const app = job && (await attempt(client.apps.get(idOf(name))));
  const found = app?.kind === "failed" && app.isForbidden ? undefined : await find(name, options.marathon);
  if (!found) {
    if (!job && options.recursive) await noteRemainingJobs(idOf(name), options);
    if (!job && options.volumes && (await deleteRetained(idOf(name), options))) return;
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
  // A plan lists volumes with their apps, so that of an empty group would show none.
  if (kind === "groups" && count === 0 && options.volumes) await deleteRetained(id, { ...options, recursive: true });
  const volumes = (await findVolumes(options.marathon, id)) ?? [];
  // Apache Marathon lists no volumes. It must never receive the dry run, because it would ignore `dryRun` and delete the app.
  const deleted = new Set(options.volumes && volumes.length > 0 ? await confirmDataLoss(found, options) : []);
  await deployChange(
    { id, isGroup: kind === "groups" },
    client[kind].remove(id, { force: options.force, deleteVolumes: options.volumes }),
    options,
  );
  if (kind === "groups") await Promise.all([noteRemainingJobs(id, options), noteRemainingVariables(id, options)]);
  await noteKeptVolumes(
    found,
    volumes.filter((volume) => !deleted.has(volume.id) && volume.state !== "deleting"),
  );
  if (!options.wait) return;
  if (await optional<object>(client[kind].get(id)))
    throw new CommandError(`${id} still exists: another client rolled back its removal`);
  await print(`Removed ${id}\n`);
}

/** Removes the project that `-p` names. Any other group, such as that of a team, needs `--recursive` and its ID. */
export async function removeProject(id: string, options: RemoveOptions): Promise<void> {
  const [found, project] = await Promise.all([
    find(id, options.marathon),
    ifAvailable(marathonAt(options.marathon).projects.get(id)),
  ]);
  if (!project?.services.length && found && (found.kind !== "groups" || sizeOf(found.definition) > 0))
    throw new CommandError(`${id} is not a Compose project. To remove it anyway, run "mesolite remove -r ${id}"`);
  await remove(id, { ...options, recursive: true });
}

async function noteRemainingVariables(id: string, { marathon }: Options): Promise<void> {
  const { variables = [] } = (await bestEffort(marathonAt(marathon).projects.variables(id))) ?? {};
  const names = variables.flatMap(({ name, owner }) => (owner === id ? name : []));
  if (names.length > 0)
    await print(
      `The variables of ${id} stay. To delete them, run "mesolite env unset -p ${id} ${names.join(" ")}"\n`,
      process.stderr,
    );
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

/** Deletes the volumes that an earlier removal has left. @returns whether there were any */
async function deleteRetained(id: string, options: RemoveOptions): Promise<boolean> {
  const volumes = (await findVolumes(options.marathon, id)) ?? [];
  const used = new Set(volumes.flatMap(({ name, usedBy }) => (usedBy?.length ? [name] : [])));
  const left = volumes.filter(
    ({ appId, name, state }) =>
      state !== "deleting" && !used.has(name) && (appId === id ? name === undefined : options.recursive),
  );
  const own = left.filter(({ appId }) => appId.lastIndexOf("/") <= id.length).map((volume) => volume.id);
  // Marathon knows a project by its services, so it cannot tell that the subgroups of a removed one were other projects.
  const other = left.find((volume) => !own.includes(volume.id))?.appId.replace(/\/[^/]*$/, "");
  if (other !== undefined)
    throw new CommandError(
      `This would also delete the data of ${other}, which is inside ${id}. To delete that data, first run "mesolite remove -r --volumes ${other}"` +
        (own.length > 0 ? `. To keep it, run "mesolite volumes delete ${own.join(" ")}" instead` : ""),
    );
  if (own.length > 0) await deleteVolumes(own, options);
  return own.length > 0;
}

/** Says how to delete the volumes that no app or pod mounts any longer. */
async function noteKeptVolumes({ kind, id }: Found, volumes: readonly Volume[]): Promise<void> {
  if (volumes.some(({ name, state }) => name === undefined && state !== "retained"))
    await print(
      `The data of ${id} is retained, and the next apply uses it. To delete it, run "mesolite remove${kind === "groups" ? " -r" : ""} --volumes ${id}"\n`,
      process.stderr,
    );
  const isOtherApp = (user: string): boolean => user.startsWith("/") && !`${user}/`.startsWith(`${id}/`);
  const names = volumes.flatMap(({ name, usedBy }) => (name !== undefined && usedBy && !usedBy.some(isOtherApp) ? name : []));
  if (names.length === 0) return;
  await print(
    `The named volumes of ${id} are kept, with their data. To delete them, run "mesolite volumes delete ${names.join(" ")}"\n`,
    process.stderr,
  );
}

/** Names the persistent volumes that a delete destroys, and asks for confirmation if there are any. @returns their IDs */
async function confirmDataLoss({ kind, id }: Found, options: RemoveOptions): Promise<readonly string[]> {
  const client = marathonAt(options.marathon);
  const dryRun = client.write<Plan>("DELETE", `/v2/${kind}${id}`, { query: { dryRun: true, deleteVolumes: options.volumes } });
  const { apps, deployments, objections = [] } = (await change(id, dryRun)).body;
  // A dry run succeeds also if Marathon would refuse the removal.
  requireConsent({ objections: objections.filter(({ code }) => code === "projectProtected") }, options);
  // The removal of an app always replaces the deployment in progress.
  if (kind !== "apps" && deployments.length > 0 && !options.force) throw new CommandError(lockedText(id));
  const volumes = apps.flatMap((app) => app.volumes ?? []);
  for (const volume of volumes) await print(`${volume.appId}: deleting ${volumeText(volume)}\n`, process.stderr);
  if (volumes.length > 0) await confirmDeletion(options);
  return volumes.map((volume) => volume.id);
}

function sizeOf({ apps = [], pods = [], groups = [] }: Group): number {
  return groups.reduce((sum, group) => sum + sizeOf(group), apps.length + pods.length);
}
