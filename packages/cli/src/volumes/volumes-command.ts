import type { VolumeOperationRequest } from "@mesolite/api";
import { parseTimeMs } from "@mesolite/base";
import { type Command, InvalidArgumentError, Option } from "commander";
import { addForceOption, addWaitOptions, toMs } from "../apply/wait-options.ts";
import { addAddresses, type Addresses } from "../cluster/addresses.ts";
import { addYesOption } from "../terminal/confirm.ts";
import { addListingOptions, type ListingOptions } from "../terminal/listing.ts";
import { report } from "../report.ts";
import { download, exportVolume, importVolume } from "./archives.ts";
import { listBackups } from "./backups.ts";
import { cancelOperations, listOperations, type OperationOptions, runOperations } from "./operations.ts";
import { deleteVolumes, listVolumes, resizeVolume } from "./volumes.ts";

const skipMigrationsOption = ["--skip-migrations", "start the services without running their migrations again"] as const;

/** Adds `volumes` with its subcommands. */
export function addVolumesCommand(program: Command): void {
  const volumes = program
    .command("volumes")
    .usage("[list] [APP] | COMMAND TARGET")
    .description("List, resize, move, back up, restore and delete volumes")
    .addHelpText(
      "after",
      `
A target is an app, a pod, a job, a named volume such as /shop/media, or the beginning of a volume's ID.

States:
  in-use      its instance is running or about to start
  suspended   its app was scaled down; it is reused when the app scales up
  retained    nothing uses it; unless it is an old copy, it is reused when a definition needs it again
  deleting    it is destroyed as soon as its agent offers it
  missing     its data, its disk or its machine was not found; "mesolite explain APP" shows what to do`,
    );
  addListingOptions(addAddresses(volumes.command("list [app]", { isDefault: true })))
    .description("list all volumes, host paths and external volumes, or those of one app, pod or group")
    .option("--all", "include host paths and external volumes in the JSON output too")
    .action((app: string | undefined, options: Parameters<typeof listVolumes>[1]) => report(() => listVolumes(app, options)));
  addAddresses(addYesOption(volumes.command("delete <id...>").aliases(["remove", "rm"])))
    .description("destroy volumes and their data; name each by its ID, a unique ID prefix or its name")
    .option("--no-wait", "exit as soon as Marathon has accepted the request")
    .action((ids: readonly string[], options: Parameters<typeof deleteVolumes>[1]) => report(() => deleteVolumes(ids, options)));
  const command = (usage: string, description: string): Command => addAddresses(volumes.command(usage).description(description));
  addWaitOptions(
    addForceOption(command("resize <target> <size>", "change the size limit, as in 20GB or none; the tasks restart")),
  ).action((target: string, size: string, options: Parameters<typeof resizeVolume>[2]) =>
    report(() => resizeVolume(target, size, options)),
  );
  const run =
    (kind: VolumeOperationRequest["kind"]) => (target: string, options: OperationOptions & Partial<VolumeOperationRequest>) => {
      const { to, from, at, backup, skipMigrations } = options;
      return report(() => runOperations({ kind, target, to, from, at, backup, skipMigrations }, options));
    };
  addFollowOptions(addPlanOptions(command("move <target>", "copy volumes to another machine, and restart their tasks there")))
    .option("--to <machine>", "the name of the machine or agent; by default, one with enough capacity")
    .action(run("move"));
  addFollowOptions(command("backup <target>", "save volumes in the cluster's backup repository")).action(run("backup"));
  addListingOptions(command("backups [target]", "list the backups")).action(
    (target: string | undefined, options: Addresses & ListingOptions) => report(() => listBackups(target, options)),
  );
  addBackupOptions(
    addFollowOptions(
      addPlanOptions(command("restore <target>", "restart tasks with the data of a backup; the current data is retained")),
    ),
  )
    .option("--from <target>", "use a backup of another app or volume, or copy the retained volume with this ID")
    .option("--to <machine>", "restore on this machine")
    .option(...skipMigrationsOption)
    .action(run("restore"));
  addBackupOptions(addFollowOptions(command("verify <target>", "restore a backup to a scratch directory, and check its files")))
    .option("--to <machine>", "use the disk of this machine")
    .action(run("verify"));
  addBackupOptions(
    command(
      "download <target> <path> [file]",
      "download a file from a backup, or a directory as a tar file; - is standard output",
    ),
  ).action(
    (target: string, path: string, file: string | undefined, options: OperationOptions & Partial<VolumeOperationRequest>) =>
      report(() => download({ kind: "download", target, path, at: options.at, backup: options.backup }, file ?? ".", options)),
  );
  command("export <target> [file]", "download a volume as a tar file; - is standard output, and the default in a pipe").action(
    (target: string, file: string | undefined, options: OperationOptions) => report(() => exportVolume(target, file, options)),
  );
  addPlanOptions(
    command(
      "import <target> [file]",
      "restart tasks with the data of a tar file or of standard input; the current data is retained",
    ),
  )
    .option(...skipMigrationsOption)
    .action((target: string, file: string | undefined, options: OperationOptions) =>
      report(() => importVolume(target, file ?? "-", options)),
    );
  addListingOptions(command("operations [target]", "list recent moves, backups and restores, with their progress")).action(
    (target: string | undefined, options: Addresses & ListingOptions) => report(() => listOperations(target, options)),
  );
  command("cancel <operation>", "stop an operation, named by its ID or target; the tasks keep their current data").action(
    (name: string, options: Addresses) => report(() => cancelOperations(name, options)),
  );
}

function addBackupOptions(command: Command): Command {
  return command
    .option("--at <time>", "use the latest backup up to this time, such as 2027-01-31T09:00 (UTC) or 2h (ago)", toTimestamp)
    .addOption(new Option("--backup <id>", "use this backup").conflicts("at"));
}

function addPlanOptions(command: Command): Command {
  return command
    .option("-y, --yes", "do not ask for confirmation, also not whether an unreachable machine is off")
    .option("--dry-run", "only show what would happen");
}

function addFollowOptions(command: Command): Command {
  return command
    .option("--no-wait", "exit as soon as Marathon has accepted the request")
    .option("--timeout <duration>", "exit with an error after this time; the operation continues", toMs);
}

/** Rounds up to the end of the second, so that a time from the list of backups selects that backup. */
function toTimestamp(text: string): string {
  const timeMs = parseTimeMs(text, Date.now());
  if (timeMs === undefined) throw new InvalidArgumentError("Expected a time such as 2027-01-31T09:00, or a duration such as 2h.");
  return new Date(timeMs + (/:\d\d:\d\d(?![.\d])/.test(text) ? 999 : 0)).toISOString();
}
