import type { IncomingMessage, ServerResponse } from "node:http";
import type { Result } from "@mesolite/base";
import { encodeRecord, encodeUtf8, RecordDecoder, scheduler } from "@mesolite/wire";
import { afterEach, describe, expect, test, vi } from "vitest";
import { type HttpListening, listenHttp } from "../http/listen-http.ts";
import type { ContentKind } from "./api-connection.ts";
import { masterLocator } from "./master-locator.ts";
import { createSchedulerClient, type SchedulerClient, type SchedulerClientOptions } from "./scheduler-client.ts";

const closers: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

function unwrap<T>(result: Result<T>): T {
  if (!result.ok) throw new Error(result.error);
  return result.value;
}

interface Seen {
  readonly call: scheduler.Call;
  readonly headers: IncomingMessage["headers"];
}

type Behaviour = (seen: Seen, response: ServerResponse, master: FakeMaster) => void;

/** A mock master that records requests and responds according to `behaviour`. */
interface FakeMaster {
  readonly url: string;
  readonly seen: Seen[];
  readonly streams: ServerResponse[];
  readonly listening: HttpListening;
}

async function fakeMaster(kind: ContentKind, behaviour: Behaviour): Promise<FakeMaster> {
  const seen: Seen[] = [];
  const streams: ServerResponse[] = [];
  let master: FakeMaster;
  const listening = await listenHttp({
    host: "127.0.0.1",
    port: 0,
    listener: (request, response) => {
      const chunks: Buffer[] = [];
      request.on("data", (chunk: Buffer) => chunks.push(chunk));
      request.on("end", () => {
        const bytes = Buffer.concat(chunks);
        const call = kind === "json" ? scheduler.Call.fromJson(JSON.parse(bytes.toString())) : scheduler.Call.decode(bytes);
        const entry = { call, headers: request.headers };
        seen.push(entry);
        behaviour(entry, response, master);
      });
    },
  });
  master = { url: `127.0.0.1:${listening.port}`, seen, streams, listening };
  closers.push(() => listening.close(0));
  return master;
}

function record(kind: ContentKind, event: scheduler.Event): Uint8Array {
  return encodeRecord(kind === "json" ? encodeUtf8(scheduler.Event.toJsonText(event)) : scheduler.Event.encode(event));
}

const subscribed: scheduler.Event = {
  type: "SUBSCRIBED",
  subscribed: { framework_id: { value: "F-0000" }, heartbeat_interval_seconds: 15 },
};

/** Accepts every subscription with stream ID `s<n>`, and every call with 202. */
function accepting(kind: ContentKind, first: scheduler.Event = subscribed): Behaviour {
  return ({ call }, response, master) => {
    if (call.type !== "SUBSCRIBE") return void response.writeHead(202).end();
    master.streams.push(response);
    response.writeHead(200, {
      "Content-Type": kind === "json" ? "application/json" : "application/x-protobuf",
      "Mesos-Stream-Id": `s${master.streams.length}`,
    });
    response.write(record(kind, first));
  };
}

interface Rig {
  readonly client: SchedulerClient;
  readonly events: scheduler.Event[];
  readonly lost: string[];
}

function rig(address: string, options: Partial<SchedulerClientOptions> = {}): Rig {
  const events: scheduler.Event[] = [];
  const lost: string[] = [];
  const locator = options.locator ?? unwrap(masterLocator(address, { readFile: () => "" }));
  const client = createSchedulerClient({
    onEvent: (event) => void events.push(event),
    onDisconnected: (reason, wasSubscribed) => void lost.push(`${wasSubscribed} ${reason}`),
    minBackoffMs: 10,
    maxBackoffMs: 20,
    ...options,
    locator,
  });
  closers.push(() => client.close());
  client.subscribe({ frameworkInfo: { user: "u", name: "n" }, suppressedRoles: ["a"] });
  return { client, events, lost };
}

