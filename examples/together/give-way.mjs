// Fills the cluster with a Spark job, and then runs an MPI job for which Spark must give way.
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { computePi, run, start } from "./run.mjs";
import { printShares, readState } from "./shares.mjs";

const spark = start("spark/submit", "--conf", "spark.mesos.role=spark", "slow-sum.py");
await Promise.race([spark.exited, lineOf(spark.stdout, "slow-sum has started")]);
console.log("\nSpark uses every free CPU:");
await printShares();

const mpi = computePi(4, 40);
await Promise.race([mpi, tasksOf("mpirun")]);
console.log("\nSpark has given way to MPI:");
await printShares();
await Promise.all([spark.exited, mpi]);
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
