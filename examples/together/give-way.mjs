// Fills the cluster with a Spark job, and then runs an MPI job for which Spark must give way.
import { rmSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { computePi, run, start } from "./run.mjs";
import { printShares, readState } from "./shares.mjs";

const busy = `${import.meta.dirname}/busy`;
writeFileSync(busy, "");
const spark = start("spark/submit", "--conf", "spark.mesos.role=spark", "slow-sum.py", busy);
await Promise.race([spark.exited, lineOf(spark.stdout, "slow-sum has started")]);
console.log("\nSpark uses every free CPU:");
await printShares();

const mpi = computePi(2, 20);
await Promise.race([mpi, tasksOf("mpirun")]);
console.log("\nSpark has given way to MPI:");
await printShares();
await mpi.finally(() => rmSync(busy));
await spark.exited;
await run("mesolite", "ps", "--all", "slow-sum");

function lineOf(stream, text) {
  return new Promise((resolve) => {
    createInterface(stream).on("line", (line) => line.includes(text) && resolve());
  });
}

/** Waits until the framework has at least one task. */
async function tasksOf(framework) {
  for (;;) {
    const { frameworks } = await readState();
    if (frameworks.some(({ name, tasks }) => name === framework && tasks.length > 0)) return;
    await sleep(200, undefined, { ref: false });
  }
}