describe.each(["json", "protobuf"] as const)("over %s", (contentKind) => {
  test("subscribes, decodes events split at any point, and sends calls in order with the stream and framework IDs", async () => {
    const master = await fakeMaster(contentKind, accepting(contentKind));
    const { client, events } = rig(master.url, { contentKind });
    await vi.waitFor(() => expect(events).toHaveLength(1));
    expect(client.frameworkId).toBe("F-0000");
    const outcomes = await Promise.all(["a", "b", "c"].map((role) => client.call({ type: "REVIVE", revive: { roles: [role] } })));
    expect(outcomes).toEqual([{ kind: "accepted" }, { kind: "accepted" }, { kind: "accepted" }]);
    expect(master.seen.slice(1).map(({ call }) => call.revive?.roles?.[0])).toEqual(["a", "b", "c"]);
    expect(master.seen[1]).toMatchObject({ call: { framework_id: { value: "F-0000" } }, headers: { "mesos-stream-id": "s1" } });
    expect(master.seen[0]).toMatchObject({
      call: { type: "SUBSCRIBE", subscribe: { framework_info: { name: "n" }, suppressed_roles: ["a"] } },
    });
    expect(master.seen[0]?.headers["mesos-stream-id"]).toBeUndefined();
    for (const byte of record(contentKind, { type: "HEARTBEAT" })) master.streams[0]?.write(new Uint8Array([byte]));
    await vi.waitFor(() => expect(events.at(-1)?.type).toBe("HEARTBEAT"));
  });
});

test("resubscribes with the framework ID when the stream ends", async () => {
  const master = await fakeMaster("protobuf", accepting("protobuf"));
  const { client, events, lost } = rig(master.url);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  master.streams[0]?.end();
  await vi.waitFor(() => expect(events).toHaveLength(2));
  expect(lost).toEqual(["true the master closed the stream"]);
  expect(master.seen[1]?.call).toMatchObject({
    framework_id: { value: "F-0000" },
    subscribe: { framework_info: { id: { value: "F-0000" } } },
  });
  expect(await client.call({ type: "SUPPRESS" })).toEqual({ kind: "accepted" });
  expect(master.seen[2]?.headers["mesos-stream-id"]).toBe("s2");
});

test("follows a non-leading master's redirect and sends calls to the leader", async () => {
  const leader = await fakeMaster("protobuf", accepting("protobuf"));
  const standby = await fakeMaster(
    "protobuf",
    (_seen, response) => void response.writeHead(307, { Location: `//${leader.url}/api/v1/scheduler` }).end(),
  );
  const { client, events, lost } = rig(`http://${standby.url}`);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  await client.call({ type: "SUPPRESS" });
  expect([standby.seen.length, leader.seen.length, lost]).toEqual([1, 2, []]);
  expect(client.masterUrl).toBe(`http://${leader.url}`);
});

test("calls still arrive after the connection to the redirecting master is destroyed", async () => {
  const leader = await fakeMaster("protobuf", accepting("protobuf"));
  const standby = await fakeMaster(
    "protobuf",
    (_seen, response) => void response.writeHead(307, { Location: `//${leader.url}/api/v1/scheduler` }).end(),
  );
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  closers.push(() => void vi.useRealTimers());
  const { client, events } = rig(`http://${standby.url}`);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  vi.advanceTimersByTime(5_000);
  vi.useRealTimers();
  expect(await client.call({ type: "SUPPRESS" })).toEqual({ kind: "accepted" });
});

test("treats missed heartbeats as a broken stream", async () => {
  const quick: scheduler.Event = {
    type: "SUBSCRIBED",
    subscribed: { framework_id: { value: "F" }, heartbeat_interval_seconds: 0.02 },
  };
  const master = await fakeMaster("protobuf", accepting("protobuf", quick));
  const { events, lost } = rig(master.url, { heartbeatsMissed: 3 });
  await vi.waitFor(() => expect(events.length).toBeGreaterThan(1));
  expect(lost[0]).toBe("true no heartbeat for 0 s");
});

