import type { ApplyResult, DeploymentResult, Job } from "@mesolite/api";
import { spanText } from "@mesolite/base/span-text";
import type { Addresses } from "../cluster/addresses.ts";
import { bestEffort, lockedText, marathonAt, readAhead } from "../cluster/request.ts";
import type { ProjectOptions } from "../compose/project-options.ts";
import { pathsReport } from "../files/paths-report.ts";
import { checkPlacedUploads, uploadFiles } from "../files/upload-files.ts";
import type { ImageOptions } from "../image/image-options.ts";
import { pushImages } from "../image/project-images.ts";
import { unreleasedSecretLines } from "../plan/secret-lines.ts";
import type { ConfirmOptions } from "../terminal/confirm.ts";
import { print, writeErr } from "../terminal/print.ts";
import { supportsDryRuns, dryRunOf } from "../plan/dry-run.ts";
import { consentsOf, objectionLines } from "../plan/objections.ts";
import { originReport, planReport } from "../plan/plan-report.ts";
import { CommandError } from "../report.ts";
import { printAppliedServices } from "../services/services.ts";
import { requireOpenPorts } from "./closed-ports.ts";
import { jobsInOrder } from "./jobs-in-order.ts";
import { type Definition, forCluster, readDefinitions } from "./read-definitions.ts";
import { releaseResult } from "./release-result.ts";
import { send } from "./send.ts";
import { waitForApps } from "./wait-for-apps.ts";
import type { WaitOptions } from "./wait-options.ts";
import { dryRunAll, type PlannedRequest, type PlannedRequests } from "../plan/dry-run-all.ts";
import { failureOf, affectedBy } from "./deployments.ts";

/** A definition that Marathon has accepted. */
interface Started {
  readonly definition: Definition;
  /** Undefined if the definition was part of a combined request and changed nothing. */
  readonly deploymentId: string | undefined;
}

interface StartedRequest {
  readonly request: Definition;
  readonly version: string;
  readonly parts: readonly Started[];
  /** The apps that get new instances. */
  readonly updated: readonly string[];
}

type Request = Partial<PlannedRequest> & Pick<PlannedRequest, "definition">;
type ApplyOptions = WaitOptions & Addresses & ProjectOptions & ImageOptions & ConfirmOptions;
type Accepted = DeploymentResult | ApplyResult | Job;

/**
 * Prints the changes that the definitions would make, sends the definitions to Marathon, and waits until their apps are running.
 * The definitions are first validated with dry runs, and none is applied if any is invalid. That validation is skipped for Apache
 * Marathon, which does not support dry runs.
 * @throws CommandError if a definition is rejected, or if an app is not running after its deployment
 */
