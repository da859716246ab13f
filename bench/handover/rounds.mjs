// The rounds of handover.mjs, inside the sandbox. Prints the results of each daemon as JSON.
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../peers/daemon.mjs";
import { addSecondNamespace, ips, startCluster } from "../two-machines.mjs";

const [directory, rounds, appCount] = process.argv.slice(2);
const daemons = {
  marathon: {
    port: 8443,
    leaderPath: "/v2/leader",
    path: "/v2/apps/app-0",
    change: (count) => ({ labels: { count: `${count}` } }),
    query: "?force=true",
  },
  master: { port: 5050, leaderPath: "/state", path: "/weights", change: (weight) => [{ role: "bench", weight }], query: "" },
};

process.chdir(directory);
await addSecondNamespace();
const cluster = await startCluster([]);
await cluster.addSecondMachine("master");
const apps = Array.from({ length: Number(appCount) }, (_, index) => ({ id: `/app-${index}`, cmd: "true", instances: 0 }));
await cluster.api("/v2/apps", apps, "PUT");
const results = { marathon: [], master: [] };
for (let round = 0; round < Number(rounds); round++)
  for (const name of Object.keys(daemons)) results[name].push(await measure(name));
console.log(JSON.stringify(results));
process.exit(0);

async function measure(name) {
  const { port, leaderPath, path, change, query } = daemons[name];
  const origins = ips.map((ip) => `https://${ip}:${port}`);
  const leaderAt = async (origin) => JSON.parse(await send(origin + leaderPath)).leader;
  const [leader] = await until(() => Promise.all(origins.map(leaderAt)));
  const index = ips.findIndex((ip) => leader.includes(`${ip}:`));
  const url = origins[1 - index] + path;
  const load = { isRunning: true, slowestMs: 0, failures: [] };
  const clients = [() => send(url), (count) => send(url + query, change(count))].map(async (sendOne) => {
    for (let count = 1; load.isRunning; count++) {
      const startMs = performance.now();
      await sendOne(count).catch((error) => load.failures.push(error.message));
      load.slowestMs = Math.max(load.slowestMs, performance.now() - startMs);
      await sleep(20);
    }
  });
  await sleep(1_000); // Opens the connections.
  load.slowestMs = 0;
  await sleep(1_000);
  const steadyMs = load.slowestMs;
  load.slowestMs = 0;
  const pid = () => Number.parseInt(readFileSync(`m${index}/run/${name}.pid`, "utf8"));
  const stopped = pid();
  process.kill(stopped, "SIGTERM");
  await until(async () => pid() !== stopped && (await leaderAt(origins[index])) !== leader);
  load.isRunning = false;
  await Promise.all(clients);
  return { steadyMs, pauseMs: load.slowestMs, failures: load.failures };
}

/** Sends a GET, or a PUT if there is a body, and follows redirects. */
async function send(url, body, redirectsLeft = 10) {
  const options = { ...cluster.access, method: body ? "PUT" : "GET", headers: { "Content-Type": "application/json" } };
  const response = await new Promise((resolve, reject) => {
    request(url, options, resolve).on("error", reject).end(JSON.stringify(body));
  });
  const content = await text(response);
  if (response.statusCode === 307 && redirectsLeft > 0)
    return send(new URL(response.headers.location, url), body, redirectsLeft - 1);
  if (response.statusCode >= 300) throw new Error(`${options.method}: ${response.statusCode} ${content}`);
  return content;
}
