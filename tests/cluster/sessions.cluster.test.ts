/** Tests sessions and nested containers in task containers through the agent's operator API. */
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { openRemoteSession, type RemoteCommand, type RemoteSession } from "@mesolite/net";
import type { ContainerID } from "@mesolite/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { TestFramework } from "../support/framework.ts";

let cluster: TestCluster;
let framework: TestFramework;
let taskContainer: ContainerID;

beforeAll(async () => {
  cluster = await startCluster("sessions", ["--http_heartbeat_interval=200ms"]);
  framework = await TestFramework.start(`http://${cluster.masterAddress}`, "sessions");
  taskContainer = await containerOf(
    await framework.launch({ name: "place", command: "A=b exec sleep 3600", cpus: 0.1, memMiB: 128 }),
  );
});
afterAll(async () => {
  await framework?.end();
  await cluster?.stop();
});

async function containerOf(taskId: string): Promise<ContainerID> {
  const { container_status } = await framework.reaches(taskId, "TASK_RUNNING");
  return container_status?.container_id ?? { value: "" };
}

async function open(value: string, more: Partial<RemoteCommand> = {}, within = taskContainer): Promise<RemoteSession> {
  const opened = await openRemoteSession(`http://${cluster.agentAddress}`, randomUUID(), within, { command: { value }, ...more });
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

async function outputOf({
  output,
  status,
}: RemoteSession): Promise<{ stdout: string; stderr: string; status: number | undefined }> {
  const all = { stdout: "", stderr: "" };
  for await (const { stream, bytes } of output) all[stream] += Buffer.from(bytes).toString();
  return { ...all, status: await status };
}

const runningWith = (text: string): readonly string[] =>
  readdirSync("/proc").filter((pid) => /^\d+$/.test(pid) && argumentsOf(pid).includes(text));

function argumentsOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "latin1");
  } catch {
    return ""; // The process has exited.
  }
}

/** Sends a JSON call, and returns the response's status and body. */
async function call(
  type: string,
  member: object,
  headers: Record<string, string> = {},
): Promise<{ status: number; text: string }> {
  const response = await fetch(`http://${cluster.agentAddress}/api/v1`, {
    method: "POST",
    headers: { "Content-Type": "application/json", ...headers },
    body: JSON.stringify({ type, [type.toLowerCase()]: member }),
  });
  return { status: response.status, text: await response.text() };
}

test("a session runs with the task's environment and forwards its streams and exit status", async () => {
  const session = await open('echo "$MESOS_TASK_ID$MESOS_EXECUTOR_ID"; cat; echo e >&2; exit 7');
  const task = framework.updates[0]?.task_id.value;
  await session.write(Buffer.from("typed"));
  session.endInput();
  expect(await outputOf(session)).toEqual({ stdout: `${task}\ntyped`, stderr: "e\n", status: 7 });
});

test("a shell on a terminal sees window size changes", async () => {
  const session = await open("exec sh", { terminal: { rows: 20, columns: 90 } });
  const output = outputOf(session);
  await session.write(Buffer.from("PS1=; stty size\n"));
  await sleep(500);
  session.resize({ rows: 21, columns: 91 });
  await session.write(Buffer.from("stty size; exit 5\n"));
  const { stdout, status } = await output;
  expect(stdout).toContain("20 90\r\n");
  expect(stdout).toContain("21 91\r\n");
  expect(status).toBe(5);
});

test("a session is killed when its client disconnects, and notifies the client when its task exits", async () => {
  const session = await open("trap '' HUP; while :; do sleep 0.0321; done");
  await eventually("the session runs", () => runningWith("0.0321").length > 0);
  session.close();
  await eventually("the session is gone", () => runningWith("0.0321").length === 0);
  const short = await framework.launch({ name: "short", command: "exec sleep 1.5", cpus: 0.1, memMiB: 32 });
  const { status } = await outputOf(await open("exec sleep 100", {}, await containerOf(short)));
  expect(status).toBe(137);
});

test("nested containers can be launched, waited for, killed and removed", async () => {
  const nested = (value = randomUUID()) => ({ container_id: { value, parent: taskContainer } });
  const [first, second] = [nested(), nested()];
  const command = { value: 'echo "$X" > said; exit 3', environment: { variables: [{ name: "X", value: "y" }] } };
  expect(await call("LAUNCH_CONTAINER", { ...first, command })).toEqual({ status: 200, text: "" });
  const waited = await call("WAIT_CONTAINER", first);
  expect(JSON.parse(waited.text)).toEqual({ type: "WAIT_CONTAINER", wait_container: { exit_status: 3 << 8 } });
  expect(await call("LAUNCH_NESTED_CONTAINER", { ...second, command: { value: "exec sleep 3600" } })).toMatchObject({
    status: 200,
  });
  expect(await call("LAUNCH_NESTED_CONTAINER", { ...second, command })).toMatchObject({ status: 202 });
  // Open a session in a container that is itself nested.
  expect(await outputOf(await open("pwd", {}, second.container_id))).toMatchObject({
    stdout: expect.stringContaining(`/containers/${second.container_id.value}\n`),
  });
  const waiting = call("WAIT_NESTED_CONTAINER", second);
  expect(await call("REMOVE_NESTED_CONTAINER", second)).toMatchObject({ status: 500 });
  expect(await call("KILL_NESTED_CONTAINER", { ...second, signal: 15 })).toMatchObject({ status: 200 });
  expect(JSON.parse((await waiting).text)).toEqual({
    type: "WAIT_NESTED_CONTAINER",
    wait_nested_container: { exit_status: 15 },
  });
  expect(await call("KILL_NESTED_CONTAINER", second)).toMatchObject({ status: 404 });
  for (const one of [first, second]) {
    expect(await call("REMOVE_CONTAINER", one)).toMatchObject({ status: 200 });
    expect(await call("WAIT_CONTAINER", one)).toMatchObject({ status: 404 });
  }
});

