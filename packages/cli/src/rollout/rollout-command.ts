import type { Command } from "commander";
import { addWaitOptions } from "../apply/wait-options.ts";
import { addAddresses } from "../cluster/addresses.ts";
import { addListingOptions } from "../terminal/listing.ts";
import { exitOnBrokenPipe } from "../terminal/print.ts";
import { report } from "../report.ts";
import { listVersions, promote, rollBack } from "./rollout.ts";

/** Adds `promote`, `rollback` and `versions`. */
export function addRolloutCommands(program: Command): void {
  const add = <Options>(name: string, description: string, run: (app: string, options: Options) => Promise<void>): Command =>
    addAddresses(
      program.command(name).argument("<app>", "the ID of an app or pod, such as /shop/web").description(description),
    ).action((app: string, options: Options) => {
      exitOnBrokenPipe();
      return report(() => run(app, options));
    });
  addWaitOptions(add("promote", "Promote the canaries of an app or pod, so that its remaining instances are replaced", promote));
  addWaitOptions(add("rollback", "Roll back one app or pod to its last healthy version, without changing other apps", rollBack))
    .option("--to <version>", 'return to this version instead; "mesolite versions APP" lists them')
    .option("--force", "stop instances even if that version cannot run");
  addListingOptions(
    add("versions", "List the stored versions of an app or pod, and whether each was ever healthy", listVersions),
  );
}
