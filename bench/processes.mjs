// Measures the launch of real processes. The floor is bench/floor/fork-exec.pl: fork, execute /bin/true, reap.
//
// `fresh`: 1,000 checkpointed `true` tasks through a real master and agent with default flags, on a new cluster in every round.
// Reports tasks per second from the first ACCEPT to the acknowledgement of the last TASK_FINISHED, the time from the ACCEPT to the
// first TASK_RUNNING (floor: the time of 250 forks), and the CPU time of master, agent and framework per task.
// `warm`: the same on one cluster that has already launched 2,000 tasks.
// `isolated`: the warm rate with the isolators that `mesolite up` enables. `without` is the rate of an agent without --isolation.
// `launcher`: supervised `sh -c true` commands per second, from the request to the recorded exit. This process holds 400 MB of
// live heap, which must not affect the result.
// `containerizer`: the same with a runtime directory, a sandbox and, if available, cgroups.
// `custom`: 1,000 tasks in one SDK executor that finishes each immediately.
// `app`: time from posting an app with 500 `sleep` instances to `mesolite up` until Marathon reports all as running.
// `docker`: see docker-launch.mjs.
//
// Sandboxes are created in /var/tmp, which is on disk even where /tmp is not. They are deleted only at the very end: after
// thousands of directories are removed, ext4 needs milliseconds per mkdir for several minutes. On SIGINT or SIGTERM,
// the benchmark kills its daemons and tasks, and removes its cgroups and directories.
//
//   node bench/processes.mjs [fresh] [warm] [isolated] [launcher] [containerizer] [custom] [app] [docker] [--full]
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { chooseIsolators, ProcessContainerizer, selectCgroups, startLaunching } from "../packages/containers/dist/index.js";
import { launchScript } from "../packages/containers/dist/process/launch-script.js";
import { dockerLaunches } from "./docker-launch.mjs";
import { removeCgroupRoot, removeLeftovers } from "./leftovers.mjs";
import { firstRound, inTurn, line, median, runDirectly, sized } from "./measure.mjs";
import { eventually, getJson, noDeployment, withUp } from "./real-cluster.mjs";
import { measureRealTasks, withRealCluster } from "./real-tasks.mjs";

/** The number of concurrent launches in `launcher` and `containerizer`. */
const parallel = 8;
const taskCount = sized(1000);
const heapMiB = sized(400);
const disk = "/var/tmp";
/** The first TASK_RUNNING should arrive within the time of this many forks. */
const forksUntilRunning = 250;
/** The root cgroup of agents with default flags. A real agent may use it too, so it is never removed. */
const defaultRoot = "mesos";
/** The root cgroup of the cases that choose their own. */
const benchRoot = "mesolite-bench";

const cases = { fresh, warm, isolated, launcher, containerizer, custom, app, docker: dockerLaunches };

export async function* run({ full, words = [] }) {
  const names = Object.keys(cases);
  const unknown = words.find((word) => !names.includes(word));
  if (unknown !== undefined) throw new Error(`Unknown case "${unknown}". The cases are: ${names.join(", ")}.`);
  const count = sized(full ? 1000 : 200, 16);
  const rounds = sized(full ? 7 : 3, 1);
  const root = mkdtempSync(join(existsSync(disk) ? disk : tmpdir(), "mesolite-bench-"));
  const cleanUp = () => {
    removeLeftovers(root, [defaultRoot, benchRoot]);
    removeCgroupRoot(benchRoot);
  };
  const interrupt = (signal) => {
    cleanUp();
    process.exit(128 + constants.signals[signal]);
  };
  try {
    for (const name of words.length > 0 ? new Set(words) : names) {
      const directory = join(root, name);
      mkdirSync(directory);
      // The Docker case has its own signal handler, because it must wait for the engine to remove its containers.
      if (name !== "docker") process.on("SIGINT", interrupt).on("SIGTERM", interrupt);
      yield* await cases[name]({ directory, count, rounds });
      process.off("SIGINT", interrupt).off("SIGTERM", interrupt);
    }
  } finally {
    cleanUp();
    process.off("SIGINT", interrupt).off("SIGTERM", interrupt);
  }
}

async function fresh({ directory, rounds }) {
  const measured = [];
  for (let round = 0; round < rounds; round++) measured.push(await withRealCluster(join(directory, String(round)), measureRound));
  return launchLines("fresh", measured);
}

