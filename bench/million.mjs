// Real masters, Marathons, ZooKeeper, DNS and proxy with simulated agents: 1,000 agents and 100,000 instances, in apps of 1,000.
// `--full` then repeats the run with 10,000 agents and 1,000,000 instances, and reports the growth of each figure. The word `large`
// runs only that size, and a number runs that many agents. It needs Debian's `zookeeper` package, and `ulimit -n` above the
// number of agents.
//
// `start`: from the first PUT until Marathon, the master and the agents count all tasks. `discovery`: from then until DNS and the
// proxy list all instances of the last app. `rolling update`: replacing all instances of one app, until DNS and the proxy agree.
// `master failover`, `Marathon failover`: from SIGKILL of the leader, right after another rolling update has begun, until Marathon
// runs one more task. The former also waits for all agents. Both include ZooKeeper's session timeout of 10 s.
// `rest of update`: from then until that update has finished, and all counts are complete again.
// `memory`: peak RSS. `pause`: longest pause of the event loop, including start-up. Both are also reported after a failure.
// `live heap`: ZooKeeper's reachable objects at the end. Its RSS would mostly reflect its heap limit. It needs the JDK's `jcmd`.
//
// `--against DIR` first runs the largest size with the built checkout or installed package in DIR. Its cases end in `baseline`, and
// are the floors of that size.
//
//   node bench/million.mjs [--full | large | AGENTS] [--against DIR]
import { Resolver } from "node:dns/promises";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { fail, root } from "../scripts/prepare.mjs";
import { hasZooKeeper } from "./daemon/zookeeper-server.mjs";
import { isSmoke, line, runDirectly, sized } from "./measure.mjs";
import { startAgents } from "./million/agents.mjs";
import { startCluster } from "./million/cluster.mjs";
import { eventually, getJson } from "./real-cluster.mjs";

const instancesPerAgent = 100;
const instancesPerApp = sized(1_000);
const phaseTimeoutMs = sized(1_800_000, 120_000);

export async function* run({ full = false, words = [], against } = {}) {
  if (!hasZooKeeper()) return console.error("million: not measured, it needs Debian's package zookeeper");
  const named = words.map((word) => (word === "large" ? 10_000 : Number(word)));
  if (named.some((size) => !(size >= 10 && size % 10 === 0))) throw new Error('Expected "large" or a multiple of 10 agents.');
  const sizes = (named.length > 0 ? named : full ? [1_000, 10_000] : [1_000]).map((size) => sized(size, size / 250));
  const smaller = new Map();
  for (const agents of sizes) {
    const lineOf = (name, unit, figure, floors) =>
      line({ name: `${agents * instancesPerAgent} ${name}`, unit, rounds: 1, figures: [figure], floors });
    const baseline = new Map();
    if (against && agents === Math.max(...sizes)) {
      for await (const [name, unit, figure] of measure(agents, against)) {
        baseline.set(name, [figure]);
        yield lineOf(`${name}, baseline`, unit, figure);
      }
    }
    for await (const [name, unit, figure] of measure(agents, root)) {
      const result = lineOf(name, unit, figure, baseline.get(name));
      yield smaller.has(name)
        ? {
            ...result,
            growth: Number((figure / smaller.get(name)).toFixed(1)),
            mark: name === "start" ? 11 : 12,
            markOf: "growth",
          }
        : result;
      smaller.set(name, figure);
    }
  }
}

async function* measure(agentCount, build) {
  const cluster = await startCluster(build);
  const agents = await startAgents(agentCount);
  try {
    for await (const [name, phase] of phases(cluster, agents, agentCount * instancesPerAgent)) {
      const startMs = performance.now();
      await phase();
      yield [name, "ms", performance.now() - startMs];
    }
  } finally {
    const usage = cluster.usage();
    agents.stop();
    const heapMB = cluster.zooKeeperHeapMB();
    await cluster.stop();
    for (const { name, peakMB } of usage) yield [`memory, ${name}`, "MB", peakMB];
    if (heapMB !== undefined) yield ["live heap, ZooKeeper", "MB", heapMB];
    for (const { name, pauseMs } of usage) yield [`pause, ${name}`, "ms", pauseMs];
  }
}

function appOf(index) {
  return {
    id: `/app-${index}`,
    cmd: "sleep 1000",
    cpus: 0.1,
    mem: 32,
    instances: instancesPerApp,
    portDefinitions: [{ name: "http", port: 0 }],
    expose: { host: `app-${index}.localhost` },
  };
}

