import type { Command } from "commander";
import { addConsentOptions, addWaitOptions } from "../apply/wait-options.ts";
import { addAddresses } from "../cluster/addresses.ts";
import { addListingOptions } from "../terminal/listing.ts";
import { report } from "../report.ts";
import { listVersions, promote, rollBack } from "./rollout.ts";

/** Adds `promote`, `rollback` and `versions`. */
export function addRolloutCommands(program: Command): void {
  const add = <Options>(name: string, description: string, run: (app: string, options: Options) => Promise<void>): Command =>
    addAddresses(
      program
        .command(name)
        .argument("<app>", `the ID of ${name === "promote" ? "an app or pod" : "an app, pod or group"}, such as /shop/web`)
        .description(description),
    ).action((app: string, options: Options) => report(() => run(app, options)));
  addWaitOptions(add("promote", "Promote the canaries of an app or pod, so that its remaining instances are replaced", promote));
  const rollback = addWaitOptions(
    add(
      "rollback",
      "Roll back a project or group to its previous release, or one app or pod to its last healthy version",
      rollBack,
    ),
  )
    .option("--to <version>", 'return to this release or version instead; "mesolite versions APP" lists them')
    .option("--force", "stop instances even if that version cannot run; for a group, also allow a failed release");
  addConsentOptions(rollback);
  addListingOptions(
    add("versions", "List the releases of a project or group, or the stored versions of an app or pod", listVersions),
  );
}
