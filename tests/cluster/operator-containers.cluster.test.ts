/** Tests containers that operators launch through the agent API: signals, status reporting and lifetimes. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout } from "node:timers/promises";
import { openRemoteSession } from "@mesolite/net";
import type { agent, ContainerID } from "@mesolite/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { TestFramework } from "../support/framework.ts";
import { need } from "../support/needs.ts";

let cluster: TestCluster;
let framework: TestFramework;
let taskContainer: ContainerID;

beforeAll(async () => {
  cluster = await startCluster("operator-containers");
  framework = await TestFramework.start(`http://${cluster.masterAddress}`, "operator-containers");
  const task = await framework.launch({ name: "place", command: "exec sleep 3600", cpus: 0.1, memMiB: 128 });
  taskContainer = (await framework.reaches(task, "TASK_RUNNING")).container_status?.container_id ?? { value: "" };
});
afterAll(async () => {
  await framework?.end();
  await cluster?.stop();
});

/** Sends a JSON call, and returns the response's status and body. */
async function call(type: string, member: object): Promise<{ status: number; text: string }> {
  const response = await fetch(`http://${cluster.agentAddress}/api/v1`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ type, [type.toLowerCase()]: member }),
  });
  return { status: response.status, text: await response.text() };
}

interface More {
  readonly within?: ContainerID;
  readonly command?: object;
  readonly container?: object;
  readonly resources?: readonly object[];
}

async function launch(value: string, { within, ...more }: More = {}): Promise<ContainerID> {
  const container_id = { value: randomUUID(), ...(within && { parent: within }) };
  expect(await call("LAUNCH_CONTAINER", { container_id, command: { value }, ...more })).toEqual({ status: 200, text: "" });
  return container_id;
}

const scalar = (name: string, value: number) => ({ name, type: "SCALAR", scalar: { value } });

/** Waits for a container to exit, and returns its termination. */
async function waitForExit(container_id: ContainerID): Promise<object> {
  const { text } = await call("WAIT_CONTAINER", { container_id });
  return (JSON.parse(text) as { wait_container: object }).wait_container;
}

/** Returns the stdout of a standalone container. */
async function stdoutOf({ value }: ContainerID): Promise<string> {
  const path = encodeURIComponent(`${cluster.directory}/agent/containers/${value}/stdout`);
  const response = await fetch(`http://${cluster.agentAddress}/files/download?path=${path}`);
  return response.ok ? response.text() : "";
}

test("a signal goes to the container's command but not to its children", async () => {
  const isAsleep = 'grep -q "^State:.*sleeping" /proc/$!/status';
  const container_id = await launch(`trap 'sleep 0.3; ${isAsleep} && exit 3; exit 4' USR1; sleep 3600 & echo ready; wait`);
  await eventually("the command is ready", async () => (await stdoutOf(container_id)) === "ready\n");
  expect(await call("KILL_CONTAINER", { container_id, signal: 10 })).toEqual({ status: 200, text: "" });
  expect(await waitForExit(container_id)).toEqual({ exit_status: 3 << 8 });
  expect(await call("KILL_CONTAINER", { container_id, signal: 10 })).toMatchObject({ status: 404 });
});

test.each([
  ["on a terminal", { container: { type: "MESOS", tty_info: {} } }],
  ["as another user", { command: { value: "trap 'exit 3' HUP; echo ready; while :; do sleep 0.1; done", user: "daemon" } }],
])("a signal reaches a command %s", async (_how, more) => {
  const container_id = await launch("trap 'exit 3' HUP; echo ready; while :; do sleep 0.1; done", more);
  await eventually("the command is ready", async () => (await stdoutOf(container_id)).trim() === "ready");
  expect(await call("KILL_CONTAINER", { container_id, signal: 1 })).toEqual({ status: 200, text: "" });
  expect(await waitForExit(container_id)).toEqual({ exit_status: 3 << 8 });
});

