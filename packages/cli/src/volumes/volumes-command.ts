import type { Command } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { addYesOption } from "../terminal/confirm.ts";
import { addListingOptions } from "../terminal/listing.ts";
import { exitOnBrokenPipe } from "../terminal/print.ts";
import { report } from "../report.ts";
import { deleteVolumes, listVolumes } from "./volumes.ts";

/** Adds `volumes` with its subcommands. */
export function addVolumesCommand(program: Command): void {
  const volumes = program
    .command("volumes")
    .usage("[list] [APP] | delete ID...")
    .description("List the persistent volumes of apps and pods, or delete volumes that are not in use")
    .hook("preSubcommand", exitOnBrokenPipe)
    .addHelpText(
      "after",
      `
States:
  in-use      its instance is running or about to start
  suspended   its app was scaled down; it is reused when the app scales up
  retained    it has no owner; it is reused if an app with the same id, role and path needs it
  deleting    it is destroyed as soon as its agent offers it
  missing     Marathon has a record of it, but its agent does not have it`,
    );
  addListingOptions(addAddresses(volumes.command("list [app]", { isDefault: true })))
    .description("list all volumes, or those of one app, pod or group")
    .action((app: string | undefined, options: Parameters<typeof listVolumes>[1]) => report(() => listVolumes(app, options)));
  addAddresses(addYesOption(volumes.command("delete <id...>").aliases(["remove", "rm"])))
    .description("destroy volumes and their data; a unique ID prefix is enough")
    .option("--no-wait", "exit as soon as Marathon has accepted the request")
    .action((ids: readonly string[], options: Parameters<typeof deleteVolumes>[1]) => report(() => deleteVolumes(ids, options)));
}
