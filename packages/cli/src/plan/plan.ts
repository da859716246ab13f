import { type Definition, forCluster, readDefinitions } from "../apply/read-definitions.ts";
import type { Addresses } from "../cluster/addresses.ts";
import type { ProjectOptions } from "../compose/project-options.ts";
import { pathsReport } from "../files/paths-report.ts";
import type { ImageOptions } from "../image/image-options.ts";
import { print } from "../terminal/print.ts";
import { CommandError } from "../report.ts";
import { dryRunAll, type PlannedRequest } from "./dry-run-all.ts";
import { requireDryRuns } from "./dry-run.ts";
import { originReport, planReport } from "./plan-report.ts";
import { objectionLines } from "./objections.ts";

/** Exit status if some instances cannot be placed. */
const wouldWait = 2;

export interface PlanOptions {
  readonly removeOrphans?: true;
  readonly json?: true;
}

/**
 * Prints what `apply` would do with the definitions. @returns the exit status: 0 when everything fits
 * @throws CommandError if a definition is rejected, or if the free capacity is unknown
 */
export async function plan(
  files: readonly string[],
  options: PlanOptions & Addresses & ProjectOptions & ImageOptions,
): Promise<number> {
  const { json, marathon } = options;
  const read = await readDefinitions(files, options);
  await requireDryRuns(marathon);
  const definitions = await forCluster(read, marathon, undefined, options);
  const { requests, refusals } = await dryRunAll(definitions, marathon, options);
  if (!json) await print(await pathsReport(definitions, marathon));
  if (!json) for (const { forecast } of requests) await print(originReport(forecast));
  if (json) for (const definition of definitions) await print(jsonLine(definition, requests));
  else for (const { forecast } of requests) await print(planReport(forecast));
  const objections = json ? [] : requests.flatMap(({ forecast }) => objectionLines(forecast, options));
  if (objections.length > 0)
    await print(`\napply would refuse this change:\n${objections.map((line) => `  ${line}\n`).join("")}`);
  if (refusals.length > 0) throw new CommandError(refusals.join("\n"));
  const problem = requests.find(({ forecast }) => forecast.problem !== undefined)?.forecast.problem;
  if (problem !== undefined) throw new CommandError(`Cannot predict the placement: ${problem}`);
  return requests.some(({ forecast }) => forecast.apps.some(({ waiting = 0 }) => waiting > 0)) ? wouldWait : 0;
}

/** Returns the part of the plan that concerns one definition, or an empty string if the definition was rejected. */
function jsonLine(definition: Definition, requests: readonly PlannedRequest[]): string {
  const request = requests.find((one) => one.definition === definition || one.parts?.includes(definition));
  if (!request) return "";
  const { forecast, parts } = request;
  const isOurs = (id = ""): boolean => !parts || definition.route?.isOurs(id) === true;
  const steps = forecast.steps
    .map(({ actions }) => ({ actions: actions.filter(({ app, pod }) => isOurs(app ?? pod)) }))
    .filter(({ actions }) => actions.length > 0);
  const [apps, groups] = [forecast.apps, forecast.groups].map((changes) => changes?.filter(({ id }) => isOurs(id)));
  const objections = forecast.objections?.filter(({ id }) => isOurs(id));
  return `${JSON.stringify({ ...forecast, steps, apps, groups, objections })}\n`;
}
