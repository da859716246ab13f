/** Runs the README's sections in order, on one cluster from init. */
import { afterAll, beforeEach, expect, test } from "vitest";
import { type ExampleCluster, openExampleCluster } from "../../tests/examples/example-cluster.ts";
import { download } from "../../tests/examples/readme.ts";
import { installSpark } from "../../tests/jvm/spark.ts";
import { need } from "../../tests/support/needs.ts";

interface Task {
  readonly name: string;
  readonly statuses: readonly { readonly timestamp: number }[];
}

let [servers, giveWay, benefit, isolation, cleanup] = ["", "", "", "", ""];
let opened: Promise<ExampleCluster> | undefined;
let cluster: ExampleCluster;
let hasServers = false;

beforeEach(async (context) => {
  need(context, "netns", "zookeeper", "ufw", "maven", "mpi", "jdk", "pip", "cgroups");
  installSpark();
  cluster = await (opened ??= openExampleCluster("together"));
  [servers = "", giveWay = "", benefit = "", isolation = "", cleanup = ""] = cluster.commands;
}, 1_800_000);

afterAll(async () => (await opened)?.close());

/** Returns the tasks of the last completed framework with the name. */
async function tasksOf(framework: string): Promise<readonly Task[]> {
  const { completed_frameworks } = JSON.parse(await cluster.askMaster("/state"));
  return completed_frameworks.findLast(({ name }: { name: string }) => name === framework).completed_tasks;
}

test("the three servers start on one cluster", async (context) => {
  need(context, "curlAndJq");
  await download("elasticsearch", "hadoop", "cassandra");
  await cluster.type(servers, 1_700_000);
  hasServers = true;
  expect(await cluster.type("mesolite networks")).toContain("/data/default");
});

test("a Spark job gives way to an MPI gang, and finishes afterwards", async () => {
  const output = await cluster.type(giveWay, 900_000);
  const [, shares = ""] = output.split("Spark has given way to MPI:");
  const apps = hasServers ? ["/data/cassandra", "/data/elasticsearch", "/data/hadoop/datanode"] : [];
  for (const holder of [...apps, "mpirun"]) expect(shares).toMatch(new RegExp(`^${holder} +\\d`, "m"));
  expect(output).toMatch(/pi is 3\.141592654[^]*the sum is 19900/);
  expect(output).toMatch(/^slow-sum .* Preempted for ranks of framework 'mpirun'/m);
  // At least one executor was launched after the MPI job had started.
  const lastStartOf = async (framework: string): Promise<number> =>
    Math.max(...(await tasksOf(framework)).map(({ statuses }) => statuses[0]?.timestamp ?? 0));
  expect(await lastStartOf("slow-sum")).toBeGreaterThan(await lastStartOf("mpirun"));
});

test("batch tasks give way to Spark, which sends no REQUEST", async () => {
  const output = await cluster.type(benefit, 900_000);
  expect(output).toContain("148933 primes below 2000000");
  expect(output).toMatch(/batch\.backlog .* Preempted for .*'primes'/);
});

test("greedy tasks do not starve an MPI job", async () => {
  const output = await cluster.type(isolation, 900_000);
  expect(output).toMatch(/greedy\/memory.*[Mm]emory limit exceeded/);
  const [, alone, disturbed] = /The MPI job took (\S+) s, and (\S+) s beside/.exec(output) ?? [];
  // Without isolation the job gets a fifth of the CPU time. The margin allows for other load on this machine.
  expect(Number(disturbed)).toBeLessThan(2.5 * Number(alone));
});

test("the servers were never restarted, and can be removed", async (context) => {
  context.skip(!hasServers, "the servers were not started");
  const { frameworks } = JSON.parse(await cluster.askMaster("/state"));
  const stopped: readonly Task[] = frameworks[0].completed_tasks;
  expect(stopped.map(({ name }) => name).filter((name) => !/batch|greedy/.test(name))).toEqual([]);
  await cluster.type(cleanup, 600_000);
});
