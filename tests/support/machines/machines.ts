// Simulates separate machines. Each has its own network, hostname, /tmp, /home, /root and /run, so a file or a loopback address
// of one machine is not available on another.
import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../eventually.ts";
import { type Program, start } from "../program.ts";
import { addHosts, type Host } from "./hosts.ts";

export interface MachineSpec {
  readonly name: string;
  readonly ip: string;
  /** Files and directories to bind-mount. The key is the path on the machine, below /run, /tmp or /home. */
  readonly mounts: Readonly<Record<string, string>>;
  /** The environment of every command. */
  readonly env: Readonly<Record<string, string>>;
}

export interface Machine {
  readonly name: string;
  readonly ip: string;
  /** The machine's network alone, for a process that uses the files of the test's host. */
  readonly host: Host;
  /** The prefix that runs a command on the machine: `[...prefix, program, ...args]`. */
  readonly prefix: readonly string[];
  /** The value of HOME on the machine. */
  readonly home: string;
  /** Returns the path at which the test process can access a file of the machine. */
  pathOf(path: string): string;
  /** Starts shell lines in `directory`, by default the home directory. Use `exec` for a program that must receive signals. */
  start(lines: string, directory?: string): Program;
  /** Disconnects or reconnects the machine's network link. */
  setLink(up: boolean): void;
  /** Simulates a power failure. The link goes down before the processes are killed, so no peer sees a connection close. */
  powerOff(): Promise<void>;
}

export interface Machines {
  readonly all: readonly Machine[];
  /** Kills every process on the machines, and removes their namespaces. */
  remove(): Promise<void>;
  /** Like `remove`, but does not wait for the processes. An `exit` handler can call it. */
  abort(): void;
}

/**
 * Needs root and iproute2.
 * @param directory an empty directory for the machines' files
 */
export async function addMachines(directory: string, specs: readonly MachineSpec[]): Promise<Machines> {
  const hosts = addHosts(specs.map(({ ip }) => ip));
  const remove = async (): Promise<void> => {
    for (const host of hosts.all) await killAll(host);
    hosts.remove();
  };
  const abort = (): void => {
    for (const host of hosts.all) killProcesses(host);
    hosts.remove();
  };
  try {
    const names = specs.map(({ ip, name }) => `${ip} ${name}\n`);
    const all = await Promise.all(
      specs.map((spec, index) => boot(spec, hosts.all[index] as Host, join(directory, spec.name), names.join(""))),
    );
    return { all, remove, abort };
  } catch (error) {
    await remove();
    throw error;
  }
}

async function boot(spec: MachineSpec, host: Host, root: string, names: string): Promise<Machine> {
  const home = `/home/${spec.name}`;
  for (const path of ["/tmp", "/root", "/run", "/etc", home]) mkdirSync(root + path, { recursive: true });
  chmodSync(`${root}/tmp`, 0o1777);
  writeFileSync(`${root}/etc/hosts`, `127.0.0.1 localhost\n${names}`);
  // No server listens at this address, so only tasks can resolve the cluster's names, as on a machine with its default resolver.
  writeFileSync(`${root}/etc/resolv.conf`, "nameserver 127.0.0.53\n");
  const setup = [
    `hostname ${spec.name}`,
    // Docker gives this interface the same address on every machine. A program that advertises it is unreachable.
    "ip link add docker0 type bridge",
    "ip addr add 172.17.0.1/16 dev docker0",
    "ip link set docker0 up",
    ...Object.entries(spec.mounts).flatMap(([target, source]) => [
      `mkdir -p "$(dirname '.${target}')"`,
      `if [ -d '${source}' ]; then mkdir -p '.${target}'; else touch '.${target}'; fi`,
      `mount --bind '${source}' '.${target}'`,
    ]),
    // The paths are relative, because these mounts can hide the absolute path of the working directory.
    ...["etc/hosts", "etc/resolv.conf", "run", "home", "root", "tmp"].map(
      (path) => `mount --no-mtab --no-canonicalize --rbind ${path} /${path}`,
    ),
    "echo booted",
    "exec sleep infinity",
  ];
  const unshare = [...host.prefix, "unshare", "--mount", "--uts", "sh", "-ec", setup.join("\n")];
  const holder = start("/usr/bin/env", unshare, { cwd: root });
  await holder.waitForOutput("booted", 60_000);
  const enter = [`--target=${holder.pid}`, "--net", "--mount", "--uts"];
  return {
    name: spec.name,
    ip: spec.ip,
    host,
    prefix: ["/usr/bin/nsenter", ...enter],
    home,
    pathOf: (path) => `/proc/${holder.pid}/root${path}`,
    start: (lines, directory = home) =>
      start("/usr/bin/nsenter", [...enter, "/bin/sh", "-ec", `cd '${directory}'\n${lines}`], {
        env: { HOME: home, ...spec.env },
        withServiceDiscovery: true,
      }),
    setLink: (up) => host.setLink(up),
    powerOff: async () => {
      host.setLink(false);
      await killAll(host);
    },
  };
}

async function killAll(host: Host): Promise<void> {
  await eventually(`the processes on ${host.ip} exit`, () => killProcesses(host) === 0, 60_000);
}

/** Kills the processes in the host's network namespace, and returns their number. */
function killProcesses(host: Host): number {
  const pids = execFileSync("ip", ["netns", "pids", host.netns], { encoding: "utf8" }).split("\n").filter(Boolean);
  for (const pid of pids) {
    try {
      process.kill(Number(pid), "SIGKILL");
    } catch {
      // The process has already exited.
    }
  }
  return pids.length;
}
