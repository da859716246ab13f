import type { FlagTable } from "@mesolite/runtime";
import { type DaemonProgram, parseDaemonFlags } from "@mesolite/service/define-service";
import { nameStartedBy, showProcessName } from "./program-name.ts";
import type { ReadBefore } from "./serve-daemon.ts";
import { surviveOutputErrors, writeErr, writeOut } from "../terminal/print.ts";
import { requireLinux } from "./require-linux.ts";

/**
 * Parses a daemon's arguments and runs it until it exits. On failure, prints an error message to stderr and exits with a non-zero
 * status.
 */
export async function runDaemon<Table extends FlagTable>(program: DaemonProgram<Table>, before?: ReadBefore): Promise<void> {
  surviveOutputErrors();
  const name = nameStartedBy(program.programs);
  showProcessName(name);
  const outcome = parseDaemonFlags(program, { program: name, argv: process.argv.slice(2), env: process.env });
  if (outcome.kind === "print") return writeOut(outcome.text);
  requireLinux(name);
  if (outcome.kind === "refused") {
    writeErr(`${[outcome.message.trimEnd(), ...linesOf(before)].join("\n")}\n`);
    process.exit(outcome.exitCode);
  }
  const { serveDaemon } = await import("./serve-daemon.ts");
  await serveDaemon(name, program, outcome.flags, before);
}

function linesOf(before: ReadBefore | undefined): readonly string[] {
  return before === undefined ? [] : [`(${before.line})`, ...before.warnings];
}
