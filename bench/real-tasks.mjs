// The launch pipeline with real processes: one master, one agent, and a framework that uses the v1 API.
import { mkdirSync, readFileSync } from "node:fs";
import { Scheduler, task } from "../packages/sdk/dist/index.js";
import { eventually, getJson, startMasterAndAgent } from "./real-cluster.mjs";

const cpus = 0.001;
const memMiB = 1;

/**
 * Runs a master and an agent in `directory` for the duration of `measure`. The caller removes the directory. `options` are passed
 * to `startMasterAndAgent`.
 */
export async function withRealCluster(directory, measure, options = {}) {
  mkdirSync(directory, { recursive: true });
  const cluster = await startMasterAndAgent(directory, options);
  try {
    return await measure(cluster);
  } finally {
    await cluster.stop();
  }
}

/**
 * Runs `count` tasks on `cluster`. Each runs `true`, or runs in `executor` if one is given.
 * @returns tasks per second from the first ACCEPT to the acknowledgement of the last TASK_FINISHED, the time until the first task
 * was running, and the CPU time per task, which depends less on other load
 */
export async function measureRealTasks(cluster, count, executor) {
  const before = cpuMs(cluster);
  const figures = await runTasks(cluster.address, count, executor);
  const cpuMsEach = (cpuMs(cluster) - before) / count;
  // Wait for the cleanup. It would slow down the next round, and an executor that outlives its agent would wait for a new agent.
  await eventually(async () => (await getJson(`http://${cluster.agentAddress}/containers`)).length === 0, [cluster.agent]);
  return { ...figures, cpuMsEach };
}

/** Returns the CPU time of the framework (this process), the master and the agent, excluding the agent's children. */
function cpuMs({ master, agent }) {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000 + cpuMsOf(master.pid) + cpuMsOf(agent.pid);
}

/** The kernel counts in hundredths of a second. */
function cpuMsOf(pid) {
  const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) * 10;
}

/** Runs `count` tasks through a master that is already running. */
export async function runTasks(master, count, executor) {
  const { promise: done, resolve, reject } = Promise.withResolvers();
  let startMs;
  let firstRunningMs;
  let launched = 0;
  let finished = 0;
  const scheduler = new Scheduler({
    master,
    framework: { name: "bench", user: "root", checkpoint: true },
    acknowledge: "manual",
    onOffers: (offers) => offers.forEach(launchOn),
    onUpdate,
    onCallFailed: (call, outcome) => reject(new Error(`${call.type}: ${outcome.message}`)),
  });

  const work = executor ? { executor, data: "" } : { command: "true" };

  function launchOn(offer) {
    const amount = (name) => offer.resources.find((resource) => resource.name === name)?.scalar?.value ?? 0;
    const fitting = Math.min(count - launched, Math.floor(amount("cpus") / cpus + 1e-6), Math.floor(amount("mem") / memMiB));
    if (fitting === 0) return void scheduler.decline(offer, { refuseMs: launched < count ? 0 : 3_600_000 });
    const tasks = Array.from({ length: fitting }, () => task({ name: "true", cpus, memMiB, ...work }));
    launched += fitting;
    startMs ??= performance.now();
    void scheduler.launch(offer, tasks, { refuseMs: 0 });
  }

  function onUpdate(status) {
    const acknowledged = scheduler.acknowledge(status);
    if (status.state === "TASK_RUNNING") firstRunningMs ??= performance.now() - startMs;
    if (status.state === "TASK_STARTING" || status.state === "TASK_RUNNING") return;
    if (status.state !== "TASK_FINISHED") return reject(new Error(`${status.state}: ${status.message}`));
    finished++;
    if (finished === count)
      void acknowledged.then(() => resolve({ perSecond: (count * 1000) / (performance.now() - startMs), firstRunningMs }));
  }

  await scheduler.start();
  try {
    return await done;
  } finally {
    await scheduler.teardown();
  }
}
