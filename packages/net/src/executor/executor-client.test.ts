import type { IncomingMessage, ServerResponse } from "node:http";
import { encodeRecord, encodeUtf8, executor, type TaskState, type TaskStatus } from "@mesolite/wire";
import { afterEach, expect, test, vi } from "vitest";
import { scratchDir } from "../../../../tests/support/scratch.ts";
import { badResponses, type Behaviour, floods, sends, misbehavingServer } from "../../../../tests/support/misbehaving-server.ts";
import { type HttpListening, listenHttp } from "../http/listen-http.ts";
import type { ContentKind } from "../scheduler/api-connection.ts";
import { createExecutorClient, type ExecutorClient, type ExecutorClientOptions } from "./executor-client.ts";
import type { ExecutorSettings } from "./executor-settings.ts";

const closers: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

/** A mock agent. It never acknowledges updates by itself. */
class Agent {
  readonly calls: executor.Call[] = [];
  readonly headers: IncomingMessage["headers"][] = [];
  readonly paths: (string | undefined)[] = [];
  /** Status codes that override the responses to the next calls. */
  readonly refusals: number[] = [];
  readonly #kind: ContentKind;
  #listening: HttpListening | undefined;
  #stream: ServerResponse | undefined;
  port = 0;

  constructor(kind: ContentKind = "protobuf") {
    this.#kind = kind;
  }

  async listen(): Promise<this> {
    this.#listening = await listenHttp({
      host: "127.0.0.1",
      port: this.port,
      listener: (request, response) => {
        const chunks: Buffer[] = [];
        request.on("data", (chunk: Buffer) => chunks.push(chunk));
        request.on("end", () => this.#answer(request, Buffer.concat(chunks), response));
      },
    });
    this.port = this.#listening.port;
    return this;
  }

  send(event: executor.Event): void {
    const bytes = this.#kind === "json" ? encodeUtf8(executor.Event.toJsonText(event)) : executor.Event.encode(event);
    this.#stream?.write(encodeRecord(bytes));
  }

  acknowledge({ task_id, uuid }: TaskStatus): void {
    this.send({ type: "ACKNOWLEDGED", acknowledged: { task_id, uuid: uuid ?? new Uint8Array() } });
  }

  async close(): Promise<void> {
    this.#stream?.destroy();
    await this.#listening?.close(0);
    this.#listening = undefined;
  }

  ofType(type: executor.Call_Type): executor.Call[] {
    return this.calls.filter((call) => call.type === type);
  }

  #answer(request: IncomingMessage, body: Buffer, response: ServerResponse): void {
    const call = this.#kind === "json" ? executor.Call.fromJson(JSON.parse(body.toString())) : executor.Call.decode(body);
    this.calls.push(call);
    this.headers.push(request.headers);
    this.paths.push(request.url);
    const refusal = this.refusals.shift();
    if (refusal !== undefined) return void response.writeHead(refusal).end("not now");
    if (call.type !== "SUBSCRIBE") return void response.writeHead(202).end();
    this.#stream = response;
    response.writeHead(200, { "Content-Type": request.headers.accept });
    this.send({
      type: "SUBSCRIBED",
      subscribed: {
        executor_info: { executor_id: { value: "E" } },
        framework_info: { user: "", name: "f" },
        agent_info: { hostname: "h" },
      },
    });
  }
}

interface Rig {
  readonly client: ExecutorClient;
  readonly events: string[];
  readonly ends: string[];
  readonly refused: string[];
}

function connect(port: number, settings: Partial<ExecutorSettings> = {}, options: Partial<ExecutorClientOptions> = {}): Rig {
  const events: string[] = [];
  const ends: string[] = [];
  const refused: string[] = [];
  const client = createExecutorClient({
    settings: {
      frameworkId: "F",
      executorId: "E",
      agentUrl: `http://127.0.0.1:${port}`,
      path: "/slave(1)/api/v1/executor",
      socketPath: undefined,
      token: undefined,
      isCheckpointed: true,
      recoveryTimeoutMs: 60_000,
      maxBackoffMs: 20,
      shutdownGraceMs: 5_000,
      ...settings,
    },
    onEvent: ({ type }) => void events.push(type ?? ""),
    onAgentLost: (reason) => void ends.push(reason),
    onUpdateRefused: ({ state }, reason) => void refused.push(`${state}: ${reason}`),
    ...options,
  });
  closers.push(() => client.close());
  client.start();
  return { client, events, ends, refused };
}

