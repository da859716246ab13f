/** Tests Java frameworks written for libmesos, with Mesolite's driver ahead of their Mesos jar on the class path. */
// @module-tag slow
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { registered, startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { type Program, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";
import { badResponses, sends, misbehavingServer } from "../support/misbehaving-server.ts";
import { startEnsemble } from "../zookeeper/ensemble.ts";
import { mesosJars } from "./mesos-jars.ts";
import { compilePuppet, type Jars, Puppet } from "./puppet.ts";
import { startRelay } from "./relay.ts";

const scratch = scratchDir("jvm-key");
let cluster: TestCluster;
const cleanups: (() => unknown)[] = [];
const classPaths = new Map<Jars, string>();

beforeAll(async () => {
  const key = `${scratch.path}/key`;
  writeFileSync(key, "a key by which the agent knows its executors", { mode: 0o600 });
  cluster = await startCluster("jvm", ["--authenticate_http_executors", `--jwt_secret_key=${key}`]);
});

beforeEach((context) => need(context, "jdk"));

afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean();
});

afterAll(async () => {
  await cluster?.stop();
  scratch.remove();
});

function classPathOf(jars: Jars): string {
  const known = classPaths.get(jars) ?? compilePuppet(jars, cluster.directory);
  classPaths.set(jars, known);
  return known;
}

function newPuppet(
  args: readonly string[] = [],
  master = cluster.masterAddress,
  jars: Jars = "1.11.0 with protobuf 3.5",
): Puppet {
  const puppet = new Puppet(classPathOf(jars), [master, ...args]);
  cleanups.push(() => puppet.kill());
  return puppet;
}

async function frameworkNames(): Promise<readonly string[]> {
  const { frameworks } = await json<{ frameworks: { id: string }[] }>(`http://${cluster.masterAddress}/state`);
  return frameworks.map(({ id }) => id);
}

/** Returns the framework ID that the master assigned. */
async function idOf(puppet: Puppet): Promise<string> {
  return (await puppet.waitForOutput("registered ")).split(" ")[1] ?? "";
}

describe.each(Object.keys(mesosJars) as Jars[])("a framework with Mesos %s", (jars) => {
  test("runs commands and a custom executor, and stops its tasks", async () => {
    const puppet = newPuppet([], cluster.masterAddress, jars);
    const id = await idOf(puppet);
    puppet.send("launch", "good", "true");
    await puppet.waitForOutput("good TASK_FINISHED");
    puppet.send("launch", "bad", "exit 3");
    expect(await puppet.waitForOutput("bad TASK_FAILED")).toContain("Command exited with status 3");

    const command = `java -Xmx64m -XX:+UseSerialGC -cp ${classPathOf(jars)} EchoExecutor`;
    puppet.send("execute", "first", command);
    await puppet.waitForOutput("first TASK_RUNNING");
    puppet.send("execute", "second", command);
    await puppet.waitForOutput("second TASK_RUNNING");
    puppet.send("message", "first"); // This message makes that task finish.
    await puppet.waitForOutput("message first");
    await puppet.waitForOutput("first TASK_FINISHED");
    puppet.send("kill", "second");
    await puppet.waitForOutput("second TASK_KILLED");

    puppet.send("launch", "endless", "sleep 1000");
    await puppet.waitForOutput("endless TASK_RUNNING");
    puppet.send("stop");
    await puppet.waitForOutput("ended DRIVER_STOPPED");
    expect(await frameworkNames()).not.toContain(id);
    expect(await puppet.exited()).toBe(0);
  });
});

test("an executor survives an agent restart", async () => {
  const puppet = newPuppet();
  puppet.send("execute", "long", `java -Xmx64m -XX:+UseSerialGC -cp ${classPathOf("1.11.0 with protobuf 3.5")} EchoExecutor`);
  await puppet.waitForOutput("long TASK_RUNNING");
  cluster.killAgent();
  await cluster.startAgent();
  await eventually("the task finishes", () => {
    puppet.send("message", "long"); // The executor may not have reconnected yet.
    return puppet.output.includes("long TASK_FINISHED");
  });
  puppet.send("stop");
  await puppet.exited();
});

