import { type Command, InvalidArgumentError } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { endWithReader } from "../terminal/print.ts";
import { report } from "../report.ts";
import { logs, type LogsOptions } from "./logs.ts";

/** Adds `logs`. */
export function addLogsCommand(program: Command): void {
  const command = program
    .command("logs")
    .argument("<name>", "an app's id (/web), a job's, a task's id, or a part of it that no other task has")
    .description("Print what an app's tasks printed: of those that run, else of the one that ended last")
    .option("-f, --follow", "print on what comes, also of tasks that start later, until Ctrl-C")
    .option("-n, --tail <lines>", 'only the last lines of each file; "all" for all of them', linesOf)
    .option("--stderr", "only stderr, and on this program's stdout")
    .option("--stdout", "only stdout");
  addAddresses(command)
    .addHelpText(
      "after",
      `
Without --stderr or --stdout a task's stdout comes on stdout and its stderr on stderr (red on a terminal).
Of several instances the last 10 lines of each are printed, with the short id that "mesolite ps" shows before each line.`,
    )
    .action((name: string, options: LogsOptions & Addresses) => {
      endWithReader();
      return report(() => logs(name, options));
    });
}

function linesOf(text: string): number {
  if (text === "all") return Number.POSITIVE_INFINITY;
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError('Expected a number of lines, or "all".');
  return Number(text);
}
