/**
 * The on-disk record of one launch. The supervisor appends these lines:
 *
 *     pid 1234            the supervisor claimed the launch and has pid 1234
 *     Killed              printed by the shell itself when a signal killed the command
 *     ended 137 at 5.01   the command's status in the shell, and the host's uptime in seconds
 *
 * A record that contains only `void` was claimed by the agent, so the command never started and never will. A container without a
 * command has no supervisor: the agent writes `held`, and then a line such as `signaled 15` when it is killed.
 *
 * Status 137 can mean SIGKILL or `exit 137`, and only the shell's own line distinguishes them. Shells print no such line for
 * SIGINT and SIGPIPE, so those signals appear as exit codes 130 and 141.
 */
import type { Exit } from "@mesolite/base";

export type LaunchRecord =
  /** The record exists, but its first line has not been written yet. */
  | { readonly kind: "claimed" }
  | { readonly kind: "void" }
  | { readonly kind: "started"; readonly pid: number }
  | { readonly kind: "held" }
  | { readonly kind: "failed"; readonly what: string }
  | { readonly kind: "ended"; readonly pid: number; readonly exit: Exit; readonly endedSec?: number };

export const voidRecord = "void\n";
export const heldRecord = "held\n";

export function heldEnd(signal: number): string {
  return `signaled ${signal}\n`;
}

export function parseRecord(text: string): LaunchRecord {
  const lines = text.split("\n").slice(0, -1); // The last element is empty or an incomplete line.
  if (lines[0] === "void") return { kind: "void" };
  if (lines[0] === "held") {
    const signal = /^signaled (\d+)$/.exec(lines[1] ?? "")?.[1];
    return signal === undefined
      ? { kind: "held" }
      : { kind: "ended", pid: 0, exit: { kind: "signaled", signal: Number(signal) } };
  }
  const pid = Number(/^pid (\d+)$/.exec(lines[0] ?? "")?.[1]);
  if (!(pid > 0)) return { kind: "claimed" };
  const last = lines.at(-1) ?? "";
  const failed = /^failed (.+)$/.exec(last)?.[1];
  if (failed !== undefined) return { kind: "failed", what: [...lines.slice(1, -1), failed].join("; ") };
  const [, status, endedSec] = /^ended (\d+)(?: at ([\d.]+))?$/.exec(last) ?? [];
  if (status === undefined) return { kind: "started", pid };
  const exit = exitOf(Number(status), lines.length > 2);
  return { kind: "ended", pid, exit, ...(endedSec !== undefined && { endedSec: Number(endedSec) }) };
}

function exitOf(status: number, hasSignalMessage: boolean): Exit {
  return status > 128 && hasSignalMessage ? { kind: "signaled", signal: status - 128 } : { kind: "exited", code: status };
}