export async function apply(files: readonly string[], options: ApplyOptions): Promise<void> {
  const { force, marathon, timeout } = options;
  const read = jobsInOrder(await readDefinitions(files, options));
  const isPlanned = await supportsDryRuns(marathon);
  const compose = read.find(({ project }) => project);
  if (compose && !isPlanned)
    throw new CommandError(`${compose.file}: Apache Marathon cannot run a Compose project. Use Mesolite's Marathon`);
  const definitions = await forCluster(read, marathon, timeout, options);
  const requests: readonly Request[] = isPlanned
    ? await printPlans(definitions, await dryRunAll(definitions, marathon, options), options)
    : definitions.map((definition) => ({ definition }));
  await print(await pathsReport(definitions, marathon, "notable"));
  await uploadFiles(definitions, options);
  const projects = definitions.flatMap(({ project }) => project ?? []);
  for (const project of projects) await pushImages(project, marathon);
  const started: StartedRequest[] = [];
  const isUnchanged = projects.length > 0 && requests.every(({ forecast }) => forecast?.apps.length === 0);
  const inProgress = options.wait && isUnchanged ? bestEffort(marathonAt(marathon).deployments.list()) : undefined;
  for (const request of requests) {
    const { definition, parts = [definition], release, forecast } = request;
    const stuck = force || !forecast?.deployments.length ? [] : (forecast.stuckServices ?? []);
    if (stuck.length > 0) await print(`This replaces the deployment in progress, which is blocked by ${stuck.join(" and ")}\n`);
    const accept = forecast?.objections && consentsOf(options);
    const response = (await send(release ?? definition, marathon, { force, accept, isPlanned })) as Accepted;
    if ("deploymentIds" in response || "deploymentId" in response) {
      const ids = "deploymentIds" in response ? response.deploymentIds : [response.deploymentId];
      const accepted = parts.map((part, i) => ({ definition: part, deploymentId: ids[i] ?? undefined }));
      const updated = forecast?.apps.flatMap(({ id, start }) => (start > 0 ? id : [])) ?? [];
      started.push({
        request: forecast?.orphans && release ? release : definition,
        version: response.version,
        parts: accepted,
        updated,
      });
    } else await print(`${savedText(response)}\n`);
  }
  const listed = projects.length > 0 ? bestEffort(marathonAt(marathon).projects.list()) : undefined;
  const isOurs = (id: string): boolean => definitions.some(({ route }) => route?.isOurs(id));
  const isSettled =
    started.every(({ parts }) => parts.every(({ deploymentId }) => deploymentId === undefined)) &&
    (await inProgress)?.flatMap(affectedBy).some(isOurs) === false;
  if (isSettled)
    readAhead(marathon, ({ releases, services }) => [services.list(), ...projects.map(({ group }) => releases.list(group.id))]);
  try {
    await awaitResults(definitions, started, { isPlanned, isSettled }, options);
  } catch (error) {
    for (const { forecast } of requests) for (const line of unreleasedSecretLines(forecast)) writeErr(`${line}\n`);
    throw error;
  } finally {
    for (const { id, expiresAt } of (await listed) ?? [])
      if (expiresAt !== undefined && projects.some(({ group }) => group.id === id))
        writeErr(
          `${id} is removed with its data at ${expiresAt.slice(0, 16).replace("T", " ")} UTC. To keep it, apply it with --expires never\n`,
        );
  }
}

/** `isSettled`: no deployment has started, and none was in progress. */
async function awaitResults(
  definitions: readonly Definition[],
  started: readonly StartedRequest[],
  { isPlanned, isSettled }: { readonly isPlanned: boolean; readonly isSettled: boolean },
  options: ApplyOptions,
): Promise<void> {
  const { wait, marathon } = options;
  const projects = definitions.flatMap(({ project }) => project ?? []);
  const [missing, results]: [string[], string[]] = [[], []];
  for (const { request, version, parts } of started) {
    missing.push(...(await follow(parts, options, isSettled)));
    const lines = await Promise.all(
      parts.map(async ({ definition: { project } }) => project && releaseResult(marathon, project.group.id, version)),
    );
    results.push(...lines.flatMap((line) => line ?? []));
    if (wait && isPlanned && !isSettled && lines.includes(undefined)) await requireNotReverted(request, parts, marathon);
  }
  if (wait) await checkPlacedUploads(definitions, marathon);
  const isOurs = (id: string): boolean => definitions.some(({ route }) => route?.isOurs(id));
  const services = wait && isPlanned && started.length > 0 ? await printAppliedServices(marathon, isOurs, projects) : [];
  if (missing.length > 0) {
    const apps = missing.length === 1 ? missing[0] : `${missing.length} apps`;
    throw new CommandError(
      `${apps} ${missing.length === 1 ? "is" : "are"} not running as defined. Run "mesolite explain ${missing[0]}" to see why.`,
    );
  }
  const updated = new Set(started.flatMap((one) => one.updated));
  const suspects = services.filter(({ id }) => updated.has(id) && projects.some(({ sources }) => sources.has(id)));
  await requireOpenPorts(marathon, suspects);
  for (const result of results) await print(`${result}\n`);
}

/**
 * Waits for each deployment once, even if several definitions share it.
 * @returns the apps that are not running as defined
 */
