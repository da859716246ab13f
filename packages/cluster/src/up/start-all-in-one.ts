import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { programBeside } from "@mesolite/base";
import { Cleanup, makeDir } from "@mesolite/service";
import { Part } from "./supervisor.ts";
import { namingAll, portsInUse } from "./ports-in-use.ts";
import { maxUpAgents, type PartData, type PartFlags, type PartName, type PartReady, type UpOptions } from "./up-options.ts";

/** A whole cluster in this process: each part in a thread of its own, which is started again when it ends. */
export interface AllInOne {
  readonly masterUrl: string;
  readonly agentUrls: readonly string[];
  readonly marathonUrl: string;
  /** For the screen: what does not work here, or has no effect. */
  readonly notes: readonly string[];
  /** @returns how many tasks go on; undefined when the agents were away and nobody can say */
  stop(): Promise<number | undefined>;
}

const program = programBeside(import.meta.url, "up-component-program");

/**
 * Starts master, agents and Marathon on loopback addresses, each with its own store under `dir`.
 * @param tell one line for a person, whenever a part has ended and will start again
 * @throws StartError
 */
export function startAllInOne(given: UpOptions, tell: (line: string) => void): Promise<AllInOne> {
  const options = { ...given, dir: resolve(given.dir) };
  const cleanup = new Cleanup();
  return cleanup.guard(() => start(options, tell, cleanup));
}

async function start(given: UpOptions, tell: (line: string) => void, cleanup: Cleanup): Promise<AllInOne> {
  makeDir("up", "dir", given.dir);
  const options = { ...given, agents: await agentsNeeded(given) };
  const flags = await assign(options.flags, options.dir);
  const taken = await portsInUse(options);
  const part = (name: string, which: PartName, more: { after?: Promise<unknown>; onReady?: () => void } = {}) => {
    const data: PartData = { part: which, options, flags: flags[which] };
    return new Part<PartReady>({ name, program, data, tell, ...more });
  };
  let runningTasks: number | undefined;
  const agents = part("mesos-agent", "agents");
  cleanup.add(async () => {
    runningTasks = await agents.stop();
  });
  const master = part("mesos-master", "master", { onReady: () => agents.send({ kind: "masterStarted" }) });
  cleanup.add(async () => void (await master.stop()));
  // Its thread loads its code meanwhile; a Marathon that finds no master waits before it looks again.
  const marathon = part("marathon", "marathon", { after: master.started });
  cleanup.add(async () => void (await marathon.stop()));
  const [ofMaster, ofAgents, ofMarathon] = await Promise.all([master.started, agents.started, marathon.started]).catch(
    (error: unknown) => {
      throw namingAll(taken, error);
    },
  );
  return {
    masterUrl: ofMaster.urls[0] ?? "",
    agentUrls: ofAgents.urls,
    marathonUrl: ofMarathon.urls[0] ?? "",
    notes: [...new Set([...moreAgents(given, options), ...ofMaster.notes, ...ofAgents.notes, ...ofMarathon.notes])],
    stop: async () => {
      await cleanup.run();
      return runningTasks;
    },
  };
}

/** As many as are asked for, and those of before whose tasks go on: nobody would know of these. */
async function agentsNeeded({ dir, agents }: UpOptions): Promise<number> {
  const folder = (count: number): string => `${dir}/agent-${count}`;
  if (!existsSync(folder(agents + 1))) return agents;
  const { hasContainersLeft } = await import("@mesolite/containers");
  for (let count = maxUpAgents; count > agents; count--)
    if (existsSync(folder(count)) && hasContainersLeft(`${dir}/run`, folder(count))) return count;
  return agents;
}

function moreAgents(asked: UpOptions, { agents }: UpOptions): readonly string[] {
  return agents === asked.agents
    ? []
    : [`Started ${agents} agents instead of ${asked.agents}, because tasks from a previous run are still running on them.`];
}

/** The tables of all flags are loaded only for somebody who gives some. */
async function assign(flags: readonly string[], dir: string): Promise<PartFlags> {
  if (flags.length === 0) return { agents: [], master: [], marathon: [] };
  const { assignFlags } = await import("./assign-flags.ts");
  const { shareCredentials } = await import("./share-credentials.ts");
  return shareCredentials(assignFlags(flags), dir);
}
