import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { endWithReader } from "../terminal/print.ts";
import { report } from "../report.ts";
import { drain, type DrainOptions, undrain } from "./drain.ts";

const agent = "an agent's host, HOST:PORT, its id, or the end of that (S3)";

/** Adds `drain` and `undrain`. */
export function addDrainCommands(program: Command): void {
  const command = program
    .command("drain")
    .argument("<agent>", agent)
    .description("End the tasks of an agent and give it no new ones, and wait until it is empty")
    .option("--grace <time>", "how long a task may take to end at most, such as 5mins; else as long as it says itself")
    .option("--gone", "the machine never comes back: when it is empty, forget it and the data on it");
  addAddresses(command)
    .addHelpText(
      "after",
      `
Frameworks start their tasks elsewhere; Marathon does so at once. Ctrl-C ends the waiting, not the drain.

Examples
  mesolite drain node-a --grace 5mins    before its machine is restarted
  mesolite undrain node-a                when that is done`,
    )
    .action((name: string, options: DrainOptions) => {
      endWithReader();
      return report(() => drain(name, options));
    });
  addAddresses(
    program
      .command("undrain")
      .argument("<agent>", agent)
      .description("Give an agent tasks again that was drained, or deactivated"),
  ).action((name: string, options: Addresses) => {
    endWithReader();
    return report(() => undrain(name, options));
  });
}
