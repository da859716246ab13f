import type { Command } from "commander";
import { type Addresses, addAddresses, targetOf } from "../cluster/addresses.ts";
import { bestEffort } from "../cluster/request.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { print } from "../terminal/print.ts";
import { report } from "../report.ts";
import { drain, type DrainOptions, undrain } from "./drain.ts";
import { quorumWarning } from "./quorum-warning.ts";

const agent = "the agent's machine name, host name, HOST:PORT, ID, or ID suffix (such as S3)";

/** Adds `drain` and `undrain`. */
export function addDrainCommands(program: Command): void {
  const command = program
    .command("drain")
    .argument("<agent>", agent)
    .description("Move all tasks off an agent, prevent new ones, and wait until the agent is empty")
    .option("--grace <time>", "maximum time for a task to stop, such as 5mins; default: each task's own grace period")
    .option(
      "--gone",
      "mark the agent as permanently gone once it is empty or does not respond; the cluster loses the volumes that have not moved",
    )
    .option("--move-volumes", "move persistent volumes and their apps to other machines")
    .option("--no-move-volumes", "leave the volumes, even if the drain was started with --move-volumes")
    .option("--leave-data", "start apps with a writable host path on other machines, without that data")
    .option("-y, --yes", "do not ask any questions (required without a terminal, if --gone abandons data)")
    .option("--dry-run", "only show what would happen to each app")
    .option("--force", "stop instances without waiting for their replacements; with --timeout, only after the timeout")
    .option("--timeout <time>", "fail if Marathon's instances have not moved within this time; default: wait indefinitely")
    .option("--job-timeout <time>", "how long job runs may continue before they are stopped", "1mins");
  addAddresses(command)
    .addHelpText(
      "after",
      `
Marathon starts replacements on other agents first, and respects minimumHealthCapacity. Instances with persistent volumes and
one-per-agent apps stop last. The master then kills the tasks of other frameworks.

Marathon finishes the drain by itself, also after Ctrl-C or a timeout. Run the command again to watch it or to replace its
options, or "mesolite undrain" to cancel it.

Examples
  mesolite drain node-a --dry-run                 which instances cannot move
  mesolite drain node-a --grace 5mins             before a reboot
  mesolite drain node-a --timeout 10mins --force  finish even if replacements do not fit
  mesolite drain node-a --move-volumes --gone     retire the machine, and keep its data
  mesolite undrain node-a                         after the reboot`,
    )
    .action((name: string, options: DrainOptions) => {
      return report(async () => {
        await drain(name, options);
        const isManaged = targetOf(command).selected?.context.clusterId !== undefined;
        const status = isManaged && (await bestEffort(clusterClientOf(command).status()));
        const warning = status && quorumWarning(status, name);
        if (warning) await print(`${warning}\n`);
      });
    });
  addAddresses(
    program
      .command("undrain")
      .argument("<agent>", agent)
      .description("Cancel a drain or reactivate a drained agent, so that it accepts tasks again"),
  ).action((name: string, options: Addresses) => report(() => undrain(name, options)));
}