async function agentOf(kind?: ContentKind): Promise<Agent> {
  const agent = await new Agent(kind).listen();
  closers.push(() => agent.close());
  return agent;
}

function update(state: TaskState, uuid: number): TaskStatus {
  return {
    task_id: { value: "t" },
    state,
    source: "SOURCE_EXECUTOR",
    executor_id: { value: "E" },
    uuid: new Uint8Array(16).fill(uuid),
  };
}

const launch: executor.Event = {
  type: "LAUNCH",
  launch: { task: { name: "t", task_id: { value: "t" }, agent_id: { value: "S" } } },
};

test.each(["json", "protobuf"] as const)(
  "runs a task from launch to its acknowledged terminal update over %s",
  async (contentKind) => {
    const agent = await agentOf(contentKind);
    const { client, events } = connect(agent.port, { token: "a.b.c" }, { contentKind });
    await vi.waitFor(() => expect(events).toEqual(["SUBSCRIBED"]));
    expect(agent.calls[0]).toMatchObject({ type: "SUBSCRIBE", executor_id: { value: "E" }, framework_id: { value: "F" } });
    expect(agent.headers[0]).toMatchObject({ authorization: "Bearer a.b.c" });
    expect(agent.paths[0]).toBe("/slave(1)/api/v1/executor");
    agent.send(launch);
    await vi.waitFor(() => expect(events).toContain("LAUNCH"));
    expect(client.update(update("TASK_RUNNING", 1))).toBe(true);
    const message = client.message(new Uint8Array([7]));
    client.update(update("TASK_FINISHED", 2));
    expect(await message).toEqual({ kind: "accepted" });
    await vi.waitFor(() => expect(agent.ofType("UPDATE")).toHaveLength(2));
    expect(agent.calls.map(({ type }) => type)).toEqual(["SUBSCRIBE", "UPDATE", "MESSAGE", "UPDATE"]);
    expect(agent.ofType("UPDATE")[0]?.update?.status).toEqual(update("TASK_RUNNING", 1));
    expect(client.unacknowledged).toBe(2);
    agent.acknowledge(update("TASK_RUNNING", 1));
    agent.acknowledge(update("TASK_FINISHED", 2));
    await vi.waitFor(() => expect(client.unacknowledged).toBe(0));
  },
);

test("sends unacknowledged updates once to a restarted agent, followed by new ones", async () => {
  const agent = await agentOf();
  const { client, events, ends } = connect(agent.port);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  agent.send(launch);
  await vi.waitFor(() => expect(events).toHaveLength(2));
  client.update(update("TASK_RUNNING", 1));
  await vi.waitFor(() => expect(agent.ofType("UPDATE")).toHaveLength(1));
  await agent.close();
  await vi.waitFor(async () => expect(await client.message(new Uint8Array(1))).toMatchObject({ kind: "failed" }));
  client.update(update("TASK_FINISHED", 2));
  agent.refusals.push(503); // The agent is still recovering.
  await agent.listen();
  await vi.waitFor(() => expect(agent.ofType("SUBSCRIBE")).toHaveLength(3));
  expect(agent.ofType("SUBSCRIBE")[2]?.subscribe).toMatchObject({
    unacknowledged_tasks: [{ task_id: { value: "t" } }],
    unacknowledged_updates: [{ status: update("TASK_RUNNING", 1) }, { status: update("TASK_FINISHED", 2) }],
  });
  await vi.waitFor(() => expect(events.filter((type) => type === "SUBSCRIBED")).toHaveLength(2));
  client.update(update("TASK_KILLED", 3));
  await vi.waitFor(() => expect(agent.ofType("UPDATE")).toHaveLength(2));
  expect(agent.ofType("UPDATE")[1]?.update?.status.state).toBe("TASK_KILLED");
  expect(ends).toEqual([]);
});

test("retries an update after a temporary failure before sending the next, and does not retry a rejected one", async () => {
  const agent = await agentOf();
  const { client, events, refused } = connect(agent.port);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  agent.refusals.push(503, 202, 400);
  client.update(update("TASK_STARTING", 1));
  client.update(update("TASK_RUNNING", 2));
  client.update(update("TASK_FINISHED", 3));
  await vi.waitFor(() => expect(agent.ofType("UPDATE")).toHaveLength(4));
  expect(agent.ofType("UPDATE").map((call) => call.update?.status.state)).toEqual([
    "TASK_STARTING",
    "TASK_STARTING",
    "TASK_RUNNING",
    "TASK_FINISHED",
  ]);
  expect(refused).toEqual(["TASK_RUNNING: 400 not now"]);
  expect(client.unacknowledged).toBe(2);
});

