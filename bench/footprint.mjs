// Measures the memory of an idle cluster, the overhead of a running task, and start-up times.
//
// `up idle`: PSS of all processes of `mesolite up` a few seconds after it starts. Floor: a Node process that only listens on three
// ports.
// `per task supervisor`: PSS of the shell that supervises a command task. Floor: a shell that waits for a child.
// `per task held`: growth of the heap and buffers of a master and an agent for each of 1,000 running tasks, after garbage
// collection. RSS is not used, because its slack of several MB exceeds the figure. As a warm-up, the framework connects and runs
// the same number of tasks first. JIT compilation and bytecode flushing are disabled, because they vary by up to 1 KB per task.
// Floor: the encoded tasks, indexed by ID.
// `task group of three`: overhead of a group of three `sleep` tasks: PSS of the surrounding processes, plus the agent's memory
// for the group. Floor: the same number of shells that wait for a child.
// `first task`: time from starting `mesolite up` in an empty directory until Marathon reports a posted task as running. Floor: a
// process that serves HTTP and starts a shell.
// `test cluster`: time until the three agents of an in-process cluster (docs/frameworks/testing.md) are registered.
// `start …`: run time of a program that prints its version or explains an app. Floor: a Node process that does nothing, or sends
// the same requests.
//
//   node bench/footprint.mjs [--full] [start] [test-cluster] [idle] [per-task] [task-group] [first-task]
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Scheduler, task } from "../packages/sdk/dist/index.js";
import { testCluster } from "../packages/sdk/dist/testing/index.js";
import { startWaitingShells } from "./floor/waiting-shells.mjs";
import { groupFloorKiB, groupKiB } from "./group-memory.mjs";
import { memoryReportFlags, heldKiB, settleMs } from "./held-memory.mjs";
import { inTurn, line, runDirectly, sized } from "./measure.mjs";
import { pidsMentioning, processTree, pssKiB } from "./process-memory.mjs";
import {
  eventually,
  freePorts,
  getJson,
  noDeployment,
  released,
  startMasterAndAgent,
  startProgram,
  withUp,
} from "./real-cluster.mjs";
import { runTasks } from "./real-tasks.mjs";

const taskCount = sized(1000);
const bin = join(import.meta.dirname, "../bin");

/** Each group yields the results of its cases. */
const groups = {
  start: (scratchDir, full) => starts(join(scratchDir, "start"), full ? 31 : 11),
  async *"test-cluster"(_scratchDir, full) {
    yield await inTurn({ name: "test cluster", unit: "ms", rounds: full ? 31 : 11, mark: 100, ours: testClusterMs });
  },
  async *idle(scratchDir, full) {
    const ours = (round) => withUp(join(scratchDir, `idle${round}`), idlePssMiB);
    yield await inTurn({ name: "up idle", unit: "MB", rounds: full ? 5 : 2, mark: 150, ours, floor: idleFloorMiB });
  },
  async *"per-task"(scratchDir, full) {
    const costs = [];
    const floors = [];
    for (let round = 0; round < (full ? 3 : 1); round++) {
      costs.push(await taskCosts(join(scratchDir, `tasks${round}`)));
      floors.push(await taskFloors());
    }
    const columns = (name) => ({
      rounds: costs.length,
      figures: costs.map((cost) => cost[name]),
      floors: floors.map((cost) => cost[name]),
    });
    yield line({ name: "per task supervisor", unit: "KB", mark: 1024, ...columns("supervisorKiB") });
    yield line({ name: "per task held", unit: "KB", mark: 2, ...columns("heldKiB") });
  },
  async *"task-group"(scratchDir, full) {
    const ours = (round) => groupKiB(join(scratchDir, `group${round}`));
    yield await inTurn({ name: "task group of three", unit: "KB", rounds: full ? 3 : 1, mark: 1024, ours, floor: groupFloorKiB });
  },
  async *"first-task"(scratchDir, full) {
    const ours = (round) => withUp(join(scratchDir, `first${round}`), firstTaskMs);
    yield await inTurn({ name: "first task", unit: "ms", rounds: full ? 7 : 3, mark: 2000, ours, floor: firstTaskFloorMs });
  },
};

export async function* run({ full = false, words = [] } = {}) {
  const unknown = words.find((word) => !Object.hasOwn(groups, word));
  if (unknown !== undefined) throw new Error(`Unknown case "${unknown}". Expected one of: ${Object.keys(groups).join(", ")}`);
  const scratchDir = mkdtempSync(join(tmpdir(), "mesolite-bench-"));
  try {
    for (const name of words.length > 0 ? words : Object.keys(groups)) yield* groups[name](scratchDir, full);
  } finally {
    rmSync(scratchDir, { recursive: true, force: true });
  }
}

async function testClusterMs() {
  const startedMs = performance.now();
  const cluster = await testCluster({ agents: 3 });
  const elapsedMs = performance.now() - startedMs;
  await cluster.close();
  return elapsedMs;
}

async function* starts(directory, rounds) {
  const nothing = ["--eval", ""];
  for (const program of ["mesolite", "mesos-master", "mesos-agent", "marathon"]) {
    const ours = () => runMs([join(bin, program), "--version"]);
    yield await inTurn({
      name: `start ${program} --version`,
      unit: "ms",
      rounds,
      mark: 1.5,
      markOf: "ratio",
      ours,
      floor: () => runMs(nothing),
    });
  }
  yield await withUp(directory, async ({ up, marathon }) => {
    await eventually(() => getJson(`${marathon}/v2/apps`, { id: "/large", cmd: "true", cpus: 1e6 }), [up]);
    const ours = () => runMs([join(bin, "mesolite"), "explain", "--marathon", marathon, "/large"]);
    const floor = () => runMs([join(import.meta.dirname, "floor/one-request.mjs"), `${marathon}/v2/queue`]);
    return inTurn({ name: "start mesolite explain", unit: "ms", rounds, mark: 1.5, markOf: "ratio", ours, floor });
  });
}

