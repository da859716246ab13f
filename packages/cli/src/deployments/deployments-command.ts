import type { Deployment } from "@mesolite/api";
import type { Command } from "commander";
import { affectedBy } from "../apply/deployments.ts";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { fromMarathon, marathonAt } from "../cluster/request.ts";
import { scopeOf } from "../change/find-app.ts";
import { report } from "../report.ts";
import { addListingOptions, type Listing, type ListingOptions, showListing } from "../terminal/listing.ts";
import { deploymentDetails, deploymentTable } from "./deployment-text.ts";

export function addDeploymentsCommand(program: Command): void {
  addListingOptions(addAddresses(program.command("deployments")))
    .argument("[app]", "show only the deployments of this app, pod or group; a deployment ID or its prefix selects that one")
    .description("List the deployments in progress and what they are waiting for, or show the steps of one")
    .action((name: string | undefined, options: Addresses & ListingOptions) =>
      report(() => showListing(options, () => deploymentListing(name, options))),
    );
}

/** A shorter prefix of an ID is more likely to be the name of an app. */
const minPrefixLength = 4;

/** No match is not an error, because a deployment disappears when it finishes. */
async function deploymentListing(name: string | undefined, { marathon }: Addresses): Promise<Listing> {
  const all = await fromMarathon(marathon, marathonAt(marathon).deployments.list({ embed: ["waitsFor"] }));
  const { contains } = scopeOf(name);
  const isNamed = (one: Deployment): boolean =>
    name === undefined || (name.length >= minPrefixLength && one.id.startsWith(name)) || affectedBy(one).some(contains);
  const deployments = all.filter(isNamed).sort((a, b) => Date.parse(a.version) - Date.parse(b.version));
  const [only] = name !== undefined && deployments.length === 1 ? deployments : [];
  return {
    json: deployments,
    text: (width) => (only ? deploymentDetails(only, Date.now(), width) : deploymentTable(deployments, Date.now(), width)),
    empty: name === undefined ? "No deployment is in progress." : `No deployment in progress matches ${name}.`,
  };
}
