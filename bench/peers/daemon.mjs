// Starts the daemons of a sandbox. They are never stopped individually, because they are killed with the sandbox.
import { spawn } from "node:child_process";
import { openSync, readFileSync } from "node:fs";
import { eventually } from "../real-cluster.mjs";

const daemons = [];

export function startDaemon(logFile, program, args) {
  const log = openSync(logFile, "a");
  const child = spawn(program, args, { stdio: ["ignore", log, log] });
  daemons.push({
    logFile,
    check() {
      if (child.exitCode !== null || child.signalCode !== null) throw new Error(`${program} exited`);
    },
  });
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
