/** A deployer connects frameworks from a laptop to a cluster from `mesolite init`. The tests share the cluster, and run in order. */
// @module-tag slow
import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterStatus, FrameworkConfig, NewUser } from "@mesolite/api";
import { expect, test, vi } from "vitest";
import { openTestMachines, parseInitOutput, type TestMachine, type TestMachines } from "../support/machines/cluster-machines.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { installLibmesos, libmesosHome, libmesosPython } from "./libmesos.ts";
import { compilePuppet } from "./puppet.ts";
import { installSpark, sparkEnv, sparkHome } from "./spark.ts";

const waitMs = 240_000;
vi.setConfig({ testTimeout: 4 * waitMs });
const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroups", "zookeeper", "jdk", "pip", "micromamba");
const scratch = scratchDir("frameworks");
const shared = join(scratch.path, "shared");
let machines: TestMachines<"a" | "b" | "c" | "laptop">;
let laptop: TestMachine;
let welcome: ReturnType<typeof parseInitOutput>;

const addUser = (words: string): Promise<NewUser> => laptop.json(`mesolite user add ${words} --context admin --json`);
const logIn = (name: string, password: string): Promise<string> =>
  laptop.run(`echo ${password} | ${welcome.login} --name ${name} --principal ${name} --password-stdin`);
const libmesos = (command: string, variables = ""): string =>
  `. stock-config/env.sh; ${variables} exec ${libmesosPython} scheduler.py '${command}'`;

beforeAll(async () => {
  installLibmesos();
  installSpark();
  chmodSync(scratch.path, 0o755);
  mkdirSync(shared);
  execFileSync("cp", ["-a", sparkHome, shared]);
  machines = await openTestMachines({
    directory: scratch.path,
    names: ["a", "b", "c", "laptop"],
    shared: [shared, libmesosHome],
  });
  laptop = machines.byName.laptop;
  for (const machine of Object.values(machines.byName)) await machine.install();
  welcome = parseInitOutput(await machines.byName.a.setUp("init"));
  await logIn("admin", welcome.password);
  await logIn("ann", (await addUser("ann --group /web")).password);
  await logIn("etl", (await addUser("etl --group /data")).password);
  // The tasks find Spark and the signal to finish in the scratch directory.
  await laptop.run("mesolite team set data --no-private-tmp --context admin");
  laptop.write("scheduler.py", readFileSync(join(import.meta.dirname, "libmesos-scheduler.py")));
}, 900_000);

afterAll(async () => {
  await machines?.close();
  scratch.remove();
});

test("libmesos runs a task with only the output of framework config, and with the password of a framework account", async () => {
  expect(await laptop.run("mesolite framework config stock")).toContain("zookeeper.plain_port");
  expect(await laptop.run(libmesos("true"))).toContain("TASK_FINISHED");
  const { password } = await addUser("robot --role framework --group /data");
  expect(await laptop.run(libmesos("true", `MESOS_PRINCIPAL=robot MESOS_SECRET=${password}`))).toContain("TASK_FINISHED");
  const config = await laptop.json(`mesolite framework config own --json --principal robot --secret ${password}`);
  expect(config).toMatchObject({ role: "data", secret: password });
  expect(await laptop.run(libmesos("true", "MESOS_PRINCIPAL=robot"))).toContain("refused authentication");
});

test("another team cannot read a framework's state in ZooKeeper, and a team cannot fill the ensemble", async () => {
  const parts = compilePuppet("1.11.0 with protobuf 3.5", scratch.path).split(":");
  execFileSync("cp", ["-a", ...parts, shared]);
  const classPath = parts.map((path) => join(shared, path.split("/").at(-1) ?? "")).join(":");
  const keep = async (auth: string, order: string, root = "$ZK_PATH/state"): Promise<string> =>
    (
      await laptop.attempt(
        `set -f; . stock-config/env.sh; java -Droot=${root} -cp ${classPath} StateKeeper $ZK_SERVERS ${auth} ${order}`,
      )
    ).output;
  expect(await keep("$ZK_AUTH", "id=7")).toContain("stored true");
  await laptop.run("mesolite framework config stock");
  expect(await keep("$ZK_AUTH", "id")).toContain("id is 7!");
  const { auth } = (await laptop.json<FrameworkConfig>("mesolite framework config stock --json --context ann")).zookeeper;
  for (const output of [await keep(auth, "id"), await keep(auth, "?", "$ZK_PATH"), await keep(auth, "?", "/frameworks")])
    expect(output).toContain("-102"); // NoAuth
  expect(await keep("$ZK_AUTH", "$(seq -f +%g 18)")).toContain("-125"); // QuotaExceeded
});

