// Marathon with a real master and 1,000 simulated agents whose tasks start immediately. Marathon stores its state on disk as
// usual.
//
// `50000 instances`: four apps, from the first POST until Marathon reports 50,000 running tasks. The flags below raise the launch
// limits, because the defaults allow 100 launches in 30 s. Peer: the time that a stateless framework needs to launch as many
// tasks with the same master and agents (case `http` of pipeline.mjs).
// `10000 apps`: 100 concurrent clients POST 10,000 single-instance apps; time until the last response. `p99 of POST` is the
// latency of those requests.
// `one more of 20000`: latency of a POST when 20,000 apps exist.
// `reads`: GET /v2/apps with 1,000 apps over 10 connections. `reads, changing`: the same while an app is scaled ten times a
// second. Floor: a TCP server in its own process that writes the same bytes.
// `new group`, `group update`: latency of writing a group of one app when about 200 and 2,000 such groups exist.
// `secret`: latency of writing a secret when 200 and 2,000 jobs each use a secret of their own.
// `fan-out`: events per second to 1,000 subscribers in another process, one of which never reads. Floor: writing the same bytes
// directly to each socket, with one write for all events of an event loop iteration.
//
//   node bench/marathon.mjs [--full] [instances] [apps] [reads] [groups] [secrets] [fan-out]
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { Agent, createServer, request } from "node:http";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { EventBus } from "../packages/marathon-server/dist/events/event-bus.js";
import { startChild, startMasterProcess } from "./daemon/start.mjs";
import { startTaskAgents } from "./daemon/task-agents.mjs";
import { inTurn, line, runDirectly, sized } from "./measure.mjs";
import { overHttp } from "./pipeline.mjs";
import { eventually, freePorts, getJson, startProgram } from "./real-cluster.mjs";

const flags = ["--max_instances_per_offer=100", "--launch_tokens=100000", "--max_running_deployments=20000"];

const cases = {
  instances: manyInstances,
  apps: manyApps,
  reads: listReads,
  groups: groupWrites,
  secrets: secretWrites,
  "fan-out": eventFanOut,
};

export async function* run({ full = false, words = [] } = {}) {
  const unknown = words.find((word) => !Object.hasOwn(cases, word));
  if (unknown !== undefined) throw new Error(`Unknown case "${unknown}". The cases are: ${Object.keys(cases).join(", ")}`);
  for (const [word, measure] of Object.entries(cases))
    if (words.length === 0 || words.includes(word)) yield* measure(full ? 5 : 1);
}

async function* manyInstances(rounds) {
  const bulk = [];
  const peers = [];
  for (let round = 0; round < rounds; round++) {
    bulk.push(await withMarathon(launched));
    peers.push((50_000 * 1000) / (await overHttp(startMasterProcess)));
  }
  yield line({ name: "50000 instances", unit: "ms", rounds, mark: 10_000, figures: bulk });
  yield line({ name: "50000 instances, peer", unit: "ms", rounds, figures: peers });
}

async function* manyApps(rounds) {
  const posts = [];
  for (let round = 0; round < rounds; round++) posts.push(await withMarathon((marathon) => posted(marathon, sized(10_000), 100)));
  yield line({ name: "10000 apps", unit: "ms", rounds, mark: 20_000, figures: posts.map(({ elapsedMs }) => elapsedMs) });
  yield line({ name: "p99 of POST", unit: "ms", rounds, mark: 250, figures: posts.map(({ p99Ms }) => p99Ms) });
  const more = await withMarathon(oneMore);
  yield line({ name: "one more of 20000", unit: "ms", rounds: more.length, mark: 5, figures: more });
}

async function* listReads() {
  yield* await withMarathon(async (marathon) => {
    await posted(marathon, sized(1_000), 20);
    await eventually(async () => (await getJson(`${marathon}/v2/deployments`)).length === 0, [], 120_000);
    const body = await (await fetch(`${marathon}/v2/apps`)).text();
    const { child, stop } = startChild("../floor/fixed-response.mjs", []);
    try {
      child.send(body);
      const [port] = await once(child, "message");
      const both = { unit: "per_s", rounds: 3, ours: () => reads(marathon), floor: () => reads(`http://127.0.0.1:${port}`) };
      return [
        await inTurn({ ...both, name: "reads", mark: 600 }),
        await changing(marathon, () => inTurn({ ...both, name: "reads, changing", mark: 0.8, markOf: "ratio" })),
      ];
    } finally {
      child.kill();
      await stop();
    }
  });
}

