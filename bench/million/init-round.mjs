// The run of large-cluster.mjs, inside the sandbox. Prints the figures as JSON.
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { eventually, startProgram } from "../real-cluster.mjs";
import { startTlsAgents } from "./tls-agents.mjs";

const agentCount = Number(process.argv[3]);
const instances = agentCount * 100;
const machines = new Set();
const figures = [];
const until = (probe, pollIntervalMs = 500) => eventually(probe, machines, 1_800_000, pollIntervalMs);

const first = await startMachine("init");
const access = {
  auth: `admin:${/^Password: (\S+)/m.exec(first.output())[1]}`,
  ca: readFileSync(join(first.directory, "ca.pem")),
};
const token = /sudo mesolite join (\S+)/.exec(first.output())[1];
await startMachine("join", token);
const agents = await startTlsAgents(agentCount, await startMachine("join", token));
let leader;
setInterval(() => void followLeader().catch(() => {}), 500);
await until(async () => agents.count(({ isRegistered }) => isRegistered) === agentCount);

let startMs = performance.now();
for (let i = 0; i < instances / 1_000; i++) await deploy(`/app-${i}`, 1_000);
await untilHealthy(instances);
record("start");

const marathonLeader = (await until(() => marathon("/v2/leader"))).leader;
const victim = leader;
const other = [...machines].find(({ ip }) => ip !== victim.ip && marathonLeader.startsWith(`${ip}:`));
startMs = performance.now();
machines.delete(victim);
await victim.stop("SIGKILL");
for (const file of readdirSync(join(victim.directory, "run"))) if (file.endsWith(".pid")) killDaemon(victim, file);
if (other) killDaemon(other, "marathon.pid");
await Promise.all([
  until(async () => leader !== victim && agents.count(({ isRegistered }) => isRegistered) === agentCount).then(() =>
    record("failover, all agents"),
  ),
  deploy("/extra", 1).then(async () => {
    await until(async () => (await marathon("/v2/apps/extra")).app.tasksHealthy === 1);
    record("failover, new task");
    await untilHealthy(instances + 1);
    record("failover, all healthy");
  }),
]);
// The dead machine's own agent shows when the master has stopped waiting for agents.
await until(async () => (await send(leader, 5050, "/metrics/snapshot"))["master/slaves_unreachable"] > 0, 2_000);
await untilHealthy(instances + 1);
figures.push({ name: "replaced", unit: "instances", mark: 0, figure: agents.count(({ launches }) => launches) - instances - 1 });
console.log(JSON.stringify(figures));
process.exit(0);

async function startMachine(...words) {
  const [name, ip] = [`m${machines.size}`, `127.0.0.${11 + machines.size}`];
  const directory = join(process.argv[2], name);
  const program = startProgram("mesolite", [...words, "--foreground", "--ip", ip, "--name", name, "--dir", directory]);
  const machine = { ...program, ip, directory };
  machines.add(machine);
  await until(async () => machine.output().includes("is ready in the cluster"));
  return machine;
}

function killDaemon({ directory }, pidFile) {
  try {
    process.kill(Number.parseInt(readFileSync(join(directory, "run", pidFile), "utf8")), "SIGKILL");
  } catch (error) {
    if (error.code !== "ESRCH") throw error;
  }
}

/** Stands in for the agents' watch on ZooKeeper. */
async function followLeader() {
  const { headers } = (
    await open(
      [...machines].find((one) => one !== leader),
      5050,
      "/redirect",
    )
  ).resume();
  const elected = [...machines].find(({ ip }) => headers.location?.includes(`//${ip}:`));
  if (elected && elected !== leader) {
    leader = elected;
    console.error(`large-cluster: the leading master is ${leader.ip}`);
    agents.follow(leader.ip);
  }
  return leader;
}

function deploy(id, count) {
  const app = {
    cmd: "sleep 1000",
    cpus: 0.1,
    mem: 32,
    instances: count,
    portDefinitions: [{ name: "http", port: 0 }],
    expose: { host: `${id.slice(1)}.localhost` },
    healthChecks: [{ protocol: "MESOS_HTTP", path: "/" }],
    // Keeps the tasks off the three real agents.
    constraints: [["hostname", "LIKE", String.raw`127\.1\..*`]],
  };
  return until(() => marathon(`/v2/apps${id}?force=true`, app));
}

function untilHealthy(expected) {
  let polls = 0;
  return until(async () => {
    const { apps } = await marathon("/v2/apps");
    const healthy = apps.reduce((sum, { tasksHealthy }) => sum + tasksHealthy, 0);
    const running = agents.count(({ tasks }) => tasks.size);
    if (++polls % 20 === 0) console.error(`large-cluster: ${running} of ${expected} tasks run, and ${healthy} are healthy`);
    return healthy === expected && running === expected && apps.every(({ deployments }) => deployments.length === 0);
  });
}

function record(name) {
  const figure = performance.now() - startMs;
  figures.push({ name, unit: "ms", figure });
  console.error(`large-cluster: ${name}: ${Math.round(figure)} ms`);
}

function marathon(path, body) {
  return send([...machines][0], 8443, path, body);
}

async function send(...target) {
  const response = await open(...target);
  const content = await json(response);
  if (response.statusCode >= 300) throw new Error(JSON.stringify(content));
  return content;
}

async function open({ ip }, port, path, body) {
  const options = { ...access, method: body ? "PUT" : "GET", headers: { "Content-Type": "application/json" } };
  const sent = request(`https://${ip}:${port}${path}`, options).on("error", () => {});
  return (await once(sent.end(JSON.stringify(body)), "response"))[0];
}