test("reports and retries rejections and unreachable masters, and fails calls immediately in the meantime", async () => {
  let refusals = 2;
  const accept = accepting("protobuf");
  const master = await fakeMaster("protobuf", (seen, response, self) => {
    if (refusals-- > 0) response.writeHead(503).end("Master has not finished recovery");
    else accept(seen, response, self);
  });
  const { client, events, lost } = rig(master.url);
  expect(await client.call({ type: "SUPPRESS" })).toMatchObject({ kind: "failed" });
  await vi.waitFor(() => expect(events).toHaveLength(1));
  expect(lost).toEqual(
    Array(2).fill(`false http://${master.url} rejected the subscription: 503 Master has not finished recovery`),
  );
  const nowhere = rig("127.0.0.1:1");
  await vi.waitFor(() => expect(nowhere.lost.length).toBeGreaterThan(1));
  expect(nowhere.lost[0]).toMatch(/^false http:\/\/127\.0\.0\.1:1: .*ECONNREFUSED/);
});

test("a rejected call returns the master's error message", async () => {
  const accept = accepting("protobuf");
  const master = await fakeMaster("protobuf", (seen, response, self) => {
    if (seen.call.type === "SUBSCRIBE") accept(seen, response, self);
    else response.writeHead(403).end("Framework is not subscribed");
  });
  const { client, events } = rig(master.url);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  expect(await client.call({ type: "REVIVE" })).toEqual({ kind: "refused", status: 403, message: "Framework is not subscribed" });
});

/**
 * A master that withholds its responses until it has received `count` calls other than SUBSCRIBE, then passes them to `onAll`.
 */
async function waitingMaster(count: number, onAll: (answers: readonly ServerResponse[]) => void): Promise<FakeMaster> {
  const accept = accepting("protobuf");
  const answers: ServerResponse[] = [];
  return fakeMaster("protobuf", (seen, response, self) => {
    if (seen.call.type === "SUBSCRIBE" || answers.length === count) return accept(seen, response, self);
    answers.push(response);
    if (answers.length === count) onAll(answers);
  });
}

function acknowledgement(taskId: string): scheduler.Call {
  const acknowledge = { agent_id: { value: "a" }, task_id: { value: taskId }, uuid: new Uint8Array(16) };
  return { type: "ACKNOWLEDGE", acknowledge };
}

test("pipelines acknowledgements but not other calls", async () => {
  const master = await waitingMaster(3, (answers) => answers.forEach((answer) => answer.writeHead(202).end()));
  const { client, events } = rig(master.url);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  const calls = [...["1", "2", "3"].map(acknowledgement), { type: "REVIVE" } as const].map((call) => client.call(call));
  expect(await Promise.all(calls)).toEqual(calls.map(() => ({ kind: "accepted" })));
  expect(master.seen.map(({ call }) => call.acknowledge?.task_id.value ?? call.type)).toEqual([
    "SUBSCRIBE",
    "1",
    "2",
    "3",
    "REVIVE",
  ]);
});

test("resends pipelined acknowledgements after the first when the connection breaks", async () => {
  const master = await waitingMaster(3, ([first]) => first?.destroy());
  const { client, events } = rig(master.url);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  const outcomes = await Promise.all(["1", "2", "3"].map((id) => client.call(acknowledgement(id))));
  expect(outcomes.map(({ kind }) => kind)).toEqual(["failed", "accepted", "accepted"]);
  expect(master.seen.slice(1).map(({ call }) => call.acknowledge?.task_id.value)).toEqual(["1", "2", "3", "2", "3"]);
});

test("sends thousands of concurrent acknowledgements without blocking other calls", async () => {
  const master = await fakeMaster("protobuf", accepting("protobuf"));
  const { client, events } = rig(master.url);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  const acknowledgements = Array.from({ length: 12_000 }, (_, i) => acknowledgement(String(i)));
  const outcomes = await Promise.all([...acknowledgements, { type: "REVIVE" } as const].map((call) => client.call(call)));
  expect(new Set(outcomes.map((outcome) => JSON.stringify(outcome)))).toEqual(new Set(['{"kind":"accepted"}']));
});

