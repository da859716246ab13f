// Tests frameworks that use scheduler drivers, which listen on their own port and exchange libprocess messages with the master.
import { connect } from "node:net";
import { task } from "@mesolite/sdk";
import type { internal, TaskInfo } from "@mesolite/wire";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type DriverProtocol, OldDriver } from "../support/old-driver.ts";
import { repository } from "../support/program.ts";

let cluster: TestCluster;
const drivers: OldDriver[] = [];

beforeAll(async () => {
  cluster = await startCluster("old-frameworks");
});

afterAll(async () => {
  for (const driver of drivers) await driver.exit();
  await cluster?.stop();
});

async function newDriver(protocol: DriverProtocol): Promise<OldDriver> {
  const driver = await OldDriver.start(cluster.masterAddress, protocol);
  drivers.push(driver);
  return driver;
}

interface Launched {
  readonly task: TaskInfo;
  /** The agent's PID from the offer. */
  readonly agentPid: string;
}

async function launchOne(driver: OldDriver, options: Parameters<typeof task>[0]): Promise<Launched> {
  const { offers: [offer] = [], pids: [agentPid = ""] = [] } =
    await driver.waitForMessage<internal.ResourceOffersMessage>("ResourceOffers");
  if (!offer) throw new Error("an offer message without an offer");
  const wanted = { ...task(options), agent_id: offer.agent_id };
  await driver.launch(offer, wanted);
  return { task: wanted, agentPid };
}

interface FrameworkState {
  readonly id: string;
  readonly pid?: string;
  readonly active: boolean;
}

async function frameworkState({ id }: OldDriver): Promise<FrameworkState | undefined> {
  const { frameworks } = await json<{ frameworks: FrameworkState[] }>(`http://${cluster.masterAddress}/state`);
  return frameworks.find((framework) => framework.id === id);
}

describe.each<DriverProtocol>(["calls", "messages"])("a driver that sends %s", (protocol) => {
  test("runs a custom executor and sends it messages directly through the agent", async () => {
    const driver = await newDriver(protocol);
    await driver.register(`old-${protocol}`);
    const command = `${process.execPath} ${repository}/tests/support/old-executor.mjs`;
    const options = { name: "own", data: `${cluster.directory}/never`, executor: { id: "own", command } };
    const { task: launched, agentPid } = await launchOne(driver, options);
    const id = launched.task_id.value;
    expect((await driver.reaches(id, "TASK_RUNNING")).pid).toBe(agentPid);
    expect(await frameworkState(driver)).toMatchObject({ pid: driver.pid, active: true });
    const words = { agent_id: launched.agent_id, framework_id: { value: driver.id }, executor_id: { value: "own" } };
    const data = new TextEncoder().encode("hello");
    await driver.send("mesos.internal.FrameworkToExecutorMessage", { ...words, data }, agentPid);
    const answer = await driver.waitForMessage<internal.ExecutorToFrameworkMessage>("ExecutorToFramework");
    expect(new TextDecoder().decode(answer.data)).toBe("hello");
    await driver.send("mesos.internal.KillTaskMessage", { framework_id: { value: driver.id }, task_id: launched.task_id });
    await driver.reaches(id, "TASK_KILLED");
    await driver.send("mesos.internal.UnregisterFrameworkMessage", { framework_id: { value: driver.id } });
    await eventually("the framework is gone", async () => (await frameworkState(driver)) === undefined);
  });
});

test("a driver whose process exits gets no more offers", async () => {
  const driver = await newDriver("calls");
  await driver.register("short");
  await driver.exit();
  await eventually("the framework is inactive", async () => (await frameworkState(driver))?.active === false);
});

test("messages that impersonate a framework have no effect and do not flood the log", async () => {
  const driver = await newDriver("calls");
  await driver.register("attacked");
  const impostor = await newDriver("calls");
  const framework_id = { value: driver.id };
  const before = cluster.master.output().length;
  for (let i = 0; i < 5_000; i++) {
    await impostor.send("mesos.internal.UnregisterFrameworkMessage", { framework_id });
    await impostor.send("mesos.scheduler.Call", { type: "TEARDOWN", framework_id });
    await impostor.send("mesos.internal.DeactivateFrameworkMessage", { framework_id });
  }
  await impostor.send("mesos.scheduler.Call", {
    type: "SUBSCRIBE",
    framework_id,
    subscribe: { framework_info: { user: "root", name: "x", id: framework_id } },
  });
  const refusal = await impostor.waitForMessage<internal.FrameworkErrorMessage>("FrameworkError");
  expect(refusal.message).toBe("Framework failed over");
  const [host = "", port] = cluster.masterAddress.split(":");
  const half = connect(Number(port), host, () => {
    half.end(
      `POST /master/mesos.scheduler.Call HTTP/1.1\r\nUser-Agent: libprocess/${driver.pid}\r\nTransfer-Encoding: chunked\r\n\r\n64\r\nhalf`,
    );
  });
  half.on("error", () => {});
  expect(await frameworkState(driver)).toMatchObject({ active: true });
  expect(
    cluster.master
      .output()
      .slice(before)
      .split("\n")
      .filter((line) => line.includes("WARN")).length,
  ).toBeLessThanOrEqual(5);
});
