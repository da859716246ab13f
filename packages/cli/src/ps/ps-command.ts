import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { aloneContainers } from "../cluster/standalone-containers.ts";
import { clusterTasks } from "../cluster/cluster-tasks.ts";
import { marathonTasks, ofPresentApps, withMarathon } from "../cluster/marathon-tasks.ts";
import { endWithReader, print, writeErr } from "../terminal/print.ts";
import { report } from "../report.ts";
import { rowsOf, taskTable } from "./task-table.ts";

interface Options extends Addresses {
  readonly all?: true;
  readonly json?: true;
  readonly standalone?: true;
}

/** Adds `ps`. */
export function addPsCommand(program: Command): void {
  const command = program
    .command("ps")
    .argument("[name]", "only tasks of this app (/web), group or framework, or this task")
    .description("List the cluster's tasks, and of apps that failed a moment ago the last one")
    .option("-a, --all", "also tasks that ended, as far as the master remembers them");
  command.option("--standalone", "also containers that operators run beside all tasks, as each agent tells them");
  addAddresses(command)
    .option("--json", "print everything, as data")
    .addHelpText(
      "after",
      `
LAST END tells why the task ended that this one replaced, or this one itself. TASK is what "mesolite logs" takes.`,
    )
    .action((name: string | undefined, options: Options) => {
      endWithReader();
      return report(() => ps(name, options));
    });
}

async function ps(name: string | undefined, { json, all, standalone, ...addresses }: Options): Promise<void> {
  const [{ tasks: known, problem, hidden }, marathon, alone] = await Promise.all([
    clusterTasks(addresses),
    marathonTasks(addresses, 2_000),
    standalone && aloneContainers(addresses),
  ]);
  if (alone && alone.silent.length > 0) writeErr(`These agents do not answer: ${alone.silent.join(", ")}\n`);
  if (problem !== undefined) writeErr(`${problem}\nThese are only Marathon's tasks.\n`);
  if (hidden !== undefined) writeErr(`${hidden}\n`);
  const isChosen = name !== undefined || all === true;
  const told = marathon === undefined ? known : withMarathon(known, marathon);
  const tasks = marathon === undefined || isChosen ? told : ofPresentApps(told, marathon);
  const nowMs = Date.now();
  const rows = rowsOf([...tasks, ...(alone?.tasks ?? [])], { name, all }, nowMs);
  if (json === true)
    return print(
      `${JSON.stringify(
        rows.map(({ task, before }) => ({ ...task, before })),
        null,
        2,
      )}\n`,
    );
  if (rows.length > 0) return print(taskTable(rows, nowMs, process.stdout.isTTY ? process.stdout.columns : undefined));
  if (hidden === undefined) writeErr(`${nothing(name, all, tasks.length)}\n`);
}

function nothing(name: string | undefined, all: boolean | undefined, known: number): string {
  const what = name === undefined ? "No task" : `No task of ${name}`;
  if (all === true || known === 0) return `${what} is known to the master.`;
  return `${what} runs. mesolite ps -a shows those that ended; mesolite explain ${name ?? "APP"} says why an app does not run.`;
}
