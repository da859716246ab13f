import { missingJobs } from "../apply/jobs-in-order.ts";
import { readDefinitions } from "../apply/read-definitions.ts";
import type { Addresses } from "../ask/addresses.ts";
import { print } from "../ask/print.ts";
import { CommandError } from "../report.ts";
import { forecastOf, requireForecasts } from "./forecast.ts";
import { planReport } from "./plan-report.ts";

/** Exit status when instances would find no place. */
const wouldWait = 2;

export interface PlanOptions {
  readonly json?: true;
}

/**
 * Prints what `apply` would do with each definition by itself. @returns the exit status: 0 when everything fits
 * @throws CommandError for those that are refused, and when nobody knows what is free
 */
export async function plan(files: readonly string[], { json, marathon }: PlanOptions & Addresses): Promise<number> {
  let status = 0;
  const definitions = await readDefinitions(files);
  await requireForecasts(marathon);
  const refusals = [...(await missingJobs(definitions, marathon))];
  for (const definition of definitions) {
    const forecast = await forecastOf(definition, marathon).catch((error: unknown) => {
      if (!(error instanceof CommandError)) throw error;
      refusals.push(error.message);
    });
    if (!forecast) continue;
    await print(json ? `${JSON.stringify(forecast)}\n` : planReport(forecast));
    if (forecast.problem !== undefined) throw new CommandError(`Where it would run is not known: ${forecast.problem}`);
    if (forecast.apps.some(({ waiting = 0 }) => waiting > 0)) status = wouldWait;
  }
  if (refusals.length > 0) throw new CommandError(refusals.join("\n"));
  return status;
}
