/**
 * Puts a command on a pseudo-terminal. Node can't make one, and nothing native is compiled on install; util-linux, whose setsid and setpriv
 * every launch needs, has `script`, which does.
 */
import type { Environment, RunnableCommand, TerminalSize, WithSecrets } from "@mesolite/base";
import { commandArgs, restoreEnvArgs } from "../process/launch-script.ts";
import { runsWith } from "../process/process-table.ts";
import { shellQuote } from "../process/shell-quote.ts";
import { systemProgram } from "../process/system-program.ts";

function holderWords(): readonly [string, ...string[]] {
  return [systemProgram("script"), "-q", "-e", "-c"];
}

/** Whether a process is the `script` between a command and whoever talks to it. */
export function holdsTerminal(pid: number): boolean {
  return runsWith(pid, `${holderWords().join("\0")}\0`);
}

interface Text extends WithSecrets {
  readonly command: RunnableCommand;
  readonly environment: Environment;
}

/** `script` passes on what is typed and said, the command's exit status too, and copies nothing anywhere else. */
export function onTerminal(text: Text, { rows, columns }: TerminalSize): Text {
  const { command, environment, secretVariables } = text;
  const { SHELL } = environment;
  const inner = [
    // It runs the text in the shell that this variable names.
    SHELL === undefined ? "unset SHELL" : `SHELL=${shellQuote(SHELL)}`,
    ...(rows > 0 && columns > 0 ? [`stty rows ${rows} columns ${columns} 2> /dev/null`] : []),
    ["exec", ...restoreEnvArgs(text).map(shellQuote), ...commandArgs(command)].join(" "),
  ].join("\n");
  return {
    command: { kind: "exec", file: holderWords()[0], argv: [...holderWords(), inner, "/dev/null"] },
    environment: { TERM: "xterm", ...environment, SHELL: "/bin/sh" },
    secretVariables,
  };
}
