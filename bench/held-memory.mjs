// What programs hold in memory, garbage left out.
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { readOrEmpty } from "./process-memory.mjs";
import { sized } from "./measure.mjs";
import { eventually } from "./real-cluster.mjs";

/** Garbage of the start is collected by then, and what was mapped lazily is. */
export const settleMs = sized(5000);

/** Code stays as it was loaded: what a task leaves behind in memory is then all that grows. */
const sameCode = ["--no-opt", "--no-sparkplug", "--no-flush-bytecode", "--no-lazy-feedback-allocation"];

/** Flags of Node with which a program writes to `file`, at each SIGUSR2, how many bytes it holds. */
export function flagsToTell(file) {
  const program = `
  import { appendFileSync } from "node:fs";
  process.on("SIGUSR2", () => {
    gc();
    gc();
    const { heapUsed, external } = process.memoryUsage();
    appendFileSync(${JSON.stringify(file)}, heapUsed + external + "\\n");
  });`;
  return [...sameCode, "--expose-gc", "--import", `data:text/javascript,${encodeURIComponent(program)}`];
}

/** What the processes hold together. All of them were started with {@link flagsToTell}. */
export async function heldKiB(pids, file) {
  await sleep(settleMs);
  rmSync(file, { force: true });
  for (const pid of pids) process.kill(pid, "SIGUSR2");
  const lines = await eventually(async () => {
    const told = readOrEmpty(file).split("\n").slice(0, -1);
    return told.length === pids.length && told;
  });
  return lines.reduce((sum, bytes) => sum + Number(bytes), 0) / 1024;
}