test.each(["json", "protobuf"] as const)("batches acknowledgements if the master supports it, over %s", async (contentKind) => {
  /** The calls in each request. */
  const requests: string[][] = [];
  const answers: ServerResponse[] = [];
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const body = Buffer.concat(chunks);
    const isSeveral = request.headers["content-type"] === "application/recordio";
    const records = isSeveral ? new RecordDecoder().push(body).records : [body];
    const calls = records.map((bytes) =>
      contentKind === "json" ? scheduler.Call.fromJson(JSON.parse(Buffer.from(bytes).toString())) : scheduler.Call.decode(bytes),
    );
    requests.push(calls.map(({ type = "", acknowledge }) => acknowledge?.task_id.value ?? type));
    if (calls[0]?.type !== "SUBSCRIBE") return void answers.push(response);
    response.writeHead(200, { "Mesos-Stream-Id": "s", "Accept-Post": "application/recordio" });
    response.write(record(contentKind, subscribed));
  };
  const listening = await listenHttp({ host: "127.0.0.1", port: 0, listener: (...exchange) => void handle(...exchange) });
  closers.push(() => listening.close(0));
  const { client, events } = rig(`127.0.0.1:${listening.port}`, { contentKind });
  await vi.waitFor(() => expect(events).toHaveLength(1));
  const outcomes = ["1", "2", "3"].map((id) => client.call(acknowledgement(id)));
  await vi.waitFor(() => expect(answers).toHaveLength(1));
  outcomes.push(...["4", "5"].map((id) => client.call(acknowledgement(id))));
  // A new launch may reuse the ID of a task whose terminal update was just acknowledged, so calls must not overtake
  // acknowledgements.
  outcomes.push(client.call({ type: "REVIVE" }));
  const answering = setInterval(() => answers.splice(0).forEach((answer) => answer.writeHead(202).end()), 1);
  closers.push(() => clearInterval(answering));
  expect(await Promise.all(outcomes)).toEqual(outcomes.map(() => ({ kind: "accepted" })));
  expect(requests).toEqual([["SUBSCRIBE"], ["1", "2", "3"], ["4", "5"], ["REVIVE"]]);
});

test("a rejected acknowledgement does not fail the others in its batch", async () => {
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const body = Buffer.concat(chunks);
    if (body.includes("wrong")) return void response.writeHead(400).end("no such thing");
    if (request.headers["mesos-stream-id"] !== undefined) return void response.writeHead(202).end();
    response.writeHead(200, { "Mesos-Stream-Id": "s", "Accept-Post": "application/recordio" });
    response.write(record("protobuf", subscribed));
  };
  const listening = await listenHttp({ host: "127.0.0.1", port: 0, listener: (...exchange) => void handle(...exchange) });
  closers.push(() => listening.close(0));
  const { client, events } = rig(`127.0.0.1:${listening.port}`);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  const outcomes = await Promise.all(["1", "wrong", "3"].map((id) => client.call(acknowledgement(id))));
  expect(outcomes.map(({ kind }) => kind)).toEqual(["accepted", "refused", "accepted"]);
});

test("does not reconnect after ERROR", async () => {
  const master = await fakeMaster("protobuf", accepting("protobuf"));
  const { events, client } = rig(master.url);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  const error = record("protobuf", { type: "ERROR", error: { message: "Framework failed over" } });
  master.streams[0]?.write(Buffer.concat([error, record("protobuf", { type: "HEARTBEAT" })]));
  await vi.waitFor(() => expect(events.at(-1)?.type).toBe("ERROR"));
  await new Promise((resolve) => setTimeout(resolve, 60));
  expect([master.seen.length, events.length, client.masterUrl]).toEqual([1, 2, undefined]);
});

