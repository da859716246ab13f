/** Finds the daemons of this machine that are neither managed nor tasks. */
import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { errorMessage } from "@mesolite/base";
import { identityOf, layoutOf } from "@mesolite/member-server/parts";
import { type DaemonCommand, daemonCommand, givenFlags, splitCommandLine } from "./daemon-command.ts";
import { classicUnits, type FoundUnit, readUnits, serviceOf } from "./daemon-units.ts";
import {
  assignments,
  environmentOf,
  isTrusted,
  linkOf,
  type LocalProcess,
  openFileOf,
  supervisedBy,
  textOf,
} from "./local-processes.ts";
import type { FoundDaemon, SurveyRequest, Values } from "./machine-survey.ts";
import { upDaemons } from "./up-daemons.ts";

type Origin = Omit<FoundDaemon, "name" | "flags" | "env">;

export async function findDaemons(request: SurveyRequest, processes: readonly LocalProcess[]): Promise<FoundDaemon[]> {
  const byPid = new Map(processes.map((one) => [one.pid, one]));
  const candidates = processes.filter((one) => (commandOf(one) ?? javaDaemonOf(one)) && !isTaskOrManaged(one, byPid));
  const units = await readUnits(request.systemd, [...classicUnits, ...candidates.flatMap((one) => serviceOf(one) ?? [])]);
  const running = candidates.flatMap((one) => {
    // A daemon from a terminal or from cron is in the cgroup of a service such as ssh, which must keep running.
    const isOwn = ({ name, mainPid }: FoundUnit): boolean =>
      name === serviceOf(one) && (mainPid === one.pid || /meso[sl]|marathon|zookeeper/.test(name));
    return fromProcess(request, one, units.find(isOwn));
  });
  const stopped = units
    .filter((unit) => classicUnits.includes(unit.name) && (unit.isEnabled || unit.isActive))
    .flatMap(({ name: unit, isEnabled, command, env, cwd }) => {
      if (!command || running.some((daemon) => daemon.unit === unit)) return [];
      return fromCommand(request, { uid: 0, unit, isEnabled }, command, env, cwd);
    });
  return [...running, ...stopped];
}

/** Describes an agent without a process or an enabled unit. The files in /etc apply if they name its work directory. */
export function stoppedAgent(request: SurveyRequest, origin: Origin, workDir: string): FoundDaemon {
  const command = { name: "agent", program: "mesos-init-wrapper", args: [], wrapped: "slave" } as const;
  const configured = fromCommand(request, origin, command, {}, "/").find(({ flags }) => flags["work_dir"] === workDir);
  return configured ?? { ...origin, name: "agent", flags: { work_dir: workDir }, env: {} };
}

function commandOf(process: LocalProcess): DaemonCommand | undefined {
  const { argv } = process;
  const command = daemonCommand(argv.length === 1 ? splitCommandLine(argv[0] ?? "") : argv);
  return command && /^(node|(lt-)?mesos-)/.test(executableOf(process)) ? command : undefined;
}

function executableOf({ dir }: LocalProcess): string {
  return basename(linkOf(`${dir}/exe`));
}

function javaDaemonOf({ argv }: LocalProcess): "marathon" | "zookeeper" | undefined {
  if (basename(argv[0] ?? "") !== "java") return undefined;
  if (argv.some((word) => /^org\.apache\.zookeeper\.server\.\S*Main$/.test(word))) return "zookeeper";
  const jar = argv.includes("-jar") ? basename(argv[argv.indexOf("-jar") + 1] ?? "") : "";
  return argv.includes("mesosphere.marathon.Main") || /^marathon(-assembly.*|\.jar)?$/.test(jar) ? "marathon" : undefined;
}

function isTaskOrManaged(process: LocalProcess, byPid: ReadonlyMap<number, LocalProcess>): boolean {
  const env = environmentOf(process);
  if ("MESOS_SANDBOX" in env || env["LIBPROCESS_SSL_KEY_FILE"]?.endsWith(layoutOf("/").key)) return true;
  // A task may have cleared its environment. A set visits each ancestor once, even if a reused pid forms a cycle.
  const ancestors = new Set([process]);
  for (const { parent } of ancestors) ancestors.add(byPid.get(parent) ?? process);
  return [...ancestors].some(supervisedBy);
}

