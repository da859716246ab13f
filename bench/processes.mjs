// Measures the launch of real processes.
//
// `launcher`: supervised `sh -c true` commands per second, from the request to the recorded exit. This process holds 400 MB of
// live heap, which must not affect the result. Floor: `spawn("sh", ["-c", "true"])` in a new Node process.
// `containerizer`: the same with a runtime directory, a sandbox and, if available, cgroups.
// `true x1000`: 1,000 checkpointed tasks through a real master and agent with default flags, in tasks per second from the first
// ACCEPT to the acknowledgement of the last TASK_FINISHED. The cluster launches 2,000 tasks first to warm up the JIT.
// `true x1000 at first`: the first 1,000 tasks of that cluster.
// `first of 1000`: time from the ACCEPT to the first TASK_RUNNING.
// `CPU of true`: CPU time of master, agent and framework per task.
// `isolated x1000`: `true x1000` with the isolators that `mesolite up` enables. Floor: an agent without --isolation.
// `custom executor x1000`: 1,000 tasks in one SDK executor that finishes each immediately.
// `app x500`: time from posting an app with 500 `sleep` instances to `mesolite up` until Marathon reports all as running.
//
// Directories are created in /dev/shm if it exists: after thousands of directories are removed, ext4 needs milliseconds per mkdir
// for several minutes.
//
//   node bench/processes.mjs [--full]
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { chooseIsolators, ProcessContainerizer, selectCgroups, startLaunching } from "../packages/containers/dist/index.js";
import { launchScript } from "../packages/containers/dist/process/launch-script.js";
import { inTurn, line, runDirectly, sized } from "./measure.mjs";
import { eventually, getJson, noDeployment, withUp } from "./real-cluster.mjs";
import { measureRealTasks, withRealCluster } from "./real-tasks.mjs";

/** The number of concurrent launches, both for Mesolite and for the floor. */
const parallel = 8;
const taskCount = sized(1000);
const heapMiB = sized(400);
const memory = "/dev/shm";
/** The root cgroup of the benchmark. The default, "mesos", may belong to a real agent. */
const benchRoot = "mesolite-bench";

export async function* run({ full }) {
  const count = sized(full ? 1000 : 200, 16);
  const rounds = sized(full ? 7 : 3, 1);
  const place = mkdtempSync(join(existsSync(memory) ? memory : tmpdir(), "mesolite-bench-"));
  const runtimeDir = join(place, "run");
  const launching = startLaunching({
    runtimeDir,
    owner: place,
    fetcher: { cacheDir: join(place, "fetch"), cacheBytes: 0, stallTimeoutMs: 1000 },
    log: console.error,
  });
  const ballast = fillHeap();
  const floor = () => measureFloor(count);
  try {
    const launcher = (round) => measureLauncher(launching.runner, join(place, `launcher${round}`), count);
    yield await inTurn({ name: "launcher", unit: "per_s", rounds, mark: 0.7, markOf: "ratio", ours: launcher, floor });
    const selected = selectCgroups({ hierarchy: "/sys/fs/cgroup", root: benchRoot });
    const cgroups = selected.ok ? selected.value : undefined;
    const containerizerUnderTest = new ProcessContainerizer(
      {
        runtimeDir,
        owner: place,
        cgroups,
        isolators: chooseIsolators(undefined, { cgroups, enableCfs: false, runner: launching.runner }),
        switchUser: false,
        log: console.error,
      },
      launching,
    );
    await containerizerUnderTest.recover([]);
    const containerizer = (round) => measureContainerizer(containerizerUnderTest, join(place, `containerizer${round}`), count);
    yield await inTurn({ name: "containerizer", unit: "per_s", rounds, mark: 200, ours: containerizer, floor });
    await containerizerUnderTest.close();
    removeRoot(benchRoot);
    await launching.close();
    ballast.length = 0; // This use keeps the ballast alive until here.
    yield* await withRealCluster(join(place, "tasks"), async (cluster) => [
      ...(await launchedTasks(cluster, rounds)),
      await withRealCluster(join(place, "isolated"), (isolated) => compareIsolation(cluster, isolated, rounds), {
        agentFlags: [...isolationFlags, `--cgroups_root=${benchRoot}`],
      }),
    ]);
    removeRoot(benchRoot);
    yield await withRealCluster(join(place, "custom"), (cluster) => {
      const custom = async () => (await measureRealTasks(cluster, taskCount, instantExecutor)).perSecond;
      return inTurn({ name: "custom executor x1000", unit: "per_s", rounds, ours: custom });
    });
    const scaled = (round) => withUp(join(place, `up${round}`), startedAppMs, ["--resources=cpus:50;mem:50000"]);
    yield await inTurn({ name: "app x500", unit: "ms", rounds, mark: 5000, ours: scaled });
  } finally {
    await launching.close();
    rmSync(place, { recursive: true, force: true });
  }
}

