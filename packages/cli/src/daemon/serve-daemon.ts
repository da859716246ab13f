import {
  type Daemon,
  type LogFlags,
  meansMachineShutdown,
  openLog,
  StartError,
  stopInTime,
  logUncaughtErrors,
} from "@mesolite/service";
import type { DaemonProgram } from "@mesolite/service/define-service";
import type { Flags, FlagTable, Logger } from "@mesolite/runtime";
import { ignoreHangup } from "./ignore-hangup.ts";
import { writeErr } from "../terminal/print.ts";
import { shrinkWhenIdle } from "./shrink-when-idle.ts";

/** The result of reading a daemon's flags from settings files. */
export interface ReadBefore {
  /** One line that lists the files and their values. */
  readonly line: string;
  readonly warnings: readonly string[];
}

/**
 * Opens the log and runs the daemon until it exits. SIGINT and SIGTERM stop it gracefully. SIGUSR1 removes an agent from its
 * cluster. If a successor can take over the ports, the first SIGTERM requests one instead. An agent stops its tasks
 * only if the machine is shutting down.
 */
export async function serveDaemon<Table extends FlagTable>(
  name: string,
  program: DaemonProgram<Table>,
  flags: Flags<Table>,
  before?: ReadBefore,
): Promise<void> {
  const logFlags = flags as Flags & LogFlags; // The flag table of every daemon includes the logging flags.
  let opened: Logger | undefined;
  try {
    const log = openLog(name, logFlags);
    opened = log;
    logUncaughtErrors(name, log, () => process.exit(program.crashExitStatus ?? 1));
    ignoreHangup((line) => log.info(line));
    if (before) log.info(before.line);
    for (const warning of [...(before?.warnings ?? []), ...flags.warnings]) log.warn(warning);
    // Install the SIGUSR1 handler early. Without a handler, the signal makes Node open its debugger to every user of the machine.
    let leave = (): void => log.warn("SIGUSR1 is ignored");
    process.on("SIGUSR1", () => leave());
    const daemon = await program.start(flags, log);
    if (daemon.leave) leave = () => daemon.leave?.();
    shrinkWhenIdle();
    await serve(daemon, log);
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    if (opened?.file === undefined) return fail(error.message, error.exitStatus);
    opened.error(error.message); // Operators look for the errors of a service in its log.
    return fail(logFlags.quiet ? error.message : "", error.exitStatus);
  }
}

/** Runs until a signal arrives or the daemon fails. */
async function serve(daemon: Daemon, log: Logger): Promise<void> {
  const signal = new Promise<NodeJS.Signals>((stop) => {
    const { replacement } = daemon;
    if (daemon.stopTasks) process.on("SIGPWR", stop);
    if (!replacement) return void process.once("SIGINT", stop).once("SIGTERM", stop);
    process.on("SIGINT", stop).on("SIGTERM", () => {
      if (replacement.request()) log.info("Serving until a new process takes over the ports");
      else stop("SIGTERM");
    });
    void replacement.finished.then(() => stop("SIGTERM"));
  });
  const ended = await Promise.race([signal, daemon.failed]);
  const isSignal = typeof ended === "string";
  if (isSignal && daemon.stopTasks && (await meansMachineShutdown(ended)))
    await Promise.race([daemon.stopTasks(), daemon.failed]);
  else if (isSignal) log.info("stopping; tasks keep running");
  await stopInTime(daemon.stop(), (line) => log.warn(line));
  if (!isSignal) log.error(ended.message); // Log the error last, because operators look for the cause at the end of the log.
  process.exit(isSignal ? 0 : ended.exitStatus);
}

function fail(message: string, exitStatus: number): void {
  if (message !== "") writeErr(message.endsWith("\n") ? message : `${message}\n`);
  process.exit(exitStatus);
}
