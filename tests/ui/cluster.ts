import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

export interface Cluster {
  readonly masterUrl: string;
  readonly marathonUrl: string;
  /** The cluster's data directory. */
  readonly dir: string;
  /**
   * Stops the cluster and its tasks.
   * @returns the number of tasks that were still running, and the PIDs that survived
   */
  end(): Promise<Ended>;
  [Symbol.asyncDispose](): Promise<void>;
}

export interface Ended {
  readonly endedByDown: number;
  readonly processes: readonly string[];
}

/**
 * Starts `mesolite up` with `flags`, on free ports and in a temporary directory. Disposing of the cluster removes its tasks and
 * files.
 */
export async function startCluster(flags: readonly string[] = [], options: Parameters<typeof start>[2] = {}): Promise<Cluster> {
  const directory = scratchDir("pages");
  const dir = join(directory.path, "cluster");
  const [master, agent, marathon] = await freePorts(3);
  const up = start(
    "mesolite",
    [
      "up",
      "--dir",
      dir,
      "--master-port",
      String(master),
      "--agent-port",
      String(agent),
      "--marathon-port",
      String(marathon),
      ...flags,
    ],
    options,
  );
  let ended: Promise<Ended> | undefined;
  const end = (): Promise<Ended> => (ended ??= endCluster(up.stop, dir));
  const dispose = async (): Promise<void> => {
    await end().finally(directory.remove);
  };
  try {
    await up.waitForOutput("Mesolite is up");
  } catch (error) {
    await dispose();
    throw error;
  }
  return {
    masterUrl: `http://127.0.0.1:${master}`,
    marathonUrl: `http://127.0.0.1:${marathon}`,
    dir,
    end,
    [Symbol.asyncDispose]: dispose,
  };
}

async function endCluster(stop: () => Promise<unknown>, dir: string): Promise<Ended> {
  await stop();
  const { status, output } = await runProgram("mesolite", ["down", "--dir", dir]);
  const count = /^Stopped (\d+) tasks?\./m.exec(output)?.[1];
  if (status !== 0 || count === undefined) throw new Error(`mesolite down: status ${status}: ${output}`);
  return { endedByDown: Number(count), processes: processesOf(dir) };
}

/** Returns the processes whose environment contains the directory. Every task gets its sandbox path that way. */
function processesOf(dir: string): string[] {
  return readdirSync("/proc").filter((name) => {
    if (!/^\d+$/.test(name) || Number(name) === process.pid) return false;
    try {
      return readFileSync(`/proc/${name}/environ`, "utf8").includes(dir);
    } catch {
      return false; // The process has exited or belongs to another user.
    }
  });
}

export async function startApps(marathonUrl: string, apps: readonly object[]): Promise<void> {
  for (const app of apps) {
    const headers = { "Content-Type": "application/json" };
    const response = await fetch(`${marathonUrl}/v2/apps`, { method: "POST", headers, body: JSON.stringify(app) });
    if (response.status !== 201) throw new Error(`Marathon rejected ${JSON.stringify(app)}: ${await response.text()}`);
  }
}
