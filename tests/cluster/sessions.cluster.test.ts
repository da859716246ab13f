/** Commands in the containers of tasks, and containers in them, over the agent's operator API. */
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
let place: ContainerID;

beforeAll(async () => {
  cluster = await startCluster("sessions", ["--http_heartbeat_interval=200ms"]);
  framework = await TestFramework.start(`http://${cluster.masterAddress}`, "sessions");
  place = await containerOf(await framework.launch({ name: "place", command: "A=b exec sleep 3600", cpus: 0.1, memMiB: 128 }));
});
afterAll(async () => {
  await framework?.end();
  await cluster?.stop();
});

async function containerOf(taskId: string): Promise<ContainerID> {
  const { container_status } = await framework.reaches(taskId, "TASK_RUNNING");
  return container_status?.container_id ?? { value: "" };
}

async function open(value: string, more: Partial<RemoteCommand> = {}, within = place): Promise<RemoteSession> {
  const opened = await openRemoteSession(`http://${cluster.agentAddress}`, randomUUID(), within, { command: { value }, ...more });
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

async function said({ output, status }: RemoteSession): Promise<{ stdout: string; stderr: string; status: number | undefined }> {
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
    return ""; // It has ended.
  }
}

/** A call in JSON: its status, and its answer as text. */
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

test("a command runs beside a task's, with its variables, its streams and its status", async () => {
  const session = await open('echo "$MESOS_TASK_ID$MESOS_EXECUTOR_ID"; cat; echo e >&2; exit 7');
  const task = framework.updates[0]?.task_id.value;
  await session.write(Buffer.from("typed"));
  session.endInput();
  expect(await said(session)).toEqual({ stdout: `${task}\ntyped`, stderr: "e\n", status: 7 });
});

test("a shell on a terminal, whose window changes", async () => {
  const session = await open("exec sh", { terminal: { rows: 20, columns: 90 } });
  const output = said(session);
  await session.write(Buffer.from("PS1=; stty size\n"));
  await sleep(500);
  session.resize({ rows: 21, columns: 91 });
  await session.write(Buffer.from("stty size; exit 5\n"));
  const { stdout, status } = await output;
  expect(stdout).toContain("20 90\r\n");
  expect(stdout).toContain("21 91\r\n");
  expect(status).toBe(5);
});

test("a session ends with its client, and one whose task ends tells its client", async () => {
  const session = await open("trap '' HUP; while :; do sleep 0.0321; done");
  await eventually("it runs", () => runningWith("0.0321").length > 0);
  session.close();
  await eventually("it is gone", () => runningWith("0.0321").length === 0);
  const short = await framework.launch({ name: "short", command: "exec sleep 1.5", cpus: 0.1, memMiB: 32 });
  const { status } = await said(await open("exec sleep 100", {}, await containerOf(short)));
  expect(status).toBe(137);
});

