import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { errorMessage, oneLine } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";

const timeoutMs = 10_000;

/** Sends a message such as `READY=1` if the unit accepts messages. Node cannot write to systemd's socket itself. */
export async function notifySystemd(message: string, log: Log): Promise<void> {
  if (!process.env["NOTIFY_SOCKET"]) return;
  try {
    await promisify(execFile)("systemd-notify", [message], { timeout: timeoutMs });
  } catch (error) {
    log.warn(`Failed to send ${message} to systemd: ${oneLine(errorMessage(error), 300)}`);
  }
}

/**
 * Whether a signal that stops this process means that the whole machine is shutting down. systemd sends SIGTERM for a restart
 * too, so its state decides. Other service managers can send SIGPWR.
 */
export function meansMachineShutdown(signal: NodeJS.Signals): Promise<boolean> {
  if (signal !== "SIGTERM" || !existsSync("/run/systemd/system")) return Promise.resolve(signal === "SIGPWR");
  return new Promise((resolve) => {
    // The exit status is not 0 in this state.
    execFile("systemctl", ["is-system-running"], { timeout: timeoutMs }, (_, stdout) => resolve(stdout.trim() === "stopping"));
  });
}
