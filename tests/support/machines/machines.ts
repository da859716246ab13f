// Simulates separate machines. Each has its own network, processes, cgroups, hostname, boot ID, /etc, /var/lib, /tmp, /home, /root
// and /run, so a file or a loopback address of one machine is not available on another.
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../eventually.ts";
import { childrenOf, type Program, start } from "../program.ts";
import { addHosts, type Host } from "./hosts.ts";
import { addMachineCgroups, type MachineCgroups } from "./machine-cgroups.ts";

export interface MachineSpec {
  readonly name: string;
  readonly ip: string;
  /** Files and directories to bind-mount. The key is the path on the machine, below /run, /tmp or /home. */
  readonly mounts: Readonly<Record<string, string>>;
  /** The environment of every command. */
  readonly env: Readonly<Record<string, string>>;
  /** Makes /var/lib/mesolite an ext4 file system of this size, which loses unsynchronized writes in `powerOff`. */
  readonly diskGiB?: number | undefined;
}

export interface Machines<M extends Machine = Machine> {
  readonly all: readonly M[];
  /** Kills every process on the machines, and removes their namespaces. */
  remove(): Promise<void>;
  /** Like `remove`, but does not wait for the processes. An `exit` handler can call it. */
  abort(): void;
}

const dataPath = "/var/lib/mesolite";
/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: the file system writes neither its journal nor its cached data. */
const shutDownFileSystem = 'open D, $ARGV[0] and ioctl D, 0x8004587d, $flags = pack "L", 2 or die $!';

/**
 * Needs root and iproute2.
 * @param directory an empty directory for the machines' files
 */
export async function addMachines<M extends Machine>(
  directory: string,
  specs: readonly MachineSpec[],
  Kind: new (spec: MachineSpec, host: Host, root: string) => M,
): Promise<Machines<M>> {
  const hosts = addHosts(specs.map(({ ip }) => ip));
  const all = specs.map((spec, index) => new Kind(spec, hosts.all[index] as Host, join(directory, spec.name)));
  const remove = async (): Promise<void> => {
    await Promise.all(all.map((machine) => machine.powerOff())).finally(() => hosts.remove());
  };
  try {
    for (const spec of specs) writeFiles(join(directory, spec.name), spec, specs);
    await Promise.all(all.map((machine) => machine.boot()));
  } catch (error) {
    await remove();
    throw error;
  }
  const abort = (): void => {
    for (const machine of all) void machine.powerOff();
    hosts.remove();
  };
  return { all, remove, abort };
}

export class Machine {
  readonly name: string;
  /** The value of HOME on the machine. */
  readonly home: string;
  /** The machine's network alone, for a process that uses the files of the test's host. */
  host: Host;
  /** The directory of the host that holds the machine's files, except /run and a disk. It stays readable after `powerOff`. */
  readonly root: string;
  readonly #spec: MachineSpec;
  #running: { readonly holder: Program; readonly cgroups: MachineCgroups; initPid?: number | undefined } | undefined;

  constructor(spec: MachineSpec, host: Host, root: string) {
    this.name = spec.name;
    this.home = `/home/${spec.name}`;
    this.host = host;
    this.root = root;
    this.#spec = spec;
  }

  get ip(): string {
    return this.host.ip;
  }

