// Measures the live memory of processes, excluding garbage.
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { readOrEmpty } from "./process-memory.mjs";
import { sized } from "./measure.mjs";
import { eventually } from "./real-cluster.mjs";

/** After this time, start-up garbage has been collected and lazily mapped pages are resident. */
export const settleMs = sized(5000);

/** Disables JIT compilation and bytecode flushing, so that only task data changes the memory use. */
const sameCode = ["--no-opt", "--no-sparkplug", "--no-flush-bytecode", "--no-lazy-feedback-allocation"];

/** Returns Node flags that make a program append its live memory in bytes to `file` on each SIGUSR2. */
export function memoryReportFlags(file) {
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

/** Returns the total live memory of the processes, which must have been started with {@link memoryReportFlags}. */
export async function heldKiB(pids, file) {
  await sleep(settleMs);
  rmSync(file, { force: true });
  for (const pid of pids) process.kill(pid, "SIGUSR2");
  const lines = await eventually(async () => {
    const reported = readOrEmpty(file).split("\n").slice(0, -1);
    return reported.length === pids.length && reported;
  });
  return lines.reduce((sum, bytes) => sum + Number(bytes), 0) / 1024;
}
