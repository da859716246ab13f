import type { Plan } from "@mesolite/api";
import type { Definition } from "../apply/read-definitions.ts";
import { send } from "../apply/send.ts";
import { CommandError } from "../report.ts";
import { change, marathonAt } from "../cluster/request.ts";

/** What a definition would change by itself. @throws CommandError with what Marathon says against it */
export async function forecastOf(definition: Definition, marathon: string, { isQuiet = false } = {}): Promise<Plan> {
  return (await send(definition, marathon, { dryRun: true, isPlanned: isQuiet })) as Plan;
}

/** Whether this Marathon supports dry runs. Apache Marathon ignores `dryRun` for an app and makes the change. */
export function canForecast(marathon: string): Promise<boolean> {
  return change("Checking for dry runs", marathonAt(marathon).plans.isSupported());
}

/** @throws CommandError for a Marathon that would make the change */
export async function requireForecasts(marathon: string): Promise<void> {
  if (!(await canForecast(marathon)))
    throw new CommandError("This Marathon does not support dry runs of apps, so nothing was sent.");
}
