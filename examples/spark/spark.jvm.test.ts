/** Spark on a cluster: several agents, its three modes, and a master failover during a job. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { registered, startCluster, type TestCluster } from "../../tests/support/cluster.ts";
import { eventually } from "../../tests/support/eventually.ts";
import { json } from "../../tests/support/http.ts";
import { need } from "../../tests/support/needs.ts";
import { type Program, repository, start } from "../../tests/support/program.ts";
import { freePorts } from "../../tests/support/scratch.ts";
import { driverJar, installSpark, sparkEnv, sparkHome, submit } from "../../tests/jvm/spark.ts";

const primes = join(repository, "examples/spark/primes.py");
const jobMs = 300_000;
const cleanups: (() => unknown)[] = [];
let cluster: TestCluster;

/** Two agents: one in rack a, one in rack b. */
beforeEach(async (context) => {
  need(context, "jdk", "pip");
  installSpark();
  cluster = await startCluster("spark", ["--attributes=rack:a"]);
  cleanups.push(() => cluster.stop());
  const [port = 0] = await freePorts(1);
  const folders = ["work", "runtime", "fetcher_cache"].map((name) => `--${name}_dir=${cluster.directory}/b-${name}`);
  const address = [`--master=${cluster.masterAddress}`, "--ip=127.0.0.1", `--port=${port}`, "--no-hostname_lookup"];
  const flags = [...folders, ...address, "--attributes=rack:b", "--resources=cpus:8;mem:4096"];
  const agent = start("mesos-agent", flags);
  cleanups.push(async () => {
    await agent.stop("SIGKILL");
    await start("mesos-agent", [...flags, "--recover=cleanup"]).exited(20_000);
  });
  await registered(cluster.masterAddress, 2);
}, 600_000);

afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean();
});

interface Task {
  readonly id: string;
  readonly state: string;
  readonly slave_id: string;
}

interface Framework {
  readonly name: string;
  readonly active: boolean;
  readonly tasks: readonly Task[];
  readonly completed_tasks: readonly Task[];
}

interface State {
  readonly frameworks: readonly Framework[];
  readonly completed_frameworks: readonly Framework[];
  readonly slaves: readonly { readonly id: string; readonly attributes: { readonly rack: string } }[];
}

interface Container {
  readonly executor_id: string;
  readonly status: { readonly executor_pid: number };
}

const state = (): Promise<State> => json<State>(`http://${cluster.masterAddress}/state`);

/** Returns the racks on which the tasks of a completed framework ran. */
async function racksOf(name: string): Promise<ReadonlySet<string>> {
  const { completed_frameworks, slaves } = await state();
  const tasks = completed_frameworks.filter((framework) => framework.name === name).flatMap((one) => one.completed_tasks);
  return new Set(tasks.map((task) => slaves.find((agent) => agent.id === task.slave_id)?.attributes.rack ?? "?"));
}

test("a job runs on every agent", { timeout: 2 * jobMs }, async () => {
  const wide = submit(cluster.masterAddress, { "spark.cores.max": "16", "spark.executor.cores": "8" }, [primes, "100000"]);
  expect(await wide.exited(jobMs), wide.output()).toBe(0);
  expect(wide.output()).toContain("9592 primes below 100000");
  expect(await racksOf("primes")).toEqual(new Set(["a", "b"]));
});

test("a constraint restricts a job to agents with an attribute", { timeout: 2 * jobMs }, async () => {
  const narrow = submit(cluster.masterAddress, { "spark.mesos.constraints": "rack:b" }, [primes, "100000"]);
  expect(await narrow.exited(jobMs), narrow.output()).toBe(0);
  expect(narrow.output()).toContain("9592 primes below 100000, counted by 2 executors");
  expect(await racksOf("primes")).toEqual(new Set(["b"]));
});

test("in fine-grained mode each Spark task is a Mesos task in Spark's own executor", { timeout: 2 * jobMs }, async () => {
  const settings = { "spark.mesos.coarse": "false", "spark.executor.extraClassPath": driverJar };
  const job = submit(cluster.masterAddress, settings, [primes, "100000"]);
  expect(await job.exited(jobMs), job.output()).toBe(0);
  expect(job.output()).toContain("9592 primes below 100000");
  const [framework] = (await state()).completed_frameworks;
  expect(framework?.completed_tasks.map((task) => task.state)).toEqual(Array.from({ length: 12 }, () => "TASK_FINISHED"));
});

