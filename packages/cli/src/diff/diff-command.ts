import type { Command } from "commander";
import { filesHelp } from "../apply/read-definitions.ts";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { addProjectOptions } from "../compose/project-options.ts";
import { addImageOptions } from "../image/image-options.ts";
import { report } from "../report.ts";
import { diff } from "./diff.ts";

export function addDiffCommand(program: Command): void {
  const command = program
    .command("diff")
    .argument("[file...]", filesHelp)
    .description("Show the differences between definition files and the apps in Marathon")
    .option("-f, --file <file...>", "same as the positional argument");
  addAddresses(addProjectOptions(addImageOptions(command)))
    .addHelpText("after", "\nThe exit status is 0 if there are no differences, 1 if there are differences, and 2 on an error.")
    .action((files: readonly string[], options: Addresses & { readonly file?: readonly string[] }) => {
      return report(async () => {
        process.exitCode = await diff([...files, ...(options.file ?? [])], options);
      });
    });
}
