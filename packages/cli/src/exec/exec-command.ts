import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { exitOnBrokenPipe } from "../terminal/print.ts";
import { report } from "../report.ts";
import { exec, type ExecOptions } from "./exec.ts";

export function addExecCommand(program: Command): void {
  program.enablePositionalOptions(); // Everything after the task name belongs to the command, including options.
  const command = program
    .command("exec")
    .passThroughOptions()
    .argument(
      "<task>",
      "where to run the command: a task ID (or a unique part of it), the ID of an app that has one instance, or the ID of a standalone container",
    )
    .argument("<command...>", "the program and its arguments; use sh -c '…' for a shell command")
    .description("Run a command in a task's container, with the task's user and environment")
    .option("--any", "if the app has several instances, choose one; a healthy one is preferred")
    .option("-i, --interactive", "forward standard input to the command")
    .option("-t, --tty", "allocate a terminal, for shells and editors");
  addAddresses(command)
    .addHelpText(
      "after",
      `
The exit status is that of the command. The command is killed when mesolite exits or when the task terminates.

Examples
  mesolite exec -it web -- sh
  mesolite exec web -- cat /etc/hosts
  mesolite exec -i db -- sh -c 'cat > dump.sql' < dump.sql`,
    )
    .action((task: string, argv: readonly string[], options: ExecOptions & Addresses) => {
      exitOnBrokenPipe();
      return report(() => exec(task, argv[0] === "--" ? argv.slice(1) : argv, options));
    });
}
