// A full cluster with each process on its own host, and the controls for injecting faults.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { shortRunJvmOptions } from "../support/java.ts";
import { repository } from "../support/program.ts";
import { addHosts, type Host, type Hosts } from "../support/machines/hosts.ts";
import type { Role } from "./history.ts";

const sessionMs = 4_000;
const network = "192.168.145";
const countOf: Readonly<Record<Role, number>> = { zookeeper: 3, master: 3, marathon: 3, agent: 2 };
const firstAddress: Readonly<Record<Role, number>> = { zookeeper: 11, master: 21, marathon: 31, agent: 41 };
const portOf: Readonly<Record<Role, number>> = { zookeeper: 2181, master: 5050, marathon: 8080, agent: 5051 };

export interface Member {
  readonly role: Role;
  /** `ip:port` */
  readonly address: string;
  start(): void;
  signal(signal: NodeJS.Signals): void;
  setLink(up: boolean): void;
}

/** The settings that the load needs for a cluster with TLS and authentication. */
export interface LoadAccess {
  readonly caFile: string;
  readonly credential: { readonly principal: string; readonly secret: string };
  /** `USER:PASSWORD` */
  readonly zookeeperLogin: string;
}

export interface ChaosCluster {
  readonly members: readonly Member[];
  readonly loadHost: Host;
  readonly directory: string;
  /** The daemons' ZooKeeper session timeout. */
  readonly sessionMs: number;
  /** Whether each host runs all roles, so that a partition also disconnects a ZooKeeper server. */
  readonly sharesHosts: boolean;
  addresses(role: Role): string[];
  start(): Promise<LoadAccess | undefined>;
  /** Returns a report for each unexpected exit of a daemon. */
  unexpectedExits(): Promise<readonly string[]>;
  /** Returns the paths of the daemons' logs, by the file name under which each is kept. */
  logFiles(): ReadonlyMap<string, string>;
  /** Kills every process that the cluster started and removes the hosts. The caller must kill the tasks. */
  remove(): Promise<void>;
  /** Removes the hosts, even if processes still run on them. */
  removeHosts(): void;
}

/** Needs root, network namespaces and ZooKeeper. `run` marks the processes by the environment variable CHAOS_RUN. */
export function addCluster(directory: string, run: string): ChaosCluster {
  const ipOf = (role: Role, index: number): string => `${network}.${firstAddress[role] + index}`;
  const all = (Object.keys(countOf) as Role[]).flatMap((role) =>
    Array.from({ length: countOf[role] }, (_, index) => ({ role, index })),
  );
  const hosts: Hosts = addHosts([...all.map(({ role, index }) => ipOf(role, index)), `${network}.51`]);
  const addresses = (role: Role): string[] => Array.from({ length: countOf[role] }, (_, i) => `${ipOf(role, i)}:${portOf[role]}`);
  const zk = addresses("zookeeper").join(",");
  const members = all.map(({ role, index }, i) => {
    const host = hosts.all[i];
    if (!host) throw new Error(`no host for ${role} ${index}`);
    const own = `${directory}/${role}-${index + 1}`;
    mkdirSync(own);
    return member({
      role,
      host,
      directory: own,
      run,
      command: commandOf({ role, index, ip: host.ip, directory: own, zk, zookeepers: addresses("zookeeper") }),
    });
  });
  const loadHost = hosts.all.at(-1);
  if (!loadHost) throw new Error("no host for the load");
  const remove = async (): Promise<void> => {
    await Promise.all(members.map((one) => one.end()));
    hosts.remove();
  };
  return {
    members,
    loadHost,
    directory,
    sessionMs,
    sharesHosts: false,
    addresses,
    start: async () => {
      for (const one of members) one.start();
      return undefined;
    },
    unexpectedExits: async () => members.flatMap((one) => one.unexpectedExits),
    logFiles: () => new Map(all.map(({ role, index }) => [`${role}-${index + 1}.log`, `${directory}/${role}-${index + 1}/log`])),
    remove,
    removeHosts: () => hosts.remove(),
  };
}

interface CommandParts {
  readonly role: Role;
  readonly index: number;
  readonly ip: string;
  readonly directory: string;
  readonly zk: string;
  readonly zookeepers: readonly string[];
}