test("treats malformed data as a broken stream", async () => {
  const master = await fakeMaster("protobuf", accepting("protobuf"));
  const { events, lost } = rig(master.url);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  master.streams[0]?.write("this is no length\n");
  await vi.waitFor(() => expect(events).toHaveLength(2));
  expect(lost[0]).toMatch(/^true Malformed RecordIO/);
});

/** A group of masters that starts without a leader. Its watch fails the first `failures` times. */
function groupRig(options: Partial<SchedulerClientOptions>, failures = 0): Rig & { lead(master: FakeMaster | undefined): void } {
  let notify: (data: Uint8Array | undefined) => void = () => {};
  const watchOf = () => ({
    watchLeader: async (onChange: typeof notify) => {
      if (failures-- > 0) throw new Error("no ensemble");
      notify = onChange;
      onChange(undefined);
      return { stop: () => {} };
    },
  });
  const locator = unwrap(masterLocator("zk://h:2181/mesos", { readFile: () => "", watchOf }));
  const infoOf = ({ url }: FakeMaster): Uint8Array =>
    encodeUtf8(JSON.stringify({ id: "m", ip: 0, port: 1, address: { ip: "127.0.0.1", port: Number(url.split(":")[1]) } }));
  return { ...rig("", { ...options, locator }), lead: (master) => notify(master && infoOf(master)) };
}

/** Longer than any test, so only a leader change can trigger the next attempt. */
const noRetryMs = 3_600_000;

test("follows a leader change immediately", async () => {
  const masters = [await fakeMaster("protobuf", accepting("protobuf")), await fakeMaster("protobuf", accepting("protobuf"))];
  const { client, events, lost, lead } = groupRig({ minBackoffMs: noRetryMs, maxBackoffMs: noRetryMs });
  await vi.waitFor(() => expect(lost[0]).toBe("false no leader is elected"));
  lead(masters[0]);
  await vi.waitFor(() => expect(events).toHaveLength(1));
  lead(masters[1]);
  await vi.waitFor(() => expect(events).toHaveLength(2));
  expect(client.masterUrl).toBe(`http://${masters[1]?.url}`);
  expect(lost).toContain("true another master became the leader");
});

test("connects to a new leader immediately even if the previous one was unreachable", async () => {
  const gone = await fakeMaster("protobuf", accepting("protobuf"));
  await gone.listening.close(0);
  const next = await fakeMaster("protobuf", accepting("protobuf"));
  const { events, lost, lead } = groupRig({ minBackoffMs: noRetryMs, maxBackoffMs: noRetryMs });
  await vi.waitFor(() => expect(lost).toHaveLength(1));
  lead(gone);
  await vi.waitFor(() => expect(lost[1]).toMatch(/ECONNREFUSED/));
  lead(undefined);
  lead(next);
  await vi.waitFor(() => expect(events).toHaveLength(1));
});

test("retries when the group cannot be watched", async () => {
  const master = await fakeMaster("protobuf", accepting("protobuf"));
  const { events, lost, lead } = groupRig({}, 2);
  await vi.waitFor(() => expect(lost).toContain("false no leader is elected"));
  expect(lost.slice(0, 2)).toEqual(Array(2).fill("false cannot discover the leading master: no ensemble"));
  lead(master);
  await vi.waitFor(() => expect(events).toHaveLength(1));
});

test.each([
  ["h:5050", "http://h:5050"],
  ["h", "http://h:5050"],
  ["master@h:5050", "http://h:5050"],
  ["https://h:1/", "https://h:1"],
  ["file:///m", "http://10.0.0.1:5051"],
  ["[::1]:5050", "http://[::1]:5050"],
])("resolves the master address %s to %s", (text, url) => {
  expect(unwrap(masterLocator(text, { readFile: () => "10.0.0.1:5051\n" })).current()).toBe(url);
});

test.each(["", "h:port", "h:99999", "a b", "zk://h/mesos", "agent@h:5050"])("rejects the master address %j", (text) => {
  expect(masterLocator(text, { readFile: () => "" })).toMatchObject({ ok: false, error: expect.stringMatching(/host:port/) });
});
