import type { MasterOptions } from "@mesolite/master-server";
import type { Flags, FlagsInput, FlagsOutcome, FlagTable, Logger } from "@mesolite/runtime";
import { type Failure, logUncaughtErrors, openLog, StartError, type LogFlags } from "@mesolite/service";
import { agentIp, masterIp, type PartData, type PartReady, type UpOptions } from "../up-options.ts";

/** One part of `mesolite up`, as the program of its thread holds it. */
export interface RunningPart {
  readonly ready: PartReady;
  /** Resolves when it can't go on. */
  readonly failed: Promise<Failure>;
  /** Tasks that go on when it stops. */
  runningTasks(): number;
  /** A master has started: who looks for one need not wait any longer. */
  lookForMaster(): void;
  stop(): Promise<void>;
}

export interface PartStart extends PartData {
  /** Why it ended last time; undefined at the first start. */
  readonly lastEnd: string | undefined;
  /** Ends the thread. */
  readonly end: (why: string) => never;
}

/** Only pages of this cluster may change anything, and only under these names. */
export function guardOf(options: UpOptions): NonNullable<MasterOptions["guardOrigin"]> {
  const agents = Array.from({ length: options.agents }, (_, index) => index);
  const ports = [options.masterPort, options.marathonPort, ...agents.map((index) => options.agentPort + index)];
  return { hosts: [masterIp, "localhost", ...agents.map(agentIp)], ports: () => ports };
}

/** Reads the flags of a daemon. What `up` sets stands in for the environment: the person's own flags win. @throws StartError */
export function readFlags<Table extends FlagTable>(
  program: string,
  specs: Table,
  parse: (input: FlagsInput<Table>) => FlagsOutcome<Table>,
  env: Readonly<Record<string, string>>,
  argv: readonly string[],
  readFile: (path: string) => string,
): Flags<Table> {
  const outcome = parse({ program, specs, argv, env, readFile, version: "" });
  if (outcome.kind === "flags") return outcome.flags;
  throw new StartError(outcome.kind === "refused" ? outcome.message : outcome.text);
}

/** Opens a daemon's log below the cluster's folder; the screen is the supervisor's. */
export function openPartLog(program: string, flags: Flags & LogFlags, start: PartStart): Logger {
  const log = openLog(program, flags, { logDir: `${start.options.dir}/log`, quiet: true });
  for (const warning of flags.warnings) log.warn(warning);
  if (start.lastEnd !== undefined) log.warn(`Restarted after a failure: ${start.lastEnd}`);
  return log;
}

/** Has an exception in this thread end as one sentence, in the log and on the screen. */
export function endInWords(program: string, log: Logger, { end }: PartStart): void {
  logUncaughtErrors(program, log, end, "Tasks keep running; the daemon restarts automatically");
}
