// Prints the run time of an MPI job with and without two greedy tasks.
import { setTimeout as sleep } from "node:timers/promises";
import { computePi, run } from "./run.mjs";

const aloneMs = Math.min(await timeJob(), await timeJob());
await run("mesolite", "apply", "--no-wait", "greedy.json");
await sleep(5_000);
const disturbedMs = Math.min(await timeJob(), await timeJob());
await run("mesolite", "ps", "/greedy");
await run("mesolite", "remove", "--force", "-r", "/greedy");
console.log(
  `The MPI job took ${seconds(aloneMs)}, and ${seconds(disturbedMs)} beside eight busy loops and a task that wants all memory.`,
);

/** @returns the run time in milliseconds */
async function timeJob() {
  const startedMs = performance.now();
  await computePi(2, 8);
  return performance.now() - startedMs;
}

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}
