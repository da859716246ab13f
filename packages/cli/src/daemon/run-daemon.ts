import {
  type FlagsOutcome,
  type FlagTable,
  mesosVersion,
  parseMarathonFlags,
  parseStoutFlags,
  readTextFile,
} from "@mesolite/runtime";
import type { DaemonProgram, ReadBefore } from "./daemon-program.ts";
import { nameStartedBy, showProcessName } from "./program-name.ts";
import { writeErr, writeOut } from "../terminal/print.ts";

/** The version line of the programs that stand for Mesos's own. */
export const mesosVersionText = `mesos ${mesosVersion}`;

/** A daemon's program from its arguments to its end. What goes wrong is one sentence on stderr and an exit status that is not 0. */
export async function runDaemon<Table extends FlagTable>(program: DaemonProgram<Table>, before?: ReadBefore): Promise<void> {
  const name = nameStartedBy(program.names);
  showProcessName(name);
  const outcome = parse(name, program);
  if (outcome.kind === "print") return writeOut(outcome.text);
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

function parse<Table extends FlagTable>(program: string, { specs, style, version }: DaemonProgram<Table>): FlagsOutcome<Table> {
  const input = {
    program,
    specs,
    argv: process.argv.slice(2),
    env: process.env,
    readFile: readTextFile,
    version,
  };
  return style === "stout" ? parseStoutFlags(input) : parseMarathonFlags(input);
}