async function follow(
  parts: readonly Started[],
  { wait, timeout, marathon }: WaitOptions & Addresses,
  isSettled: boolean,
): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const id of new Set(parts.map(({ deploymentId }) => deploymentId))) {
    const definitions = parts.flatMap(({ definition, deploymentId }) => (deploymentId === id ? definition : []));
    const isOurs = (appId: string): boolean => definitions.some(({ route }) => route?.isOurs(appId));
    if (wait && definitions.some(({ route }) => route))
      missing.push(...(await waitForApps(marathon, id, { isOurs, isSettled }, timeout)));
    else if (id !== undefined)
      for (const { file } of definitions) await print(`${file === "-" ? "stdin" : file}: deployment ${id} started\n`);
  }
  return missing;
}

/** A job is saved immediately, without a deployment. */
function savedText({ id, schedules, dependencies }: Job): string {
  const [next] = schedules
    .flatMap(({ nextRunAt }) => (nextRunAt === undefined ? [] : [Date.parse(nextRunAt)]))
    .toSorted((a, b) => a - b);
  if (next !== undefined) return `Job ${id} saved. Next run in ${spanText(next - Date.now())}`;
  const others = dependencies?.map((one) => one.id).join(" and ") ?? "";
  return `Job ${id} saved. ${others === "" ? `Start it with "mesolite job run ${id}"` : `It runs after ${others}`}`;
}

/**
 * Throws if Marathon has reverted the definitions that were just applied. That happens when their deployment misses its deadline
 * or is rolled back.
 */
async function requireNotReverted(request: Definition, parts: readonly Started[], marathon: string): Promise<void> {
  const { apps } = await dryRunOf(request, marathon, { isQuiet: true });
  const reverted = parts.filter(({ definition: { route } }) => apps.some(({ id }) => parts.length === 1 || route?.isOurs(id)));
  if (reverted.length === 0) return;
  const messages: string[] = [];
  for (const { definition, deploymentId } of reverted) {
    const reason = (await failureOf(marathon, deploymentId)) ?? "another client has changed the same apps in the meantime";
    messages.push(`${definition.file} is not the deployed definition: ${reason}`);
  }
  throw new CommandError(messages.join("\n"));
}

/** @throws CommandError with all rejected definitions, or if the change has objections */
async function printPlans(
  definitions: readonly Definition[],
  { requests, refusals }: PlannedRequests,
  options: ApplyOptions,
): Promise<readonly PlannedRequest[]> {
  const locked = requests.filter(({ forecast }) => forecast.deployments.length > 0 && !options.force && !forecast.stuckServices);
  const errors = [...refusals, ...locked.map(({ definition }) => lockedText(definition.file))];
  const rest = definitions.length > 1 ? ["None of the files were applied."] : [];
  const objections = requests.flatMap(({ forecast }) => objectionLines(forecast, options));
  // A lock is reported together with an outage, because --force overrides both.
  if (refusals.length > 0 || (errors.length > 0 && objections.length === 0))
    throw new CommandError([...errors, ...rest].join("\n"));
  for (const { definition, parts = [definition], forecast } of requests) {
    const changed = [...forecast.apps, ...(forecast.groups ?? [])];
    const secrets = forecast.secrets ?? [];
    const unchanged = parts.filter(
      ({ route, project }) =>
        !changed.some(({ id }) => parts.length === 1 || route?.isOurs(id)) &&
        !project?.secrets.some(({ name }) => secrets.some((secret) => secret.name === name)),
    );
    for (const { file } of unchanged) await print(`${file}: nothing to change\n`);
    await print(originReport(forecast));
    const isBrief = parts.some(({ project }) => project);
    if (changed.length + secrets.length > 0) await print(`${planReport({ ...forecast, deployments: [] }, { isBrief })}\n`);
  }
  if (objections.length > 0) throw new CommandError([...errors, ...objections, "Nothing was changed."].join("\n"));
  return requests;
}
