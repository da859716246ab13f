/**
 * Runs a command on a pseudo-terminal. Node cannot create pseudo-terminals, and Mesolite compiles no native code during
 * installation, so this uses the `script` program from util-linux. Launches already depend on that package for setsid and
 * setpriv.
 */
import { type Environment, type RunnableCommand, shellWord, type TerminalSize, type WithSecrets } from "@mesolite/base";
import { commandArgs, restoreEnvArgs } from "./launch-script.ts";
import { runsWith } from "./process-table.ts";
import { systemProgram } from "./system-program.ts";

function scriptArgs(): readonly [string, ...string[]] {
  return [systemProgram("script"), "-q", "-e", "-c"];
}

/** Whether a process is the `script` program that relays terminal input and output between a command and its client. */
export function holdsTerminal(pid: number): boolean {
  return runsWith(pid, `${scriptArgs().join("\0")}\0`);
}

interface Text extends WithSecrets {
  readonly command: RunnableCommand;
  readonly environment: Environment;
}

/** `script` relays input, output and the command's exit status, and keeps no transcript. */
export function onTerminal(text: Text, { rows, columns }: TerminalSize): Text {
  const { command, environment, secretVariables } = text;
  const { SHELL } = environment;
  const inner = [
    // SHELL is overridden for `script`, which uses it to choose the shell that runs the command. Restore the task's own value.
    SHELL === undefined ? "unset SHELL" : `SHELL=${shellWord(SHELL)}`,
    ...(rows > 0 && columns > 0 ? [`stty rows ${rows} columns ${columns} 2> /dev/null`] : []),
    ["exec", ...restoreEnvArgs(text).map(shellWord), ...commandArgs(command)].join(" "),
  ].join("\n");
  return {
    command: { kind: "exec", file: scriptArgs()[0], argv: [...scriptArgs(), inner, "/dev/null"] },
    environment: { TERM: "xterm", ...environment, SHELL: "/bin/sh" },
    secretVariables,
  };
}
