// Separate machines on which a test installs the package and runs `mesolite init` or `mesolite join`.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { finished } from "node:stream/promises";
import { eventually } from "../eventually.ts";
import type { Program } from "../program.ts";
import { addMachines, Machine, type MachineSpec } from "./machines.ts";
import { installCheckout, installedRelease } from "./packages.ts";

export interface TestMachines<Name extends string> {
  readonly byName: Readonly<Record<Name, TestMachine>>;
  /** Returns the last lines of every daemon's log. */
  logTails(): string;
  close(): Promise<void>;
  /** Removes the namespaces without waiting, for a process that is about to exit. */
  abort(): void;
}

export interface TestMachinesOptions<Name extends string> {
  /** An empty directory for the packages and the machines' files. */
  readonly directory: string;
  /** The machines get consecutive addresses in `network`, from 11 up. */
  readonly names: readonly Name[];
  /** The first three bytes of the addresses. The default is `testNetwork`. */
  readonly network?: string | undefined;
  /** Further bind mounts of single machines. */
  readonly mounts?: Partial<Record<Name, MachineSpec["mounts"]>>;
  /** The released commits that the machines can install instead of the current build. */
  readonly releases?: readonly string[];
  /** Directories of the host that every machine sees at the same path. */
  readonly shared?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly diskGiB?: number;
}

export const testNetwork = "192.168.155";
const prefix = "/run/npm";
const packagesPath = "/run/packages";
const commandTimeoutMs = 180_000;
const tailLines = 12;

/** Needs root and iproute2. The machines can reach only each other. */
export async function openTestMachines<Name extends string>(options: TestMachinesOptions<Name>): Promise<TestMachines<Name>> {
  const { directory, names, network = testNetwork, releases = [], shared = [], diskGiB } = options;
  await installCheckout(join(directory, "package"));
  const mounts: Record<string, string> = {
    [`${prefix}/bin/node`]: process.execPath,
    [`${packagesPath}/current`]: join(directory, "package"),
    ...Object.fromEntries(shared.map((path) => [path, path])),
  };
  for (const commit of releases) mounts[`${packagesPath}/${commit}`] = await installedRelease(commit);
  const env = { PATH: `${prefix}/bin:/usr/sbin:/usr/bin:/sbin:/bin`, ...options.env };
  const specs = names.map((name, index) => {
    const installed = join(directory, name, "npm");
    mkdirSync(installed, { recursive: true });
    const own = { [prefix]: installed, ...mounts, ...options.mounts?.[name] };
    return { name, ip: `${network}.${11 + index}`, mounts: own, env, diskGiB };
  });
  const machines = await addMachines(directory, specs, TestMachine);
  return {
    byName: Object.fromEntries(machines.all.map((machine) => [machine.name, machine])) as Record<Name, TestMachine>,
    logTails: () => machines.all.flatMap(logTailsOf).join("\n"),
    close: () => machines.remove(),
    abort: () => machines.abort(),
  };
}

export class TestMachine extends Machine {
  /** A shell line that sets variables for `setUp`. */
  exports = "";
  /** The default of `--dir`. */
  readonly dir = "/var/lib/mesolite/machine";
  /** The last `mesolite init` or `mesolite join`. Its output continues with the member daemon's log. */
  member: Program | undefined;
  /** Fixed resources make the placement independent of the host. */
  resources = "cpus:8;mem:8192";

  /** `dir` as the test process sees it. Without `diskGiB`, it stays readable after `powerOff`. */
  get dirOnHost(): string {
    return existsSync(this.root + this.dir) ? this.root + this.dir : this.pathOf(this.dir);
  }

  /** Replaces the installed package with a copy, which takes much less CPU time than running npm again. */
  async install(release = "current"): Promise<void> {
    await this.run(`rm -rf ${prefix}/lib; cp -a --remove-destination ${packagesPath}/${release}/* ${prefix}`);
  }

  /** Writes a file in the home directory. A script becomes executable. */
  write(name: string, content: string | Uint8Array): void {
    const path = this.pathOf(`${this.home}/${name}`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content, { mode: typeof content === "string" && content.startsWith("#!") ? 0o755 : 0o644 });
  }

