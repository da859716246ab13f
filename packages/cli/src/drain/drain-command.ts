import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { exitOnBrokenPipe } from "../terminal/print.ts";
import { report } from "../report.ts";
import { drain, type DrainOptions, undrain } from "./drain.ts";

const agent = "the agent's host name, HOST:PORT, ID, or ID suffix (such as S3)";

/** Adds `drain` and `undrain`. */
export function addDrainCommands(program: Command): void {
  const command = program
    .command("drain")
    .argument("<agent>", agent)
    .description("Stop all tasks on an agent, prevent new ones, and wait until the agent is empty")
    .option("--grace <time>", "maximum time for a task to stop, such as 5mins; default: each task's own grace period")
    .option("--gone", "mark the agent as permanently gone once it is empty; its persistent volumes are lost");
  addAddresses(command)
    .addHelpText(
      "after",
      `
Frameworks restart their tasks on other agents; Marathon does so immediately. Ctrl-C stops waiting, but does not cancel the drain.

Examples
  mesolite drain node-a --grace 5mins    before a reboot
  mesolite undrain node-a                after the reboot`,
    )
    .action((name: string, options: DrainOptions) => {
      exitOnBrokenPipe();
      return report(() => drain(name, options));
    });
  addAddresses(
    program
      .command("undrain")
      .argument("<agent>", agent)
      .description("Reactivate a drained or deactivated agent, so that it accepts tasks again"),
  ).action((name: string, options: Addresses) => {
    exitOnBrokenPipe();
    return report(() => undrain(name, options));
  });
}