test("unhandled signals have their default effect, and also reach sessions", async () => {
  const container_id = await launch("exec sleep 3600", { within: taskContainer });
  for (const signal of [19, 18, 28, 34])
    expect(await call("KILL_CONTAINER", { container_id, signal })).toMatchObject({ status: 200 });
  expect(await waitForExit(container_id)).toEqual({ exit_status: 34 });
  const id = randomUUID();
  const command = { value: "trap 'echo heard; exit 3' USR2; echo ready; while :; do sleep 0.1; done" };
  const opened = await openRemoteSession(`http://${cluster.agentAddress}`, id, taskContainer, { command });
  if (!opened.ok) throw new Error(opened.error.message);
  let text = "";
  for await (const { bytes } of opened.value.output) {
    text += Buffer.from(bytes).toString();
    if (text === "ready\n")
      expect(await call("KILL_CONTAINER", { container_id: { value: id }, signal: 12 })).toMatchObject({ status: 200 });
  }
  expect([text, await opened.value.status]).toEqual(["ready\nheard\n", 3]);
});

test("a standalone container survives an agent restart and is recovered", async () => {
  const resources = [scalar("cpus", 0.5), scalar("mem", 64)];
  const web = { value: "web" };
  const command = { value: "echo $MESOS_SANDBOX; exec sleep 3600" };
  expect(await call("LAUNCH_CONTAINER", { container_id: web, command, resources })).toEqual({ status: 200, text: "" });
  expect(await call("LAUNCH_CONTAINER", { container_id: web, command, resources })).toMatchObject({ status: 202 });
  const inner = await launch("exec sleep 3600", { within: web });
  const brief = await launch("sleep 1; exit 4");
  const listed = async () => {
    const { text } = await call("GET_CONTAINERS", { show_standalone: true, show_nested: true });
    const { containers } = (JSON.parse(text) as agent.Response).get_containers as agent.Response_GetContainers;
    return containers?.filter(({ framework_id }) => !framework_id) ?? [];
  };
  const before = await listed();
  expect(before.find(({ container_id }) => container_id.value === "web")).toMatchObject({
    container_status: { container_id: web, executor_pid: expect.any(Number) },
    resource_statistics: { cpus_soft_limit: 0.5, mem_limit_bytes: 64 * 2 ** 20 },
  });
  expect(before.map(({ container_id }) => container_id)).toContainEqual(inner);
  cluster.killAgent();
  await setTimeout(1500);
  await cluster.startAgent();
  const after = await eventually("the agent has recovered", () => listed().catch(() => undefined));
  const pidsOf = (all: typeof after) => all.map((one) => [one.container_id.value, one.container_status?.executor_pid]);
  expect(pidsOf(after)).toEqual(expect.arrayContaining(pidsOf(before).filter(([id]) => id !== brief.value)));
  expect(await waitForExit(brief)).toEqual({ exit_status: 4 << 8 });
  expect(await stdoutOf(web)).toBe(`${cluster.directory}/agent/containers/web\n`);
  expect(await call("REMOVE_CONTAINER", { container_id: web })).toMatchObject({ status: 500 });
  expect(await call("KILL_CONTAINER", { container_id: web })).toMatchObject({ status: 200 });
  expect(await waitForExit(web)).toEqual({ exit_status: 9 });
  expect(await waitForExit(inner)).toEqual({ exit_status: 9 });
  // The sandbox is kept, and the ID can be reused.
  expect(await stdoutOf(web)).toContain("/containers/web\n");
  expect(await call("LAUNCH_CONTAINER", { container_id: web, command: { value: "echo again" } })).toMatchObject({ status: 200 });
  expect(await waitForExit(web)).toEqual({ exit_status: 0 });
  expect(await stdoutOf(web)).toContain("/containers/web\nagain\n");
  expect(await call("REMOVE_CONTAINER", { container_id: web })).toMatchObject({ status: 200 });
  expect(await stdoutOf(web)).toBe("");
  expect(await call("WAIT_CONTAINER", { container_id: web })).toMatchObject({ status: 404 });
});

