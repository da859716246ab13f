// Runs the programs in bin/ as child processes, with the benchmark's own directories and ports.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "../scripts/prepare.mjs";

/**
 * Starts a program in bin/.
 * @returns its pid, and `stop`, which signals it and waits for it to exit
 */
export function startProgram(name, flags, nodeFlags = [], env = process.env, build = root) {
  const child = spawn(process.execPath, [...nodeFlags, join(build, "bin", name), ...flags], {
    stdio: ["ignore", "pipe", "pipe"],
    env,
  });
  let text = "";
  const keepEnd = (chunk) => (text = (text + chunk).slice(-10_000));
  child.stdout.on("data", keepEnd);
  child.stderr.on("data", keepEnd);
  const ended = once(child, "exit");
  return {
    pid: child.pid,
    /** Resolves when the program exits. */
    ended,
    /** Returns the last 10,000 characters of its output. */
    output: () => text,
    /** Throws an error with the program's output if it has already exited. */
    check() {
      if (child.exitCode !== null) throw new Error(`${name} ended with status ${child.exitCode}:\n${text}`);
    },
    async stop(signal = "SIGTERM") {
      if (child.exitCode === null && child.signalCode === null) child.kill(signal);
      await ended;
    },
  };
}

/**
 * Starts a master and an agent with default resources and flags, apart from addresses, directories and the given options.
 * `onAgent` receives the agent's pid before the agent starts any process.
 */
export async function startMasterAndAgent(directory, { agentFlags: extra = [], nodeFlags = [], onAgent = () => {} } = {}) {
  const [masterPort, agentPort] = await freePorts(2);
  const address = `127.0.0.1:${masterPort}`;
  const local = ["--ip=127.0.0.1", "--no-hostname_lookup"];
  const master = startProgram("mesos-master", [...local, `--port=${masterPort}`, `--work_dir=${directory}/master`], nodeFlags);
  const agentFlags = [
    ...local,
    `--port=${agentPort}`,
    `--master=${address}`,
    `--work_dir=${directory}/agent`,
    `--runtime_dir=${directory}/run`,
    `--fetcher_cache_dir=${directory}/fetch`,
    ...extra,
  ];
  const agent = startProgram("mesos-agent", agentFlags, nodeFlags);
  onAgent(agent.pid);
  const stop = async () => {
    await agent.stop();
    await master.stop();
  };
  try {
    await eventually(async () => (await getJson(`http://${address}/state`)).activated_slaves === 1, [master, agent]);
  } catch (error) {
    await stop();
    throw error;
  }
  return { address, agentAddress: `127.0.0.1:${agentPort}`, master, agent, stop };
}

/**
 * Waits until the agent in `directory` has released all containers and their cgroups. Stopping it earlier would leave them
 * behind.
 */
export async function released(directory) {
  await eventually(async () => readdirSync(`${directory}/run/containers`).length === 0, [], 60_000);
}

/** Runs `mesolite up` with the given flags for the duration of `measure`. */
export async function withUp(directory, measure, flags = []) {
  const startedMs = performance.now();
  const [masterPort, agentPort, marathonPort] = await freePorts(3);
  const ports = ["--master-port", masterPort, "--agent-port", agentPort, "--marathon-port", marathonPort].map(String);
  const up = startProgram("mesolite", ["up", "--dir", directory, ...ports, ...flags]);
  try {
    return await measure({ up, startedMs, marathon: `http://127.0.0.1:${marathonPort}` });
  } finally {
    await up.stop();
  }
}

export async function noDeployment(marathon) {
  return (await getJson(`${marathon}/v2/deployments`)).length === 0;
}

export async function getJson(url, body) {
  const init =
    body === undefined ? {} : { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(url, init);
  if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`);
  return response.json();
}

/** Polls every `everyMs` until `probe` returns a truthy value. Errors are ignored until the timeout. */
export async function eventually(probe, programs = [], timeoutMs = 120_000, everyMs = 20) {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    for (const program of programs) program.check();
    const found = await probe().catch(() => undefined);
    if (found) return found;
    if (performance.now() > deadlineMs) throw new Error(`not within ${timeoutMs} ms: ${probe}`);
    await sleep(everyMs);
  }
}

export async function freePorts(count) {
  const servers = await Promise.all(
    Array.from({ length: count }, async () => {
      const server = createServer().listen(0, "127.0.0.1");
      await once(server, "listening");
      return server;
    }),
  );
  const ports = servers.map((server) => server.address().port);
  for (const server of servers) server.close();
  return ports;
}
