import { readFileSync } from "node:fs";
import { eventually } from "./eventually.ts";
import { json } from "./http.ts";
import { childrenOf, type Program, start } from "./program.ts";
import { freePorts, scratchDir } from "./scratch.ts";

/** A master and an agent as separate processes, with ports and directories that are private to the test. */
export interface TestCluster {
  readonly directory: string;
  readonly masterAddress: string;
  readonly agentAddress: string;
  agent: Program;
  master: Program;
  /** Kills the master with SIGKILL and starts a new one on the same stored state. */
  replaceMaster(): Promise<void>;
  /** Restarts the agent with its original flags, and waits until it has registered. */
  startAgent(): Promise<void>;
  /** Kills the agent and its helper processes with SIGKILL. Tasks keep running. */
  killAgent(): void;
  stop(): Promise<void>;
}

/**
 * @param prepare is called with the cluster's directory before anything starts. The function that it returns is called after
 * everything has stopped.
 */
export async function startCluster(
  name: string,
  agentFlags: readonly string[] = [],
  prepare: (directory: string) => () => void = () => () => {},
  resources = "--resources=cpus:8;mem:2048;disk:4096;ports:[31000-32000]",
  masterFlags: readonly string[] = [],
): Promise<TestCluster> {
  const scratch = scratchDir(name);
  const directory = scratch.path;
  const undo = prepare(directory);
  const [masterPort = 0, agentPort = 0] = await freePorts(2);
  const masterAddress = `127.0.0.1:${masterPort}`;
  const agentAddress = `127.0.0.1:${agentPort}`;
  const lead = (): Program =>
    start("mesos-master", [
      `--work_dir=${directory}/master`,
      "--ip=127.0.0.1",
      `--port=${masterPort}`,
      "--no-hostname_lookup",
      ...masterFlags,
    ]);
  const flags = [
    `--work_dir=${directory}/agent`,
    `--runtime_dir=${directory}/run`,
    `--fetcher_cache_dir=${directory}/fetch`,
    `--master=${masterAddress}`,
    "--ip=127.0.0.1",
    `--port=${agentPort}`,
    "--no-hostname_lookup",
    resources,
    // Retry quickly, but not so often that a busy master responds to several attempts, because launches between them are dropped.
    "--registration_backoff_factor=100ms",
    ...agentFlags,
  ];
  const launch = (): Program => start("mesos-agent", flags);
  const cluster: TestCluster = {
    directory,
    masterAddress,
    agentAddress,
    master: lead(),
    agent: launch(),
    replaceMaster: async () => {
      await cluster.master.stop("SIGKILL");
      cluster.master = lead();
      await registered(masterAddress);
    },
    startAgent: async () => {
      cluster.agent = launch();
      // Check the agent's own metrics, because a busy master may not have noticed yet that the previous agent is gone.
      await eventually("the new agent is registered", async () => {
        const metrics = await json<Record<string, number>>(`http://${agentAddress}/metrics/snapshot`);
        return metrics["slave/registered"] === 1;
      });
    },
    killAgent: () => {
      // Kill the helper first, so that it cannot react to the agent's exit.
      for (const pid of childrenOf(cluster.agent.pid)) process.kill(pid, "SIGKILL");
      process.kill(cluster.agent.pid, "SIGKILL");
    },
    stop: async () => {
      await cluster.agent.stop("SIGKILL");
      await killTasks(flags);
      await cluster.master.stop();
      undo();
      scratch.remove();
    },
  };
  await cluster.master.waitForOutput("leads at");
  await registered(masterAddress);
  return cluster;
}

/** Waits until the master has `count` active agents. */
export async function registered(masterAddress: string, count = 1): Promise<void> {
  await eventually(`${count} agents are active`, async () => {
    const state = await json<{ activated_slaves: number }>(`http://${masterAddress}/state`);
    return state.activated_slaves === count;
  });
}

/** `--recover=cleanup` kills the test's remaining tasks, and then the agent exits. */
async function killTasks(flags: readonly string[]): Promise<void> {
  const cleaner = start("mesos-agent", [...flags, "--recover=cleanup"]);
  await cleaner.exited(20_000);
}

export function isAlive(pid: number): boolean {
  try {
    return !/^\d+ \(.*\) [ZX]/.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}