function warm({ directory, rounds }) {
  return withRealCluster(directory, async (cluster) => {
    await warmUp(cluster);
    const measured = [];
    for (let round = 0; round < rounds; round++) measured.push(await measureRound(cluster));
    return launchLines("warm", measured);
  });
}

async function warmUp(cluster) {
  for (let round = 2 * firstRound; round < 0; round++) await measureRealTasks(cluster, taskCount);
}

async function measureRound(cluster) {
  return { ...(await measureRealTasks(cluster, taskCount)), forksPerSecond: await measureFloor(taskCount) };
}

function launchLines(state, measured) {
  const rounds = measured.length;
  const all = (field) => measured.map((round) => round[field]);
  const floors = all("forksPerSecond");
  const forksMs = floors.map((perSecond) => (forksUntilRunning * 1000) / perSecond);
  const compared = { rounds, markOf: "ratio" };
  return [
    line({ name: `true x1000 ${state}`, unit: "per_s", ...compared, mark: 0.25, figures: all("perSecond"), floors }),
    line({ name: `first of 1000 ${state}`, unit: "ms", ...compared, mark: 1, figures: all("firstRunningMs"), floors: forksMs }),
    line({ name: `CPU of true ${state}`, unit: "ms", rounds, figures: all("cpuMsEach") }),
  ];
}

const isolationFlags = ["--isolation=cgroups/cpu,cgroups/mem,cgroups/pids,disk/du", "--enforce_container_disk_quota"];

async function isolated({ directory, rounds }) {
  const agentFlags = [...isolationFlags, `--cgroups_root=${benchRoot}`];
  const result = await withRealCluster(join(directory, "without"), (plain) =>
    withRealCluster(join(directory, "with"), (cluster) => compareIsolation(plain, cluster, rounds), { agentFlags }),
  );
  return [result];
}

async function compareIsolation(plain, cluster, rounds) {
  await warmUp(plain);
  await warmUp(cluster);
  const [figures, floors, plainRates] = [[], [], []];
  for (let round = 0; round < rounds; round++) {
    const { perSecond, forksPerSecond } = await measureRound(cluster);
    figures.push(perSecond);
    floors.push(forksPerSecond);
    plainRates.push((await measureRealTasks(plain, taskCount)).perSecond);
  }
  const without = median(plainRates);
  return {
    ...line({ name: "isolated x1000", unit: "per_s", rounds, mark: 0.95, markOf: "ratioToWithout", figures, floors }),
    without: Number(without.toPrecision(4)),
    ratioToWithout: Number((median(figures) / without).toPrecision(4)),
  };
}

function launcher({ directory, count, rounds }) {
  return withLaunching(directory, async ({ runner }) => {
    const ours = (round) => measureLauncher(runner, join(directory, `round${round}`), count);
    return [await inTurn({ name: "launcher", unit: "per_s", rounds, ours, floor: () => measureFloor(count) })];
  });
}

function containerizer({ directory, count, rounds }) {
  return withLaunching(directory, async (launching, runtimeDir) => {
    const selected = selectCgroups({ hierarchy: "/sys/fs/cgroup", root: benchRoot });
    const cgroups = selected.ok ? selected.value : undefined;
    const isolators = chooseIsolators(undefined, { cgroups, enableCfs: false, runner: launching.runner });
    const options = { runtimeDir, owner: directory, cgroups, isolators, switchUser: false, log: console.error };
    const underTest = new ProcessContainerizer(options, launching);
    await underTest.recover([]);
    const ours = (round) => measureContainerizer(underTest, join(directory, `round${round}`), count);
    const floor = () => measureFloor(count);
    const result = await inTurn({ name: "containerizer", unit: "per_s", rounds, mark: 200, ours, floor });
    await underTest.close();
    return [result];
  });
}

/** Runs a launch helper, and keeps this process's heap large, for the duration of `measure`. */
async function withLaunching(directory, measure) {
  const runtimeDir = join(directory, "run");
  const launching = startLaunching({
    runtimeDir,
    owner: directory,
    fetcher: { cacheDir: join(directory, "fetch"), cacheBytes: 0, stallTimeoutMs: 1000 },
    log: console.error,
  });
  const ballast = fillHeap();
  try {
    return await measure(launching, runtimeDir);
  } finally {
    ballast.length = 0; // This use keeps the ballast alive until here.
    await launching.close();
  }
}

const instantExecutor = { id: "instant", command: `${process.execPath} ${join(import.meta.dirname, "instant-executor.mjs")}` };

