/** HTTP behaviour of master and agent that libmesos and other Mesos clients depend on. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdtempSync, rmSync } from "node:fs";
import { Agent, type IncomingMessage, type OutgoingHttpHeaders, request, type RequestOptions } from "node:http";
import type { Socket } from "node:net";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import type { Daemon } from "@mesolite/service";
import { decodeUtf8, RecordDecoder, scheduler } from "@mesolite/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import * as start from "./start.ts";

async function startCluster(): Promise<{ master: Daemon; agent: Daemon; socketPath: string }> {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-clients-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const master = await start.master();
  onTestFinished(() => master.stop());
  const socketPath = join(dir, "agent.sock");
  const agent = await start.agent(dir, master, "--http_executor_domain_sockets", `--domain_socket_location=${socketPath}`);
  onTestFinished(() => agent.stop());
  // The agent drops launches on offers that were made while it was still retrying its registration.
  await expect.poll(async () => (await fetch(`${agent.url}/metrics/snapshot`)).json()).toMatchObject({ "slave/registered": 1 });
  return { master, agent, socketPath };
}

function post(
  url: string,
  body: object,
  headers: OutgoingHttpHeaders = {},
  options: RequestOptions = {},
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const all = { method: "POST", agent: false, headers: { "Content-Type": "application/json", ...headers }, ...options };
    request(url, all, resolve).on("error", reject).end(JSON.stringify(body));
  });
}

/**
 * Sends a call on a new keep-alive connection.
 * @returns a function that fires the server's idle timeout for that connection, and returns whether the connection is still open
 */
async function callAndIdle(
  url: string,
  body: object,
  headers: OutgoingHttpHeaders = {},
  options: RequestOptions = {},
): Promise<() => boolean> {
  const sockets: Socket[] = [];
  const onRequest = (message: unknown): void => void sockets.push((message as { socket: Socket }).socket);
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => agent.destroy());
  subscribe("http.server.request.start", onRequest);
  const response = await post(url, body, headers, { ...options, agent });
  unsubscribe("http.server.request.start", onRequest);
  expect(response.resume().statusCode).toBeLessThan(300);
  expect(sockets).toHaveLength(1);
  return () => sockets.every((socket) => socket.emit("timeout") && !socket.destroyed);
}

test("master and agent use the last line of a repeated header", async () => {
  const { master, agent } = await startCluster();
  for (const { url } of [master, agent]) {
    const headers = {
      Accept: ["application/json", "application/x-protobuf"],
      "content-type": ["text/plain", "application/json"],
    };
    const response = (await post(`${url}/api/v1`, { type: "GET_HEALTH" }, headers as OutgoingHttpHeaders)).resume();
    expect([response.statusCode, response.headers["content-type"]]).toEqual([200, "application/x-protobuf"]);
  }
});

test("the idle call connection of a scheduler or executor stays open as long as its subscription", async () => {
  const { master, agent, socketPath } = await startCluster();
  const schedulerApi = `${master.url}/api/v1/scheduler`;
  const framework_info = { name: "test", user: userInfo().username };
  const stream = await post(schedulerApi, { type: "SUBSCRIBE", subscribe: { framework_info } });
  const events: scheduler.Event[] = [];
  const decoder = new RecordDecoder();
  stream
    .on("error", () => {})
    .on("data", (chunk: Buffer) => {
      for (const record of decoder.push(chunk).records) events.push(scheduler.Event.fromJson(JSON.parse(decodeUtf8(record))));
    });
  const { id, framework_id, agent_id } = await vi.waitUntil(() => events.find((event) => event.offers)?.offers?.offers?.[0]);
  const executor_id = { value: "e" };
  // The test subscribes in place of this process, which exits when the agent's socket is removed.
  const executor = { executor_id, command: { value: `for i in $(seq 600); do [ -S ${socketPath} ] || break; sleep 0.1; done` } };
  const resources = [{ name: "cpus", type: "SCALAR", scalar: { value: 0.1 } }];
  const launch = { task_infos: [{ name: "t", task_id: { value: "t" }, agent_id, resources, executor }] };
  const accept = { type: "ACCEPT", framework_id, accept: { offer_ids: [id], operations: [{ type: "LAUNCH", launch }] } };
  const schedulerIsOpen = await callAndIdle(schedulerApi, accept, { "Mesos-Stream-Id": stream.headers["mesos-stream-id"] });
  const operatorIsOpen = await callAndIdle(`${master.url}/api/v1`, { type: "GET_HEALTH" });
  expect([schedulerIsOpen(), operatorIsOpen()]).toEqual([true, false]);

  const executorApi = `${agent.url}/api/v1/executor`;
  const executorStream = await vi.waitFor(async () => {
    const response = await post(executorApi, { type: "SUBSCRIBE", framework_id, executor_id });
    expect(response.on("error", () => {}).resume().statusCode).toBe(200);
    return response;
  });
  const heartbeat = { type: "HEARTBEAT", framework_id, executor_id };
  const tcpIsOpen = await vi.waitFor(() => callAndIdle(executorApi, heartbeat));
  const unixIsOpen = await callAndIdle(executorApi, heartbeat, {}, { socketPath });
  expect([tcpIsOpen(), unixIsOpen()]).toEqual([true, true]);

  executorStream.destroy();
  stream.destroy();
  await expect.poll(() => [schedulerIsOpen(), tcpIsOpen(), unixIsOpen()]).toEqual([false, false, false]);
});
