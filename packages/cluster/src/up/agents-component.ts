import { writeFileSync } from "node:fs";
import { type AgentDaemon, type AgentOptions, agentOptionsFromFlags, startAgent } from "@mesolite/agent-server";
import type { AgentServerFlags } from "@mesolite/agent-server/flags";
import { agentService } from "@mesolite/agent-server/service";
import { must } from "@mesolite/base";
import { upResolverDir } from "@mesolite/dns-server/up-network";
import { parseResources } from "@mesolite/resources";
import type { Logger } from "@mesolite/runtime";
import { Cleanup } from "@mesolite/service";
import { agentShare } from "../agent-share.ts";
import {
  type ComponentStart,
  networkEnv,
  openComponentLog,
  overridesOf,
  placeOf,
  readFlags,
  reportCrashes,
  type RunningComponent,
} from "./component.ts";
import { whyNoDocker } from "./docker-availability.ts";
import type { UpOptions } from "./up-options.ts";

/** Starts all agents of the cluster, which share this machine's resources. */
export async function startAgents(start: ComponentStart): Promise<RunningComponent> {
  const { options } = start;
  const noDocker = await whyNoDocker(dockerSocketOf(options, start.flags));
  const agents: AgentDaemon[] = [];
  const notes: string[] = noDocker === undefined ? [] : [noDocker];
  const cleanup = new Cleanup();
  // Start the agents one after another. Each agent spawns a launch helper process, and the cost of spawning is proportional to
  // the heap size.
  for (let index = 0; index < options.agents; index++) {
    const flags = readAgentFlags(options, index, noDocker === undefined, start.flags);
    const log = openComponentLog(`mesos-agent-${index + 1}`, flags, start);
    if (index === 0) reportCrashes("mesos-agent", log, start);
    const agent = await startAgent(await agentOptionsOfUp(options, index, flags, log));
    cleanup.add(() => agent.stop());
    agents.push(agent);
    if (index === 0)
      notes.push(...flags.warnings, ...[agent.limitsWarning, agent.resolverNote].filter((note) => note !== undefined));
  }
  // Write the flags only after the agents have started. If a second cluster is started in the same directory, its agents fail to
  // start, so it never overwrites the running cluster's file.
  try {
    writeFileSync(flagsFile(options.dir), JSON.stringify(start.flags));
  } catch {
    // Ignore the error, because a full disk must not prevent the agents from restarting. Without the file, `mesolite down` uses
    // the default flags.
  }
  return {
    ready: { urls: agents.map((agent) => agent.url), notes },
    failed: Promise.race(agents.map((agent) => agent.failed)),
    runningTasks: () => agents.reduce((sum, agent) => sum + agent.runningTasks(), 0),
    onMasterStarted: () => {
      for (const agent of agents) agent.redetectMaster();
    },
    stop: () => cleanup.run(),
  };
}

/** The file that stores the agents' flags. `mesolite down` needs flags such as --cgroups_root to find the running tasks. */
export const flagsFile = (dir: string): string => `${dir}/agent-flags.json`;

/** Returns the path of the socket on which the agents would connect to the Docker Engine. */
export function dockerSocketOf(options: UpOptions, argv: readonly string[]): string {
  return readAgentFlags(options, 0, true, argv).docker_socket.replace(/^unix:\/\//, "");
}

/** @param docker whether a Docker Engine is available */
export function readAgentFlags(options: UpOptions, index: number, docker: boolean, argv: readonly string[]): AgentServerFlags {
  const env = {
    ...agentService.up.env(placeOf(options, "agent", index)),
    ...networkEnv(options),
    MESOS_RUNTIME_DIR: `${options.dir}/run`,
    MESOS_RESOLVER_DIR: options.disabled.includes("dns") ? "" : upResolverDir(options.dir),
    MESOS_FETCHER_CACHE_DIR: `${options.dir}/fetch`,
    MESOS_CONTAINERIZERS: docker ? "mesos,docker" : "mesos",
  };
  return readFlags(agentService, env, argv);
}

export async function agentOptionsOfUp(
  options: UpOptions,
  index: number,
  flags: AgentServerFlags,
  log: Logger,
): Promise<AgentOptions> {
  const agent = await agentOptionsFromFlags(flags, log);
  const given = parseResources(flags.resources ?? "");
  const named = new Set(given.ok ? given.value.map(({ name }) => name) : []);
  const whole = must(agent.info.resources, "an agent's resources");
  return {
    ...agent,
    info: { ...agent.info, resources: agentShare(whole, index, options.agents, named) },
    isolation: { ...agent.isolation, defaultIsolation: "cgroups/cpu,cgroups/mem,cgroups/pids,disk/du" },
    ...overridesOf(options),
  };
}