test("a client can write to a standalone container's terminal and follow its output", async () => {
  const container = { type: "MESOS", tty_info: { window_size: { rows: 11, columns: 22 } } };
  const container_id = await launch("echo ready; read -r x; stty size; echo got $x", { container });
  await eventually("the command is ready", async () => (await stdoutOf(container_id)) !== "");
  const output = call("ATTACH_CONTAINER_OUTPUT", { container_id });
  await setTimeout(300);
  const data = { type: "STDIN", data: btoa("it\n") };
  const typed = [
    { type: "CONTAINER_ID", container_id },
    { type: "PROCESS_IO", process_io: { type: "DATA", data } },
  ].map((attach_container_input) => JSON.stringify({ type: "ATTACH_CONTAINER_INPUT", attach_container_input }));
  const response = await fetch(`http://${cluster.agentAddress}/api/v1`, {
    method: "POST",
    headers: { "Content-Type": "application/recordio", "Message-Content-Type": "application/json" },
    body: typed.map((record) => `${record.length}\n${record}`).join(""),
  });
  expect(response.status).toBe(200);
  const pieces = [...(await output).text.matchAll(/"data":"([^"]*)"/g)].map(([, piece = ""]) => atob(piece));
  expect(pieces.join("")).toContain("11 22\r\ngot it\r\n");
  expect(await waitForExit(container_id)).toEqual({ exit_status: 0 });
});

test("a container that exceeds its memory limit is killed, and its termination gives the reason", async (context) => {
  need(context, "root", "cgroups");
  const container_id = await launch("exec tail /dev/zero", { resources: [scalar("mem", 32)] });
  expect(await waitForExit(container_id)).toMatchObject({ exit_status: 9, reason: "REASON_CONTAINER_LIMITATION_MEMORY" });
});

test.each([
  ["a missing program", { command: { shell: false, value: "/no/such/program" } }, 200, 127 << 8],
  ["an unknown user", { command: { value: "true", user: "nobody-has-this-name" } }, 400, undefined],
  ["a file that can't be fetched", { command: { value: "true", uris: [{ value: "/no/such/file" }] } }, 400, undefined],
  [
    "more resources than the agent has",
    { command: { value: "true" }, resources: [scalar("cpus", 900), scalar("mem", 9e6)] },
    200,
    0,
  ],
])("a container with %s", async (_what, more, status, exit_status) => {
  const container_id = { value: randomUUID() };
  expect((await call("LAUNCH_CONTAINER", { container_id, ...more })).status).toBe(status);
  if (exit_status === undefined) expect(await call("WAIT_CONTAINER", { container_id })).toMatchObject({ status: 404 });
  else expect(await waitForExit(container_id)).toEqual({ exit_status });
});

test("nested containers are killed with their parent, which then rejects new ones", async () => {
  const outer = await launch("sleep 1");
  const inner = await launch("exec sleep 3600", { within: outer });
  expect(await waitForExit(inner)).toEqual({ exit_status: 9 });
  const container_id = { value: randomUUID(), parent: outer };
  await waitForExit(outer);
  expect(await call("LAUNCH_CONTAINER", { container_id, command: { value: "true" } })).toMatchObject({ status: 404 });
});

test("a container whose parent exits during the launch is rejected and removed", async () => {
  const silent = createServer().listen(0, "127.0.0.1"); // The server accepts the request for the file and never responds.
  await once(silent, "listening");
  try {
    const outer = await launch("exec sleep 3600");
    const container_id = { value: randomUUID(), parent: outer };
    const file = `http://127.0.0.1:${(silent.address() as AddressInfo).port}/file`;
    const launched = call("LAUNCH_CONTAINER", { container_id, command: { value: "true", uris: [{ value: file }] } });
    await once(silent, "request");
    expect(await call("KILL_CONTAINER", { container_id: outer })).toMatchObject({ status: 200 });
    expect(await launched).toMatchObject({ status: 400, text: expect.stringContaining("the fetch was cancelled") });
    expect(await call("WAIT_CONTAINER", { container_id })).toMatchObject({ status: 404 });
    expect(await waitForExit(outer)).toEqual({ exit_status: 9 });
  } finally {
    silent.close();
    silent.closeAllConnections();
  }
});
