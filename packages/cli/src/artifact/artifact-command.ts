import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { report } from "../report.ts";
import { addYesOption } from "../terminal/confirm.ts";
import { addListingOptions, type ListingOptions } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";
import { getArtifact, listArtifacts, removeArtifacts, type RemoveOptions } from "./artifacts.ts";
import { putArtifacts } from "./put-artifacts.ts";

/** Adds `artifact` with its subcommands. */
export function addArtifactCommand(program: Command): void {
  const artifact = program
    .command("artifact")
    .usage("[list [PATH]] | put FILE PATH | get PATH [FILE] | remove PATH")
    .description("Manage the files that the cluster stores. Tasks of any framework fetch them as artifact:///PATH");
  const command = (name: string, description: string, options = {}): Command =>
    addAddresses(artifact.command(name, options).description(description));

  addListingOptions(
    command("list [path]", "list the files, their copies and the space that they use", { isDefault: true }),
  ).action((path: string | undefined, options: Addresses & ListingOptions) => report(() => listArtifacts(path ?? "/", options)));
  command("put <file> <path>", "upload a file, every file in a directory, or standard input (-)")
    .addHelpText(
      "after",
      "\nA team's paths start with its group, as in /data/app.jar. If PATH ends with a slash, the file keeps its name. Unchanged files are not transferred again.\n",
    )
    .action((file: string, path: string, { marathon }: Addresses) =>
      report(async () => print(await putArtifacts(file, path, marathon))),
    );
  command("get <path> [file]", "download a file, by default to the current directory; - is standard output").action(
    (path: string, file: string | undefined, { marathon }: Addresses) => report(() => getArtifact(path, file ?? ".", marathon)),
  );
  addYesOption(command("remove <path>", "remove a file; new tasks can no longer fetch it"))
    .option("-r, --recursive", "remove every file below the path")
    .action((path: string, options: RemoveOptions) => report(() => removeArtifacts(path, options)));
}
