// Measures the overhead of a task group of three `sleep` tasks: the PSS of the shells around a single group, plus the agent's
// memory per group, averaged over 200 groups.
import { mkdirSync } from "node:fs";
import { Scheduler, task } from "../packages/sdk/dist/index.js";
import { startWaitingShells } from "./floor/waiting-shells.mjs";
import { memoryReportFlags, heldKiB } from "./held-memory.mjs";
import { pidsMentioning, processTree, pssKiB, readOrEmpty } from "./process-memory.mjs";
import { sized } from "./measure.mjs";
import { eventually, released, startMasterAndAgent } from "./real-cluster.mjs";

const groups = sized(200);
const tasksInGroup = 3;

/** @returns KiB per group */
export async function groupKiB(directory) {
  mkdirSync(directory, { recursive: true });
  const file = `${directory}/held`;
  const room = `--resources=cpus:${groups};mem:${256 * groups};disk:${2 * groups}`;
  const cluster = await startMasterAndAgent(directory, { agentFlags: [room], nodeFlags: memoryReportFlags(file) });
  const supervisors = () => pidsMentioning(`${directory}/run/containers/`);
  try {
    const sleepers = await groupLauncher(cluster.address);
    await sleepers.launch(groups); // Warm-up: the first groups also allocate memory that later groups reuse.
    await sleepers.end();
    await released(directory);
    const again = await groupLauncher(cluster.address);
    await again.launch(1);
    const around = supervisors()
      .flatMap(processTree)
      .filter((pid) => !readOrEmpty(`/proc/${pid}/cmdline`).startsWith("sleep\0"));
    if (around.length < tasksInGroup) throw new Error(`${around.length} shells around ${tasksInGroup} tasks`);
    const processesKiB = pssKiB(around);
    const before = await heldKiB([cluster.agent.pid], file);
    await again.launch(groups - 1);
    const after = await heldKiB([cluster.agent.pid], file);
    await again.end();
    await released(directory);
    return processesKiB + (after - before) / (groups - 1);
  } finally {
    await cluster.stop();
  }
}

/** The floor has two waiting shells per task: the one that the task's command asks for, and one that supervises it. */
export async function groupFloorKiB() {
  const { pids, stop } = await startWaitingShells(2 * tasksInGroup);
  const floorKiB = pssKiB(pids);
  await stop();
  return floorKiB;
}

/** A framework that launches groups of sleeping tasks and waits until all are running. */
async function groupLauncher(master) {
  let running = 0;
  let offers = [];
  const scheduler = new Scheduler({
    master,
    framework: { name: "bench", user: "root", checkpoint: true },
    onOffers: (some) => void offers.push(...some),
    onUpdate: ({ state }) => void (running += state === "TASK_RUNNING" ? 1 : 0),
  });
  await scheduler.start();
  return {
    async launch(count) {
      const [{ agent_id }] = await eventually(async () => offers.length > 0 && offers);
      const operations = Array.from({ length: count }, () => groupOn(agent_id));
      const wanted = running + tasksInGroup * count;
      await scheduler.accept(offers.splice(0), operations, { refuseMs: 0 });
      await eventually(async () => running === wanted, [], 60_000);
    },
    end: () => scheduler.teardown(),
  };
}

let last = 0;

function groupOn(agent_id) {
  const scalar = (name, value) => ({ name, type: "SCALAR", scalar: { value } });
  const resources = [scalar("cpus", 0.1), scalar("mem", 32), scalar("disk", 1)];
  const executor = { type: "DEFAULT", executor_id: { value: `group-${++last}` }, resources };
  const sleeper = () => ({ ...task({ name: "sleep", command: "sleep 1000", cpus: 0.01, memMiB: 32 }), agent_id });
  const tasks = Array.from({ length: tasksInGroup }, sleeper);
  return { type: "LAUNCH_GROUP", launch_group: { executor, task_group: { tasks } } };
}
