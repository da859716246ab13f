import type { Command } from "commander";
import { filesHelp } from "../apply/read-definitions.ts";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { endWithReader } from "../terminal/print.ts";
import { report } from "../report.ts";
import { diff } from "./diff.ts";

/** Adds `diff`. */
export function addDiffCommand(program: Command): void {
  const command = program
    .command("diff")
    .argument("[file...]", filesHelp)
    .description("Show how the apps that Marathon has differ from their files")
    .option("-f, --file <file...>", "the same, for hands that are used to it");
  addAddresses(command)
    .addHelpText("after", "\nThe exit status is 0 when nothing differs, 1 when something does, and 2 when that can't be said.")
    .action((files: readonly string[], options: Addresses & { readonly file?: readonly string[] }) => {
      endWithReader();
      return report(async () => {
        process.exitCode = await diff([...files, ...(options.file ?? [])], options);
      });
    });
}