const isolationFlags = ["--isolation=cgroups/cpu,cgroups/mem,cgroups/pids,disk/du", "--enforce_container_disk_quota"];

async function compareIsolation(cluster, isolated, rounds) {
  // Warm up with as many tasks as the other cluster has launched.
  for (let round = -2; round < rounds; round++) await measureRealTasks(isolated, taskCount);
  const launches = (which) => async () => (await measureRealTasks(which, taskCount)).perSecond;
  const [ours, floor] = [launches(isolated), launches(cluster)];
  return inTurn({ name: "isolated x1000", unit: "per_s", rounds, mark: 0.95, markOf: "ratio", ours, floor });
}

const instantExecutor = { id: "instant", command: `${process.execPath} ${join(import.meta.dirname, "instant-executor.mjs")}` };

async function launchedTasks(cluster, rounds) {
  const atFirst = await measureRealTasks(cluster, taskCount);
  const measured = [];
  const ours = async () => {
    measured.push(await measureRealTasks(cluster, taskCount));
    return measured.at(-1).perSecond;
  };
  const floor = () => measureFloor(taskCount);
  const whole = await inTurn({ name: "true x1000", unit: "per_s", rounds, mark: 0.5, markOf: "ratio", ours, floor });
  const counted = measured.slice(-rounds);
  return [
    whole,
    line({ name: "true x1000 at first", unit: "per_s", rounds: 1, figures: [atFirst.perSecond] }),
    line({ name: "first of 1000", unit: "ms", rounds, mark: 200, figures: counted.map((round) => round.firstRunningMs) }),
    line({ name: "CPU of true", unit: "ms", rounds, figures: counted.map((round) => round.cpuMsEach) }),
  ];
}

async function startedAppMs({ up, marathon }) {
  const app = { id: "/many", cmd: "sleep 1000", cpus: 0.01, mem: 32, instances: sized(500) };
  await eventually(() => getJson(`${marathon}/v2/apps`), [up]);
  const startedMs = performance.now();
  await getJson(`${marathon}/v2/apps`, app);
  const running = async () => (await getJson(`${marathon}/v2/apps//many`)).app.tasksRunning;
  await eventually(async () => (await running()) === app.instances, [up], 120_000);
  const elapsedMs = performance.now() - startedMs;
  await fetch(`${marathon}/v2/apps//many`, { method: "DELETE" });
  await eventually(() => noDeployment(marathon), [up], 120_000);
  return elapsedMs;
}

/** Removes the benchmark's empty root cgroups. */
function removeRoot(root) {
  for (const path of [root, ...["cpu", "cpuacct", "memory", "freezer", "pids"].map((name) => `${name}/${root}`)]) {
    if (existsSync(`/sys/fs/cgroup/${path}`)) rmdirSync(`/sys/fs/cgroup/${path}`);
  }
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

async function measureFloor(count) {
  const child = spawn(process.execPath, [fileURLToPath(import.meta.url), "--floor", String(count)], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let text = "";
  child.stdout.on("data", (chunk) => (text += chunk));
  await once(child, "close");
  return Number(text);
}

/** Runs in a separate process. */
async function floor(count) {
  const startMs = performance.now();
  await inParallel(Array.from({ length: count }), () => once(spawn("/bin/sh", ["-c", "true"], { stdio: "ignore" }), "exit"));
  console.log((count * 1000) / (performance.now() - startMs));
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

if (process.argv[2] === "--floor") await floor(Number(process.argv[3]));
else await runDirectly("processes", import.meta.url, run);
