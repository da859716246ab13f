import { type Command, Option } from "commander";
import { addAddresses, type Addresses } from "../cluster/addresses.ts";
import { problemText } from "../cluster/error-text.ts";
import { marathonAt, masterAt, required } from "../cluster/request.ts";
import { CommandError, report } from "../report.ts";
import { serviceId } from "../service-id.ts";
import { addListingOptions, type Listing, type ListingOptions, showListing } from "../terminal/listing.ts";
import { agentsListing, appsListing, type SortKey, tasksListing } from "./top-listings.ts";

export const views: readonly string[] = ["apps", "tasks", "agents"];

interface Options extends Addresses, ListingOptions {
  readonly sort: SortKey;
}

export function addTopCommand(program: Command): void {
  const command = program
    .command("top")
    .description("Show the CPU, memory and disk space that apps, tasks or agents use, beside what is allocated to them")
    .argument("[view]", "the rows: apps (the default), tasks or agents")
    .argument("[app]", "show only this app, pod or group")
    .addOption(new Option("--sort <column>", "the order of the rows").choices(["cpu", "memory", "name"]).default("cpu"));
  addListingOptions(addAddresses(command))
    .addHelpText(
      "after",
      `
CPU is in cores, averaged over the last 10 to 70 seconds. Memory does not include the page cache. A percentage compares the
usage with the allocation, or with the total for an agent. "-" means that the agent does not measure the value.

Examples:
  mesolite top --watch
  mesolite top /shop
  mesolite top tasks /shop/web
  mesolite top agents --sort memory`,
    )
    .action((first: string | undefined, second: string | undefined, options: Options) =>
      report(async () => {
        const [view, name] = viewAndApp(first, second);
        const appId = name && (await serviceId(name, options.marathon, "group"));
        await showListing(options, () => query(view, appId, options));
      }),
    );
}

/** The view may be omitted before an app. */
function viewAndApp(first = "apps", second: string | undefined): [view: string, appId: string | undefined] {
  if (views.includes(first)) return [first, second];
  if (second === undefined) return ["apps", first];
  throw new CommandError(`"${first}" is not a valid view. Use apps, tasks or agents`);
}

async function query(view: string, appId: string | undefined, { master, marathon, sort }: Options): Promise<Listing> {
  if (view === "agents") {
    if (appId !== undefined) throw new CommandError(`"top agents" takes no app. Use "mesolite top tasks ${appId}"`);
    return agentsListing(await required(masterAt(master).resourceUsage(), rejectionText("master")), sort);
  }
  const usage = await required(marathonAt(marathon).resourceUsage({ appId, tasks: view === "tasks" }), rejectionText("Marathon"));
  const listing = view === "tasks" ? tasksListing(usage, sort) : appsListing(usage, sort);
  return { ...listing, empty: appId === undefined ? "No app has a running task." : `${appId} has no running task.` };
}

function rejectionText(server: string): Parameters<typeof required>[1] {
  return ({ status, body, url }) =>
    status === 404
      ? `This ${server} does not report resource usage: it is not Mesolite`
      : `${url} returned ${status}: ${problemText(body).slice(0, 300)}`;
}
