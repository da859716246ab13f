import { rmSync } from "node:fs";
import { services } from "@mesolite/cluster/services";
import { ForegroundSupervisor, type Layout, startMember, claimPidFile, DiskReserve, runningPid } from "@mesolite/member-server";
import { logUncaughtErrors, meansMachineShutdown, openLog, stopInTime } from "@mesolite/service";
import { ignoreHangup } from "../daemon/ignore-hangup.ts";
import { showProcessName } from "../daemon/program-name.ts";
import { CommandError } from "../report.ts";
import { shrinkWhenIdle } from "../daemon/shrink-when-idle.ts";

/** Longer than the time in which the daemons, and then ZooKeeper, are stopped or killed. */
const stopTimeoutMs = 40_000;

/**
 * Runs the member daemon in this process until a signal arrives or the machine is removed, and exits.
 * @param announce waits until the machine serves, and prints that
 */
export async function runMember(layout: Layout, announce: () => Promise<void>): Promise<never> {
  const holder = claimPidFile(layout.pidFile("member"));
  if (holder !== undefined) throw new CommandError(`The machine in ${layout.dir} is already running (process ${holder})`);
  const releasePidFile = (): void => rmSync(layout.pidFile("member"), { force: true });
  process.once("exit", releasePidFile);
  // Other users can see the command line, which may contain a join token.
  process.argv.splice(2, Infinity, "member", "--dir", layout.dir);
  showProcessName("mesolite");
  const log = openLog("mesolite-member", { logging_level: "info", log_dir: layout.logs });
  logUncaughtErrors("mesolite-member", log, () => process.exit(1));
  ignoreHangup((line) => log.info(line));
  process.on("SIGUSR1", () => {}); // Without a handler, SIGUSR1 makes Node open its debugger to every user of the machine.
  // The handlers stay installed, so that a repeated signal cannot leave the daemons running without a supervisor.
  const signal = new Promise<NodeJS.Signals>((resolve) => {
    for (const name of ["SIGINT", "SIGTERM", "SIGPWR"] as const) process.on(name, resolve);
  });
  const isShutdown = signal.then(meansMachineShutdown);
  const supervisor = new ForegroundSupervisor(layout);
  const reserve = new DiskReserve(`${layout.run}/disk-reserve`, log);
  await reserve.start();
  const member = await startMember({ dir: layout.dir, log, daemons: services });
  shrinkWhenIdle();
  announce().catch((error: Error) => log.error(error.message));
  const failure = await Promise.race([signal.then(() => undefined), member.failed, supervisor.restartRequested]);
  // Of the commands that hold this lock, only `leave` stops the daemon, and it kills the tasks next.
  const isLeaving = runningPid(layout.pidFile("setup")) !== undefined;
  if (!failure && (await isShutdown)) {
    log.info("Stopping, because this machine is shutting down");
    await member.stopTasks?.();
  } else if (!failure)
    log.info(isLeaving ? "Stopping, because this machine is leaving the cluster" : "Stopping; tasks keep running");
  await stopInTime(member.stop(), (line) => log.warn(line), stopTimeoutMs);
  await reserve.stop();
  if (failure === "restart") {
    process.off("exit", releasePidFile);
    releasePidFile();
    log.info("Restarting with the installed version; tasks keep running");
    const status = await supervisor.run(isShutdown);
    await supervisor.close(log);
    return process.exit(status);
  }
  await supervisor.close(log);
  if (failure) log[failure.exitStatus === 0 ? "info" : "error"](failure.message);
  return process.exit(failure?.exitStatus ?? 0);
}
