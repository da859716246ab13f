import type { Command } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { CommandError, report } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { addListingOptions, type ListingOptions, showListing } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";
import { clusterRequest } from "./cluster-request.ts";
import { recoverCluster, type RecoverOptions, removeMachine, type RemoveOptions } from "./removal.ts";
import type { RotateKeysOptions } from "./rotate-keys.ts";
import { statusText } from "./status-text.ts";
import type { UpgradeOptions } from "./upgrade.ts";

const yesHelp = "do not ask for confirmation (required without a terminal)";

/** Adds `cluster` with its subcommands. */
export function addClusterCommand(program: Command): void {
  const cluster = program
    .command("cluster")
    .usage("[status] | upgrade FILE... | rotate-keys | public-address NAME HOST | remove NAME | recover | confirm-rebuild")
    .description("Show, upgrade and repair a cluster from mesolite init");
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
  addAddresses(cluster.command("upgrade [files...]"))
    .description("install a package on one machine at a time; without arguments, follow the last upgrade")
    .option("--dry-run", "only show the plan")
    .option("--skip <name>", "leave out a machine; repeatable", (name, names?: readonly string[]) => [...(names ?? []), name])
    .option("--allow-downgrade", "accept a package that is older than the running version")
    .option("--timeout <time>", "time in which each machine must become healthy, from 30secs to 2hrs; default: 3mins")
    .option("--rollback", "return the machines of the last upgrade to their previous version")
    .option("--cancel", "stop after the current machine, or dismiss a failure")
    .option("-y, --yes", yesHelp)
    .addHelpText(
      "after",
      `
Give a .deb, an .rpm, a tarball or the npm package for each way in which the machines were installed. Tasks keep running. A machine
that fails returns to its previous version, and the upgrade stops. Run the command again to resume.`,
    )
    .action((files: string[], options: UpgradeOptions, command: Command) =>
      report(async () => (await import("./upgrade.ts")).upgradeCluster(files, options, command)),
    );
  addAddresses(cluster.command("rotate-keys"))
    .description("replace the CA, the secrets key and the internal passwords; tasks keep running")
    .option("--dry-run", "only show the consequences")
    .option("--status", "only follow or show the last rotation")
    .option("--ignore-frameworks", "do not pause for frameworks other than Marathon, or end that pause")
    .option("-y, --yes", yesHelp)
    .action((options: RotateKeysOptions, command: Command) =>
      report(async () => (await import("./rotate-keys.ts")).rotateKeys(options, command)),
    );
  addAddresses(cluster.command("public-address <name> [host]"))
    .description("set the address or host name at which users reach a machine")
    .option("--unset", "remove the public address")
    .addHelpText(
      "after",
      "\nWith a public address, a master's Marathon listens on all interfaces. It restarts when that changes.",
    )
    .action((name: string, publicAddress: string | undefined, { unset }: { readonly unset?: true }, command: Command) =>
      report(async () => {
        if ((publicAddress === undefined) === !unset) throw new CommandError("Give either a host or --unset");
        const request = { params: { name }, body: { publicAddress } };
        await clusterRequest(clusterClientOf(command).call("POST /machines/{name}/public-address", request));
        await print(`${name} now has ${unset ? "no public address" : `the public address ${publicAddress}`}.\n`);
      }),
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
  addAddresses(cluster.command("confirm-rebuild"))
    .description("confirm that this cluster from init --restore replaces the old one, so that old backups expire again")
    .option("-y, --yes", yesHelp)
    .addHelpText("after", "\nDo not run this on a test of a rebuild, which would then delete the real cluster's backups.")
    .action((options: ConfirmOptions, command: Command) =>
      report(async () => {
        const question = "Is the old cluster gone for good, so that this one may delete its expired backups?";
        await requireConfirmation(question, "The cluster is unchanged.", options);
        await clusterRequest(clusterClientOf(command).call("POST /confirm-rebuild"));
        await print(
          "This cluster now replaces the old one. Its backups are the default for a rebuild, and old backups expire.\n",
        );
      }),
    );
}
