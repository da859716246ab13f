#!/usr/bin/env node
// mpirun for a Mesos cluster. It waits until its offers fit all ranks of a job, then starts Open MPI's mpirun with a replacement
// for ssh that launches a task on an agent. The framework and its tasks are removed when the job exits.
import { isTerminal, placeTasks, Scheduler, task } from "mesolite/sdk";
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { placeRanks } from "./place-ranks.mjs";
import { readArguments } from "./read-arguments.mjs";

/** Memory for Open MPI's daemon, which runs on each agent in addition to the ranks. */
const daemonMiB = 32;
/** Insufficient offers are declined after this time. Otherwise two jobs that each hold half of the cluster would deadlock. */
const holdMs = 5_000;

const job = readArguments(process.argv.slice(2), process.env);
const offers = new Map(); // Outstanding offers, by ID.
const hosts = new Map(); // Host name for mpirun → one agent's offers and its number of ranks. Empty until the job starts.
const shells = new Map(); // Task ID → connection of the remote-shell.mjs that waits for the task to exit.

const scheduler = new Scheduler({
  master: job.master,
  framework: { name: "mpirun" },
  onOffers(more) {
    if (hosts.size > 0) return void scheduler.decline(more, { refuseMs: 3_600_000 });
    for (const offer of more) offers.set(offer.id.value, offer);
    begin();
  },
  onRescind: ({ value }) => void offers.delete(value),
  onUpdate({ task_id, state, message = "no reason given" }) {
    if (!isTerminal(state)) return;
    if (state !== "TASK_FINISHED") console.error(`mpirun.mjs: task ${task_id.value} is ${state}: ${message}`);
    shells.get(task_id.value)?.end(state === "TASK_FINISHED" ? "0" : "1");
  },
  onDisconnected: (reason) => console.error(`mpirun.mjs: no connection to the master: ${reason}`),
});
let waiting;
await scheduler.start();
if (hosts.size === 0) waiting = setInterval(keepWaiting, holdMs);

/** Starts the job if the current offers fit all of its ranks. */
function begin() {
  const agents = new Map();
  for (const offer of offers.values()) agents.set(offer.agent_id.value, [...(agents.get(offer.agent_id.value) ?? []), offer]);
  const placed = placeRanks(new Map([...agents].map(([id, of]) => [id, capacityOf(of)])), job.ranks);
  if (!placed) return;
  clearInterval(waiting);
  for (const [id, ranks] of placed) hosts.set(`agent-${hosts.size + 1}`, { offers: agents.get(id), ranks });
  const unused = [...agents].flatMap(([id, of]) => (placed.has(id) ? [] : of));
  if (unused.length > 0) void scheduler.decline(unused);
  void run();
}

/** Returns how many ranks fit on one agent, up to the size of the job. */
function capacityOf(offersOfAgent) {
  let ranks = 0;
  while (ranks < job.ranks && placeTasks(offersOfAgent, [daemonTask("", "", ranks + 1)]).ok) ranks++;
  return ranks;
}

function daemonTask(name, command, ranks) {
  return task({ name, command, cpus: job.cpus * ranks, memMiB: job.memMiB * ranks + daemonMiB });
}

function keepWaiting() {
  if (offers.size > 0) void scheduler.decline([...offers.values()], { refuseMs: Math.random() * holdMs });
  offers.clear();
  const wanted = `${job.ranks} ranks with ${job.cpus} cpus and ${job.memMiB} MiB each`;
  console.error(`mpirun.mjs: waiting for resources for ${wanted}. Run "mesolite explain ${scheduler.frameworkId}" for details.`);
}

async function run() {
  const directory = mkdtempSync(join(tmpdir(), "mpirun-"));
  const socket = join(directory, "socket");
  // mpirun splits the path of its remote shell at spaces, and this checkout's path may contain some.
  const shell = join(directory, "remote-shell");
  symlinkSync(join(import.meta.dirname, "remote-shell.mjs"), shell);
  const server = createServer((connection) => {
    createInterface({ input: connection }).once("line", (line) => void startDaemon(JSON.parse(line), connection));
  });
  await new Promise((resolve) => server.listen(socket, resolve));
  const mpirun = spawn("mpirun", [...optionsFor(shell), ...job.words], { stdio: "inherit", env: environment(socket) });
  mpirun.on("error", ({ message }) => console.error(`${message}. On Debian: apt install openmpi-bin`));
  // mpirun also receives Ctrl-C. It stops its ranks, and this program exits when mpirun does.
  process.on("SIGINT", () => {}).on("SIGTERM", () => mpirun.kill());
  mpirun.on("close", (status) => {
    rmSync(directory, { recursive: true });
    void scheduler.teardown().then(() => process.exit(status ?? 1));
  });
}

function optionsFor(shell) {
  const list = [...hosts].map(([name, { ranks }]) => `${name}:${ranks}`).join();
  const settings = { plm_rsh_agent: shell, plm_rsh_no_tree_spawn: 1 };
  // With `mesolite up`, all agents are on one machine, and the ranks of different daemons would collide in shared memory. Use TCP
  // over loopback instead, which Open MPI excludes by default.
  if ([...hosts.values()].every((host) => host.offers[0].hostname.startsWith("127.")))
    Object.assign(settings, { btl: "self,tcp", btl_tcp_if_include: "127.0.0.0/8", oob_tcp_if_include: "127.0.0.0/8" });
  const mca = Object.entries(settings).flatMap(([name, value]) => ["--mca", name, String(value)]);
  // The daemons must stay in the foreground, or their tasks would finish. CPU binding is off because Mesos allocates the CPUs.
  return ["-n", String(job.ranks), "--host", list, "--leave-session-attached", "--do-not-resolve", "--bind-to", "none", ...mca];
}

function environment(socket) {
  const asRoot = process.getuid() === 0 && { OMPI_ALLOW_RUN_AS_ROOT: "1", OMPI_ALLOW_RUN_AS_ROOT_CONFIRM: "1" };
  return { ...process.env, ...asRoot, MESOS_MPI_SOCKET: socket };
}

async function startDaemon({ host, command }, connection) {
  const { offers: own, ranks } = hosts.get(host);
  const daemon = daemonTask(host, command, ranks);
  shells.set(daemon.task_id.value, connection);
  const outcome = await scheduler.launch(own, [daemon]);
  if (outcome.kind === "accepted") return;
  console.error(`mpirun.mjs: ${outcome.message}`);
  connection.end("1");
}