function fromProcess(request: SurveyRequest, process: LocalProcess, unit: FoundUnit | undefined): FoundDaemon[] {
  const { pid, uid, dir } = process;
  const [env, cwd, command] = [environmentOf(process), linkOf(`${dir}/cwd`), commandOf(process)];
  const origin = { uid, process: { pid, identity: identityOf(pid) ?? "" }, unit: unit?.name, isEnabled: unit?.isEnabled };
  if (javaDaemonOf(process) === "zookeeper") return zookeeperOf(origin, resolve(cwd, process.argv.at(-1) ?? ""));
  if (!command || (command.name !== "up" && !executableOf(process).startsWith("node")))
    return [{ ...origin, name: (command?.name ?? "marathon") as FoundDaemon["name"], isApache: true, flags: {}, env: {} }];

  const isUserUnit = !unit && env["SYSTEMD_EXEC_PID"] === String(pid) && textOf(`${dir}/cgroup`).includes("/user@");
  const problem = isUserUnit ? "it runs as a user's systemd unit. Give that unit KillMode=process, and disable it" : undefined;
  const wrapped = wrapperOf(process, command, env);
  const original = unit?.command?.wrapped ? unit.command : wrapped ? { ...command, args: [], wrapped } : command;
  const isPartial = wrapped !== undefined && original !== unit?.command;
  const found = fromCommand(request, { ...origin, problem, isPartial }, original, env, cwd);
  // The files in /etc may have changed since the agent has started.
  const workDir = original.wrapped && openFileOf(process, /^(.*)\/meta\/\d+\.log$/);
  return found.map((daemon) => {
    const isElsewhere = workDir && !textOf(`${daemon.flags["work_dir"]}/meta/lock`).startsWith(`${pid} `);
    return isElsewhere ? { ...daemon, isPartial: true, flags: { ...daemon.flags, work_dir: workDir } } : daemon;
  });
}

/** `mesos-init-wrapper` shows the flags from /etc in its title, which is cut to the length of the original command line. */
function wrapperOf({ dir, argv }: LocalProcess, { program, args }: DaemonCommand, env: Values): DaemonCommand["wrapped"] {
  const isCut = argv.length === 1 && !textOf(`${dir}/cmdline`).endsWith("\0\0");
  const isWrapper = "MESOLITE_OPEN_FILES" in env && (isCut || args.length === 0);
  return (["master", "slave", "agent"] as const).find((name) => isWrapper && program === `mesos-${name}`);
}

function fromCommand(request: SurveyRequest, origin: Origin, command: DaemonCommand, env: Values, cwd: string): FoundDaemon[] {
  const { name, wrapped } = command;
  const typed = command.args.filter((word) => !/^--no[-_]logger$/.test(word));
  try {
    if (name === "up") return upDaemons(request, { ...origin, env: tlsVariables(env, cwd) }, typed, env, cwd);
    const source = wrapped ?? (name === "marathon" && typed.length === 0 ? name : undefined);
    // Variables such as BASH_ENV and MESOLITE_ETC would let another user run commands as this one.
    const files = source && request.settingFiles?.read(source, isTrusted(origin.uid) ? env : emptied(env), typed);
    const all = { ...env, ...files?.env };
    const section = request.daemons?.find((one) => one.name === name);
    const flags = section ? givenFlags(section, [...(files?.args ?? []), ...typed], all, cwd) : {};
    const dataDir = name === "marathon" && { data_dir: resolve(cwd, "marathon-data") };
    return [{ ...origin, name, flags: { ...dataDir, ...flags }, env: tlsVariables(all, cwd) }];
  } catch (error) {
    return [{ ...origin, name: name === "up" ? "master" : name, flags: {}, env: {}, problem: errorMessage(error) }];
  }
}

/** Keeps only the names of the variables that set flags, because those take precedence over some files. */
function emptied(env: Values): Values {
  return Object.fromEntries(Object.keys(env).flatMap((name) => (/^(MESOS|MARATHON)_\w+$/.test(name) ? [[name, ""]] : [])));
}

function tlsVariables(env: Values, cwd: string): Values {
  const entries = Object.entries(env).filter(([name]) => /^(LIBPROCESS|MESOSPHERE)_/.test(name));
  return Object.fromEntries(
    entries.map(([name, text]) => [name, text && /_(FILE|DIR|PATH)$/.test(name) ? resolve(cwd, text) : text]),
  );
}

function zookeeperOf(origin: Origin, config: string): FoundDaemon[] {
  if (existsSync(layoutOf(dirname(dirname(config))).machine)) return [];
  const { clientPort = "2181", dataDir = "" } = assignments(textOf(config).split("\n"));
  return [{ ...origin, name: "zookeeper", flags: { config, clientPort: clientPort.trim(), dataDir: dataDir.trim() }, env: {} }];
}
