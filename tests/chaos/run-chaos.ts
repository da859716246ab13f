// One chaos run: starts a cluster and its load, injects faults, waits for quiescence and returns the history.
import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../support/eventually.ts";
import { repository } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { addCluster, type ChaosCluster, type LoadAccess } from "./cluster.ts";
import { type ChaosEvent, eventsOf, type Status, steadyApps } from "./history.ts";
import { injectFaults } from "./injector.ts";
import { addManagedCluster } from "./managed-cluster.ts";
import { killLeftovers, runningTasks } from "./processes.ts";

export interface ChaosOptions {
  readonly seed: number;
  /** Whether the cluster is made with `mesolite init` and `mesolite join`. */
  readonly isManaged: boolean;
  /** How long faults are injected. */
  readonly faultsMs: number;
  /** How long the cluster may take to settle afterwards. */
  readonly settleTimeoutMs: number;
  readonly scaledApps: number;
  readonly maxInstances: number;
  readonly log: (line: string) => void;
  /** The directory that the history and logs are copied to after the run. */
  readonly keep: string;
}

export interface ChaosRun {
  readonly history: readonly ChaosEvent[];
  /** Reports of daemons that exited unexpectedly. */
  readonly unexpectedExits: readonly string[];
  readonly settledMs: number | undefined;
  readonly sessionMs: number;
}

export async function runChaos(options: ChaosOptions): Promise<ChaosRun> {
  const scratch = scratchDir("chaos");
  const run = `chaos-${randomBytes(6).toString("hex")}`;
  let cluster: ChaosCluster | undefined;
  let load: ChildProcess | undefined;
  // Clean up even if the run is interrupted.
  const sweep = (): void => {
    killLeftovers(run);
    cluster?.removeHosts();
  };
  process.on("exit", sweep);
  const history: ChaosEvent[] = [];
  try {
    mkdirSync(`${scratch.path}/worked`);
    cluster = options.isManaged ? await addManagedCluster(scratch.path, run) : addCluster(scratch.path, run);
    return await execute(options, cluster, run, history, (child) => (load = child));
  } finally {
    keepFiles(options.keep, cluster, history);
    load?.kill("SIGKILL");
    await cluster?.remove();
    while (killLeftovers(run) > 0) await sleep(50);
    process.off("exit", sweep);
    scratch.remove();
  }
}

async function execute(
  options: ChaosOptions,
  cluster: ChaosCluster,
  run: string,
  history: ChaosEvent[],
  onLoad: (child: ChildProcess) => void,
): Promise<ChaosRun> {
  const { log } = options;
  const beganMs = Date.now();
  const load = startLoad(options, cluster, run, await cluster.start());
  onLoad(load);
  let ready = false;
  createInterface({ input: load.stdout ?? process.stdin }).on("line", (line) => {
    const event = JSON.parse(line) as ChaosEvent | { kind: "ready" };
    if (event.kind === "ready") ready = true;
    else history.push(event);
  });
  const ended = new Promise<never>((_, reject) => {
    load.once("exit", (code) => reject(new Error(`the load generator exited unexpectedly with ${code}; see its output above`)));
  });
  ended.catch(() => {}); // The load process also exits on request.
  await Promise.race([eventually("the cluster is up and the load has started", () => ready, 90_000), ended]);
  log(`cluster and load are up after ${Date.now() - beganMs} ms; faults of seed ${options.seed} begin`);
  const polling = setInterval(() => history.push({ kind: "processes", tasks: runningTasks(run), atMs: Date.now() }), 700);
  try {
    await injectFaults({ cluster, seed: options.seed, untilMs: Date.now() + options.faultsMs, history });
    const calmFromMs = Date.now();
    log("calm");
    load.stdin?.write("calm\n");
    const settled = await eventually("settled", () => isSettled(cluster, history, calmFromMs), options.settleTimeoutMs).then(
      () => true,
      () => false,
    );
    if (load.exitCode !== null) throw new Error(`the load generator exited unexpectedly with ${load.exitCode}`);
    for (const taskId of readdirSync(`${cluster.directory}/worked`)) history.push({ kind: "worked", taskId });
    const unexpectedExits = await cluster.unexpectedExits();
    return { history, unexpectedExits, settledMs: settled ? Date.now() - calmFromMs : undefined, sessionMs: cluster.sessionMs };
  } finally {
    clearInterval(polling);
    load.stdin?.write("end\n");
    await Promise.race([new Promise((resolve) => load.once("exit", resolve)), sleep(5_000)]);
  }
}

function startLoad(options: ChaosOptions, cluster: ChaosCluster, run: string, access: LoadAccess | undefined): ChildProcess {
  const settings = {
    run,
    access,
    sessionMs: cluster.sessionMs,
    steadyApps,
    scaledApps: options.scaledApps,
    maxInstances: options.maxInstances,
    worked: `${cluster.directory}/worked`,
    zookeepers: cluster.addresses("zookeeper"),
    masters: cluster.addresses("master"),
    marathons: cluster.addresses("marathon"),
  };
  const [program = "", ...words] = cluster.loadHost.prefix;
  const file = `${repository}/tests/chaos/load.mjs`;
  const tls = access && {
    NODE_EXTRA_CA_CERTS: access.caFile,
    LIBPROCESS_SSL_ENABLED: "true",
    LIBPROCESS_SSL_CA_FILE: access.caFile,
  };
  return spawn(program, [...words, process.execPath, file, JSON.stringify(settings)], {
    stdio: ["pipe", "pipe", "inherit"],
    env: { ...process.env, ...tls, CHAOS_RUN: run },
  });
}

/** Whether a status taken after the faults stopped shows no pending work, and the running processes match it. */
function isSettled(cluster: ChaosCluster, history: readonly ChaosEvent[], calmFromMs: number): boolean {
  const status = history.findLast((event): event is Status => event.kind === "status");
  if (!status || status.atMs < calmFromMs + 2_000) return false;
  if (status.deployments > 0 || status.pending > 0 || status.agents < cluster.addresses("agent").length) return false;
  if (status.apps.some(({ instances, running, taskIds }) => running !== instances || taskIds.length !== instances)) return false;
  const wanted = status.apps.reduce((sum, { instances }) => sum + instances, 0);
  const processes = eventsOf(history, "processes").at(-1);
  return processes !== undefined && processes.atMs > status.atMs && processes.tasks.length === wanted;
}

function keepFiles(directory: string, cluster: ChaosCluster | undefined, history: readonly ChaosEvent[]): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${directory}/history.jsonl`, history.map((event) => `${JSON.stringify(event)}\n`).join(""));
  for (const [name, path] of cluster?.logFiles() ?? []) if (existsSync(path)) copyFileSync(path, `${directory}/${name}`);
}