  /** Starts a Docker Engine, and returns the path of its socket for the test process. */
  async startEngine(flags = "--storage-driver overlay2"): Promise<string> {
    await this.start(`exec dockerd ${flags}`).waitForOutput("API listen on", commandTimeoutMs);
    return this.pathOf("/run/docker.sock");
  }

  /** Runs shell lines in the home directory. */
  async attempt(lines: string, timeoutMs = commandTimeoutMs): Promise<{ status: number | null; output: string }> {
    const shell = this.start(lines);
    try {
      const status = await shell.exited(timeoutMs);
      for (const stream of [shell.child.stdout, shell.child.stderr]) if (stream) await finished(stream);
      return { status, output: shell.output() };
    } finally {
      await shell.stop("SIGKILL");
    }
  }

  /** Like `attempt`, but throws an error with the output if a command fails. */
  async run(lines: string, timeoutMs?: number): Promise<string> {
    const { status, output } = await this.attempt(lines, timeoutMs);
    if (status !== 0)
      throw new Error(
        `A command on ${this.name} exited with status ${status}: ${output.trim().split("\n").at(-1)}\n${lines}\n${output}`,
      );
    return output;
  }

  /** Runs a command, and parses its standard output. */
  async json<T>(command: string): Promise<T> {
    return JSON.parse(await this.run(`${command} 2>stderr.txt || { cat stderr.txt; exit 1; }`)) as T;
  }

  /**
   * Runs `mesolite WORDS` in the foreground, where WORDS start with `init` or `join`. It first stops the previous such command.
   * @param daemonFlags additional flags after `--`
   * @returns the output, once the machine is ready
   */
  async setUp(words: string, daemonFlags = ""): Promise<string> {
    await this.member?.stop();
    const flags = `--agent.resources='${this.resources}' ${daemonFlags}`;
    const program = this.start(`${this.exports}\nexec mesolite ${words} --foreground --ip ${this.ip} -- ${flags}`);
    this.member = program;
    const describe = (): string => `mesolite ${words} on ${this.name}; its output:\n${program.output()}`;
    const isReady = (): boolean => program.output().includes("is ready in the cluster");
    await eventually(describe, () => isReady() || program.child.exitCode !== null, commandTimeoutMs);
    if (!isReady()) throw new Error(`Exit status ${program.child.exitCode} of ${describe()}`);
    return program.output();
  }

  /** Sends a signal to a daemon, such as `proxy`. */
  signal(daemon: string, signal: NodeJS.Signals): void {
    const pid = Number.parseInt(readFileSync(join(this.dirOnHost, `run/${daemon}.pid`), "utf8"), 10);
    const [program, ...args] = this.prefix;
    execFileSync(program, [...args, "/bin/sh", "-c", `kill -${signal.slice("SIG".length)} ${pid}`]);
  }
}

/** Returns the paths of the logs of a machine's daemons. */
export function logFilesOf({ dirOnHost }: TestMachine): readonly string[] {
  const logs = join(dirOnHost, "log");
  const names = existsSync(logs) ? readdirSync(logs) : [];
  return names.filter((name) => /^[a-z]+\.log$/.test(name)).map((name) => join(logs, name));
}

function logTailsOf(machine: TestMachine): readonly string[] {
  const tail = (title: string, text: string): string => {
    const lines = text.trimEnd().split("\n").slice(-tailLines);
    return [`==> ${machine.name}: ${title}`, ...lines.map((line) => line.slice(0, 300))].join("\n");
  };
  const files = logFilesOf(machine).map((path) => tail(basename(path), readFileSync(path, "utf8")));
  return machine.member ? [tail("member", machine.member.output()), ...files] : [];
}

/** Extracts the join tokens, the login command and the administrator's password from the output of `mesolite init`. */
export function parseInitOutput(output: string): { masterToken: string; agentToken: string; login: string; password: string } {
  const [masterToken, agentToken] = [...output.matchAll(/sudo mesolite join (\S+)/g)].map(([, token]) => token);
  const login = /mesolite login .*/.exec(output)?.[0];
  const password = /^Password: (\S+)/m.exec(output)?.[1];
  if (!masterToken || !agentToken || !login || !password) throw new Error(`The output of init is incomplete:\n${output}`);
  return { masterToken, agentToken, login, password };
}
