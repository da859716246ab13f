import { forCluster, readDefinitions } from "../apply/read-definitions.ts";
import type { Addresses } from "../cluster/addresses.ts";
import type { ProjectOptions } from "../compose/project-options.ts";
import { pathsReport } from "../files/paths-report.ts";
import type { ImageOptions } from "../image/image-options.ts";
import { print } from "../terminal/print.ts";
import { dryRunAll } from "../plan/dry-run-all.ts";
import { requireDryRuns } from "../plan/dry-run.ts";
import { CommandError } from "../report.ts";
import { diffReport } from "./diff-report.ts";

/** The exit statuses of diff(1). */
const [differsStatus, errorStatus] = [1, 2];

/**
 * Prints the differences between Marathon's state and the definitions.
 * @returns the exit status, which is 0 if there are none
 * @throws CommandError with exit status 2 if the comparison fails
 */
export async function diff(files: readonly string[], options: Addresses & ProjectOptions & ImageOptions): Promise<number> {
  const { marathon } = options;
  try {
    const read = await readDefinitions(files, options);
    await requireDryRuns(marathon);
    const definitions = await forCluster(read, marathon, undefined, options);
    const { requests, refusals } = await dryRunAll(definitions, marathon);
    if (refusals.length > 0) throw new CommandError(refusals.join("\n"));
    const reports = requests.map(({ forecast }) => diffReport(forecast));
    await print(await pathsReport(definitions, marathon, "changed"));
    await print(reports.join(""));
    return reports.some((report) => report !== "") ? differsStatus : 0;
  } catch (error) {
    throw error instanceof CommandError ? new CommandError(error.message, errorStatus) : error;
  }
}
