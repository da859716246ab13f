// Measures how much of its share a modest task keeps next to a greedy task.
//
// Both run on one core of a small machine. The modest task has 4 CPU shares; the greedy task has 1 and uses as much as it can of
// one resource. The result is the smaller of two percentages: of the CPU time that the modest task is entitled to (four fifths of
// the total), and of its successful attempts to start a process and write a file. `without` is the result on an agent without
// isolation. `killed` lists the configurations in which the modest task was killed.
//
// `sending` and `receiving` use a 100 Mbit/s link, with one connection for the modest task and sixteen for the greedy one. The
// result is the percentage of the modest task's 80 Mbit/s share.
//
// `pgbench` runs on a machine from `init` with 2 GB, beside a team that saturates the CPUs and leaks memory. The baseline is the same
// database alone. It is limited to its reservation in both cases.
//
//   node bench/neighbours.mjs [--full] [CASE ...]     only cases whose name contains one of the words
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Scheduler, task } from "../dist/sdk.js";
import { line, median, runDirectly, sized } from "./measure.mjs";
import { onLink, whyNoLink } from "./neighbours/link.mjs";
import { smallMachine, whyNoSmallMachine } from "./neighbours/small-machine.mjs";
import { runRoundInSandbox, sandboxObstacle } from "./peers/sandbox.mjs";
import { eventually, freePorts, getJson, startMasterAndAgent } from "./real-cluster.mjs";

const machine = { memoryMiB: 1200, processes: 500, diskMiB: 300 };
const resources = "--resources=cpus:5;mem:1000;disk:250";

const isolationFlags = {
  with: [
    "--isolation=cgroups/cpu,cgroups/mem,cgroups/pids,disk/du",
    "--enforce_container_disk_quota",
    "--cgroups_pids_limit=75", // 15 % of the small machine's process limit.
  ],
  without: ["--isolation=posix/cpu,posix/mem"],
};

const greeds = ["busy loops", "memory", "forks", "files"];

const linkIsolationFlags = {
  with: ["--isolation=cgroups/cpu,cgroups/mem,network/bandwidth", "--eth0_name=e0", "--network_link_speed=12500000B"],
  without: ["--isolation=cgroups/cpu,cgroups/mem"],
};

/**
 * Targets in percent of the share. Receiving has a lower target, because inbound traffic can only be throttled by dropping
 * packets.
 */
const linkMarks = { sending: 80, receiving: 70 };

/** The resources of the two tasks. */
export const shares = {
  modest: { cpus: 4, memMiB: 300, diskMiB: 60 },
  greedy: { cpus: 1, memMiB: 200, diskMiB: 60 },
};

export async function* run({ full, words = [] }) {
  const isWanted = (name) => words.length === 0 || words.some((word) => name.includes(word));
  const problem = whyNoSmallMachine();
  if (problem !== undefined) return console.error(`neighbours: not measured, ${problem}`);
  const rounds = full ? 5 : 1;
  for (const greed of greeds.filter(isWanted)) {
    const kept = { with: [], without: [] };
    for (let round = 0; round < rounds; round++)
      for (const which of ["with", "without"])
        kept[which].push(await keptBeside(greed, isolationFlags[which], sized(full ? 6000 : 3000, 1000)));
    const wasKilled = Object.keys(kept).filter((which) => kept[which].includes(killed));
    yield {
      ...line({ name: greed, unit: "%", rounds, mark: 90, figures: kept.with }),
      without: Math.round(median(kept.without)),
      ...(wasKilled.length > 0 && { killed: wasKilled }),
    };
  }
  if (isWanted("pgbench")) yield* besideCarelessTeam(full ? 5 : 3, sized(30, 2));
  const directions = Object.entries(linkMarks).filter(([direction]) => isWanted(direction));
  if (directions.length > 0) yield* overLink(directions, rounds, sized(full ? 6000 : 3000, 1000));
}

async function* besideCarelessTeam(rounds, seconds) {
  const obstacle = sandboxObstacle() ?? (existsSync("/usr/lib/postgresql") ? undefined : "PostgreSQL is not installed");
  if (obstacle) return console.error(`neighbours: pgbench is not measured, because ${obstacle}`);
  const results = await runRoundInSandbox("neighbours/database.mjs", rounds, seconds);
  const [figures, floors] = ["beside", "alone"].map((key) => results.map((result) => result[key]));
  const roundsOutOfMemory = results.filter(({ hasRunOut }) => hasRunOut).length;
  yield { ...line({ name: "pgbench", unit: "1/s", rounds, mark: 0.8, markOf: "ratio", figures, floors }), roundsOutOfMemory };
}

