// The load generator and monitor of a chaos run. It runs on its own host, which gets no faults. The argument is the run's
// settings as JSON. It prints one JSON event per line, and reads the commands "calm" and "end" from stdin.
import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { leaderOf, request } from "./load-access.mjs";
import { runBatch } from "./load-batch.mjs";
import { watchLeaders } from "./load-watch.mjs";

const settings = JSON.parse(process.argv[2]);
const { marathons, masters, run, scaledApps, maxInstances, steadyApps } = settings;
const emit = (event) => process.stdout.write(`${JSON.stringify(event)}\n`);
const sleepCommand = "exec sleep 100000";
let calm = false;
const isCalm = () => calm;
let marks = 0;

const pick = (list) => list[Math.floor(Math.random() * list.length)];
const pause = (fromMs, toMs) => sleep(fromMs + Math.random() * (toMs - fromMs));

/** Sends one write to a random Marathon instance. */
async function write(method, app, value, body) {
  const startedMs = Date.now();
  const target = `${pick(marathons)}/v2/apps${app}?force=true`;
  let outcome = "unknown";
  let leader;
  try {
    const init = { method, body: JSON.stringify(body), headers: { "Content-Type": "application/json" } };
    const response = await request(settings, target, { ...init, signal: AbortSignal.timeout(8_000) });
    await response.text();
    leader = leaderOf(response);
    if (response.ok) outcome = "done";
    else if (response.status < 500) outcome = "refused";
  } catch (error) {
    if (error.cause?.code === "ECONNREFUSED") outcome = "refused";
  }
  emit({ kind: "write", app, value, startedMs, endedMs: Date.now(), outcome, leader });
  return outcome;
}

const definition = (instances, mark) => ({
  cmd: sleepCommand,
  cpus: 0.01,
  mem: 8,
  instances,
  env: { CHAOS_RUN: run },
  ...(mark === undefined ? {} : { labels: { mark } }),
});

/** Creates an app that must exist before fault injection starts. */
async function create(app, instances) {
  while ((await write("PUT", app, `instances:${instances}`, definition(instances))) !== "done") await sleep(500);
}

async function scale(app) {
  await create(app, 3);
  while (!isCalm()) {
    await pause(1_500, 4_000);
    const instances = Math.floor(Math.random() * (maxInstances + 1));
    if (!isCalm()) await write("PUT", app, `instances:${instances}`, { instances });
  }
}

/** Changes a label of an app without instances, which produces many distinguishable writes. */
async function mark(app) {
  while (!isCalm()) {
    const value = `${++marks}`;
    await write("PUT", app, `mark:${value}`, definition(0, value));
    await pause(200, 600);
  }
}

async function createAndDelete(app) {
  while (!isCalm()) {
    const value = `${++marks}`;
    await write("PUT", app, `mark:${value}`, definition(0, value));
    await pause(300, 1_000);
    if (isCalm()) return;
    await write("DELETE", app, "absent");
    await pause(300, 1_000);
  }
}

const json = async (target) => {
  const response = await request(settings, target, { signal: AbortSignal.timeout(4_000) });
  if (!response.ok) throw new Error(`${target}: ${response.status}`);
  return response.json();
};

async function reportStatus(batch) {
  const marathon = pick(marathons);
  try {
    const { apps } = await json(`${marathon}/v2/apps?embed=apps.tasks`);
    const deployments = await json(`${marathon}/v2/deployments`);
    const { slaves } = await json(`${pick(masters)}/slaves`);
    emit({
      kind: "status",
      apps: apps.map(({ id, instances, tasksRunning, labels, tasks }) => ({
        id,
        instances,
        running: tasksRunning,
        mark: labels?.mark,
        taskIds: tasks.map((task) => task.id),
      })),
      deployments: deployments.length,
      agents: slaves.filter(({ active }) => active).length,
      pending: batch.pending(),
      atMs: Date.now(),
    });
  } catch {
    // The next poll retries. A run that never settles is reported at the end.
  }
}

const end = new Promise((resolve) => {
  createInterface({ input: process.stdin }).on("line", (line) => {
    if (line === "calm") calm = true;
    if (line === "end") resolve();
  });
});
watchLeaders({ settings, emit });
const batch = await runBatch({ settings, emit, isCalm, newId: randomUUID });
for (const [app, instances] of Object.entries(steadyApps)) await create(app, instances);
const workers = [
  ...Array.from({ length: scaledApps }, (_, i) => scale(`/chaos/scaled-${i + 1}`)),
  ...["a", "b", "c"].map((name) => mark(`/chaos/register-${name}`)),
  createAndDelete("/chaos/fleeting"),
];
emit({ kind: "ready" });
await Promise.all(workers);
const reporting = (async () => {
  for (;;) {
    await reportStatus(batch);
    await sleep(1_000);
  }
})();
await Promise.race([end, reporting]);
await Promise.race([batch.end(), sleep(5_000)]);
process.exit(0);
