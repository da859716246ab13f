#!/usr/bin/env node
// mpirun for a Mesos cluster. It requests resources for all ranks as a gang, and launches one task on each agent that gets ranks.
// The tasks run Open MPI's daemons, which mpirun would otherwise start with ssh. The framework is removed when the job exits.
import { isTerminal, MasterClient, placeTasks, Scheduler, task, taskRequest } from "mesolite/sdk";
import { startJobServer } from "./job-server.mjs";
import { daemonScript, localAddressFor, startMpirun } from "./open-mpi.mjs";
import { placeRanks } from "./place-ranks.mjs";
import { readArguments } from "./read-arguments.mjs";

/** Memory that each rank adds for Open MPI's daemon, which runs in the same task. */
const daemonMiB = 32;

const job = readArguments(process.argv.slice(2), process.env);
const wanted = `${job.ranks} ranks with ${job.cpus} CPUs and ${job.memMiB} MiB each`;
/** Task ID → a function that reports the exit status of the task's daemon to mpirun. */
const exits = new Map();
const started = new Set();
let isPlaced = false;
let retriesLeft = 10;
/** Stops the mpirun of the current placement, without ending the job. */
let abandon = () => {};

const scheduler = new Scheduler({
  master: job.master,
  // With checkpointing, the ranks keep running while their agent restarts. The timeout lets them outlast a dropped connection.
  framework: { name: "mpirun", roles: [job.role], checkpoint: true, failoverTimeoutMs: 120_000 },
  ...job.login,
  async onSubscribed() {
    // The master forgets requests when a framework subscribes, for example after a failover.
    if (isPlaced) return void Promise.all([stopWaiting(), reconcile()]);
    await refuseIfTooLarge();
    if (!isPlaced) void requestRanks();
  },
  onOffers(offers) {
    // The master sends a gang's offers in one event, so offers that are too small can be declined immediately.
    const hosts = isPlaced ? [] : hostsFor(offers);
    const used = new Set(hosts.flatMap((host) => host.offers));
    const unused = offers.filter((offer) => !used.has(offer));
    if (unused.length > 0) void scheduler.decline(unused);
    if (hosts.length > 0) void run(hosts);
  },
  onUpdate({ task_id, state, message = "no reason given" }) {
    if (!exits.has(task_id.value)) return;
    if (!isTerminal(state)) return void started.add(task_id.value);
    // No rank starts before all daemons have, so nothing runs twice.
    if (/LOST|DROPPED/.test(state) && !started.has(task_id.value) && retriesLeft-- > 0) return placeAgain(message);
    if (state !== "TASK_FINISHED") console.error(`mpirun.mjs: task ${task_id.value} is ${state}: ${message}`);
    exits.get(task_id.value)?.(state === "TASK_FINISHED" ? 0 : 1);
  },
  onDisconnected(reason, _wasSubscribed, rejection) {
    console.error(`mpirun.mjs: no connection to the master: ${reason}`);
    if (rejection && rejection.status < 500) process.exit(1);
  },
  onError: (message) => fail(`the master rejected the job: ${message}`),
});
await scheduler.start();
setTimeout(reportWaiting, 5_000);

function reportWaiting() {
  if (isPlaced) return;
  console.error(`mpirun.mjs: waiting for resources for ${wanted}. Run "mesolite explain ${scheduler.frameworkId}" for details.`);
  setTimeout(reportWaiting, 60_000);
}

function reconcile() {
  return scheduler.reconcile([...exits.keys()].map((value) => ({ taskId: { value } })));
}

function requestRanks() {
  return scheduler.request([taskRequest([taskFor(1, { name: "ranks" })], { role: job.role, count: job.ranks, gang: true })]);
}

function placeAgain(reason) {
  console.error(`mpirun.mjs: a launch was lost, so the job waits for new offers: ${reason}`);
  abandon();
  for (const [taskId, exit] of exits) {
    void scheduler.kill({ value: taskId });
    exit(1);
  }
  exits.clear();
  isPlaced = false;
  void Promise.all([scheduler.revive(), requestRanks()]);
}

