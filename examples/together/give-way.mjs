// Fills the cluster with a Spark job, and then runs an MPI job for which Spark must give way.
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { computePi, run, start } from "./run.mjs";
import { appOf, printShares, readState } from "./shares.mjs";

const spark = start("spark/submit", "--name", "driver", "--conf", "spark.mesos.role=spark", "slow-sum.py");
await Promise.race([spark.exited, lineOf(spark.stdout, "slow-sum has started")]);
console.log("\nSpark uses every free CPU:");
await printShares();

const mpi = computePi(2, 20);
await Promise.race([mpi, taskOf("mpi")]);
console.log("\nSpark has given way to MPI:");
await printShares();
try {
  await mpi;
} finally {
  await run("mesolite", "exec", await taskOf("driver"), "--", "touch", "done");
}
await spark.exited;
await run("mesolite", "ps", "--all", "slow-sum");

function lineOf(stream, text) {
  return new Promise((resolve) => {
    createInterface(stream).on("line", (line) => line.includes(text) && resolve());
  });
}

/** Waits until a run with this name has a task, and returns the task's ID. */
async function taskOf(name) {
  for (;;) {
    const { frameworks } = await readState();
    const task = frameworks.flatMap(({ tasks }) => tasks).find(({ id }) => appOf(id).includes(`/${name}-`));
    if (task) return task.id;
    await sleep(200, undefined, { ref: false });
  }
}
