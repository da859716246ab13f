import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { endWithReader } from "../terminal/print.ts";
import { filesHelp } from "../apply/read-definitions.ts";
import { report } from "../report.ts";
import { plan, type PlanOptions } from "./plan.ts";

/** Adds `plan`. */
export function addPlanCommand(program: Command): void {
  const command = program
    .command("plan")
    .argument("[file...]", filesHelp)
    .description("Show what apply would do with the same files, and change nothing")
    .option("-f, --file <file...>", "the same, for hands that are used to it")
    .option("--json", "print everything as data");
  addAddresses(command)
    .addHelpText(
      "after",
      `
The files are planned together, as apply sends them. The exit status is 0 when everything fits, 2 when an instance would wait, and 1 when that can't be said.`,
    )
    .action((files: readonly string[], options: PlanOptions & Addresses & { readonly file?: readonly string[] }) => {
      endWithReader();
      return report(async () => {
        process.exitCode = await plan([...files, ...(options.file ?? [])], options);
      });
    });
}
