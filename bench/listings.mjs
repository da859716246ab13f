// The listings of the CLI with 10,000 single-instance apps, a real master and Marathon, and 1,000 simulated agents. 100 of the apps
// fit on no agent, and each has its own deployment. The cases that end in `, no agents` run before any agent has registered, so all
// other apps are waiting in one deployment.
//
// For `top`, each agent has its own port and reports made-up usage for its tasks. The agents share the benchmark's process, so the
// time that they take to respond adds up in the run time, and is not part of the CPU time. Before `events`, `history` and
// `ps, after failures`, every task fails once and is replaced, so that each app has a change, a deployment and a failure in its history.
//
// Each case has two lines. The first is the run time of the command. `, CPU` is the CPU time of the command plus that of the master
// and Marathon while it runs, which depends less on the load of the machine.
// Floor: a Node process that fetches Marathon's /ping.
//
//   node bench/listings.mjs [CASE...] [--full]
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defaultHistoryLimit, maxHistoryLimit } from "../packages/api/dist/index.js";
import { root } from "../scripts/prepare.mjs";
import { startTaskAgents } from "./daemon/task-agents.mjs";
import { firstRound, line, runDirectly, sized } from "./measure.mjs";
import { eventually, freePorts, getJson, startProgram } from "./real-cluster.mjs";

const [appCount, stuckCount, agentCount] = [sized(10_000), sized(100), sized(1_000)];

/** The arguments of each case, and the minimum number of lines that it must print. */
const waitingCases = {
  "apps, no agents": [["apps"], appCount - stuckCount],
  "deployments, no agents": [["deployments"], 2],
};
const runningCases = {
  apps: [["apps"], appCount],
  "apps --json": [["apps", "--json"], appCount],
  "apps APP": [["apps", "/group-0/app-0"], 5],
  agents: [["agents"], agentCount],
  "agents AGENT": [["agents", "S0"], 5],
  deployments: [["deployments"], stuckCount],
  ps: [["ps"], appCount - stuckCount],
  services: [["services"], appCount],
  completion: [["__complete", "restart", "/"], appCount],
  top: [["top"], appCount - stuckCount],
  "top tasks": [["top", "tasks"], appCount - stuckCount],
  "top agents": [["top", "agents"], agentCount],
};
const historyCases = {
  "ps, after failures": [["ps"], appCount - stuckCount],
  events: [["events"], Math.min(appCount, defaultHistoryLimit)],
  "events --since": [["events", "--since", "1d"], Math.min(appCount, maxHistoryLimit)],
  "events GROUP": [["events", "/group-0"], 3],
  history: [["history", "/group-0/app-0"], 5],
};