async function* overLink(directions, rounds, windowMs) {
  const problem = whyNoLink();
  if (problem !== undefined) return console.error(`neighbours: connections are not measured, ${problem}`);
  const program = join(import.meta.dirname, "neighbours/link-program.mjs");
  for (const [direction, mark] of directions) {
    const kept = { with: [], without: [] };
    for (let round = 0; round < rounds; round++)
      for (const which of ["with", "without"]) {
        const args = [direction, String(windowMs), ...linkIsolationFlags[which], resources, "--no-systemd_enable_support"];
        kept[which].push(Number(await onLink(`mesolite-bench-${process.pid}`, program, args)));
      }
    yield {
      ...line({ name: direction, unit: "%", rounds, mark, figures: kept.with }),
      without: Math.round(median(kept.without)),
    };
  }
}

/** Rejects when the benchmark is interrupted, so that the small machine is still removed. */
const interrupted = new Promise((_, reject) => {
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => reject(new Error(`ended by ${signal}`)));
});
interrupted.catch(() => {});

/** The result for a task that was killed. */
const killed = 0;

async function keptBeside(greed, flags, windowMs) {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-bench-"));
  const name = `mesolite-bench-${process.pid}`;
  const small = smallMachine(name, join(directory, "agent"), machine);
  let cluster;
  try {
    const agentFlags = [...flags, resources, `--cgroups_root=${name}/containers`, "--no-systemd_enable_support"];
    cluster = await startMasterAndAgent(directory, { agentFlags, onAgent: (pid) => small.join(pid) });
    return await Promise.race([measure(cluster, small, greed, windowMs), interrupted]);
  } finally {
    await cluster?.stop();
    await small.remove();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function measure({ address, agent }, small, greed, windowMs) {
  const [port] = await freePorts(1);
  const program = (file) => `exec taskset -c 0 ${process.execPath} ${join(import.meta.dirname, "neighbours", file)}`;
  const launch = await launcher(address);
  await launch.task({ name: "modest", command: `${program("modest-task.mjs")} ${port} 150`, ...shares.modest });
  const sample = async () => {
    const modest = await getJson(`http://127.0.0.1:${port}`);
    return { ...modest, allMs: small.cpuMs() - processCpuMs(agent.pid) };
  };
  await eventually(async () => (await sample()).served > 0, [agent]);
  const greedy = launch.task({ name: "greedy", command: `${program("greedy-task.mjs")} '${greed}'`, ...shares.greedy });
  try {
    await Promise.race([greedy, agent.ended]); // Without isolation, the agent may be killed before it reports the launch.
    await sleep(2 * windowMs); // Give the greedy task time to reach its peak usage.
    for (;;) {
      const startedMs = performance.now();
      const before = await sample();
      await sleep(windowMs);
      const after = await sample();
      // Repeat the measurement if the virtual machine was paused: the pause is counted as CPU time of whichever task was running.
      if (performance.now() - startedMs > 2 * windowMs) continue;
      const used = (key) => after[key] - before[key];
      const due = shares.modest.cpus / (shares.modest.cpus + shares.greedy.cpus);
      return 100 * Math.min(1, used("cpuMs") / (due * used("allMs")), used("served") / used("asked"));
    }
  } catch {
    return killed; // The modest task no longer responds.
  } finally {
    await launch.end();
  }
}

/** A framework that launches one task at a time. */
export async function launcher(master) {
  let wanted;
  const scheduler = new Scheduler({
    master,
    framework: { name: "neighbours", user: "root" },
    onOffers(offers) {
      for (const offer of offers) {
        if (wanted === undefined) void scheduler.decline(offer, { refuseMs: 0 });
        else void scheduler.launch(offer, [task(wanted.options)], { refuseMs: 0 });
        wanted = undefined;
      }
    },
    onUpdate({ state }) {
      if (state === "TASK_RUNNING") launched?.();
    },
  });
  let launched;
  await scheduler.start();
  return {
    task: (options) =>
      new Promise((resolve) => {
        launched = resolve;
        wanted = { options };
      }),
    end: () => scheduler.teardown(),
  };
}

/** Reads utime and stime from /proc, which counts them in hundredths of a second. */
function processCpuMs(pid) {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "latin1")
      .replace(/^.*\) /s, "")
      .split(" ");
    return (Number(fields[11]) + Number(fields[12])) * 10;
  } catch {
    return 0; // The process was killed.
  }
}

await runDirectly("neighbours", import.meta.url, run);
