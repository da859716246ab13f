import type { Command } from "commander";
import { scopeOf } from "../change/find-app.ts";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { marathonAt, optional } from "../cluster/request.ts";
import { CommandError, report } from "../report.ts";
import { addListingOptions, type Listing, type ListingOptions, showListing } from "../terminal/listing.ts";
import { appDetails } from "./app-details.ts";
import { appTable } from "./app-table.ts";

export function addAppsCommand(program: Command): void {
  addListingOptions(addAddresses(program.command("apps")))
    .argument("[app]", "an app or pod to show with its tasks, or a group to list")
    .description("List the apps and pods with their state and the reason for it, or show one in detail")
    .addHelpText(
      "after",
      `
States:
  Running       all instances are running
  Deploying     a change is in progress
  Waiting       instances cannot start, for example because no agent has enough resources
  Crashing      its tasks keep failing
  Delayed       a task has exited, and the next launch waits for the backoff
  Unhealthy     an instance fails a health check
  Unconfirmed   the agent of an instance is missing
  Unreachable   the agent of an instance is unreachable
  Failed        it has failed, and has no retry left
  Complete      it has run to completion
  Scheduled     it runs only on its schedule
  Suspended     it is scaled to 0 instances`,
    )
    .action((name: string | undefined, options: Addresses & ListingOptions) =>
      report(() => showListing(options, () => appListing(name, options))),
    );
}

async function appListing(name: string | undefined, { marathon }: Addresses): Promise<Listing> {
  const { id } = scopeOf(name);
  const apps = await optional(marathonAt(marathon).apps.summaries({ app: id }));
  if (!apps)
    throw new CommandError(
      'This Marathon cannot list the state of its apps: it is Apache Marathon. Run "mesolite ps" to list the tasks',
    );
  if (apps.length === 0 && id !== "/") throw new CommandError(`No app or pod matches ${id}. Run "mesolite apps" to list them`);
  const named = apps.find((app) => app.id === id);
  if (named) return appDetails(named, marathon);
  return {
    json: apps,
    text: (width) => appTable(apps, Date.now(), width),
    empty: 'There are no apps or pods. Create one with "mesolite apply FILE"',
  };
}
