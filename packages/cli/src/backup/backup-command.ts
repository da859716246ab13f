import { type Command, Option } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { CommandError, report } from "../report.ts";
import { addListingOptions, type ListingOptions, showListing } from "../terminal/listing.ts";
import { backUp, type BackupOptions, backupListing, showPassphrase } from "./backup.ts";
import { restore, type RestoreOptions } from "./restore.ts";

/** A restore sends no response until Marathon's next leader has the state. */
const timeoutMs = 600_000;

const backupHelp = `
The file contains apps, pods, jobs, secrets, quota, weights, the maintenance schedule, users, machines and the cluster's keys, but
no persistent volumes. The file is encrypted under a passphrase, which comes from --passphrase-file, MESOLITE_BACKUP_PASSPHRASE or
a prompt. "mesolite init --restore" needs that passphrase.

Examples
  mesolite backup monday.backup
  mesolite backup --list
  mesolite backup --from scheduled-20270104T090000.000Z.backup monday.backup
`;

const restoreHelp = `
The command shows the changes, asks for confirmation, and saves a backup of the current state on a master before it changes
anything. Machines, passwords, your own account and persistent volumes stay as they are. No passphrase is needed. To rebuild a
cluster whose masters are all lost, use "mesolite init --restore FILE" instead.
`;

/** Adds `backup` and `restore`. */
export function addBackupCommands(program: Command): void {
  const others = ["from", "force", "passphraseFile"];
  addListingOptions(
    addAddresses(program.command("backup [file]").description("Download a backup of a cluster from mesolite init")),
  )
    .option("--passphrase-file <file>", "read the passphrase from this file")
    .option("--force", "replace the file if it exists")
    .option("--from <name>", "download a backup that a master has saved, instead of the current state")
    .addOption(new Option("--list", "list the backups that a master has saved").conflicts([...others, "showPassphrase"]))
    .addOption(
      new Option("--show-passphrase", "print the recovery passphrase, which opens the files on the masters").conflicts(others),
    )
    .addHelpText("after", backupHelp)
    .action((file: string | undefined, options: BackupOptions & ListingOptions, command: Command) =>
      run(() => {
        const client = clusterClientOf(command, timeoutMs);
        const { list, json, watch } = options;
        if (!list && (json || watch)) throw new CommandError(`--${json ? "json" : "watch"} applies only to --list`);
        if (list && file === undefined)
          return showListing(options, () => clusterRequest(backupListing(clusterClientOf(command), json === true)));
        if (options.showPassphrase && file === undefined) return showPassphrase(clusterClientOf(command));
        if (!list && !options.showPassphrase && file !== undefined) return backUp(client, file, options);
        throw new CommandError("Specify one of FILE, --list and --show-passphrase. See mesolite backup --help");
      }),
    );

  addAddresses(program.command("restore [file]").description("Return a running cluster to the state of a backup"))
    .option("--from <name>", "restore a backup that a master has saved, instead of a file")
    .option("--dry-run", "only show what would change")
    .option("-y, --yes", "restore without asking for confirmation; required without a terminal")
    .addHelpText("after", restoreHelp)
    .action((file: string | undefined, options: RestoreOptions, command: Command) =>
      run(() => restore(clusterClientOf(command, timeoutMs), file, options)),
    );
}

function run(action: () => Promise<void>): Promise<void> {
  return report(() => clusterRequest(action()));
}