test("with explicit acknowledgements, a task's next update waits until the previous one is acknowledged", async () => {
  const puppet = newPuppet(["explicit"]);
  const file = `${cluster.directory}/written`;
  puppet.send("launch", "slow", `touch ${file}`);
  await puppet.waitForOutput("slow TASK_");
  await eventually("the task has done its work", () => existsSync(file));
  expect(puppet.output).not.toContain("slow TASK_FINISHED");
  await eventually("the task has finished", () => {
    puppet.send("acknowledge");
    return puppet.output.includes("slow TASK_FINISHED");
  });
  puppet.send("stop");
  await puppet.exited();
});

test("requestResources reaches the master", async () => {
  const received = async (): Promise<number | undefined> =>
    (await json<Record<string, number>>(`http://${cluster.masterAddress}/metrics/snapshot`))["master/messages_resource_request"];
  const puppet = newPuppet();
  await idOf(puppet);
  const before = (await received()) ?? 0;
  puppet.send("request");
  await eventually("the master counts the request", async () => ((await received()) ?? 0) > before);
  puppet.send("stop");
  await puppet.exited();
});

test("a framework can update its FrameworkInfo", async () => {
  const puppet = newPuppet();
  const id = await idOf(puppet);
  puppet.send("rename", "marionette");
  await eventually("the master has the new name", async () => {
    const { frameworks } = await json<{ frameworks: { id: string; name: string }[] }>(`http://${cluster.masterAddress}/state`);
    return frameworks.find((one) => one.id === id)?.name === "marionette";
  });
  puppet.send("stop");
  await puppet.exited();
});

test.each(["lost", "carried out"] as const)("a launch that is %s without a response results in a status update", async (fate) => {
  const relay = await startRelay(cluster.masterAddress, fate);
  cleanups.push(() => relay.close());
  const puppet = newPuppet([], relay.address);
  await puppet.waitForOutput("registered");
  puppet.send("launch", "doubtful", "true");
  await puppet.waitForOutput(fate === "lost" ? "doubtful TASK_LOST Reconciliation: " : "doubtful TASK_FINISHED");
  puppet.send("launch", "another", "true");
  await puppet.waitForOutput("another TASK_FINISHED");
  // Without a failover timeout, a disconnection would end the framework.
  expect(puppet.output).not.toContain("disconnected");
  puppet.send("stop");
  await puppet.exited();
});

test("stopping a framework waits for the TEARDOWN response, even if the event stream closes first", async () => {
  const relay = await startRelay(cluster.masterAddress, "answered late");
  cleanups.push(relay.close);
  const puppet = newPuppet([], relay.address);
  const id = await idOf(puppet);
  puppet.send("stop");
  expect(await puppet.exited()).toBe(0);
  expect(puppet.output).not.toContain("TEARDOWN");
  expect(await frameworkNames()).not.toContain(id);
});

test("an executor that was not started by an agent names the missing variable", async () => {
  const program = start("/usr/bin/env", ["java", "-cp", classPathOf("1.11.0 with protobuf 3.5"), "EchoExecutor"]);
  expect(await program.exited()).toBe(1);
  expect(program.output()).toContain("error MESOS_FRAMEWORK_ID is not set: executors are started by an agent");
});

test("another scheduler takes over the framework ID and its tasks", async () => {
  const first = newPuppet();
  const id = await idOf(first);
  first.send("launch", "inherited", "sleep 1000");
  await first.waitForOutput("inherited TASK_RUNNING");
  const second = newPuppet([`id=${id}`]);
  expect(await idOf(second)).toBe(id);
  await first.waitForOutput("error Framework failed over");
  await first.waitForOutput("ended DRIVER_ABORTED");
  expect(await frameworkNames()).toContain(id); // The framework still exists after the first scheduler stops.
  second.send("reconcile");
  await second.waitForOutput("inherited TASK_RUNNING");
  second.send("stop", "failover");
  await second.waitForOutput("ended DRIVER_STOPPED");
  expect(await frameworkNames()).toContain(id);
  const third = newPuppet([`id=${id}`]);
  await third.waitForOutput("registered");
  third.send("stop");
  await third.exited();
  expect(await frameworkNames()).not.toContain(id);
});

