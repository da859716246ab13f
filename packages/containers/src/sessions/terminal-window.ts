import { readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { processTree, readProcessTable } from "../process/process-table.ts";
import type { ScriptRunner } from "../process/script-runner.ts";
import { ResizeQueue } from "./resize-queue.ts";
import { runAsAgent } from "./run-as-agent.ts";

/**
 * Sets the size of the terminal that `script` provides within a process tree.
 * @param pid the leader of the session in which `script` runs
 */
export function terminalWindow(runner: ScriptRunner, pid: Promise<number>): ResizeQueue {
  return new ResizeQueue(async ({ rows, columns }) => {
    const terminal = await terminalOf(await pid);
    if (terminal !== undefined)
      await runAsAgent(runner, ["stty", "-F", terminal, "rows", String(rows), "columns", String(columns)]);
  });
}

/** Returns the command's terminal device, or undefined if the command has not started yet or has exited. */
async function terminalOf(pid: number): Promise<string | undefined> {
  for (let attempt = 0; attempt < 20; attempt++) {
    for (const one of processTree(await readProcessTable(), pid)) {
      try {
        const device = readlinkSync(`/proc/${one}/fd/0`);
        if (/^\/dev\/pts\/\d+$/.test(device)) return device;
      } catch {
        // The process has exited.
      }
    }
    await sleep(50, undefined, { ref: false });
  }
  return undefined;
}
