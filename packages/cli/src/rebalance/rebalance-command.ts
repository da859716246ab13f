import { type Command, Option } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { report } from "../report.ts";
import { rebalance, type RebalanceOptions } from "./rebalance.ts";

/** Adds `rebalance`. */
export function addRebalanceCommand(program: Command): void {
  const command = program
    .command("rebalance")
    .argument("[app...]", "apps, pods or groups to move; default: all")
    .description("Show a plan, and then move stateless instances to new or emptier agents")
    .option("--dry-run", "only show the plan")
    .option("-y, --yes", "start without asking for confirmation; required without a terminal")
    .option("--json", "print the plan and the result of each move as JSON")
    .option("--timeout <time>", "how long each replacement has to start and pass its checks", "5mins")
    .addOption(new Option("--cancel", "cancel the moves that are in progress").conflicts("dryRun"));
  addAddresses(command)
    .addHelpText(
      "after",
      `
Each replacement starts first. The old instance is drained and stopped when the replacement is healthy and ready. If the
replacement fails, the old instance keeps running. The exit status is 1 if a move failed or was cancelled.

Marathon continues after Ctrl-C. Run the command again to follow the moves, or add --cancel to stop them.

Examples
  mesolite rebalance --dry-run    which instances would move
  mesolite rebalance              after adding a machine
  mesolite rebalance /shop --yes  one group, in a script`,
    )
    .action((ids: readonly string[], options: RebalanceOptions) => report(() => rebalance(ids, options)));
}
