import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { endWithReader } from "../terminal/print.ts";
import { report } from "../report.ts";
import { exec, type ExecOptions } from "./exec.ts";

/** Adds `exec`. */
export function addExecCommand(program: Command): void {
  program.enablePositionalOptions(); // What follows the task's name is the command's, options too.
  const command = program
    .command("exec")
    .passThroughOptions()
    .argument(
      "<task>",
      "a task's id, a part of it that no other task has, the id of an app with one instance, or of a container that stands alone",
    )
    .argument("<command...>", "a program and its arguments; sh -c '…' for shell text")
    .description("Run a command where a task runs: in its container, as its user, with its variables")
    .option("-i, --interactive", "pass on what is typed, or comes from a pipe")
    .option("-t, --tty", "give the command a terminal, as shells and editors want it");
  addAddresses(command)
    .addHelpText(
      "after",
      `
The exit status is the command's. It ends when this program does, and with its task.

Examples
  mesolite exec -it web -- sh
  mesolite exec web -- cat /etc/hosts
  mesolite exec -i db -- sh -c 'cat > dump.sql' < dump.sql`,
    )
    .action((task: string, words: readonly string[], options: ExecOptions & Addresses) => {
      endWithReader();
      return report(() => exec(task, words[0] === "--" ? words.slice(1) : words, options));
    });
}
