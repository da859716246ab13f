import { readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { processTree, readProcessTable } from "../process/process-table.ts";
import type { ScriptRunner } from "../process/script-runner.ts";
import { ResizeQueue } from "./resize-queue.ts";
import { runOwn } from "./run-own.ts";

/**
 * Sets the size of the terminal that `script` holds, somewhere below a process.
 * @param pid the leader of the session in which `script` runs
 */
export function terminalWindow(runner: ScriptRunner, pid: Promise<number>): ResizeQueue {
  return new ResizeQueue(async ({ rows, columns }) => {
    const terminal = await terminalOf(await pid);
    if (terminal !== undefined) await runOwn(runner, ["stty", "-F", terminal, "rows", String(rows), "columns", String(columns)]);
  });
}

/** The device on which a command runs; undefined: it has not come so far, or has ended. */
async function terminalOf(pid: number): Promise<string | undefined> {
  for (let attempt = 0; attempt < 20; attempt++) {
    for (const one of processTree(await readProcessTable(), pid)) {
      try {
        const device = readlinkSync(`/proc/${one}/fd/0`);
        if (/^\/dev\/pts\/\d+$/.test(device)) return device;
      } catch {
        // It has ended.
      }
    }
    await sleep(50, undefined, { ref: false });
  }
  return undefined;
}
