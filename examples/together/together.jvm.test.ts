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

let [servers, submit, results, benefit, cleanup, giveWay, isolation]: readonly string[] = [];
let opened: Promise<ExampleCluster> | undefined;
let cluster: ExampleCluster;
let hasServers = false;

beforeEach(async (context) => {
  need(context, "netns", "zookeeper", "ufw", "maven", "mpi", "jdk", "pip", "cgroups");
  installSpark();
  cluster = await (opened ??= openExampleCluster("together", { hasIdleLeader: true }));
  [servers, submit, results, benefit, cleanup, giveWay, isolation] = cluster.commands;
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

test("Spark and MPI finish while the laptop is off and the leading master dies", async (context) => {
  context.skip(!hasServers, "the servers were not started");
  const { laptop, leader, agents } = cluster;
  const poll = (read: () => Promise<unknown>) => expect.poll(read, { interval: 3_000, timeout: 600_000 });
  await cluster.type(submit, 600_000);
  await laptop.powerOff();
  // The MPI job would otherwise finish before Spark has started.
  const signalRanks = async (name: string) =>
    (await Promise.all(agents.map((one) => one.run(`pkill -${name} -ef '^[^ ]*python[^ ]* mpi/pi.py' || true`)))).join("");
  await poll(async () => (await signalRanks("STOP")).match(/pid/g)).toHaveLength(4);
  await poll(() => agents[0].run("mesolite ps")).toMatch(/^etl .* running/m);
  expect((await agents[0].json("mesolite cluster status --json")).masterLeader).toBe("leader");
  expect(await agents[0].run("mesolite queue")).toMatch(/^(?=[^]*data\.spark-.*running)(?=[^]*data\.mpi-.*running)/);
  await leader.powerOff();
  await signalRanks("CONT");
  await poll(async () => (await agents[0].run("mesolite job")).match(/succeeded|failed/g)).toHaveLength(2);
  await cluster.bootLaptop();
  const output = await cluster.type(results, 600_000);
  for (const text of ["Cassandra has {'word': 'be', 'total': 2000}", "pi is 3.141592654", "not 1000\n", '{"total": 2000}'])
    expect(output).toContain(text);
  expect(await cluster.type("mesolite job")).not.toContain("failed");
});

test("batch tasks give way to Spark, which sends no REQUEST", async () => {
  const output = await cluster.type(benefit, 900_000);
  expect(output).toContain("148933 primes below 2000000");
  expect(output).toMatch(/batch\.backlog .* Preempted for .*'primes'/);
});

test("the servers were never restarted, and can be removed", async (context) => {
  context.skip(!hasServers, "the servers were not started");
  const { frameworks } = JSON.parse(await cluster.askMaster("/state"));
  const stopped: readonly Task[] = frameworks.find(({ name }) => name === "marathon").completed_tasks;
  expect(stopped.map(({ name }) => name).filter((name) => /hadoop|cassandra|elasticsearch/.test(name))).toEqual([]);
  await cluster.type(cleanup, 600_000);
});

test("a Spark job gives way to an MPI gang, and finishes afterwards", async () => {
  const output = await cluster.type(giveWay, 900_000);
  expect(output).toMatch(/Spark has given way to MPI:[^]*^\/data\/mpi-\w+ +\d/m);
  expect(output).toMatch(/pi is 3\.141592654[^]*the sum is 19900/);
  expect(output).toMatch(/^slow-sum .* Preempted for .*mpi-/m);
  // At least one executor was launched after the first one had stopped.
  const times = (await tasksOf("slow-sum")).map(({ statuses }) => statuses.map(({ timestamp }) => timestamp));
  expect(Math.max(...times.map((one) => one[0]))).toBeGreaterThan(Math.min(...times.map((one) => one.at(-1))));
});

test("greedy tasks do not starve an MPI job", async () => {
  const output = await cluster.type(isolation, 900_000);
  expect(output).toMatch(/greedy\/memory.*[Mm]emory limit exceeded/);
  const [, alone, disturbed] = /The MPI job took (\S+) s, and (\S+) s beside/.exec(output) ?? [];
  // Without isolation the job gets a fifth of the CPU time. The margin allows for other load on this machine.
  expect(Number(disturbed)).toBeLessThan(2.5 * Number(alone));
});
