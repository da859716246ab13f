import { type Command, InvalidArgumentError } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { addProjectOptions, dataFromOption } from "../compose/project-options.ts";
import { addImageOptions } from "../image/image-options.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { filesHelp } from "./read-definitions.ts";
import { report } from "../report.ts";
import { apply } from "./apply.ts";
import { addConsentOptions, addOrphansOption, addWaitOptions, type WaitOptions } from "./wait-options.ts";

export function addApplyCommand(program: Command): void {
  const command = program
    .command("apply")
    .argument("[file...]", filesHelp)
    .description("Create or update Marathon apps, and wait until they are running")
    .option("-f, --file <file...>", "same as the positional argument")
    .option(
      "--expires <time>",
      'remove the project with its volumes and secrets after this time, such as 3d, or "never"',
      secondsOf,
    )
    .option(...dataFromOption)
    .option("-y, --yes", "upload large files without asking")
    .option("--accept-other-files", "release a project with other Compose files, profiles or env files, and record those")
    .option("--accept-outdated-checkout", "proceed even if the checkout lacks the commit that is deployed")
    .option("--force", "cancel any deployment in progress for these apps, and stop instances even if the new version cannot run");
  addAddresses(addWaitOptions(addProjectOptions(addImageOptions(addOrphansOption(addConsentOptions(command))))))
    .addHelpText(
      "after",
      `
Files use the format of POST /v2/apps, /v2/pods, /v2/groups and /v1/jobs, or the Compose format.
If an app does not start, the reason is printed. Ctrl-C stops waiting, but does not cancel the deployment.`,
    )
    .action((files: readonly string[], options: WaitOptions & Addresses & { readonly file?: readonly string[] }) =>
      report(() => apply([...files, ...(options.file ?? [])], options)),
    );
}

function secondsOf(text: string): number {
  const ms = typedDurationMs(text);
  if (text === "never") return 0;
  if (!ms.ok || ms.value < 1_000 || ms.value > 366 * 86_400_000)
    throw new InvalidArgumentError('Expected a time from 1s to 366d, or "never".');
  return Math.round(ms.value / 1_000);
}
