import type { UsageQuery } from "@mesolite/api";
import { type Command, Option } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { masterAt, required } from "../cluster/request.ts";
import { report } from "../report.ts";
import { addListingOptions, type Listing, type ListingOptions, showListing } from "../terminal/listing.ts";
import { usageCsv, usageText } from "./usage-report.ts";

interface Options extends Addresses, ListingOptions, Pick<UsageQuery, "since" | "until" | "role"> {
  readonly by: "role" | "framework";
  readonly csv?: true;
}

export function addUsageCommand(program: Command): void {
  const command = program
    .command("usage")
    .description("Show the CPU, memory and GPU hours of each role or framework in a period")
    .option("--since <time>", "start of the period (default: 7 days before its end)")
    .option("--until <time>", "end of the period, which is excluded (default: now)")
    .addOption(new Option("--by <group>", "what each row sums").choices(["role", "framework"]).default("role"))
    .option("--role <role>", "show only this role and its subroles");
  addListingOptions(addAddresses(command))
    .addOption(new Option("--csv", "print the rows as CSV, without a total").conflicts("json"))
    .addHelpText(
      "after",
      `
A time is a duration before now (12h, 30d), a date (2026-12-01), or a date and a time (2026-12-01T08:00+08:00).
Without an offset, it is in UTC. The period is extended to whole hours, or to whole days after a week.
Resources count while they are allocated to a task or an executor, whether or not they are used.

Examples:
  mesolite usage --since 24h --by framework
  mesolite usage --since 2026-11-01 --until 2026-12-01 --csv`,
    )
    .action((options: Options) => report(() => showListing(options, () => usageListing(options))));
}

async function usageListing({ master, since, until, role, by, csv }: Options): Promise<Listing> {
  const usage = await required(masterAt(master).usage({ since, until, role, groupBy: by }), ({ status, body, url }) => {
    if (status === 404) return "This master does not record usage: it is Apache Mesos";
    if (status === 400) return body.replace(/^Invalid '(\w+)'/, "Invalid --$1");
    return `${url} returned ${status}: ${body.slice(0, 300)}`;
  });
  return { json: usage, text: () => (csv ? usageCsv(usage, by) : usageText(usage, by)) };
}
