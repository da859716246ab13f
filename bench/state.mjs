// Times reading the whole state of a large cluster, up to the last byte of the response, with the master and the client in
// separate processes. The cases are GET /state and v1 GET_STATE (protobuf and JSON) for 10,000 agents with 100,000 running and
// 100,000 finished tasks, and GET /metrics/snapshot with 1,000 frameworks. Floor: a bare node:http server that serializes the
// same number of tasks or metrics.
//
// `rss 10000`: resident memory (in 10^6 bytes) of a master with 10,000 agents and 100,000 running tasks after one GET /state.
// Floor: a process that holds only their encoded records, indexed by ID.
//
//   node bench/state.mjs [--full]
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeClusterFile } from "./cluster-file.mjs";
import { startSimulatedAgents } from "./daemon/simulated-agents.mjs";
import { startChild, startMasterProcess } from "./daemon/start.mjs";
import { inTurn, runDirectly, sized } from "./measure.mjs";

const protobuf = "application/x-protobuf";
const requests = {
  state: () => requestOptions("GET", "/state"),
  pb: () => requestOptions("POST", "/api/v1", { type: "GET_STATE" }, protobuf),
  json: () => requestOptions("POST", "/api/v1", { type: "GET_STATE" }, "application/json"),
};

export async function* run({ full = false } = {}) {
  const rounds = sized(full ? 7 : 3, 1);
  yield* withCluster({ agents: sized(10_000), frameworks: 5, running: 2, finished: 2 }, async function* (master) {
    yield* withFloor({ tasks: sized(200_000), metrics: 0 }, async function* (url) {
      const floor = () => timed(url, requests.state());
      const mark = { state: 1000, pb: 700, json: 1000 };
      for (const kind of ["state", "pb", "json"]) {
        const ours = () => timed(master.url, requests[kind]());
        yield await inTurn({ name: `10000 ${kind}`, unit: "ms", rounds, mark: mark[kind], ours, floor });
      }
    });
  });
  yield* resident({ agents: sized(10_000), frameworks: 5, running: 2 }, rounds);
  yield* withCluster({ agents: 10, frameworks: sized(1000), running: 1 }, async function* (master) {
    const snapshot = requestOptions("GET", "/metrics/snapshot");
    const metrics = Object.keys(await (await fetch(`${master.url}/metrics/snapshot`)).json()).length;
    yield* withFloor({ tasks: 0, metrics }, async function* (url) {
      const measured = { ours: () => timed(master.url, snapshot), floor: () => timed(url, snapshot) };
      yield await inTurn({ name: "metrics 1000", unit: "ms", rounds: 3 * rounds, mark: 50, ...measured });
    });
  });
}

async function* resident(shape, rounds) {
  const place = mkdtempSync(join(tmpdir(), "mesolite-bench-"));
  const file = join(place, "cluster");
  writeClusterFile(file, shape);
  try {
    yield await inTurn({
      name: "rss 10000",
      unit: "MB",
      rounds,
      mark: 1000,
      ours: () => residentMB(shape),
      floor: () => bytesResidentMB(file, shape),
    });
  } finally {
    rmSync(place, { recursive: true });
  }
}

async function residentMB(shape) {
  const measured = withCluster(shape, async function* (master) {
    await timed(master.url, requests.state());
    yield (await master.report()).rssMB;
  });
  let figure;
  for await (const rssMB of measured) figure = rssMB;
  return figure;
}

/** Returns the resident memory of a process that holds the contents of the file. */
async function bytesResidentMB(file, { agents, frameworks, running }) {
  const { child, stop } = startChild("../floor/held-cluster.mjs", [file]);
  const [held] = await once(child, "message");
  child.send("stop");
  await stop();
  if (held.agents !== agents || held.tasks !== agents * frameworks * running) throw new Error(`held: ${JSON.stringify(held)}`);
  return held.rssMB;
}

/** Runs `measure` against a bare server that returns the same amount of data. */
async function* withFloor({ tasks, metrics }, measure) {
  const { child, stop } = startChild("../floor/state-server.mjs", [String(tasks), String(metrics)]);
  try {
    const [{ url }] = await once(child, "message");
    yield* measure(url);
  } finally {
    child.send("stop");
    await stop();
  }
}

/** Runs `measure` against a master with which the given agents have re-registered. */
async function* withCluster(shape, measure) {
  const master = await startMasterProcess({ maxCompletedTasksPerFramework: 1_000_000 });
  const cluster = await startSimulatedAgents();
  try {
    await cluster.reregister({ master: master.address, connections: 1, ...shape });
    yield* measure(master);
  } finally {
    cluster.stop();
    await master.stop();
  }
}

function requestOptions(method, path, call, accept = "application/json") {
  return { method, path, body: call && JSON.stringify(call), headers: { Accept: accept, "Content-Type": "application/json" } };
}

/** Returns the milliseconds until the whole response has been read. */
export async function timed(url, { body, ...options }) {
  const startMs = performance.now();
  const sent = request(url, options);
  sent.end(body);
  const [response] = await once(sent, "response");
  let bytes = 0;
  response.on("data", (chunk) => (bytes += chunk.length));
  await once(response, "end");
  if (response.statusCode !== 200 || bytes < 1000)
    throw new Error(`${options.path}: status ${response.statusCode}, ${bytes} bytes`);
  return performance.now() - startMs;
}

await runDirectly("state", import.meta.url, run);
