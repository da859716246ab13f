// Starts the daemons of a sandbox. They are never stopped individually, because they are killed with the sandbox.
import { spawn } from "node:child_process";
import { openSync, readFileSync } from "node:fs";
import { eventually } from "../real-cluster.mjs";

const daemons = [];

/** @returns the pid, and `expectExit`, after which the daemon's exit is no longer an error */
export function startDaemon(logFile, program, args) {
  const log = openSync(logFile, "a");
  const child = spawn(program, args, { stdio: ["ignore", log, log] });
  let mayExit = false;
  daemons.push({
    logFile,
    check() {
      if (!mayExit && (child.exitCode !== null || child.signalCode !== null)) throw new Error(`${program} exited`);
    },
  });
  return { pid: child.pid, expectExit: () => (mayExit = true) };
}

/** Polls until `probe` returns a truthy value. On a failure, prints the end of every daemon's log. */
export async function until(probe, pollIntervalMs = 100) {
  try {
    return await eventually(probe, daemons, 120_000, pollIntervalMs);
  } catch (error) {
    for (const { logFile } of daemons) console.error(`${logFile}:\n${readFileSync(logFile, "utf8").slice(-2000)}`);
    throw error;
  }
}
