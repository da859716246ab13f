// @module-tag slow
// Sends real load through the proxy of `mesolite up` to two autoscaled apps.
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("autoscale");
const dir = `${scratch.path}/var`;
let up: Program;
let [marathonPort, proxyPort] = [0, 0];

/** Uses 20 ms of CPU time for each request, however busy the machine is. */
const server = `require("http").createServer((_, response) => {
  const before = process.cpuUsage();
  for (let used = 0; used < 20000; ) used = process.cpuUsage(before).user + process.cpuUsage(before).system;
  response.end();
}).listen(process.env.PORT0)`;

const targets = { cpu: { cpuPercent: 20 }, requests: { requestsPerSecond: 0.5 } };
const names = Object.keys(targets);

beforeAll(async () => {
  const [master = 0, agent = 0, marathon = 0, proxy = 0, admin = 0] = await freePorts(5);
  [marathonPort, proxyPort] = [marathon, proxy];
  const ports = Object.entries({ master, agent, marathon, proxy }).map(([name, port]) => `--${name}-port=${port}`);
  const flags = [`--proxy.admin_port=${admin}`, "--proxy.https=false", "--marathon.autoscale_interval=1000", "--no-dns"];
  up = start("mesolite", ["up", "--dir", dir, ...ports, ...flags], { withServiceDiscovery: true });
  await up.waitForOutput("Ctrl-C ends it");
});

afterAll(async () => {
  await up.stop();
  await runProgram("mesolite", ["down", "--dir", dir]);
  scratch.remove();
});

async function cli(...args: readonly string[]): Promise<string> {
  const { status, output } = await runProgram("mesolite", args, { env: { MESOLITE_MARATHON: `127.0.0.1:${marathonPort}` } });
  expect(status, output).toBe(0);
  return output;
}

async function allRun(count: number): Promise<boolean> {
  const response = await fetch(`http://127.0.0.1:${marathonPort}/v2/apps`);
  const { apps } = (await response.json()) as { apps: { instances: number; tasksHealthy: number }[] };
  return apps.every(({ instances, tasksHealthy }) => instances === count && tasksHealthy === count);
}

async function sendLoad(name: string, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await fetch(`http://127.0.0.1:${proxyPort}/${name}`, { signal })
      .then((response) => response.arrayBuffer())
      .catch(() => {});
    await sleep(100);
  }
}

test("apps scale up under real CPU and request load, and down again", { timeout: 180_000 }, async () => {
  const file = `${scratch.path}/apps.json`;
  const apps = Object.entries(targets).map(([name, target]) => ({
    id: `/${name}`,
    args: [process.execPath, "-e", server],
    cpus: 0.1,
    mem: 128,
    expose: { host: "*", path: `/${name}` },
    healthChecks: [{ protocol: "TCP", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 0 }],
    autoscale: { maxInstances: 2, scaleDownDelaySeconds: 3, ...target },
  }));
  writeFileSync(file, JSON.stringify(apps));
  await cli("apply", file);

  const load = new AbortController();
  const senders = names.map((name) => sendLoad(name, load.signal));
  try {
    await eventually("both apps run two instances", () => allRun(2), 60_000);
    expect(await cli("explain", "/cpu")).toMatch(/scaled up from 1 to 2 instances: CPU usage is [\d.]+% per instance/);
    expect(await cli("explain", "/requests")).toMatch(/scaled up from 1 to 2 instances: the request rate is [\d.]+\/s/);
    await cli("diff", file); // Exits with 0 only if the file changes nothing.
  } finally {
    load.abort();
    await Promise.all(senders);
  }

  await eventually("both apps run one instance", () => allRun(1), 60_000);
  expect(await cli("explain", "/requests")).toMatch(/Autoscaling between 1 and 2 instances\n[^]*scaled down from 2 to 1/);
});