function custom({ directory, rounds }) {
  return withRealCluster(directory, async (cluster) => {
    const ours = async () => (await measureRealTasks(cluster, taskCount, instantExecutor)).perSecond;
    return [await inTurn({ name: "custom executor x1000", unit: "per_s", rounds, ours })];
  });
}

async function app({ directory, rounds }) {
  const ours = (round) => withUp(join(directory, `up${round}`), startedAppMs, ["--resources=cpus:50;mem:50000"]);
  return [await inTurn({ name: "app x500", unit: "ms", rounds, mark: 5000, ours })];
}

async function startedAppMs({ up, marathon }) {
  const definition = { id: "/many", cmd: "sleep 1000", cpus: 0.01, mem: 32, instances: sized(500) };
  await eventually(() => getJson(`${marathon}/v2/apps`), [up]);
  const startedMs = performance.now();
  await getJson(`${marathon}/v2/apps`, definition);
  const running = async () => (await getJson(`${marathon}/v2/apps//many`)).app.tasksRunning;
  await eventually(async () => (await running()) === definition.instances, [up], 120_000);
  const elapsedMs = performance.now() - startedMs;
  await fetch(`${marathon}/v2/apps//many`, { method: "DELETE" });
  await eventually(() => noDeployment(marathon), [up], 120_000);
  return elapsedMs;
}

async function measureLauncher(runner, directory, count) {
  mkdirSync(directory);
  const waiting = new Map();
  runner.onSupervisor = ([kind, id]) => kind === "ended" && waiting.get(id)();
  const startMs = performance.now();
  await inParallel(
    Array.from({ length: count }, () => randomUUID()),
    async (id) => {
      const files = { recordFile: `${directory}/${id}.record`, stdout: "/dev/null", stderr: "/dev/null" };
      const command = { kind: "shell", value: "true" };
      const script = launchScript({
        containerId: id,
        launch: "1",
        ...files,
        eventPipe: runner.eventPipe,
        joins: [],
        readOnly: [],
        outlivingCgroups: [],
        command,
        environment: {},
        cwd: "/",
        user: undefined,
      });
      writeFileSync(`${directory}/${id}`, script);
      const ended = new Promise((resolve) => waiting.set(id, resolve));
      runner.runSupervisor(`${id} 1`, `${directory}/${id}`);
      await ended;
    },
  );
  return (count * 1000) / (performance.now() - startMs);
}

async function measureContainerizer(containerizerUnderTest, directory, count) {
  const waiting = new Map();
  const stop = containerizerUnderTest.onExit(({ containerId, exit }) => {
    if (exit.kind !== "exited" || exit.code !== 0) throw new Error(`unexpected end: ${JSON.stringify(exit)}`);
    waiting.get(containerId)?.();
  });
  const ids = Array.from({ length: count }, () => randomUUID());
  const startMs = performance.now();
  await inParallel(ids, async (containerId) => {
    const exited = new Promise((resolve) => waiting.set(containerId, resolve));
    const outcome = await containerizerUnderTest.launch(specOf(containerId, directory), 1);
    if (outcome.kind === "failed") throw new Error(outcome.message);
    await exited;
  });
  const perSecond = (count * 1000) / (performance.now() - startMs);
  stop();
  for (const id of ids) await containerizerUnderTest.destroy(id);
  return perSecond;
}

function specOf(containerId, directory) {
  return {
    containerId,
    frameworkId: "f",
    executorId: "e",
    taskId: "t",
    sandboxDir: join(directory, containerId),
    containerizer: "mesos",
    command: { kind: "shell", value: "true" },
    volumes: [],
    cpus: 0.01,
    memMiB: 32,
    environment: {},
    uris: [],
  };
}

/** Returns the number of processes that this machine forks, executes and reaps per second. */
async function measureFloor(count) {
  const { stdout } = await promisify(execFile)("perl", [join(import.meta.dirname, "floor/fork-exec.pl"), String(count)]);
  return Number(stdout);
}

async function inParallel(items, work) {
  const queue = [...items];
  await Promise.all(
    Array.from({ length: parallel }, async () => {
      while (queue.length > 0) await work(queue.pop());
    }),
  );
}

/** Allocates many objects instead of one buffer, because the cost of fork depends on the number of touched pages. */
function fillHeap() {
  return Array.from({ length: heapMiB * 1024 }, (_, index) =>
    Array.from({ length: 120 }, (_unused, place) => index + place + 0.5),
  );
}

await runDirectly("processes", import.meta.url, run);