  /** The prefix that runs a command on the machine: `[...prefix, program, ...args]`. */
  get prefix(): readonly [string, ...string[]] {
    if (!this.#running) throw new Error(`${this.name} is powered off`);
    const { cgroups, initPid } = this.#running;
    return ["/bin/sh", "-ec", `${cgroups.enter}\nexec nsenter --target=${initPid} -m -n -u -i -p -C "$@"`, "enter"];
  }

  /** Returns the path at which the test process can access a file of the running machine. */
  pathOf(path: string): string {
    return `/proc/${this.#running?.initPid}/root${path}`;
  }

  /** Starts shell lines in `directory`. Use `exec` for a program that must receive signals. */
  start(lines: string, directory = this.home): Program {
    const [program, ...args] = this.prefix;
    return start(program, [...args, "/bin/sh", "-ec", `cd '${directory}'\n${lines}`], {
      env: { HOME: this.home, XDG_CONFIG_HOME: `${this.home}/.config`, ...this.#spec.env },
      withServiceDiscovery: true,
      isWrapper: true,
    });
  }

  /** Limits all processes and their page cache, without swap, and shows that size in /proc/meminfo. It ends at `powerOff`. */
  limitMemory(mib: number): void {
    const [program, ...args] = this.prefix;
    this.#running?.cgroups.limitMemory(mib);
    // After an earlier call, /proc/meminfo is that call's file, which must not be truncated.
    const lines = `file=$(mktemp /run/meminfo.XXXXXX); chmod 644 $file
sed -E 's/^(Mem[A-Za-z]+: +)[0-9]+/\\1${mib * 1024}/' /proc/meminfo > $file; mount --bind $file /proc/meminfo`;
    execFileSync(program, [...args, "/bin/sh", "-ec", lines]);
  }

  /** Disconnects or reconnects the machine's network link. */
  setLink(up: boolean): void {
    this.host.setLink(up);
  }

  /** Starts the machine with its files, an empty /run and a new network stack. */
  async boot(ip = this.ip): Promise<void> {
    this.host = this.host.replace(ip);
    writeFileSync(`${this.root}/boot_id`, `${randomUUID()}\n`);
    const cgroups = addMachineCgroups(this.host.netns);
    const unshare = "unshare --mount --uts --ipc --cgroup --pid --kill-child --mount-proc";
    // The machine stops if the test process dies.
    const lines = `${cgroups.enterRoots}\nexec setpriv --pdeathsig KILL ${this.host.prefix.join(" ")} ${unshare} sh -ec "$0"`;
    const holder = start("/bin/sh", ["-ec", lines, bootScript(this.#spec, cgroups)], { cwd: this.root, isWrapper: true });
    this.#running = { holder, cgroups };
    await holder.waitForOutput("booted", 60_000);
    cgroups.delegate();
    this.#running.initPid = childrenOf(holder.pid)[0];
  }

  /** Simulates a power failure. The link goes down before the processes are killed, so no peer sees a connection close. */
  async powerOff(): Promise<void> {
    if (!this.#running) return;
    const { holder, cgroups, initPid } = this.#running;
    const hasDisk = this.#spec.diskGiB !== undefined && initPid !== undefined;
    this.setLink(false);
    if (hasDisk) execFileSync("perl", ["-e", shutDownFileSystem, this.pathOf(dataPath)]);
    this.#running = undefined;
    await Promise.all([holder.stop("SIGKILL"), cgroups.remove()]);
    const isDetached = (): boolean => execFileSync("losetup", ["--associated", `${this.root}/disk`]).length === 0;
    if (hasDisk) await eventually(`the disk of ${this.name} is detached`, isDetached);
  }
}

function writeFiles(root: string, { name, diskGiB }: MachineSpec, all: readonly MachineSpec[]): void {
  const layers = ["etc", "lib"].flatMap((layer) => [`/upper/${layer}`, `/staging/${layer}`]);
  for (const path of ["/tmp", "/root", "/run", `/home/${name}`, dataPath, "/var/lib/docker", ...layers])
    mkdirSync(root + path, { recursive: true });
  chmodSync(`${root}/tmp`, 0o1777);
  writeFileSync(`${root}/upper/etc/hosts`, `127.0.0.1 localhost\n${all.map((one) => `${one.ip} ${one.name}\n`).join("")}`);
  writeFileSync(`${root}/upper/etc/machine-id`, `${randomUUID().replaceAll("-", "")}\n`);
  // No server listens at this address, so only tasks can resolve the cluster's names, as on a machine with its default resolver.
  writeFileSync(`${root}/upper/etc/resolv.conf`, "nameserver 127.0.0.53\n");
  if (diskGiB !== undefined) execFileSync("mkfs.ext4", ["-q", `${root}/disk`, `${diskGiB}G`], { stdio: "pipe" });
}

/** The paths are relative to the machine's directory, because the mounts can hide its absolute path. */
function bootScript({ name, mounts, diskGiB }: MachineSpec, cgroups: MachineCgroups): string {
  return [
    `hostname ${name}`,
    // Docker gives this interface the same address on every machine. A program that advertises it is unreachable.
    "ip link add docker0 type bridge; ip addr add 172.17.0.1/16 dev docker0; ip link set docker0 up",
    "mount -t tmpfs -o mode=755 run run",
    ...(diskGiB === undefined ? [] : [`mount -o loop disk .${dataPath}`]),
    ...Object.entries(mounts).flatMap(([target, source]) => [
      `mkdir -p "$(dirname '.${target}')"`,
      `if [ -d '${source}' ]; then mkdir -p '.${target}'; else touch '.${target}'; fi`,
      `mount --bind '${source}' '.${target}'`,
    ]),
    "mount --bind boot_id /proc/sys/kernel/random/boot_id",
    "mount -t overlay etc -o lowerdir=/etc,upperdir=upper/etc,workdir=staging/etc /etc",
    "mount -t overlay lib -o lowerdir=/var/lib,upperdir=upper/lib,workdir=staging/lib /var/lib",
    ...[dataPath, "/var/lib/docker", "/run", "/home", "/root", "/tmp"].map(
      (path) => `mkdir -p ${path}; mount --no-mtab --no-canonicalize --rbind .${path} ${path}`,
    ),
    cgroups.mount,
    "mount --make-rshared /",
    "echo booted",
    // The first process must reap orphans.
    "exec perl -e 'while (1) { wait < 0 and sleep 1 }'",
  ].join("\n");
}