function commandOf(parts: CommandParts): readonly string[] {
  const { role, ip, directory, zk } = parts;
  const bin = `${repository}/bin`;
  switch (role) {
    case "zookeeper":
      return zookeeperCommand(parts);
    case "master":
      return [
        `${bin}/mesos-master`,
        `--work_dir=${directory}/data`,
        "--no-hostname_lookup",
        `--ip=${ip}`,
        `--zk=zk://${zk}/mesos`,
        "--quorum=2",
        `--zk_session_timeout=${sessionMs / 1000}secs`,
      ];
    case "marathon":
      return [
        `${bin}/marathon`,
        ...["--hostname", ip, "--http_address", ip, "--master", `zk://${zk}/mesos`, "--zk", `zk://${zk}/marathon`],
        ...["--zk_session_timeout", `${sessionMs}`],
      ];
    case "agent":
      return [
        `${bin}/mesos-slave`,
        `--work_dir=${directory}/data`,
        `--runtime_dir=${directory}/run`,
        `--fetcher_cache_dir=${directory}/fetch`,
        "--no-hostname_lookup",
        `--ip=${ip}`,
        `--master=zk://${zk}/mesos`,
        `--zk_session_timeout=${sessionMs / 1000}secs`,
        "--containerizers=mesos",
        "--isolation=posix/cpu,posix/mem",
        "--resources=cpus:8;mem:8192;disk:8192;ports:[31000-32000]",
      ];
  }
}

function zookeeperCommand({ index, directory, zookeepers }: CommandParts): readonly string[] {
  mkdirSync(`${directory}/data`);
  writeFileSync(`${directory}/data/myid`, `${index + 1}\n`);
  const servers = zookeepers.map((address, i) => `server.${i + 1}=${address.split(":")[0]}:2888:3888`);
  const lines = [
    "tickTime=500",
    "initLimit=10",
    "syncLimit=5",
    "clientPort=2181",
    `dataDir=${directory}/data`,
    "maxClientCnxns=0",
  ];
  const more = ["admin.enableServer=false", "4lw.commands.whitelist=srvr", ...servers, ""];
  writeFileSync(`${directory}/zoo.cfg`, [...lines, ...more].join("\n"));
  const jars = ["zookeeper", "slf4j-api", "slf4j-simple"].map((name) => `/usr/share/java/${name}.jar`).join(":");
  const main = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
  return ["java", "-Xmx128m", ...shortRunJvmOptions, "-Dzookeeper.preAllocSize=1024", "-cp", jars, main, `${directory}/zoo.cfg`];
}

interface MemberParts {
  readonly role: Role;
  readonly host: Host;
  readonly directory: string;
  readonly run: string;
  readonly command: readonly string[];
}

interface ProcessMember extends Member {
  readonly unexpectedExits: readonly string[];
  end(): Promise<void>;
}

function member({ role, host, directory, run, command }: MemberParts): ProcessMember {
  let child: ChildProcess | undefined;
  // On a busy machine a killed process may exit only after its successor has started.
  const killed = new WeakSet<ChildProcess>();
  const unexpectedExits: string[] = [];
  const start = (): void => {
    const [program = "", ...words] = host.prefix;
    const log = openSync(`${directory}/log`, "a");
    const env = {
      PATH: process.env["PATH"],
      HOME: process.env["HOME"],
      XDG_CONFIG_HOME: process.env["XDG_CONFIG_HOME"],
      CHAOS_RUN: run,
    };
    const started = spawn(program, [...words, ...command], { stdio: ["ignore", log, log], env, cwd: directory });
    closeSync(log);
    child = started;
    started.once("exit", (code, signal) => {
      if (killed.has(started)) return;
      // The report quotes the log, because the files of a CI run may be gone when the failure is read.
      const tail = readFileSync(`${directory}/log`, "utf8").trimEnd().split("\n").slice(-15).join("\n  ");
      unexpectedExits.push(`${role} ${host.ip} exited unexpectedly with ${code ?? signal}; its log ends with:\n  ${tail}`);
    });
  };
  const signal = (name: NodeJS.Signals): void => {
    if (child && name === "SIGKILL") killed.add(child);
    child?.kill(name);
  };
  const hasEnded = (): boolean => !child || child.exitCode !== null || child.signalCode !== null;
  return {
    role,
    address: `${host.ip}:${portOf[role]}`,
    start,
    signal,
    setLink: (up) => host.setLink(up),
    unexpectedExits,
    end: async () => {
      if (hasEnded()) return;
      const ended = new Promise((resolve) => child?.once("exit", resolve));
      signal("SIGKILL");
      await ended;
    },
  };
}
