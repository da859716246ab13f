import { readFile } from "node:fs/promises";
import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { signalProcess } from "./script-runner.ts";
import { type ProcessEntry, processTree, readProcess, readProcessTable } from "./process-table.ts";

/** Only a parent is notified of an exit. */
const pollIntervalMs = 50;

/**
 * Sends SIGTERM to the descendants of a command that does not handle it, and waits until they have exited, at the latest by the
 * SIGKILL after the grace period. The command is suspended: its exit would end the container, and a script must not take its next step.
 * @returns the suspended command, which the caller must end, or undefined if nothing was done
 */
export async function stopChildren(isCommand: (entry: ProcessEntry) => boolean): Promise<number | undefined> {
  const before = await readProcessTable();
  // The first process of a PID namespace has the same parent as the command, but is older.
  const [command] = before.filter(isCommand).sort((a, b) => b.startSec - a.startSec || b.pid - a.pid);
  if (!command || !before.some(({ parent }) => parent === command.pid) || (await handlesTerm(command.pid))) return undefined;
  signalProcess(command.pid, "SIGSTOP");
  const table = await readProcessTable();
  const tree = new Set(processTree(table, command.pid));
  const children = table.filter(({ pid }) => pid !== command.pid && tree.has(pid));
  for (const { pid } of children) signalProcess(pid, "SIGTERM");
  while (isAlive(command) && children.some(isAlive)) await sleep(pollIntervalMs, undefined, { ref: false });
  return isAlive(command) ? command.pid : undefined;
}

function isAlive({ pid, startSec }: ProcessEntry): boolean {
  const now = readProcess(pid);
  return now?.startSec === startSec && now.state !== "Z";
}

async function handlesTerm(pid: number): Promise<boolean> {
  const status = await readFile(`/proc/${pid}/status`, "latin1").catch(() => "");
  const masks = [...status.matchAll(/^Sig(?:Ign|Cgt):\s*\w*(\w{4})$/gm)].map(([, low = ""]) => Number.parseInt(low, 16));
  return masks.length === 0 || masks.some((mask) => mask & (1 << (constants.signals.SIGTERM - 1)));
}
