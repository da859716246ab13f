import type { Plan } from "@mesolite/api";
import { jobProblems } from "../apply/jobs-in-order.ts";
import type { Definition } from "../apply/read-definitions.ts";
import { releaseRequestOf } from "../apply/release-request.ts";
import { inProjectTerms } from "../compose/project-terms.ts";
import { CommandError } from "../report.ts";
import { dryRunOf } from "./dry-run.ts";
import { uploadIndexes } from "../files/upload-files.ts";

/** A request to Marathon and the result of its dry run. */
export interface PlannedRequest {
  readonly definition: Definition;
  /** The definitions that the request consists of, if there are several. */
  readonly parts?: readonly Definition[];
  /** The request to send instead of `definition`, if it carries secrets too. */
  readonly release?: Definition;
  readonly forecast: Plan;
}

interface DryRunOptions {
  readonly removeOrphans?: boolean | undefined;
  readonly dataFrom?: string | undefined;
}

type DryRunResult = Pick<PlannedRequest, "release" | "forecast"> | CommandError;

export interface PlannedRequests {
  readonly requests: readonly PlannedRequest[];
  /** Error messages for the definitions that Marathon would reject. */
  readonly refusals: readonly string[];
}

/**
 * Validates all definitions without changing anything. Several apps, pods and groups become one request, because definitions that
 * are valid individually may conflict with or depend on each other. Each job is a separate request.
 */
export async function dryRunAll(
  definitions: readonly Definition[],
  marathon: string,
  options: DryRunOptions = {},
): Promise<PlannedRequests> {
  const results = new Map<Definition, DryRunResult>();
  // Send a separate dry run for each definition, so that errors and warnings can be reported with its file name.
  for (const definition of definitions) results.set(definition, await dryRunRequest({ definition }, marathon, options));
  const parts = definitions.filter(({ route }) => route && !route.isJob);
  const combined = parts.length > 1 ? combine(parts) : undefined;
  const together = combined && (await dryRunRequest({ definition: combined, parts }, marathon, options));
  const isRejectedAlone = parts.some((part) => results.get(part) instanceof CommandError);
  if (combined && together && !(together instanceof CommandError && isRejectedAlone)) {
    for (const part of parts) results.delete(part);
    results.set(combined, together instanceof CommandError ? withFileNames(together, parts) : together);
  }
  const requests: PlannedRequest[] = [];
  const refusals = [...(await jobProblems(definitions, marathon))];
  for (const [definition, result] of results) {
    if (result instanceof CommandError)
      refusals.push(definition.project ? inProjectTerms(result.message, definition.project) : result.message);
    // Send the combined request before any jobs, so that no job has been saved yet if that request is rejected.
    else if (definition === combined) requests.unshift({ definition, parts, ...result });
    else requests.push({ definition, ...result });
  }
  return { requests, refusals };
}

async function dryRunRequest(
  { definition, parts }: Pick<PlannedRequest, "definition" | "parts">,
  marathon: string,
  { removeOrphans, dataFrom }: DryRunOptions,
): Promise<DryRunResult> {
  const [all, isQuiet] = [parts ?? [definition], parts !== undefined];
  const uploadIndex = await uploadIndexes(all, marathon);
  const request = releaseRequestOf(definition.file, all, dataFrom);
  if (request) {
    const release = { ...request, uploadIndex };
    const forecast = await attempt(dryRunOf(release, marathon, { isQuiet, removeOrphans }));
    if (!(forecast instanceof CommandError)) return { release, forecast };
    return parts ? forecast : new CommandError(forecast.message.replace(/^( *)\/\(0\)/gm, "$1"));
  }
  const forecast = await attempt(dryRunOf({ ...definition, uploadIndex }, marathon, { isQuiet }));
  return forecast instanceof CommandError ? forecast : { forecast };
}

function attempt(forecast: Promise<Plan>): Promise<Plan | CommandError> {
  return forecast.catch((error: unknown) => {
    if (error instanceof CommandError) return error;
    throw error;
  });
}

function combine(parts: readonly Definition[]): Definition {
  return {
    file: `the ${parts.length} definitions together`,
    text: `[${parts.map(({ text }) => text).join(",")}]`,
    route: { path: "/v2/apply", method: "POST", isOurs: (appId) => parts.some(({ route }) => route?.isOurs(appId)) },
  };
}

/** Replaces positions with file names in error messages. Marathon identifies a definition by its position, as in `/(2)/id`. */
function withFileNames({ message }: CommandError, parts: readonly Definition[]): CommandError {
  return new CommandError(
    message.replace(/^ {2}\/\((\d+)\)/gm, (path, index: string) => `  ${parts[Number(index)]?.file ?? path}: `),
  );
}