/** Returns the run time of a Node process with these arguments. Throws if the process fails. */
async function runMs(args) {
  const startedMs = performance.now();
  const child = spawn(process.execPath, args, { stdio: "ignore" });
  const [status] = await once(child, "exit");
  if (status !== 0) throw new Error(`node ${args.join(" ")} ended with status ${status}`);
  return performance.now() - startedMs;
}

async function idlePssMiB({ up, marathon }) {
  await eventually(() => getJson(`${marathon}/v2/apps`), [up]);
  await sleep(settleMs);
  return pssKiB(processTree(up.pid)) / 1024;
}

async function idleFloorMiB() {
  const program = startProgram("../bench/floor/idle-process.mjs", (await freePorts(3)).map(String));
  try {
    await sleep(settleMs);
    program.check();
    return pssKiB(processTree(program.pid)) / 1024;
  } finally {
    await program.stop();
  }
}

async function firstTaskMs({ up, startedMs, marathon }) {
  const app = { id: "/first", cmd: "sleep 1000", cpus: 0.1, mem: 32 };
  await eventually(() => getJson(`${marathon}/v2/apps`, app), [up], 30_000, 10);
  const state = async () => (await getJson(`${marathon}/v2/apps//first/tasks`)).tasks[0]?.state;
  await eventually(async () => (await state()) === "TASK_RUNNING", [up], 30_000, 10);
  const elapsedMs = performance.now() - startedMs;
  await fetch(`${marathon}/v2/apps//first`, { method: "DELETE" });
  await eventually(
    async () => (await fetch(`${marathon}/v2/apps//first`)).status === 404 && (await noDeployment(marathon)),
    [up],
  );
  return elapsedMs;
}

async function firstTaskFloorMs() {
  const startedMs = performance.now();
  const [port] = await freePorts(1);
  const program = startProgram("../bench/floor/first-task.mjs", [String(port)]);
  try {
    const url = `http://127.0.0.1:${port}`;
    await eventually(() => getJson(url, {}), [program], 30_000, 10);
    await eventually(async () => (await getJson(url)).state === "TASK_RUNNING", [program], 30_000, 10);
    return performance.now() - startedMs;
  } finally {
    await program.stop();
  }
}

/**
 * Runs sleeping tasks on a new cluster.
 * @returns KiB per task: the PSS of the supervisors, and the memory of master and agent
 */
async function taskCosts(directory) {
  const cluster = await startMasterAndAgent(directory, {
    agentFlags: [`--resources=cpus:${taskCount};mem:${64 * taskCount}`],
    nodeFlags: memoryReportFlags(`${directory}/held`),
  });
  try {
    const daemons = [cluster.master.pid, cluster.agent.pid];
    await runTasks(cluster.address, taskCount);
    const sleepers = await offerForSleepers(cluster.address);
    const before = await heldKiB(daemons, `${directory}/held`);
    await sleepers.start();
    const after = await heldKiB(daemons, `${directory}/held`);
    const supervisors = pidsMentioning(`${directory}/run/containers/`);
    if (supervisors.length !== taskCount) throw new Error(`${supervisors.length} supervisors for ${taskCount} tasks`);
    const supervisorKiB = pssKiB(supervisors) / taskCount;
    await sleepers.end();
    await released(directory);
    return { supervisorKiB, heldKiB: (after - before) / taskCount };
  } finally {
    await cluster.stop();
  }
}

/** Returns the floors for `taskCosts`: bare shells, and only the encoded tasks. */
async function taskFloors() {
  const { pids, stop } = await startWaitingShells(taskCount);
  const supervisorKiB = pssKiB(pids) / taskCount;
  await stop();
  const program = join(import.meta.dirname, "floor/held-tasks.mjs");
  const held = execFileSync(process.execPath, ["--expose-gc", program, String(taskCount)], { encoding: "utf8" });
  return { supervisorKiB, heldKiB: Number(held) / 1024 / taskCount };
}

/**
 * Starts a framework and waits for an offer that fits all sleeping tasks.
 * @returns `start`, which launches them and waits until all are running, and `end`, which kills them
 */
async function offerForSleepers(master) {
  let running = 0;
  let offer;
  const scheduler = new Scheduler({
    master,
    framework: { name: "bench", user: "root", checkpoint: true },
    onOffers([first]) {
      if (offer) return void scheduler.decline(first, { refuseMs: 3_600_000 });
      offer = first;
    },
    onUpdate: ({ state }) => void (running += state === "TASK_RUNNING" ? 1 : 0),
  });
  await scheduler.start();
  await eventually(async () => offer);
  return {
    async start() {
      const tasks = Array.from({ length: taskCount }, () =>
        task({ name: "sleep", command: "sleep 1000", cpus: 0.01, memMiB: 32 }),
      );
      void scheduler.launch(offer, tasks, { refuseMs: 3_600_000 });
      await eventually(async () => running === taskCount, [], 60_000);
    },
    end: () => scheduler.teardown(),
  };
}

await runDirectly("footprint", import.meta.url, run);
