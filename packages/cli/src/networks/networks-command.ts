import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { marathonAt, optional } from "../cluster/request.ts";
import { CommandError, report } from "../report.ts";
import { addListingOptions, type Listing, type ListingOptions, showListing } from "../terminal/listing.ts";
import { networksReport, selectNetworks } from "./networks-report.ts";

export function addNetworksCommand(program: Command): void {
  addListingOptions(addAddresses(program.command("networks")))
    .argument("[id]", "show only this network, or the networks of this group, app, pod or job")
    .description("List the networks of apps, pods and jobs, with the names and addresses of their members")
    .addHelpText("after", '\nTo test a connection, run "mesolite explain APP --to HOST:PORT".')
    .action((id: string | undefined, options: Addresses & ListingOptions) =>
      report(() => showListing(options, () => networkListing(id, options))),
    );
}

async function networkListing(id: string | undefined, { marathon }: Addresses): Promise<Listing> {
  const all = await optional(marathonAt(marathon).networks.list());
  if (!all) throw new CommandError("This Marathon cannot list networks: it is Apache Marathon");
  if (all.range === undefined)
    return {
      json: all,
      text: () => "",
      empty: "This cluster has no cluster network, so services use the ports that they declare.",
    };
  const list = id === undefined ? all : selectNetworks(all, id);
  if (id !== undefined && list.networks.length === 0)
    throw new CommandError(`No network matches ${id}. Run "mesolite networks" to list them.`);
  return { json: list, text: () => networksReport(list) };
}