test("a client can attach to a task's output and receives heartbeats", async () => {
  const talker = await framework.launch({ name: "talker", command: "sleep 1.5; echo out; echo err >&2", cpus: 0.1, memMiB: 32 });
  const container_id = await containerOf(talker);
  const { status, text } = await call("ATTACH_CONTAINER_OUTPUT", { container_id });
  expect(status).toBe(200);
  const records = text.split(/(?:^|(?<=\}))\d+\n/).filter((record) => record !== "");
  const messages = records.map((record) => JSON.parse(record) as { type: string; data?: { type: string; data: string } });
  expect(messages.filter(({ type }) => type === "CONTROL").length).toBeGreaterThan(3);
  expect(messages.flatMap(({ data }) => (data ? [[data.type, atob(data.data)]] : []))).toEqual([
    ["STDOUT", "out\n"],
    ["STDERR", "err\n"],
  ]);
});

test("two readers of a session get the same output, and only one can send input", async () => {
  const id = randomUUID();
  const origin = `http://${cluster.agentAddress}`;
  const opened = await openRemoteSession(origin, id, taskContainer, { command: { value: "read -r x; echo got $x" } });
  if (!opened.ok) throw new Error(opened.error.message);
  const output = outputOf(opened.value);
  const watched = call("ATTACH_CONTAINER_OUTPUT", { container_id: { value: id } });
  await sleep(300);
  expect(await sent(typedTo(id))).toContain("409 Conflict");
  await opened.value.write(Buffer.from("it\n"));
  expect(await output).toEqual({ stdout: "got it\n", stderr: "", status: 0 });
  expect((await watched).text).toContain(btoa("got it\n"));
});

const streamed = "Content-Type: application/recordio\r\nMessage-Content-Type: application/json\r\n";

function recordOf(attach_container_input: object): string {
  const record = JSON.stringify({ type: "ATTACH_CONTAINER_INPUT", attach_container_input });
  return `${record.length}\n${record}`;
}

function typedTo(value: string): string {
  return recordOf({ type: "CONTAINER_ID", container_id: { value } });
}

/** Sends this body as the whole request, and returns the agent's raw response. */
function sent(body: string, headers = streamed, length = body.length): Promise<string> {
  const [host, port] = cluster.agentAddress.split(":");
  return new Promise((resolve, reject) => {
    const socket = connect(Number(port), host);
    let reply = "";
    socket.on("data", (chunk) => (reply += chunk.toString())).on("error", reject);
    socket.on("close", () => resolve(reply));
    socket.write(`POST /api/v1 HTTP/1.1\r\nHost: x\r\nConnection: close\r\n${headers}Content-Length: ${length}\r\n\r\n${body}`);
  });
}

test.each([
  ["text", "hello, is anybody there?\n", "400 Bad Request"],
  ["a record of 4 GB", `${4 * 2 ** 30}\n{`, "400 Bad Request"],
  ["half a record", '100\n{"type":', "400 Bad Request"],
  ["nothing", "", "400 Bad Request"],
  ["no JSON", "5\nhello", "400 Bad Request"],
  ["another call", '21\n{"type":"GET_HEALTH"}', "415 Unsupported Media Type"],
  ["an unknown container", typedTo("nobody"), "404 Not Found"],
])("a client that sends %s as input gets an error", async (_what, body, status) => {
  expect(await sent(body)).toContain(`HTTP/1.1 ${status}`);
});

test("headers that are invalid for a stream are rejected", async () => {
  expect(await sent(typedTo("x"), "Content-Type: application/recordio\r\n")).toContain("400 Bad Request");
  expect(await call("ATTACH_CONTAINER_INPUT", { type: "CONTAINER_ID" })).toMatchObject({ status: 415 });
  const container_id = { value: "x", parent: { value: "nobody" } };
  expect(await call("LAUNCH_NESTED_CONTAINER_SESSION", { container_id, command: { value: "true" } })).toMatchObject({
    status: 404,
  });
  expect(await call("LAUNCH_NESTED_CONTAINER", { container_id: { value: "x" } })).toMatchObject({ status: 400 });
  expect(await call("GET_HEALTH", {}, { Accept: "application/recordio" })).toMatchObject({ status: 406 });
});