test("containers are launched in a task's, waited for, killed and removed", async () => {
  const nested = (value = randomUUID()) => ({ container_id: { value, parent: place } });
  const [first, second] = [nested(), nested()];
  const command = { value: 'echo "$X" > said; exit 3', environment: { variables: [{ name: "X", value: "y" }] } };
  expect(await call("LAUNCH_CONTAINER", { ...first, command })).toEqual({ status: 200, text: "" });
  const waited = await call("WAIT_CONTAINER", first);
  expect(JSON.parse(waited.text)).toEqual({ type: "WAIT_CONTAINER", wait_container: { exit_status: 3 << 8 } });
  expect(await call("LAUNCH_NESTED_CONTAINER", { ...second, command: { value: "exec sleep 3600" } })).toMatchObject({
    status: 200,
  });
  expect(await call("LAUNCH_NESTED_CONTAINER", { ...second, command })).toMatchObject({ status: 202 });
  // A session in a container that was itself nested.
  expect(await said(await open("pwd", {}, second.container_id))).toMatchObject({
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

test("what a task prints can be followed from outside, with signs of life", async () => {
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

test("two who read a session get the same, and only one may type", async () => {
  const id = randomUUID();
  const origin = `http://${cluster.agentAddress}`;
  const opened = await openRemoteSession(origin, id, place, { command: { value: "read -r x; echo got $x" } });
  if (!opened.ok) throw new Error(opened.error.message);
  const output = said(opened.value);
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

/** What the agent answers to this body, which ends there. */
function sent(body: string, headers = streamed, length = body.length): Promise<string> {
  const [host, port] = cluster.agentAddress.split(":");
  return new Promise((resolve, reject) => {
    const socket = connect(Number(port), host);
    let answer = "";
    socket.on("data", (chunk) => (answer += chunk.toString())).on("error", reject);
    socket.on("close", () => resolve(answer));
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
  ["a container that nobody knows", typedTo("nobody"), "404 Not Found"],
])("a client that sends %s as input is told so", async (_what, body, status) => {
  expect(await sent(body)).toContain(`HTTP/1.1 ${status}`);
});

test("headers that fit no stream are refused", async () => {
  expect(await sent(typedTo("x"), "Content-Type: application/recordio\r\n")).toContain("400 Bad Request");
  expect(await call("ATTACH_CONTAINER_INPUT", { type: "CONTAINER_ID" })).toMatchObject({ status: 415 });
  const container_id = { value: "x", parent: { value: "nobody" } };
  expect(await call("LAUNCH_NESTED_CONTAINER_SESSION", { container_id, command: { value: "true" } })).toMatchObject({
    status: 404,
  });
  expect(await call("LAUNCH_NESTED_CONTAINER", { container_id: { value: "x" } })).toMatchObject({ status: 400 });
  expect(await call("GET_HEALTH", {}, { Accept: "application/recordio" })).toMatchObject({ status: 406 });
});

test("ten clients that read nothing cost the agent no memory, and others no time", async () => {
  const rssKiB = (): number => Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${cluster.agent.pid}/status`, "utf8"))?.[1]);
  const silent: RemoteSession[] = [];
  for (let i = 0; i < 10; i++) silent.push(await open("exec yes never-read"));
  await sleep(1000);
  const before = rssKiB();
  await sleep(3000);
  expect(rssKiB() - before).toBeLessThan(20_000);
  const startMs = performance.now();
  expect(await said(await open("echo here"))).toMatchObject({ stdout: "here\n" });
  expect(performance.now() - startMs).toBeLessThan(2000);
  for (const session of silent) session.close();
  await eventually("none of them runs", () => runningWith("never-read").length === 0);
});

test("a hundred sessions are open at once, and one more is refused", async () => {
  const openFiles = (): number => readdirSync(`/proc/${cluster.agent.pid}/fd`).length;
  const before = openFiles();
  const sessions: RemoteSession[] = [];
  for (let i = 0; i < 100; i++) sessions.push(await open("exec cat"));
  await expect(open("true")).rejects.toThrow("limit of open sessions");
  for (const session of sessions) session.endInput();
  expect(new Set((await Promise.all(sessions.map(said))).map(({ status }) => status))).toEqual(new Set([0]));
  expect(await said(await open("echo again"))).toMatchObject({ stdout: "again\n" });
  await eventually(`about ${before} files are open again, not ${openFiles()}`, () => openFiles() < before + 10);
});

test("a task on a terminal is typed to from outside, also after its agent's restart", async () => {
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
  expect(await eventually("it is found again", async () => (await send(resized)).includes("200 OK"))).toBe(true);
  await sleep(1000);
  const output = call("ATTACH_CONTAINER_OUTPUT", { container_id });
  await sleep(300);
  expect(await send(typed("two\n"), typed("\x04"))).toContain("200 OK");
  const said = [...(await output).text.matchAll(/"data":"([^"]*)"/g)].map(([, data = ""]) => atob(data)).join("");
  expect(said).toContain("12 34\r\ngot two\r\n");
  await framework.reaches(id, "TASK_FINISHED");
});

test("sessions end with their agent; the task and what is nested in it go on", async () => {
  const nested = () => ({ container_id: { value: randomUUID(), parent: place } });
  const [running, ended, ending] = [nested(), nested(), nested()];
  expect(await call("LAUNCH_CONTAINER", { ...running, command: { value: "exec sleep 3600" } })).toMatchObject({ status: 200 });
  expect(await call("LAUNCH_CONTAINER", { ...ended, command: { value: "exit 3" } })).toMatchObject({ status: 200 });
  expect(await call("LAUNCH_CONTAINER", { ...ending, command: { value: "sleep 2; exit 4" } })).toMatchObject({ status: 200 });
  const statusOf = async (one: object) =>
    (JSON.parse((await call("WAIT_CONTAINER", one)).text) as { wait_container: object }).wait_container;
  expect(await statusOf(ended)).toEqual({ exit_status: 3 << 8 });
  const session = await open("exec sleep 3600");
  const output = said(session).catch((error: Error) => error);
  await cluster.agent.stop();
  expect(await output).toMatchObject({});
  await cluster.startAgent();
  expect(await said(await eventually("the task is found again", () => open("echo here").catch(() => undefined)))).toMatchObject({
    stdout: "here\n",
  });
  expect(await statusOf(ended)).toEqual({ exit_status: 3 << 8 });
  expect(await statusOf(ending)).toEqual({ exit_status: 4 << 8 });
  expect(await call("KILL_CONTAINER", running)).toMatchObject({ status: 200 });
  expect(await statusOf(running)).toEqual({ exit_status: 9 });
});