async function* groupWrites() {
  const group = (id, cmd) => ({ id, apps: [{ id: "app", cmd, instances: 0, portDefinitions: [] }] });
  yield* await withMarathon(async (marathon) => {
    const create = (i) => write("POST", `${marathon}/v2/groups`, group(`/group-${i}`, "sleep 1"));
    const update = (i) => write("PUT", `${marathon}/v2/groups/group-${i}?force=true`, group(`/group-${i}`, "sleep 2"));
    return growth("groups", create, { "new group": (i) => create(`new-${i}`), "group update": update });
  });
}

async function* secretWrites() {
  yield* await withMarathon((marathon) => {
    const secret = (i) => write("PUT", `${marathon}/v2/secrets/secret-${i}`, { value: "password" });
    const task = { cmd: "true", cpus: 0.01, mem: 32, disk: 0, env: { PASSWORD: { secret: "password" } } };
    const job = (i) =>
      write("POST", `${marathon}/v1/jobs`, {
        id: `job-${i}`,
        run: { ...task, secrets: { password: { source: `secret-${i}` } } },
      });
    return growth("jobs", job, { secret });
  });
}

/** Measures 100 of each of `writes` after 200 and after 2,000 calls of `add`. */
async function growth(things, add, writes) {
  const lines = [];
  const samples = sized(100);
  let added = 0;
  for (const [round, total] of [200, 2_000].entries()) {
    while (added < sized(total)) await add(added++);
    for (const [name, measured] of Object.entries(writes)) {
      const figures = [];
      for (let i = 0; i < samples; i++) figures.push(await measured(round * samples + i));
      lines.push(line({ name: `${name}, ${total} ${things}`, unit: "ms", rounds: samples, figures }));
    }
  }
  return lines;
}

/** @returns the latency of the request */
async function write(method, url, body) {
  const startMs = performance.now();
  const { status } = await send(url, undefined, JSON.stringify(body), method);
  if (status >= 300) throw new Error(`${method} ${url} returned ${status}`);
  return performance.now() - startMs;
}

async function* eventFanOut() {
  yield await inTurn({
    name: "fan-out",
    unit: "per_s",
    rounds: 3,
    mark: 0.8,
    markOf: "ratio",
    ours: () => fanOut(viaBus),
    floor: () => fanOut(bareLoop),
  });
}

