// Launching real processes.
//
// `launcher`: supervised commands (`sh -c true` each) that the launcher alone takes from the order to the recorded exit in a second, while this
// process has 400 MB of live heap, which must not matter. The floor is what a bare `spawn("sh", ["-c", "true"])` does in a fresh Node process.
// `containerizer`: the same with all that a container needs around it: runtime directory, sandbox, cgroups where the machine gives them.
// `true x1000`: 1,000 tasks through a master and an agent of bin/ (default flags and resources, checkpointed), in tasks a second from the first
// ACCEPT to the acknowledgement of the last TASK_FINISHED. The cluster has launched 2,000 before: V8 compiles what runs often.
// `true x1000 at first`: the first 1,000 of that cluster, which has just started.
// `first of 1000`: from that ACCEPT to the first TASK_RUNNING.
// `CPU of true`: what master, agent and framework together took for each of them.
// `all walls x1000`: the same with the walls that `mesolite up` switches on; the floor is an agent without --isolation.
// `custom executor x1000`: as many tasks in one executor of the SDK, which finishes each at once.
// `app x500`: from the POST of an app with 500 instances of `sleep` to `mesolite up` until Marathon has them all running.
//
// Directories are made in memory (/dev/shm) where there is some: for minutes after thousands were removed, ext4 takes milliseconds for a new one.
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

/** How many launches are on their way at a time, here and in the floor: the same for both. */
const parallel = 8;
const taskCount = sized(1000);
const heapMiB = sized(400);
const memory = "/dev/shm";
/** Of our cgroups; "mesos" belongs to an agent without --cgroups_root. */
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
    const maker = new ProcessContainerizer(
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
    await maker.recover([]);
    const containerizer = (round) => measureContainerizer(maker, join(place, `containerizer${round}`), count);
    yield await inTurn({ name: "containerizer", unit: "per_s", rounds, mark: 200, ours: containerizer, floor });
    await maker.close();
    removeRoot(benchRoot);
    await launching.close();
    ballast.length = 0; // It had to live until here.
    yield* await withRealCluster(join(place, "tasks"), async (cluster) => [
      ...(await launchedTasks(cluster, rounds)),
      await withRealCluster(join(place, "walls"), (walled) => besideWalls(cluster, walled, rounds), {
        agentFlags: [...walls, `--cgroups_root=${benchRoot}`],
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

const walls = ["--isolation=cgroups/cpu,cgroups/mem,cgroups/pids,disk/du", "--enforce_container_disk_quota"];

async function besideWalls(cluster, walled, rounds) {
  // As many as the other one has launched by now.
  for (let round = -2; round < rounds; round++) await measureRealTasks(walled, taskCount);
  const launches = (which) => async () => (await measureRealTasks(which, taskCount)).perSecond;
  const [ours, floor] = [launches(walled), launches(cluster)];
  return inTurn({ name: "all walls x1000", unit: "per_s", rounds, mark: 0.95, markOf: "ratio", ours, floor });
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

/** The empty directory that was the root of our cgroups. */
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

async function measureContainerizer(maker, directory, count) {
  const waiting = new Map();
  const stop = maker.onExit(({ containerId, exit }) => {
    if (exit.kind !== "exited" || exit.code !== 0) throw new Error(`unexpected end: ${JSON.stringify(exit)}`);
    waiting.get(containerId)?.();
  });
  const ids = Array.from({ length: count }, () => randomUUID());
  const startMs = performance.now();
  await inParallel(ids, async (containerId) => {
    const exited = new Promise((resolve) => waiting.set(containerId, resolve));
    const outcome = await maker.launch(specOf(containerId, directory), 1);
    if (outcome.kind === "failed") throw new Error(outcome.message);
    await exited;
  });
  const perSecond = (count * 1000) / (performance.now() - startMs);
  stop();
  for (const id of ids) await maker.destroy(id);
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

/** Runs in a process of its own. */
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

/** Objects, not one buffer: what makes fork slow is the number of touched pages. */
function fillHeap() {
  return Array.from({ length: heapMiB * 1024 }, (_, index) =>
    Array.from({ length: 120 }, (_unused, place) => index + place + 0.5),
  );
}

if (process.argv[2] === "--floor") await floor(Number(process.argv[3]));
else await runDirectly("processes", import.meta.url, run);