test("a callback that throws aborts the driver, and stop() still tears the framework down", async () => {
  const puppet = newPuppet();
  const id = await idOf(puppet);
  puppet.send("launch", "poison", "sleep 1000");
  await puppet.waitForOutput("ended DRIVER_ABORTED");
  await puppet.waitForOutput("stopped DRIVER_ABORTED");
  expect(puppet.output).toContain("the framework has a bug");
  await eventually("the framework is gone", async () => !(await frameworkNames()).includes(id));
});

test("a framework gets no offers for suppressed roles, including roles suppressed on subscription", async () => {
  const isSuppressed = async (): Promise<boolean> => {
    const text = JSON.stringify(await json(`http://${cluster.masterAddress}/metrics/snapshot`));
    return /roles\/quiet\/suppressed":1/.test(text);
  };
  const puppet = newPuppet(["role=quiet", "suppressed"]);
  await eventually("the role is suppressed", isSuppressed);
  expect(puppet.output).not.toContain("offers");
  puppet.send("revive");
  await puppet.waitForOutput("offers");
  puppet.send("suppress");
  await eventually("the role is suppressed again", isSuppressed);
  puppet.send("stop");
  await puppet.exited();
});

test("sends credentials to the master, and aborts with the master's message if they are rejected", async () => {
  const headers: (string | undefined)[] = [];
  const server = createServer((request, response) => {
    headers.push(request.headers.authorization);
    response.writeHead(401, { "WWW-Authenticate": 'Basic realm="mesos-master-scheduler"' }).end("Wrong secret");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  cleanups.push(() => server.close());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const puppet = newPuppet(["secret=pässword"], address);
  await puppet.waitForOutput(`error ${address} rejected the subscription: 401 Wrong secret`);
  await puppet.waitForOutput("ended DRIVER_ABORTED");
  expect(headers).toEqual([`Basic ${Buffer.from("puppet:pässword").toString("base64")}`]);
});

/** Skip the cases that only time out, because they would take too long. */
const invalidResponses = Object.entries(badResponses).filter(([name]) => !/never answers|stalls/.test(name));
invalidResponses.push(["sends a record that is no event", sends("HTTP/1.1 200 OK\r\n\r\n5\n\xff\xff\xff\xff\xff")]);

test.each([invalidResponses.slice(0, 4), invalidResponses.slice(4, 8), invalidResponses.slice(8)])(
  "the driver retries after any invalid response and follows the redirect to the real master (%#)",
  async (...some) => {
    const left = some.map(([, behaviour]) => behaviour);
    const redirect = sends(
      `HTTP/1.1 307 X\r\nLocation: //${cluster.masterAddress}/api/v1/scheduler\r\nContent-Length: 0\r\n\r\n`,
    );
    const port = await misbehavingServer(() => left.shift() ?? redirect);
    const puppet = newPuppet([], `127.0.0.1:${port}`);
    await puppet.waitForOutput("registered");
    expect(left).toEqual([]);
    puppet.send("stop");
    await puppet.exited();
  },
);

test("error() finishes before run() returns, and a list of masters may contain one that is down", async () => {
  const [unused] = await freePorts(1);
  const first = newPuppet([], `127.0.0.1:${unused},${cluster.masterAddress}`);
  newPuppet([`id=${await idOf(first)}`]);
  await first.waitForOutput("ended ");
  expect(first.output).toContain("error Framework failed over\nended DRIVER_ABORTED");
});

test("the password of the login context goes only to the context's masters", async () => {
  const server = createServer(({ headers }, response) => response.writeHead(403).end(`got ${headers.authorization}`));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  cleanups.push(
    () => server.close().closeAllConnections(),
    () => vi.unstubAllEnvs(),
  );
  const { port } = server.address() as AddressInfo;
  const prod = { master: [`http://127.0.0.1:${port}`], zookeeper: "zk://127.0.0.1:1/mesos", principal: "etl", secret: 'a"\\b' };
  mkdirSync(`${scratch.path}/mesolite`, { recursive: true });
  writeFileSync(`${scratch.path}/mesolite/contexts.json`, JSON.stringify({ format: 1, current: "prod", contexts: { prod } }));
  vi.stubEnv("XDG_CONFIG_HOME", scratch.path);
  const errorAt = (master: string): Promise<string> => newPuppet([], master).waitForOutput("error ");
  for (const master of ["mesolite", prod.zookeeper, `127.0.0.1:${port}`])
    expect(await errorAt(master)).toContain(`got Basic ${btoa(`etl:${prod.secret}`)}`);
  expect(await errorAt(`localhost:${port}`)).toContain("got undefined");
  vi.stubEnv("MESOLITE_MASTER", `localhost:${port}`);
  expect(await errorAt("mesolite")).toContain("got undefined");
});

test("a framework can start before its master", async () => {
  const [port = 0] = await freePorts(1);
  const puppet = newPuppet([], `127.0.0.1:${port}`);
  await puppet.waitForOutput(`WARNING: No master: 127.0.0.1:${port}: Connection refused`);
  const flags = [`--work_dir=${cluster.directory}/late`, "--ip=127.0.0.1", `--port=${port}`, "--no-hostname_lookup"];
  const master = start("mesos-master", flags);
  cleanups.push(() => master.stop());
  await puppet.waitForOutput("registered");
  expect(puppet.output.match(/No master/g)).toHaveLength(1); // The warning is not repeated for each attempt.
  puppet.send("stop");
  await puppet.exited();
});

test("an invalid master address is rejected immediately", async () => {
  const puppet = newPuppet([], "mesos://127.0.0.1:5050");
  expect(await puppet.exited()).toBe(1);
  expect(puppet.output).toContain('expected HOST:PORT, got "mesos://127.0.0.1:5050"');
});

test("the driver follows the leader in ZooKeeper, and reports tasks launched without a leader as lost", async (context) => {
  need(context, "zookeeper");
  const ensemble = await startEnsemble(1);
  cleanups.push(() => ensemble.stop());
  const zk = `zk://${ensemble.connectString}/mesos`;
  const [firstPort = 0, secondPort = 0, agentPort = 0] = await freePorts(3);
  const startMaster = (port: number): Program => {
    const flags = [
      `--work_dir=${cluster.directory}/m${port}`,
      "--ip=127.0.0.1",
      `--port=${port}`,
      "--no-hostname_lookup",
      "--quorum=1",
    ];
    const master = start("mesos-master", [...flags, `--zk=${zk}`, "--zk_session_timeout=2secs"]);
    cleanups.push(() => master.stop("SIGKILL"));
    return master;
  };
  const first = startMaster(firstPort);
  await first.waitForOutput("leads at");
  startMaster(secondPort);
  const folders = ["work", "runtime", "fetcher_cache"].map((name) => `--${name}_dir=${cluster.directory}/zk-${name}`);
  const agentFlags = [
    ...folders,
    `--master=${zk}`,
    "--ip=127.0.0.1",
    `--port=${agentPort}`,
    "--no-hostname_lookup",
    "--resources=cpus:2;mem:512",
  ];
  const agent = start("mesos-agent", agentFlags);
  cleanups.push(async () => {
    await agent.stop("SIGKILL");
    await start("mesos-agent", [...agentFlags, "--recover=cleanup"]).exited(20_000);
  });
  await registered(`127.0.0.1:${firstPort}`);

  const puppet = newPuppet([], zk);
  expect(await puppet.waitForOutput("registered")).toMatch(new RegExp(` at ${firstPort}$`));
  puppet.send("launch", "survivor", "sleep 1000");
  await puppet.waitForOutput("survivor TASK_RUNNING");
  await puppet.waitForOutput("offers", 2);
  await first.stop("SIGKILL");
  await puppet.waitForOutput("disconnected");
  puppet.send("launch", "early", "true");
  expect(await puppet.waitForOutput("early TASK_LOST")).toContain("not connected");
  await puppet.waitForOutput(`reregistered at ${secondPort}`);
  puppet.send("launch", "late", "true");
  await puppet.waitForOutput("late TASK_FINISHED", 1);
  puppet.send("kill", "survivor");
  await puppet.waitForOutput("survivor TASK_KILLED");
  puppet.send("stop");
  await puppet.exited();
});