test("ten clients that never read neither grow the agent's memory nor slow down other clients", async () => {
  const rssKiB = (): number => Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${cluster.agent.pid}/status`, "utf8"))?.[1]);
  const silent: RemoteSession[] = [];
  for (let i = 0; i < 10; i++) silent.push(await open("exec yes never-read"));
  await sleep(1000);
  const before = rssKiB();
  await sleep(3000);
  expect(rssKiB() - before).toBeLessThan(20_000);
  const startMs = performance.now();
  expect(await outputOf(await open("echo here"))).toMatchObject({ stdout: "here\n" });
  expect(performance.now() - startMs).toBeLessThan(2000);
  for (const session of silent) session.close();
  await eventually("none of them runs", () => runningWith("never-read").length === 0);
});

test("a hundred sessions can be open concurrently, and one more is rejected", async () => {
  const openFiles = (): number => readdirSync(`/proc/${cluster.agent.pid}/fd`).length;
  const before = openFiles();
  const sessions: RemoteSession[] = [];
  for (let i = 0; i < 100; i++) sessions.push(await open("exec cat"));
  await expect(open("true")).rejects.toThrow("limit of open sessions");
  for (const session of sessions) session.endInput();
  expect(new Set((await Promise.all(sessions.map(outputOf))).map(({ status }) => status))).toEqual(new Set([0]));
  expect(await outputOf(await open("echo again"))).toMatchObject({ stdout: "again\n" });
  await eventually(`about ${before} files are open again, not ${openFiles()}`, () => openFiles() < before + 10);
});

test("a task on a terminal accepts attached input, also after an agent restart", async () => {
  const command = "while read -r x; do stty size; echo got $x; done";
  const container = { type: "MESOS", tty_info: { window_size: { rows: 11, columns: 22 } } } as const;
  const id = await framework.launch({ name: "typed", command, cpus: 0.1, memMiB: 32 }, { container });
  const container_id = await containerOf(id);
  const io = (process_io: object) => ({ type: "PROCESS_IO", process_io });
  const typed = (text: string) => io({ type: "DATA", data: { type: "STDIN", data: btoa(text) } });
  const resized = io({ type: "CONTROL", control: { type: "TTY_INFO", tty_info: { window_size: { rows: 12, columns: 34 } } } });
  const send = (...inputs: readonly object[]) => sent(typedTo(container_id.value) + inputs.map(recordOf).join(""));
  expect(await send(typed("one\n"))).toContain("200 OK");
  await cluster.agent.stop();
  await cluster.startAgent();
  expect(await eventually("the container is recovered", async () => (await send(resized)).includes("200 OK"))).toBe(true);
  await sleep(1000);
  const output = call("ATTACH_CONTAINER_OUTPUT", { container_id });
  await sleep(300);
  expect(await send(typed("two\n"), typed("\x04"))).toContain("200 OK");
  const outputOf = [...(await output).text.matchAll(/"data":"([^"]*)"/g)].map(([, data = ""]) => atob(data)).join("");
  expect(outputOf).toContain("12 34\r\ngot two\r\n");
  await framework.reaches(id, "TASK_FINISHED");
});

test("an agent restart closes sessions, while the task and its nested containers keep running", async () => {
  const nested = () => ({ container_id: { value: randomUUID(), parent: taskContainer } });
  const [running, ended, ending] = [nested(), nested(), nested()];
  expect(await call("LAUNCH_CONTAINER", { ...running, command: { value: "exec sleep 3600" } })).toMatchObject({ status: 200 });
  expect(await call("LAUNCH_CONTAINER", { ...ended, command: { value: "exit 3" } })).toMatchObject({ status: 200 });
  expect(await call("LAUNCH_CONTAINER", { ...ending, command: { value: "sleep 2; exit 4" } })).toMatchObject({ status: 200 });
  const statusOf = async (one: object) =>
    (JSON.parse((await call("WAIT_CONTAINER", one)).text) as { wait_container: object }).wait_container;
  expect(await statusOf(ended)).toEqual({ exit_status: 3 << 8 });
  const session = await open("exec sleep 3600");
  const output = outputOf(session).catch((error: Error) => error);
  await cluster.agent.stop();
  expect(await output).toMatchObject({});
  await cluster.startAgent();
  expect(await outputOf(await eventually("the task is recovered", () => open("echo here").catch(() => undefined)))).toMatchObject(
    {
      stdout: "here\n",
    },
  );
  expect(await statusOf(ended)).toEqual({ exit_status: 3 << 8 });
  expect(await statusOf(ending)).toEqual({ exit_status: 4 << 8 });
  expect(await call("KILL_CONTAINER", running)).toMatchObject({ status: 200 });
  expect(await statusOf(running)).toEqual({ exit_status: 9 });
});
