import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { must, programBeside } from "@mesolite/base";
import { claimUpNetwork } from "@mesolite/dns-server/up-network";
import { Cleanup, makeDir } from "@mesolite/service";
import { mapServices, type ServiceName, serviceNamed, services } from "../services.ts";
import { hasTasks } from "./has-tasks.ts";
import { portsInUse, withAllPorts } from "./ports-in-use.ts";
import { Supervisor, type SupervisorOptions } from "./supervisor.ts";
import {
  type ComponentData,
  type ComponentReady,
  maxUpAgents,
  type Ports,
  type ServiceFlags,
  type StartContext,
  type UpOptions,
} from "./up-options.ts";

/** A whole cluster in this process. Each service runs in its own thread, which is restarted when it exits. */
export interface AllInOne {
  /** The address of each instance of each service. The list is empty for an optional service that does not run. */
  readonly urls: Readonly<Record<ServiceName, readonly string[]>>;
  /** Warnings for the terminal, about features that are unavailable and flags that have no effect. */
  readonly notes: readonly string[];
  /** @returns the number of tasks that keep running, or undefined if the agents were down */
  stop(): Promise<number | undefined>;
}

const program = programBeside(import.meta.url, "up-component-program");

/**
 * Starts every service on loopback addresses, each with its own directory under `dir`.
 * @param notify receives a one-line message for the user whenever a component has exited and will be restarted
 * @throws StartError
 */
export function startAllInOne(given: UpOptions, notify: (line: string) => void): Promise<AllInOne> {
  const options = { ...given, dir: resolve(given.dir) };
  const cleanup = new Cleanup();
  return cleanup.guard(() => start(options, notify, cleanup));
}

async function start(given: UpOptions, notify: (line: string) => void, cleanup: Cleanup): Promise<AllInOne> {
  makeDir("up", "dir", given.dir);
  const options = { ...given, agents: await agentsNeeded(given) };
  const { flags, configured, warnings } = await assign(options);
  const inUse = await portsInUse(options);
  // The range of the virtual IPs is released last, when it is known whether any tasks keep running.
  const network = options.disabled.includes("dns") ? undefined : await claimUpNetwork(options.dir, hasTasks);
  if (network) cleanup.add(() => network.release());
  const started = new Map<ServiceName, Promise<ComponentReady>>();
  let runningTasks: number | undefined;
  const supervise = (
    service: ServiceName,
    more: Pick<SupervisorOptions<ComponentReady>, "after" | "context" | "onReady"> = {},
  ) => {
    const data: ComponentData = { service, options, flags: flags[service] };
    const supervisor = new Supervisor<ComponentReady>({
      name: serviceNamed(service).programs[0],
      program,
      data,
      notify,
      ...more,
    });
    started.set(service, supervisor.started);
    cleanup.add(async () => {
      const count = await supervisor.stop();
      if (service === "agent") runningTasks = count;
    });
    return supervisor;
  };
  // Services stop in reverse order. The agents stop last, so that the master does not see them disconnect.
  const agents = supervise("agent");
  const master = supervise("master", { onReady: () => agents.send({ kind: "masterStarted" }) });
  for (const { name, up } of services)
    if (!started.has(name) && !up.optional) supervise(name, up.afterMaster && { after: master.started });
  // An optional service starts last, so that it changes nothing on the machine if the cluster cannot start.
  const required = Promise.all(started.values());
  let marathon: string | undefined;
  const after = required.then(async () => (marathon = (await started.get("marathon"))?.urls[0]));
  after.catch(() => {}); // The error is thrown below.
  for (const { name, title } of services.filter((service) => !started.has(service.name))) {
    if (options.disabled.includes(name)) {
      started.set(name, Promise.resolve({ urls: [], notes: [] }));
      continue;
    }
    let ports: Ports | undefined;
    const context = (): StartContext => ({ marathon, ports, env: name === "dns" ? network?.dnsEnv : undefined });
    const supervisor = supervise(name, { after, context, onReady: (ready) => (ports = ready.ports) });
    // If a service that the user has not configured fails to start, the cluster runs without it.
    const withoutIt = (error: Error): ComponentReady => ({ urls: [], notes: [`${title} did not start: ${error.message}`] });
    if (!configured.includes(name) && !options.explicitPorts.includes(name))
      started.set(name, supervisor.started.catch(withoutIt));
  }
  const ready = await Promise.all(services.map(({ name }) => must(started.get(name), name))).catch((error: unknown) => {
    throw withAllPorts(inUse, error);
  });
  return {
    urls: mapServices((service) => ready[services.indexOf(service)]?.urls ?? []),
    notes: [
      ...new Set([...moreAgents(given, options), ...(network?.notes ?? []), ...warnings, ...ready.flatMap(({ notes }) => notes)]),
    ],
    stop: async () => {
      await cleanup.run();
      return runningTasks;
    },
  };
}

/**
 * Returns the number of agents to start. If a previous run had more agents than are requested now, and those agents still have
 * running tasks, they are started too. Otherwise their tasks would be orphaned.
 */
async function agentsNeeded({ dir, agents }: UpOptions): Promise<number> {
  const agentDir = (count: number): string => `${dir}/agent-${count}`;
  if (!existsSync(agentDir(agents + 1))) return agents;
  const { hasLeftoverContainers } = await import("@mesolite/containers");
  for (let count = maxUpAgents; count > agents; count--)
    if (existsSync(agentDir(count)) && hasLeftoverContainers(`${dir}/run`, agentDir(count))) return count;
  return agents;
}

function moreAgents(requested: UpOptions, { agents }: UpOptions): readonly string[] {
  return agents === requested.agents
    ? []
    : [
        `Started ${agents} agents instead of ${requested.agents}, because the additional agents still have running tasks from a previous run.`,
      ];
}

interface Assigned {
  readonly flags: ServiceFlags;
  /** The optional services that the user has configured. `up` fails if one of them does not start. */
  readonly configured: readonly ServiceName[];
  readonly warnings: readonly string[];
}

/** The code that reads credentials is loaded only if the user gives flags. */
async function assign({ flags: args, dir, disabled }: UpOptions): Promise<Assigned> {
  if (args.length === 0) return { flags: mapServices(() => []), configured: [], warnings: [] };
  const { assignFlags, servicesWithOwnFlags } = await import("./assign-flags.ts");
  const { missingPermissionNotes, shareCredentials } = await import("./share-credentials.ts");
  const given = assignFlags(args);
  const flags = shareCredentials(given, dir, disabled);
  const followers = services.filter(({ name, up }) => up.optional && !disabled.includes(name));
  return {
    flags,
    configured: servicesWithOwnFlags(given),
    warnings: followers.flatMap(({ name }) => missingPermissionNotes(flags, name)),
  };
}
