import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { endWithReader } from "../terminal/print.ts";
import { filesHelp } from "./read-definitions.ts";
import { report } from "../report.ts";
import { apply } from "./apply.ts";
import { addForceOption, addWaitOptions, type WaitOptions } from "./wait-options.ts";

/** Adds `apply`. */
export function addApplyCommand(program: Command): void {
  const command = program
    .command("apply")
    .argument("[file...]", filesHelp)
    .description("Start or update apps of Marathon, and wait until they run")
    .option("-f, --file <file...>", "the same, for hands that are used to it");
  addAddresses(addWaitOptions(addForceOption(command)))
    .addHelpText(
      "after",
      `
The files are what POST /v2/apps and /v2/groups take. While something does not start it says why; Ctrl-C ends only the waiting.`,
    )
    .action((files: readonly string[], options: WaitOptions & Addresses & { readonly file?: readonly string[] }) => {
      endWithReader();
      return report(() => apply([...files, ...(options.file ?? [])], options));
    });
}
