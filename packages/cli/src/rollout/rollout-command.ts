import type { Command } from "commander";
import { addWaitOptions } from "../apply/wait-options.ts";
import { addAddresses } from "../ask/addresses.ts";
import { endWithReader } from "../ask/print.ts";
import type { Options } from "../change/carry-out.ts";
import { report } from "../report.ts";
import { promote, rollBack } from "./rollout.ts";

/** Adds `promote` and `rollback`. */
export function addRolloutCommands(program: Command): void {
  const add = (name: string, description: string, run: typeof promote): void => {
    const command = program.command(name).argument("<app>", "its id, such as /shop/web").description(description);
    addAddresses(addWaitOptions(command)).action((app: string, options: Options) => {
      endWithReader();
      return report(() => run(app, options));
    });
  };
  add("promote", "Replace the instances of an app or pod that wait until its canaries have proved themselves", promote);
  add("rollback", "Take back the deployment of an app or pod that is under way, or else its last change", rollBack);
}
