import type { Definition } from "../apply/read-definitions.ts";
import { send } from "../apply/send.ts";
import { CommandError } from "../report.ts";
import type { Forecast } from "./plan-report.ts";
import { ask } from "../cluster/request.ts";
import { ForbiddenError } from "../cluster/change-request.ts";

/** What a definition would change by itself. @throws CommandError with what Marathon says against it */
export async function forecastOf(definition: Definition, marathon: string, { isQuiet = false } = {}): Promise<Forecast> {
  return (await send(definition, marathon, { dryRun: true, isPlanned: isQuiet })) as Forecast;
}

/**
 * Apache Marathon has dry runs only for groups: for an app it ignores `dryRun` and makes the change. The probe is therefore a dry run of
 * an empty update of the root group, to which only Mesolite adds a list of apps.
 */
export async function canForecast(marathon: string): Promise<boolean> {
  const probe = { file: "Checking for dry runs", text: "{}", route: { path: "/v2/groups", isOurs: () => false } };
  try {
    return Array.isArray((await forecastOf(probe, marathon)).apps);
  } catch (error) {
    if (!(error instanceof ForbiddenError)) throw error;
    // Every release of Mesolite that has ACLs also has dry runs, and serves this document to every caller.
    return (await ask(`${marathon}/v2/openapi.json`, "--marathon")).kind === "found";
  }
}

/** @throws CommandError for a Marathon that would make the change */
export async function requireForecasts(marathon: string): Promise<void> {
  if (!(await canForecast(marathon)))
    throw new CommandError("This Marathon can't show what a change of apps would do: nothing was sent.");
}
