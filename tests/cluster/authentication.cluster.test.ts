// Tests a master that requires authentication over libprocess.
import { writeFileSync } from "node:fs";
import { listRecordings, openRecording } from "@mesolite/runtime";
import { task } from "@mesolite/sdk";
import type { internal } from "@mesolite/wire";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { TestFramework } from "../support/framework.ts";
import { json } from "../support/http.ts";
import { type DriverProtocol, OldDriver } from "../support/old-driver.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

const secrets = scratchDir("secrets");
const records = `${secrets.path}/records`;
const drivers: OldDriver[] = [];
let cluster: TestCluster;

/** @returns the file's path */
function secretFile(name: string, text: string): string {
  writeFileSync(`${secrets.path}/${name}`, text, { mode: 0o600 });
  return `${secrets.path}/${name}`;
}

beforeAll(async () => {
  const credentials = secretFile("credentials", "agent s3cret\nspark p4ssword\n");
  const credential = secretFile("credential", '{"principal":"agent","secret":"s3cret"}');
  const flags = ["--authenticate_agents", "--authenticate_frameworks", `--credentials=${credentials}`, `--record=${records}`];
  cluster = await startCluster("authentication", [`--credential=${credential}`], undefined, undefined, flags);
});

afterAll(async () => {
  for (const driver of drivers) await driver.exit();
  await cluster?.stop();
  secrets.remove();
});

async function newDriver(protocol: DriverProtocol): Promise<OldDriver> {
  const driver = await OldDriver.start(cluster.masterAddress, protocol);
  drivers.push(driver);
  return driver;
}

test("an agent with the correct secret runs tasks, also after a master failover", async () => {
  const runOne = async (): Promise<void> => {
    const framework = await TestFramework.start(cluster.masterAddress, "on-v1");
    try {
      await framework.reaches(await framework.launch({ name: "short", command: "exit 0" }), "TASK_FINISHED");
    } finally {
      framework.scheduler.stop(); // Otherwise the framework would hold on to its offers.
    }
  };
  await runOne();
  await cluster.replaceMaster();
  await runOne();
});

test.each([
  ["a wrong secret", "agent s3cred", "refused authentication: wrong principal or secret (--credential)"],
  ["no secret", undefined, "is not authenticated. Start the agent with --credential=FILE"],
])("an agent with %s is rejected and logs the reason once", async (name, credential, expected) => {
  const scratch = scratchDir("rejected");
  const agent: Program = start("mesos-agent", [
    `--work_dir=${scratch.path}/agent`,
    `--runtime_dir=${scratch.path}/run`,
    `--master=${cluster.masterAddress}`,
    "--ip=127.0.0.1",
    "--port=0",
    "--no-hostname_lookup",
    "--registration_backoff_factor=100ms",
    "--authentication_timeout_min=100ms",
    "--authentication_backoff_factor=10ms",
    ...(credential === undefined ? [] : [`--credential=${secretFile(name.replace(" ", "-"), credential)}`]),
  ]);
  try {
    await agent.waitForOutput(expected);
    await new Promise((resolve) => setTimeout(resolve, 1_500)); // Allow time for several attempts.
    expect(agent.output().split(expected)).toHaveLength(2);
    const { slaves } = await json<{ slaves: unknown[] }>(`http://${cluster.masterAddress}/state`);
    expect(slaves).toHaveLength(1);
  } finally {
    await agent.stop();
    scratch.remove();
  }
});

describe.each<DriverProtocol>(["calls", "messages"])("a driver that sends %s", (protocol) => {
  test("is rejected without the correct secret, and launches a task with it", async () => {
    const driver = await newDriver(protocol);
    await expect(driver.register("locked", "spark")).rejects.toThrow(`Framework at ${driver.pid} is not authenticated`);
    expect(await driver.authenticate("spark", "wrong")).toBe("AuthenticationFailed");
    expect(await driver.authenticate("spark", "p4ssword")).toBe("AuthenticationCompleted");
    await driver.register("locked", "spark");
    const { offers: [offer] = [] } = await driver.waitForMessage<internal.ResourceOffersMessage>("ResourceOffers");
    if (!offer) throw new Error("an offer message without an offer");
    const wanted = { ...task({ name: "short", command: "exit 0" }), agent_id: offer.agent_id };
    await driver.launch(offer, wanted);
    for (const state of ["TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED"]) await driver.reaches(wanted.task_id.value, state);
    await driver.send("mesos.internal.UnregisterFrameworkMessage", { framework_id: { value: driver.id } });
  });
});

const anySecret = /s3cret|s3cred|p4ssword/;

test("no secret appears in the logs, /flags or /state", async () => {
  const pages = [cluster.masterAddress, cluster.agentAddress].flatMap((address) => [
    `http://${address}/flags`,
    `http://${address}/state`,
  ]);
  const texts = await Promise.all(pages.map(async (url) => (await fetch(url)).text()));
  const all = [...texts, cluster.master.output(), cluster.agent.output()].join("\n");
  expect(all).toContain("authenticate_agents");
  expect(all).not.toMatch(anySecret);
});

test("a recording contains no secrets and replays without them", async () => {
  await cluster.master.stop();
  const { output, status } = await runProgram("mesolite", ["replay", records]);
  expect(output).toContain("The state matches the recording");
  expect(status).toBe(0);
  const lines: string[] = [];
  for (const name of listRecordings(records))
    openRecording(`${records}/${name}`).read(1, (line) => lines.push(JSON.stringify(line)) > 0);
  expect(lines.filter((line) => line.includes('"principal":"agent"')).length).toBeGreaterThan(0);
  expect(lines.filter((line) => anySecret.test(line))).toEqual([]);
});
