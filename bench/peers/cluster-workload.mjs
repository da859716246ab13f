// Measures one system on three machines and prints the figures as JSON. This program runs only inside a sandbox (sandbox.mjs).
//
// A system's `startCluster` resolves when all machines are ready. It returns the functions that service.mjs describes, and
// `leaderIps()`, the machines that must stay up.
import { setTimeout as sleep } from "node:timers/promises";
import { docker, importImage } from "../docker-engine.mjs";
import { sized } from "../measure.mjs";
import { until } from "./daemon.mjs";
import { bootMachines } from "./machines.mjs";
import { requireSandbox } from "./sandbox.mjs";
import { busybox, confirmRunning, image, instances, timeUpdate } from "./service.mjs";

requireSandbox();
const [directory, system] = process.argv.slice(2);
const results = [];
const record = (work, unit, figure) => results.push({ work: `three machines: ${work}`, unit, figure });
const mean = (figures) => figures.reduce((sum, figure) => sum + figure) / figures.length;

process.chdir(directory);
const machines = await bootMachines(3);
const sockets = machines.map(({ socket }) => socket);
const imageId = await importImage(sockets[0], image, `${directory}/image`, [busybox]);
// Importing the image again would give it another ID.
await docker(sockets[0], "save", "--output=saved.tar", image);
for (const socket of sockets.slice(1)) await docker(socket, "load", "--input=saved.tar");
const { startCluster } = await import(`./${system}.mjs`);
const cluster = await startCluster({ machines, imageId });

await measureIdle();
await timeUpdate(cluster, sockets, "1");
await sleep(sized(2000, 0));
record("rolling update with health checks", "ms", await timeUpdate(cluster, sockets, "2"));
// Swarm watches an update for another 5 s.
await sleep(sized(6000, 0));
await measureReplacement("2");
process.stdout.write(JSON.stringify(results), () => process.exit(0));

async function measureIdle() {
  await sleep(sized(30_000));
  const cpuMs = () => mean(machines.map((machine) => machine.cpuMs()));
  const [beforeMs, startedMs] = [cpuMs(), performance.now()];
  await sleep(sized(15_000));
  record("idle CPU per machine", "percent", (100 * (cpuMs() - beforeMs)) / (performance.now() - startedMs));
  record("idle memory per machine", "MB", mean(await Promise.all(machines.map((machine) => machine.privateMB()))));
}

/** Powers off the follower that runs the most instances. */
async function measureReplacement(version) {
  const [leaders, placement] = [await cluster.leaderIps(), await cluster.readyContainers(version)];
  const countOn = ({ name }) => placement.filter((one) => one === name).length;
  const [victim] = machines.filter(({ ip }) => !leaders.includes(ip)).sort((a, b) => countOn(b) - countOn(a));
  if (!victim || countOn(victim) === 0) throw new Error(`no follower runs an instance; they are on ${placement.join(", ")}`);
  await victim.powerOff();
  const startedMs = performance.now();
  await until(async () => (await cluster.readyContainers(version)).filter((name) => name !== victim.name).length === instances);
  record("replacing a dead machine's instances", "ms", performance.now() - startedMs);
  record("instances on the dead machine", "instances", countOn(victim));
  await confirmRunning(
    sockets.filter((socket) => socket !== victim.socket),
    version,
  );
}