async function withMarathon(measure) {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-marathon-"));
  const master = await startMasterProcess();
  const agents = await startTaskAgents({ master: master.address, agents: sized(1_000) });
  const [port] = await freePorts(1);
  const address = `http://127.0.0.1:${port}`;
  const ports = ["--http_address=127.0.0.1", `--http_port=${port}`, `--data_dir=${directory}`, "--hostname=127.0.0.1"];
  const keyFile = join(directory, "secret.key");
  writeFileSync(keyFile, randomBytes(32), { mode: 0o600 });
  const program = startProgram("marathon", [`--master=${master.address}`, `--secret_key_file=${keyFile}`, ...ports, ...flags]);
  try {
    await eventually(async () => (await getJson(`${address}/v2/info`)).frameworkId, [program]);
    return await measure(address);
  } finally {
    await program.stop();
    agents.stop();
    await master.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function launched(marathon) {
  const startMs = performance.now();
  for (let i = 0; i < 4; i++)
    await getJson(`${marathon}/v2/apps`, {
      id: `/many-${i}`,
      cmd: "sleep 1000",
      cpus: 0.01,
      mem: 1,
      disk: 0,
      instances: sized(12_500),
      portDefinitions: [],
    });
  const running = async () =>
    (await getJson(`${marathon}/v2/apps`)).apps.reduce((sum, { tasksRunning }) => sum + tasksRunning, 0);
  await eventually(async () => (await running()) === sized(50_000), [], 600_000);
  return performance.now() - startMs;
}

async function posted(marathon, count, clients) {
  const agent = new Agent({ keepAlive: true, maxSockets: clients });
  const times = [];
  let next = 0;
  const startMs = performance.now();
  const client = async () => {
    while (next < count) {
      const app = {
        id: `/group-${next % 100}/app-${next++}`,
        cmd: "sleep 1000",
        cpus: 0.01,
        mem: 1,
        disk: 0,
        portDefinitions: [],
      };
      const askedMs = performance.now();
      const { status, bytes } = await send(`${marathon}/v2/apps`, agent, JSON.stringify(app));
      if (status !== 201) throw new Error(`POST was answered with ${status}, ${bytes} bytes`);
      times.push(performance.now() - askedMs);
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  const elapsedMs = performance.now() - startMs;
  agent.destroy();
  return { elapsedMs, p99Ms: times.toSorted((a, b) => a - b)[Math.floor(times.length * 0.99)] };
}

/**
 * Creates 20,000 apps, then posts 100 more one at a time.
 * @returns the latency of each of those requests
 */
async function oneMore(marathon) {
  const app = { cmd: "sleep 1000", instances: 0, portDefinitions: [] };
  const groups = Array.from({ length: sized(200) }, (_, i) => ({
    id: `/many/group-${i}`,
    apps: Array.from({ length: 100 }, (_, k) => ({ ...app, id: `/many/group-${i}/app-${k}` })),
  }));
  await getJson(`${marathon}/v2/groups`, { id: "/many", groups });
  await eventually(async () => (await getJson(`${marathon}/v2/deployments`)).length === 0, [], 120_000);
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const times = [];
  for (let i = 0; i < 100; i++) {
    const askedMs = performance.now();
    const { status } = await send(`${marathon}/v2/apps`, agent, JSON.stringify({ ...app, id: `/more/app-${i}` }));
    if (status !== 201) throw new Error(`POST was answered with ${status}`);
    times.push(performance.now() - askedMs);
  }
  agent.destroy();
  return times;
}

/** @returns responses per second over ten connections, measured for two seconds */
async function reads(address) {
  const agent = new Agent({ keepAlive: true, maxSockets: 10 });
  const untilMs = performance.now() + sized(2_000);
  let answers = 0;
  const client = async () => {
    while (performance.now() < untilMs) {
      const { status } = await send(`${address}/v2/apps`, agent);
      if (status !== 200) throw new Error(`GET was answered with ${status}`);
      answers++;
    }
  };
  await Promise.all(Array.from({ length: 10 }, client));
  agent.destroy();
  return answers / 2;
}

async function changing(marathon, measure) {
  const end = new AbortController();
  const change = async () => {
    for (let instances = 2; !end.signal.aborted; instances = 3 - instances) {
      const body = JSON.stringify({ instances });
      await fetch(`${marathon}/v2/apps//group-0/app-0?force=true`, {
        method: "PUT",
        body,
        headers: { "Content-Type": "application/json" },
      });
      await sleep(100);
    }
  };
  const changes = change();
  try {
    return await measure();
  } finally {
    end.abort();
    await changes;
  }
}

function send(url, agent, body, method = "POST") {
  return new Promise((resolve, reject) => {
    const options = body === undefined ? { agent } : { agent, method, headers: { "Content-Type": "application/json" } };
    const asked = request(url, options, (response) => {
      let bytes = 0;
      response.on("data", (chunk) => (bytes += chunk.length));
      response.on("end", () => resolve({ status: response.statusCode, bytes }));
      response.on("error", reject);
    });
    asked.on("error", reject);
    asked.end(body);
  });
}

const subscribers = sized(1_000);
const events = 400;
const event = JSON.stringify({ eventType: "status_update_event", taskId: "t".repeat(400) });

/** @param start returns a request listener for subscribers, and a function that publishes one event to all of them */
async function fanOut(start) {
  const { attach, publish } = start();
  return withServer(attach, async (address) => {
    const { child, stop } = startChild("event-readers.mjs", [address, String(subscribers), String(events)]);
    const received = (what) => new Promise((resolve) => child.on("message", (message) => message === what && resolve()));
    await received("connected");
    const done = received("done");
    const startMs = performance.now();
    for (let i = 0; i < events; i++) {
      publish();
      if (i % 10 === 9) await new Promise((resolve) => setImmediate(resolve));
    }
    await done;
    const perSecond = (events * subscribers * 1000) / (performance.now() - startMs);
    child.send("stop");
    await stop();
    return perSecond;
  });
}

function viaBus() {
  const bus = new EventBus({ term: "bench", maxWaitingFrames: 1024, onAttached: () => {}, onDetached: () => {} });
  const attach = (raw, response) => {
    const { searchParams: query } = new URL(raw.url, "http://x");
    bus.attach({ response, query, headers: raw.headers, remoteAddress: "" }, {}, () => true);
  };
  return { attach, publish: () => bus.publish({ eventType: "status_update_event", json: event, about: [] }) };
}

function bareLoop() {
  const sockets = [];
  const frame = Buffer.from(`event: status_update_event\r\ndata: ${event}\r\nid: bench-1\r\n\r\n`);
  const attach = ({ socket }) => {
    socket.write("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\n");
    sockets.push(socket);
  };
  const pending = [];
  const flush = () => {
    const bytes = Buffer.concat(pending.splice(0));
    for (const socket of sockets) socket.write(bytes);
  };
  const publish = () => {
    if (pending.push(frame) === 1) queueMicrotask(flush);
  };
  return { attach, publish };
}

async function withServer(listener, measure) {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  try {
    return await measure(`http://127.0.0.1:${server.address().port}`);
  } finally {
    server.close().closeAllConnections();
  }
}

await runDirectly("marathon", import.meta.url, run);
