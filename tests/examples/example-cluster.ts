import { existsSync, mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import type { Program } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { installPackage } from "./installation.ts";
import { addMachines, Machine, type Machines } from "../support/machines/machines.ts";

/** A cluster of three agent machines, and a fourth machine on which a user runs the commands of an example's README. */
export interface ExampleCluster {
  /** `agent1` to `agent3`. Each runs an agent with 4 CPUs and a DNS server. The first also runs the master and Marathon. */
  readonly agents: readonly Machine[];
  /**
   * The user's machine. It runs no daemon and cannot resolve the cluster's DNS names. MESOLITE_MASTER and MESOLITE_MARATHON are
   * set, and only this machine has the download cache ~/.cache/mesolite-examples.
   */
  readonly submitter: Machine;
  /**
   * Runs shell lines on the submitter's machine, in the directory that `mesolite example` wrote.
   * @throws an error with the output if a command fails
   */
  type(lines: string, timeoutMs?: number): Promise<string>;
  /** Like `type`, but returns the running shell. */
  start(lines: string): Program;
  /** Kills the master, the agents and Marathon together, and restarts them. Tasks keep running. */
  crash(): Promise<void>;
  /** Stops the cluster and its tasks. */
  close(): Promise<void>;
}

export interface ExampleClusterOptions {
  /** Runs `mesolite up` with three agents on the submitter's machine instead, which is then the only entry in `agents`. */
  readonly isLocal?: boolean;
  /** With `isLocal`, starts the daemons in place of `mesolite up`. */
  readonly startLocal?: (machine: Machine) => Promise<readonly Program[]>;
  /** The first three bytes of the machines' addresses. The default is `192.168.150`. */
  readonly network?: string;
  readonly masterFlags?: readonly string[];
  readonly agentFlags?: readonly string[];
  readonly marathonFlags?: readonly string[];
}

interface Addresses {
  readonly agentIps: readonly string[];
  readonly submitterIp: string;
  readonly master: string;
  readonly marathon: string;
}

/** Every machine has Node and the package below this prefix, in the layout of `npm install --global`. */
const prefix = "/run/npm";
const packageDirectory = `${prefix}/lib/node_modules/mesolite`;

/** Needs root and iproute2. The machines have no internet access, so fill the download cache first. */
export async function openExampleCluster(example: string, options: ExampleClusterOptions = {}): Promise<ExampleCluster> {
  const scratch = scratchDir(`example-${example}`);
  const addresses = addressesIn(options.network ?? "192.168.150");
  const { master, marathon } = addresses;
  let machines: Machines | undefined;
  const close = async (): Promise<void> => {
    await machines?.remove();
    machines = undefined;
    scratch.remove();
  };
  try {
    machines = await addExampleMachines(scratch.path, options.isLocal ? { ...addresses, agentIps: [] } : addresses);
    const submitter = machines.all.at(-1) as Machine;
    const agents = options.isLocal ? [submitter] : machines.all.slice(0, -1);
    const directory = `${submitter.home}/${example}`;
    const dnsFlags = [`--master=${master}`, `--marathon=${marathon}`, "--work_dir=dns"];
    if (!options.isLocal) for (const agent of agents) startDaemon(agent, "dns", dnsFlags);
    const launch = async (): Promise<readonly Program[]> => {
      if (options.isLocal) return (options.startLocal ?? startUp)(submitter);
      const started = startDaemons(agents, master, options);
      await waitUntilReady(agents, addresses);
      return started;
    };
    let daemons = await launch();
    await outputOf(submitter.start(`mesolite example ${example} ${directory}`), "mesolite example");
    return {
      agents,
      submitter,
      type: (lines, timeoutMs) => outputOf(submitter.start(lines, directory), lines, timeoutMs),
      start: (lines) => submitter.start(lines, directory),
      crash: async () => {
        await Promise.all(daemons.map((daemon) => daemon.stop("SIGKILL")));
        daemons = await launch();
      },
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

function addressesIn(network: string): Addresses {
  return {
    agentIps: [11, 12, 13].map((host) => `${network}.${host}`),
    submitterIp: `${network}.20`,
    master: `${network}.11:5050`,
    marathon: `http://${network}.11:8080`,
  };
}

async function addExampleMachines(directory: string, { agentIps, submitterIp, master, marathon }: Addresses): Promise<Machines> {
  const cache = join(homedir(), ".cache/mesolite-examples");
  mkdirSync(cache, { recursive: true });
  const mounts = {
    [`${prefix}/bin/node`]: process.execPath,
    [packageDirectory]: await installPackage(join(directory, "package")),
  };
  const env = { PATH: `${packageDirectory}/bin:${prefix}/bin:${process.env["PATH"]}` };
  const addresses: Record<string, string> =
    agentIps.length > 0 ? { MESOLITE_MASTER: `http://${master}`, MESOLITE_MARATHON: marathon } : {};
  // Spark replaces a loopback address with the address of another interface, which would be docker0.
  const spark: Record<string, string> = submitterIp.startsWith("127.") ? { SPARK_LOCAL_IP: submitterIp } : {};
  const specs = [
    ...agentIps.map((ip, index) => ({ name: `agent${index + 1}`, ip, mounts, env })),
    {
      name: "submitter",
      ip: submitterIp,
      mounts: { ...mounts, "/home/submitter/.cache/mesolite-examples": cache },
      env: { ...env, ...addresses, ...spark, npm_config_prefix: prefix },
    },
  ];
  return addMachines(directory, specs, Machine);
}

function startDaemons(agents: readonly Machine[], master: string, options: ExampleClusterOptions): readonly Program[] {
  const first = agents[0] as Machine;
  const { masterFlags = [], agentFlags = [], marathonFlags = [] } = options;
  const hasCgroups = existsSync("/sys/fs/cgroup/memory");
  return [
    startDaemon(first, "master", [`--ip=${first.ip}`, `--work_dir=${first.home}/master`, ...masterFlags]),
    startDaemon(first, "marathon", [`--master=${master}`, `--artifact_store=file://${first.home}/artifacts`, ...marathonFlags]),
    ...agents.map((agent) =>
      startDaemon(agent, "agent", [
        `--master=${master}`,
        `--ip=${agent.ip}`,
        `--work_dir=${agent.home}/agent`,
        "--resources=cpus:4;mem:6144;disk:16384",
        ...(hasCgroups ? ["--isolation=cgroups/cpu,cgroups/mem"] : []),
        ...agentFlags,
      ]),
    ),
  ];
}

async function startUp(machine: Machine): Promise<readonly Program[]> {
  const flags = `--agents 3 --resources cpus:4 --artifact_store "$PWD/var/artifacts"`;
  const up = machine.start(`exec mesolite up ${flags}`);
  await up.waitForOutput("Ctrl-C ends it", 300_000);
  return [up];
}

/** The daemon logs to NAME.log in the machine's home directory. */
export function startDaemon(machine: Machine, name: string, flags: readonly string[]): Program {
  return machine.start(`exec mesolite ${name} ${flags.map((flag) => `'${flag}'`).join(" ")} >> ${name}.log 2>&1`);
}

async function waitUntilReady(agents: readonly Machine[], { master, marathon }: Addresses): Promise<void> {
  const ready = [
    "[ -e /run/mesolite/dns/resolv.conf ]",
    `curl -sf ${master}/slaves | grep -o '"active":true' | grep -c . | grep -qx ${agents.length}`,
    `curl -sf ${marathon}/v2/info | grep -q '"frameworkId":"'`,
    "curl -sf 127.0.0.1:8123/health | grep -o connected | grep -c . | grep -qx 2",
  ];
  const wait = `for try in $(seq 240); do ${ready.join(" && ")} && exit; sleep 0.5; done; tail -n 10 *.log; exit 1`;
  for (const agent of agents) await outputOf(agent.start(wait), `wait for the daemons on ${agent.name}`, 600_000);
}

async function outputOf(shell: Program, lines: string, timeoutMs = 60_000): Promise<string> {
  try {
    const status = await shell.exited(timeoutMs);
    if (status !== 0) throw new Error(`A command exited with status ${status}:\n${lines}\n${shell.output().slice(-3000)}`);
    return shell.output();
  } finally {
    await shell.stop("SIGKILL");
  }
}
