import { readFileSync } from "node:fs";
import { openTestMachines, parseInitOutput, type TestMachine, testNetwork } from "../support/machines/cluster-machines.ts";
import { enableFirewall } from "../support/machines/firewall.ts";
import { publicAddressOf } from "../support/machines/hosts.ts";
import type { Machine } from "../support/machines/machines.ts";
import type { Program } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { defaultPython } from "./default-python.ts";
import { provideOpenFiles } from "./open-files.ts";
import { commandsIn, downloadsOn } from "./readme.ts";

/** Three masters from `init` and `join` behind the recommended firewall, and a laptop on which a deployer follows a README. */
export interface ExampleCluster {
  /** `agent1` to `agent3`, with 4 CPUs each. */
  readonly agents: readonly TestMachine[];
  /** It is not a member, cannot resolve the cluster's DNS names, and is the only machine with the examples' downloads. */
  readonly laptop: TestMachine;
  /** See `hasIdleLeader`. */
  readonly leader: TestMachine | undefined;
  bootLaptop(): Promise<void>;
  /** The prefix of the example's IDs. */
  readonly group: string;
  /** The `sh` blocks of the README that `mesolite example` wrote. */
  readonly commands: readonly string[];
  /**
   * Runs shell lines on the laptop, in the example's directory.
   * @throws an error with the output if a command fails
   */
  type(lines: string, timeoutMs?: number): Promise<string>;
  /** Like `type`, but returns the running shell. */
  start(lines: string): Program;
  /** Sends the master a request as the administrator. */
  askMaster(path: string, json?: object): Promise<string>;
  /** Kills the masters, the agents and the Marathons together, and restarts them. Tasks keep running. */
  crash(): Promise<void>;
  close(): Promise<void>;
}

export interface ExampleClusterOptions {
  /** Runs `mesolite up` with three agents on the laptop instead, which is then the only entry in `agents`. */
  readonly isLocal?: boolean;
  /** With `isLocal`, starts the daemons in place of `mesolite up`. */
  readonly startLocal?: (machine: Machine) => Promise<readonly Program[]>;
  /** Whether the first machine has a Docker Engine. */
  readonly hasEngine?: boolean;
  /** The released commit whose command writes the example. */
  readonly writtenBy?: string;
  /** Whether the laptop is in the servers' network instead of behind NAT, and the machines reach each other on all ports. */
  readonly isNeighbour?: boolean;
  /** Adds a drained machine, which is the first leader. `agent3` is then not a master. */
  readonly hasIdleLeader?: boolean;
}

type Daemons = Pick<ExampleCluster, "agents" | "group" | "crash"> & { readonly curlMaster: string };

/** `expectPrivate`, which needs the engine, probes the tasks from the servers' own network. */
const isBehindNat = ({ isNeighbour, hasEngine }: ExampleClusterOptions): boolean => !isNeighbour && !hasEngine;

/** Needs root and iproute2. The machines have no internet access, so fill the download cache first. */
export async function openExampleCluster(example: string, options: ExampleClusterOptions = {}): Promise<ExampleCluster> {
  const scratch = scratchDir(`example-${example}`);
  const servers = options.isLocal ? [] : (["agent1", "agent2", "agent3"] as const);
  const python = defaultPython();
  const machines = await openTestMachines({
    shared: python.directories,
    directory: scratch.path,
    names: [...servers, "laptop", ...(options.hasIdleLeader ? ["leader"] : [])],
    releases: options.writtenBy ? [options.writtenBy] : [],
    mounts: { laptop: downloadsOn("laptop") },
  });
  const close = (): Promise<void> => machines.close().finally(() => scratch.remove());
  try {
    const { laptop, leader } = machines.byName;
    const bootLaptop = async (): Promise<void> => {
      await laptop.boot(`${testNetwork}.100`);
      if (isBehindNat(options)) laptop.host.moveBehindNat([8443]);
    };
    if (!options.isLocal) {
      await laptop.powerOff();
      await bootLaptop();
    }
    await laptop.install();
    const agents = servers.map((name) => machines.byName[name]);
    for (const machine of options.isLocal ? [laptop] : agents) await machine.run(python.setUp);
    // The examples of 0.4.0 use the first Java on the PATH, which must be Debian's.
    if (options.writtenBy) for (const agent of agents) await agent.run("mount -t tmpfs local /usr/local/bin");
    const { curlMaster, ...daemons } = await (options.isLocal
      ? startOnLaptop(laptop, options)
      : initAndJoin(leader ? [leader, ...agents] : agents, laptop, options));
    if (options.writtenBy) await laptop.install(options.writtenBy);
    await laptop.run(`mesolite example ${example}`);
    if (options.writtenBy) await laptop.install();
    await provideOpenFiles(laptop, daemons.agents);
    return {
      ...daemons,
      laptop,
      leader,
      bootLaptop,
      commands: commandsIn(readFileSync(laptop.pathOf(`${laptop.home}/${example}/README.md`), "utf8")),
      type: (lines, timeoutMs) => laptop.run(`cd ${example}\n${lines}`, timeoutMs),
      start: (lines) => laptop.start(`cd ${example}\n${lines}`),
      askMaster: (path, json) =>
        daemons.agents[0].run(`${curlMaster}${path} -sSf ${json ? `--json '${JSON.stringify(json)}'` : ""}`),
      close,
    };
  } catch (error) {
    console.log(machines.logTails());
    await close();
    throw error;
  }
}

