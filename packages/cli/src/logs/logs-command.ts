import { logPattern } from "@mesolite/api/log-pattern";
import { parseTimeMs } from "@mesolite/base";
import { type Command, InvalidArgumentError, Option } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { exitOnBrokenPipe } from "../terminal/print.ts";
import { report } from "../report.ts";
import { logs, type LogsOptions } from "./logs.ts";

export function addLogsCommand(program: Command): void {
  const command = program
    .command("logs")
    .argument("<name>", "a project or app ID (such as /web), a job ID, a task ID, or a unique part of a task ID")
    .description("Print the logs of an app's running tasks, or of its last task if none is running")
    .option("-f, --follow", "keep printing new output until Ctrl-C, including the output of tasks that start later")
    .option("-n, --tail <lines>", 'number of lines to print from the end of each log, or "all"', linesOf)
    .addOption(
      new Option("-p, --previous", "print the log of the task that terminated last, even if another one is running").conflicts(
        "follow",
      ),
    )
    .option("--since <time>", "print only the lines since this time, such as 10m or 2026-12-01T08:00", timeOf)
    .addOption(new Option("--until <time>", "print only the lines before this time").argParser(timeOf).conflicts("follow"))
    .option("--grep <pattern>", "print only the lines that contain this regular expression", patternOf)
    .option("-i, --ignore-case", "make --grep ignore the case")
    .option("-t, --timestamps", "prefix each line with the time at which the task wrote it, in UTC")
    .option("--rank <rank>", "print only the log of this rank of a parallel job", rankOf)
    .option("--stderr", "print only the task's stderr, to standard output")
    .option("--stdout", "print only the task's stdout");
  addAddresses(command)
    .addHelpText(
      "after",
      `
By default, a task's stdout is printed to standard output and its stderr to standard error (in red on a terminal).
For several instances, the last 10 lines of each are printed in time order, prefixed with the short task ID that
"mesolite ps" shows. With --since, --until or --grep, all past instances are included, and -n counts the lines of all.
A time is a duration before now (30s, 10m, 2d), a date, or a date and a time. Without an offset, it is in UTC.`,
    )
    .action((name: string, options: LogsOptions & Addresses) => {
      exitOnBrokenPipe();
      return report(() => logs(name, options));
    });
}

function patternOf(text: string): string {
  try {
    logPattern(text);
    return text;
  } catch {
    throw new InvalidArgumentError("Expected a regular expression. To find a special character itself, put \\ before it.");
  }
}

function timeOf(text: string): number {
  const timeMs = parseTimeMs(text, Date.now());
  if (timeMs === undefined)
    throw new InvalidArgumentError("Expected a duration such as 10m, or a time such as 2026-12-01T08:00.");
  return timeMs;
}

export function rankOf(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError("Expected a whole number. Ranks start at 0.");
  return Number(text);
}

function linesOf(text: string): number {
  if (text === "all") return Number.POSITIVE_INFINITY;
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError('Expected a number of lines, or "all".');
  return Number(text);
}