test("Spark, the SDK, mesos-execute and libmesos keep their tasks when the leading machine loses power", async () => {
  const { a, b, c } = machines.byName;
  const plainPort = "--zookeeper.plain_port=2181";
  await a.setUp("join", plainPort);
  for (const machine of [b, c]) await machine.setUp(`join ${welcome.masterToken}`, plainPort);
  const status = (): Promise<ClusterStatus> => laptop.json("mesolite cluster status --json");
  await expect.poll(async () => (await status()).quorum.available, { timeout: waitMs, interval: 2_000 }).toBe(3);
  const { masterLeader } = await status();
  const leader = [b, c].find(({ name }) => name === masterLeader) ?? a;
  await laptop.run(`mesolite drain ${leader.name} --context admin; mesolite framework config stock; mesolite example mpi`);

  const command = `until [ -e ${shared}/go ]; do sleep 1; done; echo survived`;
  laptop.write(
    "mpi/sdk.mjs",
    `import { isTerminal, MasterClient, Scheduler, task } from "mesolite/sdk";
    const scheduler = new Scheduler({ framework: { name: "sdk" }, queue: true, async onUpdate(status) {
      console.log(status.state);
      if (!isTerminal(status.state)) return;
      console.log(await new MasterClient().taskOutput(scheduler.frameworkId, status));
      void scheduler.teardown();
    } });
    scheduler.submit(task({ name: "sdk", command: "${command}", cpus: 0.1, memMiB: 64 }));
    await scheduler.start();`,
  );
  laptop.write(
    "job.py",
    [
      "import pyspark, subprocess",
      "one = pyspark.SparkContext().parallelize([1], 1)",
      "print('TASK_RUNNING', one.count())",
      `print('TASK_FINISHED', one.map(lambda _: subprocess.call('${command}', shell=True)).collect())`,
    ].join("\n"),
  );
  const settings = [
    "cores.max=1",
    "executor.memory=512m",
    "ui.enabled=false",
    "task.maxFailures=1",
    `driver.host=${laptop.ip}`,
    `executorEnv.JAVA_HOME=${sparkEnv.JAVA_HOME}`,
  ];
  const submit = `${shared}/pyspark/bin/spark-submit --master mesos://mesolite --driver-class-path $(mesolite spark-driver)`;
  const sdk = laptop.start("exec node mpi/sdk.mjs");
  const programs = [
    sdk,
    laptop.start(`exec mesos-execute --name=execute --command='${command}'`),
    laptop.start(libmesos(command)),
    laptop.start(
      `SPARK_HOME=${shared}/pyspark exec ${submit} ${settings.map((each) => `--conf spark.${each}`).join(" ")} job.py`,
    ),
  ];
  for (const program of programs) await program.waitForOutput("TASK_RUNNING", waitMs);
  await leader.powerOff();
  // The new leader gives frameworks as long to return as it gives the dead machine's agent.
  const logs = (): string => [a, b, c].map(({ dirOnHost }) => readFileSync(join(dirOnHost, "log/master.log"), "utf8")).join();
  await expect.poll(() => logs().includes("did not reregister in time"), { timeout: waitMs, interval: 1_000 }).toBe(true);
  writeFileSync(join(shared, "go"), "");
  for (const program of programs) {
    expect(await program.exited(waitMs), program.output()).toBe(0);
    expect(program.output()).toContain("TASK_FINISHED");
  }
  expect(sdk.output()).toMatch(/^survived$/m);
  expect(programs[3]?.output().match(/subscribed to the master/g)?.length).toBeGreaterThan(1);
  expect(logs()).not.toContain("its failover timeout expired");
});