async function initAndJoin(
  servers: readonly TestMachine[],
  laptop: TestMachine,
  options: ExampleClusterOptions,
): Promise<Daemons> {
  const { hasEngine, hasIdleLeader, isNeighbour, writtenBy } = options;
  const [first, ...others] = servers as [TestMachine, ...TestMachine[]];
  const agents = servers.slice(-3);
  const setUp = (machine: TestMachine, words: string) =>
    machine.setUp(!isBehindNat(options) ? words : `${words} --public-address ${publicAddressOf(machine.ip)}`);
  for (const machine of servers) {
    machine.resources = "cpus:4;mem:6144;disk:16384";
    await machine.install();
    await machine.run("ip route add default dev eth0");
    await enableFirewall(machine, `${testNetwork}.100`);
    // The examples of an earlier release also need this rule.
    if (isNeighbour || writtenBy) await machine.run(`ufw allow from ${testNetwork}.0/26 to any port 1024:65535 proto tcp`);
  }
  if (hasEngine) await first.startEngine();
  const { masterToken, agentToken, login, password } = parseInitOutput(await setUp(first, "init"));
  for (const [i, machine] of others.entries()) await setUp(machine, `join ${i < 2 ? masterToken : agentToken}`);
  if (hasIdleLeader) await first.run("mesolite drain leader");
  await first.run("mesolite team add data --guarantee cpus=8 --limit cpus=32 --preemptible");
  const deployer = await first.json<{ password: string }>("mesolite user add etl --role deployer --group /data --json");
  await laptop.run(`echo ${deployer.password} | ${login} --principal etl --password-stdin`);
  await agents[0].run("mesolite context show --ca > ca.pem");
  const crash = async (): Promise<void> => {
    for (const machine of agents) for (const daemon of ["master", "marathon", "agent"]) machine.signal(daemon, "SIGKILL");
    await laptop.run("sleep 5; until mesolite apps && [ $(mesolite agents | grep -ciw active) = 3 ]; do sleep 2; done");
  };
  const curlMaster = `curl --location-trusted --cacert ca.pem -u admin:${password} https://${agents[0].ip}:5050`;
  return { agents, group: "/data", crash, curlMaster };
}

async function startOnLaptop(laptop: TestMachine, { startLocal = startUp }: ExampleClusterOptions): Promise<Daemons> {
  let daemons = await startLocal(laptop);
  const crash = async (): Promise<void> => {
    await Promise.all(daemons.map((daemon) => daemon.stop("SIGKILL")));
    daemons = await startLocal(laptop);
  };
  return { agents: [laptop], group: "", crash, curlMaster: "curl 127.0.0.1:5050" };
}

async function startUp(machine: Machine): Promise<readonly Program[]> {
  const index = readFileSync(new URL("../../examples/README.md", import.meta.url), "utf8");
  const up = machine.start(`exec ${/^mesolite up .*/m.exec(index)?.[0]}`);
  await up.waitForOutput("Ctrl-C ends it", 300_000);
  return [up];
}

/** The daemon logs to NAME.log in the machine's home directory. */
export function startDaemon(machine: Machine, name: string, flags: readonly string[]): Program {
  return machine.start(`exec mesolite ${name} ${flags.map((flag) => `'${flag}'`).join(" ")} >> ${name}.log 2>&1`);
}