test("in cluster mode the driver also runs on the cluster", { timeout: 2 * jobMs }, async () => {
  const [port = 0, pagePort = 0] = await freePorts(2);
  const address = ["--host", "127.0.0.1", "--port", `${port}`, "--webui-port", `${pagePort}`];
  const dispatcher = start(
    join(sparkHome, "bin/spark-class"),
    ["org.apache.spark.deploy.mesos.MesosClusterDispatcher", ...address, "--master", `mesos://${cluster.masterAddress}`],
    { env: { ...sparkEnv, SPARK_DAEMON_CLASSPATH: driverJar } },
  );
  cleanups.push(() => dispatcher.stop());
  await dispatcher.waitForOutput("Started REST server", 120_000);
  const settings = {
    "spark.master.rest.enabled": "true",
    "spark.mesos.executor.home": join(repository, "examples/spark/home"),
    "spark.mesos.driverEnv.SPARK_HOME": sparkHome,
    "spark.mesos.driverEnv.SPARK_LOCAL_IP": "127.0.0.1",
    "spark.mesos.driverEnv.PYSPARK_PYTHON": sparkEnv.PYSPARK_PYTHON,
    "spark.mesos.driverEnv.JAVA_HOME": sparkEnv.JAVA_HOME,
    "spark.executorEnv.SPARK_HOME": sparkHome,
  };
  const submission = submit(`127.0.0.1:${port}`, settings, ["--deploy-mode", "cluster", primes, "100000"]);
  expect(await submission.exited(jobMs), submission.output()).toBe(0);
  const id = /driver-\d+-\d+/.exec(submission.output())?.[0] ?? "";
  await dispatcher.waitForOutput(`taskId=${id} state=TASK_FINISHED`, jobMs);
  const logs = start("mesolite", ["logs", id, "--master", `http://${cluster.masterAddress}`]);
  await logs.exited();
  expect(logs.output()).toContain("9592 primes below 100000, counted by 2 executors");
});

test("a job survives a master failover and gets new executors from the new master", { timeout: 2 * jobMs }, async () => {
  const go = join(cluster.directory, "go");
  const app = join(cluster.directory, "waits.py");
  writeFileSync(
    app,
    `import os, time
from pyspark.sql import SparkSession
def square(n):
    while not os.path.exists("${go}"): time.sleep(0.1)
    return n * n
spark = SparkSession.builder.appName("waits").getOrCreate()
print("the sum is", spark.sparkContext.parallelize(range(10), 4).map(square).sum())
spark.stop()
`,
  );
  const job = submit(cluster.masterAddress, { "spark.mesos.constraints": "rack:a" }, [app]);
  await job.waitForOutput("Registered executor", jobMs);
  await job.waitForOutput("Starting task 1.0", jobMs);
  const running = async (): Promise<readonly Task[]> => {
    const framework = (await state()).frameworks.find((one) => one.name === "waits" && one.active);
    return framework?.tasks.filter((task) => task.state === "TASK_RUNNING") ?? [];
  };
  const [first, ...others] = await running();
  expect(others).toHaveLength(1);

  await cluster.master.stop("SIGKILL");
  await job.waitForOutput("No master:");
  const port = cluster.masterAddress.split(":")[1];
  const flags = [`--work_dir=${cluster.directory}/master`, "--ip=127.0.0.1", `--port=${port}`, "--no-hostname_lookup"];
  const successor: Program = start("mesos-master", flags);
  cleanups.push(() => successor.stop());
  await eventually("the new master knows the job's executors", async () => (await running()).length === 2);

  const containers = await json<readonly Container[]>(`http://${cluster.agentAddress}/containers`);
  const victim = containers.find((one) => one.executor_id === first?.id);
  if (!victim) throw new Error(`the agent has no container of task ${first?.id}: ${JSON.stringify(containers)}`);
  process.kill(victim.status.executor_pid, "SIGKILL");
  const isNew = (task: Task): boolean => ![first, ...others].some((known) => known?.id === task.id);
  await eventually("another executor runs in place of one that dies", async () => (await running()).some(isNew), jobMs);
  writeFileSync(go, "");
  expect(await job.exited(jobMs), job.output()).toBe(0);
  expect(job.output()).toContain("the sum is 285");
  await eventually("the framework has left", async () => (await state()).frameworks.every((one) => one.name !== "waits"));
});