test("an executor without checkpointing stops when its agent does", async () => {
  const agent = await agentOf();
  const { events, ends } = connect(agent.port, { isCheckpointed: false });
  await vi.waitFor(() => expect(events).toHaveLength(1));
  await agent.close();
  await vi.waitFor(() =>
    expect(ends).toEqual([expect.stringContaining("the executor cannot reconnect because checkpointing is disabled")]),
  );
});

test("stops if the agent does not return within the recovery timeout", async () => {
  const agent = await agentOf();
  const { events, ends } = connect(agent.port, { recoveryTimeoutMs: 100 });
  await vi.waitFor(() => expect(events).toHaveLength(1));
  expect(ends).toEqual([]);
  await agent.close();
  await vi.waitFor(() => expect(ends).toEqual(["could not reconnect to the agent within 0.1 s"]));
});

test.each([400, 401, 403, 501])("stops immediately if the agent responds to the subscription with %i", async (status) => {
  const agent = await agentOf();
  agent.refusals.push(status);
  const { ends } = connect(agent.port);
  await vi.waitFor(() => expect(ends).toEqual([`the agent rejected the subscription: ${status} not now`]));
  expect(agent.calls).toHaveLength(1);
});

test("stops after an ERROR event, and when the stream breaks after SHUTDOWN", async () => {
  const agent = await agentOf();
  const first = connect(agent.port);
  await vi.waitFor(() => expect(first.events).toHaveLength(1));
  agent.send({ type: "ERROR", error: { message: "another process is this executor" } });
  await vi.waitFor(() => expect(first.ends).toEqual(["the agent reported an error: another process is this executor"]));
  const second = connect(agent.port);
  await vi.waitFor(() => expect(second.events).toHaveLength(1));
  agent.send({ type: "SHUTDOWN" });
  await vi.waitFor(() => expect(second.events).toContain("SHUTDOWN"));
  await agent.close();
  await vi.waitFor(() => expect(second.ends).toHaveLength(1));
});

test("rejects a message when more than 16 MiB would be queued", async () => {
  const agent = await agentOf();
  const { client, events } = connect(agent.port);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  const first = client.message(new Uint8Array(10 * 1024 * 1024));
  expect(await client.message(new Uint8Array(10 * 1024 * 1024))).toMatchObject({ kind: "failed" });
  expect(await first).toEqual({ kind: "accepted" });
  expect(await client.message(new Uint8Array(10 * 1024 * 1024))).toEqual({ kind: "accepted" });
});

const stream = "HTTP/1.1 200 OK\r\nContent-Type: application/x-protobuf\r\n\r\n";

test.each<readonly [string, Behaviour]>([
  ...Object.entries(badResponses),
  ["announces an endless record", floods(`${stream}99999999999999999999\n`, "x".repeat(65_536))],
  ["sends a record that is not an event", sends(`${stream}5\n\xff\xff\xff\xff\xff`)],
  ["sends half a record", sends(`${stream}100\nabc`)],
  ["redirects", sends("HTTP/1.1 307 X\r\nLocation: /\r\nContent-Length: 0\r\n\r\n")],
])("times out with an error message if the agent %s", async (_name, behaviour) => {
  const port = await misbehavingServer(() => behaviour);
  const reasons: string[] = [];
  const { ends } = connect(
    port,
    { recoveryTimeoutMs: 500 },
    { responseTimeoutMs: 200, onDisconnected: (reason) => reasons.push(reason) },
  );
  await vi.waitFor(() => expect(ends).toHaveLength(1));
  for (const reason of [...reasons, ...ends]) expect(reason).toMatch(/^.{10,1300}$/s);
});

test("prefers the agent's unix socket to its address", async () => {
  const other = await agentOf();
  const scratch = scratchDir("executor");
  closers.push(() => scratch.remove());
  const path = `${scratch.path}/agent.sock`;
  const requests: string[] = [];
  await misbehavingServer((request) => {
    requests.push(request);
    return sends("HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n");
  }, path);
  const { ends } = connect(other.port, { socketPath: path });
  await vi.waitFor(() => expect(ends).toEqual(["the agent rejected the subscription: 400 HTTP 400"]));
  expect(requests[0]).toMatch(/^POST \/slave\(1\)\/api\/v1\/executor HTTP\/1\.1\r\n/);
  expect(other.calls).toEqual([]);
});
