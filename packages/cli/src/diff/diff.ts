import { readDefinitions } from "../apply/read-definitions.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { print } from "../terminal/print.ts";
import { forecastAll } from "../plan/dry-run-all.ts";
import { requireForecasts } from "../plan/dry-run.ts";
import { CommandError } from "../report.ts";
import { diffReport } from "./diff-report.ts";

/** As of diff itself. */
const [differs, trouble] = [1, 2];

/**
 * Prints how what Marathon has differs from definitions. @returns the exit status: 0 when it doesn't
 * @throws CommandError with a status of its own, when that can't be said
 */
export async function diff(files: readonly string[], { marathon }: Addresses): Promise<number> {
  try {
    const definitions = await readDefinitions(files);
    await requireForecasts(marathon);
    const { requests, refusals } = await forecastAll(definitions, marathon);
    if (refusals.length > 0) throw new CommandError(refusals.join("\n"));
    const reports = requests.map(({ forecast }) => diffReport(forecast));
    await print(reports.join(""));
    return reports.some((report) => report !== "") ? differs : 0;
  } catch (error) {
    throw error instanceof CommandError ? new CommandError(error.message, trouble) : error;
  }
}
