// Measures one system on one machine and prints the figures as JSON. This program runs only inside a sandbox (sandbox.mjs).
//
// A system's `start` resolves when its node is ready. It returns the functions that service.mjs describes, and `runCommands(count)`,
// `runningCommands()` and `stopCommands()`, unless the system runs only containers.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { docker, importImage } from "../docker-engine.mjs";
import { sized } from "../measure.mjs";
import { startDaemon, until } from "./daemon.mjs";
import { requireSandbox } from "./sandbox.mjs";
import { busybox, image, timeUpdate } from "./service.mjs";

requireSandbox();
const [directory, system, ...parts] = process.argv.slice(2);
const socket = `${directory}/docker.sock`;
const commands = sized(100, 2);
const isChecked = parts.includes("health");
const results = [];

await startEngine();
const imageId = await importImage(socket, image, `${directory}/image`, isChecked ? [busybox] : []);
const { start } = await import(`./${system}.mjs`);
const cluster = await timed("start-up", () => start({ directory, socket, imageId, isChecked }));
if (parts.includes("start")) {
  await sleep(sized(5000, 0));
  results.push({ part: "start", work: "idle memory", unit: "MB", figure: daemonsPssMB() });
  await measureCommands();
}
await deploy("start", "40 containers", "1");
if (isChecked || parts.includes("update")) {
  await sleep(sized(2000, 0));
  await (isChecked ? deploy("health", "rolling update with health checks", "2") : deploy("update", "rolling update", "2"));
}
process.stdout.write(JSON.stringify(results.filter(({ part }) => parts.includes(part))), () => process.exit(0));

async function measureCommands() {
  if (!cluster.runCommands) return console.error(`100 commands, ${system}: skipped, because it runs only containers`);
  await timed("100 commands", async () => {
    await cluster.runCommands(commands);
    await until(async () => (await cluster.runningCommands()) === commands);
  });
  await cluster.stopCommands();
  await until(async () => (await cluster.runningCommands()) === 0);
  await sleep(sized(2000, 0));
}

async function deploy(part, work, version) {
  results.push({ part, work, unit: "ms", figure: await timeUpdate(cluster, [socket], version) });
}

async function timed(work, action) {
  const startedMs = performance.now();
  const value = await action();
  results.push({ part: "start", work, unit: "ms", figure: performance.now() - startedMs });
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
