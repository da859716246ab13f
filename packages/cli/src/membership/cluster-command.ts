import type { Command } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { report } from "../report.ts";
import { addListingOptions, type ListingOptions, showListing } from "../terminal/listing.ts";
import { exitOnBrokenPipe } from "../terminal/print.ts";
import { clusterRequest } from "./cluster-request.ts";
import { recoverCluster, type RecoverOptions, removeMachine, type RemoveOptions } from "./removal.ts";
import { statusText } from "./status-text.ts";

const yesHelp = "do not ask for confirmation (required without a terminal)";

/** Adds `cluster` with its subcommands. */
export function addClusterCommand(program: Command): void {
  const cluster = program
    .command("cluster")
    .usage("[status] | remove NAME | recover")
    .description("Show and repair a cluster from mesolite init")
    .hook("preSubcommand", exitOnBrokenPipe);
  addListingOptions(addAddresses(cluster.command("status", { isDefault: true })))
    .description("show the machines, leaders, quorum, versions and certificate expiry; exits with 1 if there is no quorum")
    .action((options: ListingOptions, command: Command) =>
      report(() =>
        showListing(options, async () => {
          const status = await clusterRequest(clusterClientOf(command).status());
          if (!status.quorum.hasQuorum) process.exitCode = 1;
          return { json: status, isCompact: true, text: () => statusText(status) };
        }),
      ),
    );
  addAddresses(cluster.command("remove <name>").alias("rm"))
    .description("remove a dead machine, revoke its identity, and mark its agent as gone")
    .option("--force", "remove the machine even if it is still running; its tasks are killed")
    .option("-y, --yes", yesHelp)
    .action((name: string, options: RemoveOptions, command: Command) =>
      report(() => removeMachine(clusterClientOf(command), name, options)),
    );
  cluster
    .command("recover")
    .description("restore the quorum by making this machine the only master")
    .option("--dir <path>", "the directory of this machine, if init or join was given one")
    .option("-y, --yes", yesHelp)
    .addHelpText(
      "after",
      `
Run this on one surviving master, and only if a majority of the masters is lost for good. All other masters are removed from the
cluster. Changes that had not reached this machine are lost.`,
    )
    .action((options: RecoverOptions) => report(() => recoverCluster(options)));
}
