// Measures one system and prints the figures as JSON. This program runs only inside a sandbox (sandbox.mjs).
//
// A system's `start` resolves when its node is ready, and returns these functions:
// - `runCommands(count)`, `runningCommands()` and `stopCommands()`, unless the system runs only containers
// - `runContainers(count, version)`, which creates or updates the service, `batch` containers at a time
// - `runningContainers(version)`
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { docker, importImage } from "../docker-engine.mjs";
import { sized } from "../measure.mjs";
import { startDaemon, until } from "./daemon.mjs";

if (process.ppid !== 1 || Object.keys(networkInterfaces()).join() !== "lo") {
  throw new Error("workload.mjs must run in a sandbox; run bench/peers.mjs instead");
}

const [system, directory] = process.argv.slice(2);
const socket = `${directory}/docker.sock`;
const image = "peers:1";
const [commands, containers, batch] = [sized(100, 2), sized(40, 2), sized(8, 2)];
const results = [];

mkdirSync(directory);
await startEngine();
const imageId = await importImage(socket, image, `${directory}/image`);
const { start } = await import(`./${system}.mjs`);
const cluster = await timed("start-up", () => start({ directory, socket, image, imageId, batch }));
await sleep(sized(5000, 0));
results.push({ work: "idle memory", unit: "MB", figure: daemonsPssMB() });

if (cluster.runCommands) {
  await timed("100 commands", async () => {
    await cluster.runCommands(commands);
    await until(async () => (await cluster.runningCommands()) === commands);
  });
  await cluster.stopCommands();
  await until(async () => (await cluster.runningCommands()) === 0);
  await sleep(sized(2000, 0));
} else console.error(`100 commands, ${system}: skipped, because it runs only containers`);

await deploy("40 containers", "1");
await sleep(sized(2000, 0));
await deploy("rolling update", "2");
process.stdout.write(JSON.stringify(results), () => process.exit(0));

async function deploy(work, version) {
  await timed(work, async () => {
    await cluster.runContainers(containers, version);
    await until(async () => (await cluster.runningContainers(version)) === containers);
  });
  // The engine must confirm the system's report.
  const ids = (await docker(socket, "ps", "--quiet")).split("\n");
  const environments = await docker(socket, "inspect", "--format={{.Config.Env}}", ...ids);
  const found = environments.split("\n").filter((row) => row.includes(`PEERS_VERSION=${version}`)).length;
  if (found !== containers) throw new Error(`${work}, ${system}: ${found} of ${containers} containers are running`);
}

async function timed(work, action) {
  const startedMs = performance.now();
  const value = await action();
  results.push({ work, unit: "ms", figure: performance.now() - startedMs });
  return value;
}

/** Starts a private engine. It starts its own containerd, because the sandbox hides the machine's. */
async function startEngine() {
  writeFileSync(`${directory}/daemon.json`, "{}");
  startDaemon(`${directory}/dockerd.log`, "dockerd", [
    `--config-file=${directory}/daemon.json`,
    `--host=unix://${socket}`,
    `--data-root=${directory}/docker`,
    "--exec-root=/run/docker",
    "--pidfile=/run/docker.pid",
    "--exec-opt=native.cgroupdriver=cgroupfs",
    "--bridge=none",
    "--iptables=false",
  ]);
  await until(() => docker(socket, "version"));
}

/** Returns the PSS of all processes in the sandbox, including the engine, except this program and its parent. */
function daemonsPssMB() {
  let totalKB = 0;
  for (const pid of readdirSync("/proc").map(Number)) {
    if (!(pid > 1) || pid === process.pid) continue;
    try {
      totalKB += Number(/^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))?.[1] ?? 0);
    } catch (error) {
      if (error.code !== "ENOENT" && error.code !== "ESRCH") throw error;
    }
  }
  return totalKB / 1024;
}