/** Starts the daemons, and then yields each phase as a name and a function that runs and verifies it. */
async function* phases(cluster, agents, instances) {
  const urlOf = (port) => `http://127.0.0.1:${port}`;
  let [master, marathon] = [urlOf(cluster.masterPorts[0]), urlOf(cluster.marathonPorts[0])];
  let expected = instances;
  const lastApp = instances / instancesPerApp - 1;
  const until = (probe) => eventually(probe, [cluster], phaseTimeoutMs, sized(500, 50));
  const metrics = () => getJson(`${master}/metrics/snapshot`);
  const elected = () => until(async () => (await metrics())["master/elected"] === 1);
  const put = async (app) => {
    const init = { method: "PUT", headers: { "Content-Type": "application/json" }, body: JSON.stringify(app) };
    const response = await fetch(`${marathon}/v2/apps${app.id}?force=true`, init);
    if (!response.ok) throw new Error(`PUT ${app.id}: ${response.status} ${await response.text()}`);
    return response.json();
  };
  let reportedMs = performance.now();
  const settled = () =>
    until(async () => {
      const { apps } = await getJson(`${marathon}/v2/apps`);
      const counts = {
        marathon: apps.reduce((sum, { tasksRunning }) => sum + tasksRunning, 0),
        agents: agents.taskCount(),
      };
      // The master visits every task to count them, so frequent requests would slow down the work that is being measured.
      const isReportDue = performance.now() - reportedMs > 15_000;
      if (isReportDue || counts.marathon === expected) counts.master = (await metrics())["master/tasks_running"];
      if (isReportDue) {
        reportedMs = performance.now();
        console.error(`million: running tasks of ${expected}: ${JSON.stringify(counts)}`);
      }
      return Object.values(counts).every((count) => count === expected) && apps.every((app) => app.deployments.length === 0);
    });
  const discovered = (index) =>
    until(async () => {
      const { tasks } = await getJson(`${marathon}/v2/apps/app-${index}/tasks`);
      const routes = JSON.stringify(await getJson(`${urlOf(cluster.adminPort)}/routes?service=/app-${index}`));
      const resolver = new Resolver({ timeout: 2000, tries: 1 });
      resolver.setServers([`127.0.0.1:${cluster.dnsPort}`]);
      // All agents have the same IP address, so the records differ only in their ports.
      const records = await resolver.resolveSrv(`_http._tcp.app-${index}.mesolite.internal`);
      const [listed, used] = [new Set(records.map(({ port }) => port)), new Set(tasks.map(({ ports }) => ports[0]))];
      const isInDns = listed.size === used.size && [...used].every((port) => listed.has(port));
      return tasks.length === instancesPerApp && isInDns && tasks.every(({ id }) => routes.includes(id));
    });
  const launchOneMore = async () => {
    const app = { id: `/extra-${++expected}`, cmd: "sleep 1000", cpus: 0.1, mem: 32, portDefinitions: [] };
    await until(() => put(app));
    await until(async () => (await getJson(`${marathon}/v2/apps${app.id}`)).app.tasksRunning === 1);
  };
  let updates = 0;
  const beginUpdate = async (index) => {
    const env = { UPDATE: String(++updates) };
    return { index, version: (await until(() => put({ ...appOf(index), env }))).version };
  };
  const finishUpdate = async ({ index, version }) => {
    const tasks = async () => (await getJson(`${marathon}/v2/apps/app-${index}/tasks`)).tasks;
    await until(async () => (await tasks()).every((task) => task.version === version));
    await settled();
    await discovered(index);
  };

  cluster.startMaster(0);
  await elected();
  cluster.startMarathon(0);
  await until(async () => (await getJson(`${marathon}/v2/info`)).frameworkId);
  cluster.startMaster(1);
  cluster.startMarathon(1);
  cluster.startWatchers();
  const register = (port) => {
    let isDone = false;
    return Promise.all([agents.registerWith(port).then(() => (isDone = true)), until(async () => isDone)]);
  };
  await register(cluster.masterPorts[0]);
  await until(async () => (await fetch(`${urlOf(cluster.adminPort)}/health`)).ok);
  yield [
    "start",
    async () => {
      for (let i = 0; i <= lastApp; i++) await until(() => put(appOf(i)));
      await settled();
    },
  ];
  yield ["discovery", () => discovered(lastApp)];
  yield ["rolling update", async () => finishUpdate(await beginUpdate(0))];
  const duringMasterFailover = await beginUpdate(1);
  yield [
    "master failover",
    async () => {
      await cluster.kill("master 1");
      master = urlOf(cluster.masterPorts[1]);
      await elected();
      await register(cluster.masterPorts[1]);
      await launchOneMore();
    },
  ];
  yield ["rest of update, master failover", () => finishUpdate(duringMasterFailover)];
  // A second session timeout would take the smoke run over 20 s.
  if (isSmoke) return;
  const duringMarathonFailover = await beginUpdate(lastApp);
  yield [
    "Marathon failover",
    async () => {
      await cluster.kill("Marathon 1");
      marathon = urlOf(cluster.marathonPorts[1]);
      await launchOneMore();
    },
  ];
  yield ["rest of update, Marathon failover", () => finishUpdate(duringMarathonFailover)];
}

function readOptions() {
  const options = { against: { type: "string" }, full: { type: "boolean" }, smoke: { type: "boolean" } };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const against = values.against && resolve(values.against);
  if (against && !existsSync(join(against, "dist/mesolite.js"))) fail(`--against: ${against} has no build in dist/.`);
  return { full: values.full, words: positionals, against };
}

await runDirectly("million", import.meta.url, () => run(readOptions()));
