import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { addProjectOptions, dataFromOption } from "../compose/project-options.ts";
import { addImageOptions } from "../image/image-options.ts";
import { filesHelp } from "../apply/read-definitions.ts";
import { report } from "../report.ts";
import { plan, type PlanOptions } from "./plan.ts";
import { addOrphansOption } from "../apply/wait-options.ts";

export function addPlanCommand(program: Command): void {
  const command = program
    .command("plan")
    .argument("[file...]", filesHelp)
    .description("Show what apply would do with the same files, without changing anything")
    .option("-f, --file <file...>", "same as the positional argument")
    .option(...dataFromOption)
    .option("--json", "print the full plan as JSON");
  addAddresses(addProjectOptions(addImageOptions(addOrphansOption(command))))
    .addHelpText(
      "after",
      `
All files are planned together, because apply also sends them together. The exit status is 0 if all instances fit, and 2 if an instance would have to wait. It is 1 if an error occurs or the available capacity is unknown.`,
    )
    .action((files: readonly string[], options: PlanOptions & Addresses & { readonly file?: readonly string[] }) => {
      return report(async () => {
        process.exitCode = await plan([...files, ...(options.file ?? [])], options);
      });
    });
}
