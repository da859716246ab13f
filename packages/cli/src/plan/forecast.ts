import type { Definition } from "../apply/read-definitions.ts";
import { send } from "../apply/send.ts";
import { CommandError } from "../report.ts";
import type { Forecast } from "./plan-report.ts";

/** What a definition would change by itself. @throws CommandError with what Marathon says against it */
export async function forecastOf(definition: Definition, marathon: string, { isQuiet = false } = {}): Promise<Forecast> {
  return (await send(definition, marathon, { dryRun: true, isPlanned: isQuiet })) as Forecast;
}

/**
 * Apache's Marathon plans groups alone: for apps it takes no notice of `dryRun`, and makes the change. So it is asked first for a plan of a
 * group that changes nothing; only a Mesolite that plans everything lists apps in it.
 */
export async function canForecast(marathon: string): Promise<boolean> {
  const nothing = { file: "a plan", text: "{}", route: { path: "/v2/groups", isOurs: () => false } };
  return Array.isArray((await forecastOf(nothing, marathon)).apps);
}

/** @throws CommandError for a Marathon that would make the change */
export async function requireForecasts(marathon: string): Promise<void> {
  if (!(await canForecast(marathon)))
    throw new CommandError("This Marathon can't show what a change of apps would do: nothing was sent.");
}