function stopWaiting() {
  return Promise.all([scheduler.request([]), scheduler.suppress()]);
}

/** Exits if the job would not fit even on an idle cluster. */
async function refuseIfTooLarge() {
  const agents = await new MasterClient({ url: scheduler.masterUrl, ...job.login }).agents().catch(() => undefined);
  // The size of the cluster is unknown if the request fails, or while agents register with a new master.
  if (!agents?.slaves.length || agents.recovered_slaves?.length) return;
  const ranksOn = ({ resources: { cpus = 0, mem = 0 } }) => Math.min(cpus / job.cpus, mem / (job.memMiB + daemonMiB));
  const capacity = agents.slaves.reduce((sum, agent) => sum + Math.floor(ranksOn(agent) + 1e-6), 0);
  if (capacity >= job.ranks || isPlaced) return;
  await scheduler.teardown();
  fail(`the job needs ${wanted}, but the whole cluster has capacity for only ${capacity}. Reduce -n, --cpus or --mem.`);
}

/** @returns {import("./open-mpi.mjs").Host[]} the agents for the job, or none if the offers do not fit all ranks */
function hostsFor(offers) {
  const agents = new Map();
  for (const offer of offers) agents.set(offer.agent_id.value, [...(agents.get(offer.agent_id.value) ?? []), offer]);
  const placed = placeRanks(new Map([...agents].map(([id, own]) => [id, capacityOf(own)])), job.ranks) ?? [];
  return [...placed].map(([id, ranks], index) => {
    const own = agents.get(id);
    return { name: `agent-${index + 1}`, ip: own[0].url.address.ip, ranks, offers: own };
  });
}

/** Returns how many ranks fit on one agent, up to the size of the job. */
function capacityOf(offersOfAgent) {
  let ranks = 0;
  while (ranks < job.ranks && placeTasks(offersOfAgent, [taskFor(ranks + 1, { name: "ranks" })]).ok) ranks++;
  return ranks;
}

function taskFor(ranks, options) {
  return task({ ...options, cpus: job.cpus * ranks, memMiB: (job.memMiB + daemonMiB) * ranks });
}

async function run(hosts) {
  isPlaced = true;
  const ownIp = await localAddressFor(hosts[0].ip);
  const server = await startJobServer(ownIp, job.files);
  for (const host of hosts) {
    const { uris, exit } = server.addHost(host.name, (command) => daemonScript(command, host.ip, ownIp));
    // The label tells the master that preempting one task would end all of them.
    const labels = { MESOLITE_GANG: "ranks" };
    const daemon = taskFor(host.ranks, { name: host.name, command: "exec sh mpi-daemon.sh", uris, labels });
    exits.set(daemon.task_id.value, exit);
    void scheduler.launch(host.offers, [daemon]).then((outcome) => {
      if (outcome.kind === "accepted" || !exits.has(daemon.task_id.value)) return;
      // The call may have arrived. If it has not, the master reports the task as lost.
      if (outcome.kind === "failed") return void reconcile();
      console.error(`mpirun.mjs: cannot launch a task on ${host.ip}: ${outcome.message}`);
      exit(1);
    });
  }
  void stopWaiting();
  const mpirun = startMpirun(hosts, job.words, { ownIp, serverUrl: server.url });
  abandon = () => mpirun.removeAllListeners("close").kill("SIGKILL");
  mpirun.on("error", ({ message }) => console.error(`mpirun.mjs: ${message}. On Debian: apt install openmpi-bin`));
  // mpirun also receives Ctrl-C. It stops its ranks, and this program exits when mpirun does.
  process.on("SIGINT", () => {}).on("SIGTERM", () => mpirun.kill());
  mpirun.on("close", (status) => void scheduler.teardown().then(() => process.exit(status === null || status < 0 ? 1 : status)));
}

function fail(message) {
  console.error(`mpirun.mjs: ${message}`);
  process.exit(1);
}
