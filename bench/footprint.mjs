// What a cluster costs when it does nothing, what a running task costs besides itself, and how soon the first task runs.
//
// `up idle`: PSS of all processes of `mesolite up` (master, agent, Marathon), some seconds after it has started. Floor: of a Node process that only
// listens on as many ports.
// `per task supervisor`: PSS of what runs for a command task and is not the task: its supervising shell. Floor: a shell that waits for a child.
// `per task held`: what a master and an agent of their own hold for each of 1,000 running tasks: growth of the used heap and of buffers, garbage
// collected before and after. Not RSS, whose slack of some MB is larger than the figure. As many tasks have come and gone before, the framework is
// connected before, and both run without what compiles hot code and forgets cold code: that comes and goes by up to a KB a task, and no task holds it.
// Floor: their bytes, found by id.
// `task group of three`: what a group of three `sleep` costs besides these: PSS of all processes around them, and what its agent holds for it. Floor:
// as many shells that wait for a child.
// `first task`: from the start of `mesolite up` in an empty directory until Marathon shows a task running that was posted to it. Floor: a process
// that serves HTTP and starts a shell for what is posted.
// `test cluster`: a cluster of three agents within a test (docs/frameworks/testing.md), from the call until its agents are registered.
// `start …`: a program from its start to its end, printing its version or explaining an app. Floor: a Node process that does nothing, or
// makes the same requests.
//
//   node bench/footprint.mjs [--full]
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
import { flagsToTell, heldKiB, settleMs } from "./held-memory.mjs";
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

export async function* run({ full = false } = {}) {
  const place = mkdtempSync(join(tmpdir(), "mesolite-bench-"));
  try {
    yield* starts(join(place, "start"), full ? 31 : 11);
    yield await inTurn({ name: "test cluster", unit: "ms", rounds: full ? 31 : 11, mark: 100, ours: testClusterMs });
    const rounds = full ? 5 : 2;
    const idle = (round) => withUp(join(place, `idle${round}`), idlePssMiB);
    yield await inTurn({ name: "up idle", unit: "MB", rounds, mark: 150, ours: idle, floor: idleFloorMiB });
    const costs = [];
    const floors = [];
    for (let round = 0; round < (full ? 3 : 1); round++) {
      costs.push(await taskCosts(join(place, `tasks${round}`)));
      floors.push(await taskFloors());
    }
    const columns = (name) => ({
      rounds: costs.length,
      figures: costs.map((cost) => cost[name]),
      floors: floors.map((cost) => cost[name]),
    });
    yield line({ name: "per task supervisor", unit: "KB", mark: 1024, ...columns("supervisorKiB") });
    yield line({ name: "per task held", unit: "KB", mark: 2, ...columns("heldKiB") });
    const group = (round) => groupKiB(join(place, `group${round}`));
    yield await inTurn({
      name: "task group of three",
      unit: "KB",
      rounds: full ? 3 : 1,
      mark: 1024,
      ours: group,
      floor: groupFloorKiB,
    });
    const first = (round) => withUp(join(place, `first${round}`), firstTaskMs);
    yield await inTurn({
      name: "first task",
      unit: "ms",
      rounds: full ? 7 : 3,
      mark: 2000,
      ours: first,
      floor: firstTaskFloorMs,
    });
  } finally {
    rmSync(place, { recursive: true, force: true });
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

/** Of a Node process with these arguments, which has to succeed. */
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

/** Runs sleeping tasks on a cluster of their own. @returns KiB a task: PSS of the supervisors, what master and agent hold */
async function taskCosts(directory) {
  const cluster = await startMasterAndAgent(directory, {
    agentFlags: [`--resources=cpus:${taskCount};mem:${64 * taskCount}`],
    nodeFlags: flagsToTell(`${directory}/held`),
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

/** The same of bare shells, and of the bytes alone. */
async function taskFloors() {
  const { pids, stop } = await startWaitingShells(taskCount);
  const supervisorKiB = pssKiB(pids) / taskCount;
  await stop();
  const program = join(import.meta.dirname, "floor/held-tasks.mjs");
  const held = execFileSync(process.execPath, ["--expose-gc", program, String(taskCount)], { encoding: "utf8" });
  return { supervisorKiB, heldKiB: Number(held) / 1024 / taskCount };
}

/**
 * A framework with an offer that is large enough for all the sleeping tasks.
 * @returns what starts them, and waits until all of them run; what ends them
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