export async function* run({ full = false, words = [] } = {}) {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-listings-"));
  const [masterPort, port] = await freePorts(2);
  const [master, marathon] = [`127.0.0.1:${masterPort}`, `http://127.0.0.1:${port}`];
  const daemons = [
    startProgram("mesos-master", [
      "--ip=127.0.0.1",
      "--no-hostname_lookup",
      `--port=${masterPort}`,
      `--work_dir=${directory}/master`,
    ]),
    startProgram("marathon", [
      `--master=${master}`,
      "--http_address=127.0.0.1",
      `--http_port=${port}`,
      `--data_dir=${directory}/marathon`,
      "--hostname=127.0.0.1",
      "--max_instances_per_offer=10",
      "--launch_tokens=100000",
      "--max_running_deployments=1000",
    ]),
  ];
  let agents;
  try {
    await eventually(async () => (await getJson(`${marathon}/v2/info`)).frameworkId, daemons);
    const env = { PATH: process.env.PATH, XDG_CONFIG_HOME: directory, MESOLITE_MASTER: master, MESOLITE_MARATHON: marathon };
    const setup = { env, daemons, words, rounds: sized(full ? 9 : 3, 1) };
    await getJson(`${marathon}/v2/apply`, [Array.from({ length: appCount - stuckCount }, (_, i) => appOf(i, 0.01))]);
    yield* measure(waitingCases, setup);
    agents = await startTaskAgents({ master, agents: agentCount, tracksTasks: true });
    const isRunning = async () => (await getJson(`${marathon}/v2/apps::summary`)).apps.every(({ state }) => state === "running");
    await eventually(isRunning, daemons, 600_000, 1_000);
    await createStuckApps(marathon, daemons);
    yield* measure(runningCases, setup);
    await failAllTasks(agents, marathon, daemons);
    yield* measure(historyCases, setup);
  } finally {
    for (const daemon of daemons.toReversed()) await daemon.stop();
    agents?.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function* measure(cases, { env, daemons, words, rounds }) {
  const ping = `http.get("${env.MESOLITE_MARATHON}/ping", (response) => response.resume())`;
  for (const [name, [args, minLines]] of Object.entries(cases)) {
    if (words.length > 0 && !words.includes(name)) continue;
    const [ours, floors] = [[], []];
    for (let round = firstRound; round < rounds; round++) {
      const figure = await timed([join(root, "bin/mesolite"), ...args], env, daemons, minLines);
      const floor = await timed(["-e", ping], env, daemons, 0);
      if (round < 0) continue;
      ours.push(figure);
      floors.push(floor);
    }
    for (const [suffix, key] of Object.entries({ "": "elapsedMs", ", CPU": "cpuMs" })) {
      const [figures, bases] = [ours, floors].map((list) => list.map((one) => one[key]));
      yield line({ name: name + suffix, unit: "ms", rounds, mark: 1_000, figures, floors: bases });
    }
  }
}

function appOf(i, cpus) {
  return { id: `/group-${i % 100}/app-${i}`, cmd: "sleep 1000", cpus, mem: 1, portDefinitions: [] };
}

async function createStuckApps(marathon, daemons) {
  for (let i = appCount - stuckCount; i < appCount; i++) await getJson(`${marathon}/v2/apps`, appOf(i, 9_999));
  const hasOffers = async () =>
    (await getJson(`${marathon}/v2/queue`)).queue.every(
      ({ processedOffersSummary }) => processedOffersSummary.unusedOffersCount > 0,
    );
  await eventually(hasOffers, daemons, 120_000, 500);
}

async function failAllTasks(agents, marathon, daemons) {
  agents.failTasks();
  const isReplaced = async () =>
    (await getJson(`${marathon}/v2/apps::summary`)).apps.filter(({ running, restarts }) => running > 0 && restarts > 0).length ===
    appCount - stuckCount;
  await eventually(isReplaced, daemons, 600_000, 1_000);
}

/** Runs Node with these arguments, and checks its exit status and the amount of its output. */
async function timed(args, env, daemons, minLines) {
  const cpuMs = () => daemons.reduce((sum, { pid }) => sum + statMs(pid, 11), statMs(process.pid, 13));
  const [startMs, startCpuMs] = [performance.now(), cpuMs()];
  const child = spawn(process.execPath, args, { env, stdio: ["ignore", "pipe", "pipe"] });
  const chunks = [];
  child.stdout.on("data", (chunk) => chunks.push(chunk));
  let errors = "";
  child.stderr.on("data", (chunk) => (errors += chunk));
  const [status] = await once(child, "close");
  const result = { elapsedMs: performance.now() - startMs, cpuMs: cpuMs() - startCpuMs };
  const lines = Buffer.concat(chunks).toString().split("\n").length - 1;
  if (status !== 0 || lines < minLines)
    throw new Error(`${args.join(" ")} exited with ${status} after ${lines} lines\n${errors}`);
  return result;
}

/** Returns the user and system time in /proc/PID/stat. @param index 11 for the process itself, 13 for its exited children */
function statMs(pid, index) {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1).split(" ");
  return 10 * (Number(fields[index]) + Number(fields[index + 1]));
}

await runDirectly("listings", import.meta.url, run);
