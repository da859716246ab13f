import { defaultHistoryLimit, type HistoryKind, historyKinds, maxHistoryLimit } from "@mesolite/api";
import { parseTimeMs } from "@mesolite/base";
import { type Command, InvalidArgumentError, Option } from "commander";
import { addAddresses } from "../cluster/addresses.ts";
import { report } from "../report.ts";
import { exitOnBrokenPipe } from "../terminal/print.ts";
import { type HistoryOptions, showHistory } from "./history.ts";

const helpText = `
A time is a duration before now (30m, 2d), a date (2026-12-01), or a date and a time (2026-12-01T08:00+08:00).
Without an offset, it is in UTC. Each app keeps its last 20 entries of each kind, also across failovers.

Examples:
  mesolite history /shop/web --kind failure --since 2d
  mesolite events /shop --watch`;

/** Adds `history` and `events`. */
export function addHistoryCommands(program: Command): void {
  addOptions(program.command("history").argument("<app>", "the ID of an app or pod, which may have been deleted"))
    .description("Show the restart count of an app or pod, and its changes, deployments and task failures")
    .action((app: string, options: HistoryOptions) => report(() => showHistory("history", app, options)));
  addOptions(program.command("events").argument("[app]", "only the events of this app, pod or group"))
    .description("List the changes, deployments and task failures of all apps and pods")
    .action((app: string | undefined, options: HistoryOptions) => report(() => showHistory("events", app, options)));
}

function addOptions(command: Command): Command {
  return addAddresses(command)
    .option("--since <time>", "only the entries since this time", sinceOf)
    .addOption(
      new Option("--kind <kinds>", `only these kinds, separated by commas: ${historyKinds.join(", ")}`).argParser(kindsOf),
    )
    .option(
      "-n, --limit <count>",
      `the number of entries (default: ${defaultHistoryLimit}; ${maxHistoryLimit} with --since)`,
      limitOf,
    )
    .option("--json", "print the result as JSON")
    .option("-w, --watch", "print new entries until Ctrl-C; with --json, print one line for each entry")
    .hook("preAction", () => exitOnBrokenPipe())
    .addHelpText("after", helpText);
}

function sinceOf(text: string): string {
  const timeMs = parseTimeMs(text, Date.now());
  if (timeMs === undefined) throw new InvalidArgumentError("Expected a duration such as 2d, or a time such as 2026-12-01T08:00.");
  return new Date(timeMs).toISOString();
}

function kindsOf(text: string, previous: readonly HistoryKind[] = []): readonly HistoryKind[] {
  const kinds = text.split(",").map((name) => {
    const kind = historyKinds.find((known) => known === name);
    if (!kind) throw new InvalidArgumentError(`Expected one of ${historyKinds.join(", ")}.`);
    return kind;
  });
  return [...previous, ...kinds];
}

function limitOf(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) < 1 || Number(text) > maxHistoryLimit)
    throw new InvalidArgumentError(`Expected a number from 1 to ${maxHistoryLimit}.`);
  return Number(text);
}
