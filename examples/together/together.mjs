// Runs Spark, Hadoop, Elasticsearch, MPI and Cassandra on one cluster. Prints their shares, and the run time of an MPI job with
// and without two greedy tasks.
import { execFileSync, spawn } from "node:child_process";
import { homedir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

process.chdir(join(import.meta.dirname, "../.."));
const mesolite = "bin/mesolite";

await run("node", "examples/download.mjs", "elasticsearch", "hadoop", "cassandra");
for (const name of ["elasticsearch", "hadoop", "cassandra"]) await run(mesolite, "apply", `examples/${name}/${name}.json`);

const spark = countPrimes();
await Promise.race([spark, tasksOf("primes")]);
const mpi = findPi(20);
await Promise.race([mpi, tasksOf("mpirun")]);
await run("node", "examples/together/shares.mjs");
await Promise.all([spark, mpi]);

const calmMs = Math.min(await findPi(8), await findPi(8));
await run(mesolite, "apply", "--no-wait", "examples/together/greedy.json");
await sleep(5_000);
const disturbedMs = Math.min(await findPi(8), await findPi(8));
await run(mesolite, "ps", "greedy");
await fetch("http://127.0.0.1:8080/v2/groups//greedy?force=true", { method: "DELETE" });
console.log(
  `The MPI job took ${seconds(calmMs)}, and ${seconds(disturbedMs)} beside eight busy loops and a task that wants all memory.`,
);

/**
 * Runs an MPI job with two ranks of one CPU each.
 * @returns its run time in milliseconds
 */
async function findPi(millionSteps) {
  const startedMs = performance.now();
  const program = ["/usr/bin/python3", "examples/mpi/pi.py", String(millionSteps)];
  await run("examples/mpi/mpirun.mjs", "-n", "2", "--cpus", "1", ...program);
  return performance.now() - startedMs;
}

function countPrimes() {
  const spark = join(homedir(), ".cache/mesolite-examples/spark/pyspark/bin/spark-submit");
  const driver = execFileSync(mesolite, ["spark-driver"], { encoding: "utf8" }).trim();
  const settings = ["--master", "mesos://127.0.0.1:5050", "--driver-class-path", driver, "--conf", "spark.cores.max=3"];
  process.env.SPARK_LOCAL_IP ??= "127.0.0.1"; // `mesolite up` listens only on loopback.
  return run(spark, ...settings, "examples/spark/primes.py");
}

/** Waits until the framework has at least one task. */
async function tasksOf(framework) {
  for (;;) {
    const { frameworks } = await (await fetch("http://127.0.0.1:5050/state")).json();
    if (frameworks.some(({ name, tasks }) => name === framework && tasks.length > 0)) return;
    await sleep(500);
  }
}

async function run(program, ...args) {
  const child = spawn(program, args, { stdio: "inherit" });
  const status = await new Promise((resolve, reject) => {
    child.on("error", reject).on("close", resolve);
  });
  if (status !== 0) throw new Error(`${program} ${args.join(" ")} ended with status ${status}`);
}

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}
