// Separate machines on which a test installs the package and runs `mesolite init` or `mesolite join`.
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { finished } from "node:stream/promises";
import { installAs } from "../../examples/installation.ts";
import { addMachines, type Machine } from "./machines.ts";
import { removeCgroups } from "../cgroups.ts";
import { eventually } from "../eventually.ts";
import type { Program } from "../program.ts";

export interface TestMachine extends Machine {
  /** The `--dir` of the machine, as its own processes see it. */
  readonly dir: string;
  /** The same directory as the test process sees it. It stays readable after `powerOff`. */
  readonly dirOnHost: string;
  /** Replaces the installed package with a copy of one of the versions, which takes much less CPU time than running npm again. */
  install(version: string): Promise<void>;
  /** Runs shell lines in the home directory. */
  attempt(lines: string, timeoutMs?: number): Promise<{ status: number | null; output: string }>;
  /** Like `attempt`, but throws an error with the output if a command fails. */
  run(lines: string, timeoutMs?: number): Promise<string>;
  /** Runs a command, and parses its standard output. */
  json<T>(command: string): Promise<T>;
  /**
   * Runs `mesolite WORDS` in the foreground, where WORDS start with `init` or `join`. It first stops the previous such command.
   * @param daemonFlags additional flags after `--`
   * @returns the output, once the machine is ready
   */
  setUp(words: string, daemonFlags?: string): Promise<string>;
  /** Returns the output of the last `setUp`, which continues with the member daemon's log. */
  memberOutput(): string;
}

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
  readonly names: readonly Name[];
  /** The current build is packed and installed as each of these versions. */
  readonly versions: readonly string[];
  /** Directories of the host that every machine sees at the same path. */
  readonly shared?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

const network = "192.168.155";
const prefix = "/run/npm";
const packagesPath = "/run/packages";
const commandTimeoutMs = 90_000;
const setupTimeoutMs = 150_000;
const tailLines = 12;

/** Needs root and iproute2. The machines can reach only each other. */
export async function openTestMachines<Name extends string>(options: TestMachinesOptions<Name>): Promise<TestMachines<Name>> {
  const { directory, names, versions, shared = [] } = options;
  const packages = join(directory, "packages");
  mkdirSync(packages);
  await Promise.all(versions.map((version) => installAs(join(packages, version), version)));
  const cgroup = `mesolite-test-${randomBytes(4).toString("hex")}`;
  const mounts = {
    [`${prefix}/bin/node`]: process.execPath,
    [packagesPath]: packages,
    ...Object.fromEntries(shared.map((path) => [path, path])),
  };
  const env = { PATH: `${prefix}/bin:${process.env["PATH"]}`, ...options.env };
  const machines = await addMachines(
    directory,
    names.map((name, index) => ({ name, ip: `${network}.${11 + index}`, mounts, env })),
  );
  const all = machines.all.map((machine) => testMachine(machine, join(directory, machine.name), `${cgroup}-${machine.name}`));
  return {
    byName: Object.fromEntries(all.map((machine) => [machine.name, machine])) as Record<Name, TestMachine>,
    logTails: () => all.flatMap(logTailsOf).join("\n"),
    close: async () => {
      await machines.remove();
      await removeCgroups(cgroup);
    },
    abort: () => machines.abort(),
  };
}

function testMachine(machine: Machine, root: string, cgroup: string): TestMachine {
  const dir = `${machine.home}/machine`;
  let foreground: Program | undefined;
  const attempt: TestMachine["attempt"] = async (lines, timeoutMs = commandTimeoutMs) => {
    const shell = machine.start(lines);
    try {
      const status = await shell.exited(timeoutMs);
      for (const stream of [shell.child.stdout, shell.child.stderr]) if (stream) await finished(stream);
      return { status, output: shell.output() };
    } finally {
      await shell.stop("SIGKILL");
    }
  };
  const run: TestMachine["run"] = async (lines, timeoutMs) => {
    const { status, output } = await attempt(lines, timeoutMs);
    if (status !== 0) throw new Error(`A command on ${machine.name} exited with status ${status}:\n${lines}\n${output}`);
    return output;
  };
  const setUp = async (words: string, daemonFlags = ""): Promise<string> => {
    await foreground?.stop();
    // The machines share the host's cgroup hierarchies and CPUs.
    const flags = `--agent.cgroups_root=${cgroup} --agent.resources='cpus:8;mem:8192;disk:8192'`;
    const program = machine.start(
      `exec mesolite ${words} --foreground --dir ${dir} --ip ${machine.ip} -- ${flags} ${daemonFlags}`,
    );
    foreground = program;
    const describe = (): string => `mesolite ${words} on ${machine.name}; its output:\n${program.output()}`;
    const isReady = (): boolean => program.output().includes("is ready in the cluster");
    await eventually(describe, () => isReady() || program.child.exitCode !== null, setupTimeoutMs);
    if (!isReady()) throw new Error(`Exit status ${program.child.exitCode} of ${describe()}`);
    return program.output();
  };
  return {
    ...machine,
    dir,
    dirOnHost: join(root, dir),
    install: async (version) => {
      await run(`rm -rf ${prefix}/lib; cp -a --remove-destination ${packagesPath}/${version}/* ${prefix}`);
    },
    attempt,
    run,
    json: async <T>(command: string) => JSON.parse(await run(`${command} 2>stderr.txt || { cat stderr.txt; exit 1; }`)) as T,
    setUp,
    memberOutput: () => foreground?.output() ?? "",
  };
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
  return [tail("member", machine.memberOutput()), ...files];
}

/** Extracts the join tokens, the login command and the administrator's password from the output of `mesolite init`. */
export function parseInitOutput(output: string): { masterToken: string; agentToken: string; login: string; password: string } {
  const [masterToken, agentToken] = [...output.matchAll(/sudo mesolite join (\S+)/g)].map(([, token]) => token);
  const login = /mesolite login .*/.exec(output)?.[0];
  const password = /^Password: (\S+)/m.exec(output)?.[1];
  if (!masterToken || !agentToken || !login || !password) throw new Error(`The output of init is incomplete:\n${output}`);
  return { masterToken, agentToken, login, password };
}
