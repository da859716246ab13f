/**
 * Generates the script that a container's supervisor runs. A supervisor is a small `/bin/sh` process in its own session. It
 * claims the launch by creating the record file, joins the cgroups, starts the command and records its exit status. None of this
 * depends on the agent, which may have died in the meantime.
 *
 * The supervisor writes only to the record file (see record.ts). The first write allocates the file's disk block, so the exit
 * status can be recorded even if the disk fills up later. The supervisor then notifies the agent through a FIFO. It opens the
 * FIFO read-write, so that it neither blocks nor fails if there is no reader.
 */
import {
  defaultPath,
  type Environment,
  type LinuxSettings,
  type LogStream,
  type RunnableCommand,
  shellWord,
  type WithSecrets,
} from "@mesolite/base";
import type { SystemUser } from "../sandbox/system-user.ts";
import type { ProcessPlan } from "./apply-plan.ts";
import { execLimitProblem } from "./exec-limits.ts";
import { linuxArgs } from "./linux-args.ts";
import { inNamespaces, leaveNamespaces } from "./namespaces.ts";
import { systemProgram } from "./system-program.ts";

/** The paths of the FIFOs of a process container. */
export type LogPipes = Readonly<Record<LogStream, string>>;

export interface CommandText extends WithSecrets {
  readonly command: RunnableCommand;
  readonly environment: Environment;
  readonly cwd: string;
  /**
   * `stdout` and `stderr` are absolute paths of files to append to. If both are absent, the command inherits the shell's output.
   */
  readonly stdout?: string;
  readonly stderr?: string;
  /** Whether the command inherits the shell's stdin instead of reading /dev/null. */
  readonly keepsInput?: boolean;
  /** Undefined means the agent's own user. */
  readonly user?: SystemUser;
  readonly linux?: LinuxSettings | undefined;
  /**
   * The file that contains `environmentText`. The shell opens and unlinks it before reading it. If absent, the environment is
   * inlined in the script.
   */
  readonly environmentFile?: string | undefined;
}

export interface LaunchScript extends CommandText {
  readonly containerId: string;
  /** Identifies this launch of the container, and names its record. */
  readonly launch: string;
  readonly recordFile: string;
  readonly eventPipe: string;
  /** See `Cgroups.joins`. */
  readonly joins: readonly string[];
  /** See `CommandView`. */
  readonly readOnly: readonly string[];
  readonly plan?: ProcessPlan | undefined;
  /** A FIFO to create as the command's stdin. It never reaches EOF, so clients can attach and detach. */
  readonly inputFile?: string | undefined;
  /** `cgroup.procs` files that are joined only to outlive the agent's systemd unit. See `executorsSlice`. */
  readonly outlivingCgroups: readonly string[];
  /** FIFOs through which the command's output goes to the log writer. If set, they are used instead of `stdout` and `stderr`. */
  readonly logPipes?: LogPipes | undefined;
}

export function launchScript(script: LaunchScript): string {
  const record = shellWord(script.recordFile);
  const pipe = shellWord(script.eventPipe);
  const id = `${script.containerId} ${script.launch}`;
  const typed = script.inputFile === undefined ? undefined : shellWord(script.inputFile);
  const joins = script.joins.map((file) => `echo 0 > ${shellWord(file)}`);
  const fail = (what: string): string => `echo failed ${what} >> ${record}; echo "failed ${id}" 1<> ${pipe}; exit 1`;
  const hasView = script.plan?.view !== undefined;
  const pipes = script.logPipes && pipeLines(script.logPipes, hasView ? "self" : "/proc/self");
  const cgroups = [
    ...(joins.length === 0 ? [] : [`${joins.join(" && ")} || { ${fail("cgroup")}; }`]),
    ...script.outlivingCgroups.map((file) => `echo $$ 2> /dev/null > ${shellWord(file)}`),
  ];
  const claim = [
    // With noclobber (`set -C`), the redirection fails if the record file exists. Both this shell and a recovering agent may try
    // to create the file, and the one that succeeds has claimed the launch.
    "set -C",
    `echo "pid $$" > ${record} || exit 0`,
    "set +C",
    `exec 2>> ${record}`,
    // The first process of the PID namespace must be in the cgroups too.
    ...(hasView ? cgroups : []),
  ];
  return [
    ...inNamespaces({ readOnly: script.readOnly, ipc: script.linux?.ipc, plan: script.plan }, claim, fail("mount")),
    // The supervisor must survive a SIGTERM to its session. Signals are trapped instead of ignored, because the task would
    // inherit an ignored signal.
    "trap : HUP INT QUIT TERM USR1 USR2 ALRM PIPE",
    ...(pipes?.open ?? []),
    ...(hasView ? [] : cgroups),
    // Do a dry run first, so that settings which the host does not permit are reported as a launch failure.
    ...(hasLinuxSettings(script.linux)
      ? [`${linuxArgs(script.linux, script.user).join(" ")} true || { ${fail("settings")}; }`]
      : []),
    ...(typed === undefined ? [] : [`[ -p ${typed} ] || mkfifo -m 600 ${typed}`, `exec 0<> ${typed}`]),
    "(",
    ...(pipes?.redirect ?? []),
    // The agent may signal the command as soon as it receives "started". The child process therefore sends that event itself, just
    // before the exec. If the event were sent earlier, the child might still have the supervisor's signal handlers.
    commandText({ ...script, keepsInput: typed !== undefined }, `echo "started ${id} $$" 1<> ${pipe}`),
    ")",
    "status=$?",
    ...leaveNamespaces(script.plan),
    "read -r uptime idle < /proc/uptime",
    `echo "ended $status at $uptime" >> ${record}`,
    `echo "ended ${id}" 1<> ${pipe}`,
    ...(pipes?.awaitReader ?? []),
    "",
  ].join("\n");
}

/**
 * Returns the script lines that set up the log FIFOs. The supervisor holds both FIFOs open for reading, so that the command
 * blocks instead of getting SIGPIPE while the log writer restarts.
 * @param self the supervisor's directory in /proc. See `viewCommands`
 */
function pipeLines(pipes: LogPipes, self: string): Readonly<Record<"open" | "redirect" | "awaitReader", readonly string[]>> {
  const [stdout, stderr] = [pipes.stdout, pipes.stderr].map(shellWord);
  return {
    open: [`exec 6<> ${stdout} 7<> ${stderr} 8> ${stderr}`],
    redirect: [`exec > ${stdout} 2>&8 6>&- 7>&- 8>&-`],
    // A FIFO loses its content when the last process closes it, so the supervisor waits for the log writer before it exits. It
    // waits by opening the FIFO for writing, which blocks until there is a reader.
    awaitReader: ["exec 7>&-", `[ -p ${stderr} ] && : > ${self}/fd/8`],
  };
}

function hasLinuxSettings(linux: LinuxSettings | undefined): linux is LinuxSettings {
  return linux?.capabilities !== undefined || linux?.limits !== undefined;
}

/** Returns shell code that execs the command in `cwd` with exactly `environment`. `last` runs just before the exec. */
export function commandText(text: CommandText, last?: string): string {
  return text.user ? textAsUser(text, text.user, last) : textAsAgent(text, last);
}

function textAsAgent(text: CommandText, last: string | undefined): string {
  return [
    `exec${inputOf(text)}${outputTo(text.stdout, text.stderr)}`,
    `cd ${shellWord(text.cwd)} || exit 126`,
    ...(last === undefined ? [] : [last]),
    unsetShellVariables,
    ...exportLines(text),
    ["exec", ...(text.linux ? linuxArgs(text.linux, undefined) : []), ...argsWithEnv(text)].join(" "),
  ].join("\n");
}

/**
 * Returns shell code that runs the command as another user. The shell has the agent's privileges until setpriv has switched
 * users, which requires two precautions. First, the shell opens no file in the sandbox, where the user may have placed a symlink.
 * Second, the task's variables are exported under temporary names, so that variables such as LD_PRELOAD cannot affect setpriv.
 *
 * The real names are passed as arguments, but the values are not, because any user can read a process's arguments. Each name is a
 * separate argument, because one argument is limited to 128 KiB.
 */
function textAsUser(text: CommandText, user: SystemUser, last: string | undefined): string {
  const names = exportedNames(text);
  const index = `${carrierPrefix}index`;
  const carrier = `${carrierPrefix}$${index}`;
  const inner = [
    ...(text.stdout === undefined ? [] : [`exec${outputTo(text.stdout, text.stderr, text.cwd)}`]),
    unsetShellVariables,
    `${index}=0`,
    `while [ $${index} -lt ${names.length} ]; do`,
    `  eval "export $1=\\"\\$${carrier}\\"; unset ${carrier}"`,
    `  shift; ${index}=$((${index} + 1))`,
    "done",
    'exec "$@"',
  ].join("\n");
  const shell = ["/bin/sh", "-c", shellWord(inner), "/bin/sh", ...names];
  return [
    `exec${inputOf(text)}${text.stdout === undefined ? "" : " > /dev/null 2>&1"}`,
    `cd ${shellWord(text.cwd)} || exit 126`,
    ...(last === undefined ? [] : [last]),
    ...exportLines(text),
    ["exec", ...linuxArgs(text.linux ?? {}, user), ...shell, ...argsWithEnv(text)].join(" "),
  ].join("\n");
}

/** Returns the variables that the shell exports. The others are passed to `env`. */
function exportedNames(text: CommandText): readonly string[] {
  return Object.keys(withPath(text.environment)).filter((name) => isExported(name, text));
}

function isExported(name: string, { secretVariables }: WithSecrets): boolean {
  // Variables that bash would overwrite are normally passed as arguments to `env`. Secrets are exported anyway, because any user
  // can read a process's arguments.
  return isPlainName(name) && (!bashNames.has(name) || secretVariables?.includes(name) === true);
}

/** Returns the quoted command, prefixed with `env` for the variables that a shell cannot export. */
function argsWithEnv(text: CommandText): readonly string[] {
  const names = Object.keys(text.environment).filter((name) => !isExported(name, text));
  return [...envArgs(names, text.environment).map(shellWord), ...commandArgs(text.command)];
}

function envArgs(names: readonly string[], environment: Environment): readonly string[] {
  return names.length === 0 ? [] : [systemProgram("env"), ...names.map((name) => `${name}=${environment[name] ?? ""}`)];
}

/**
 * Returns the `env` arguments (unquoted) to put in front of a command that is started through a second shell. They restore the
 * variables that the second shell changes.
 */
export function restoreEnvArgs(text: Pick<CommandText, "environment" | "secretVariables">): readonly string[] {
  const names = Object.keys(text.environment).filter((name) => isShellName(name) && !isExported(name, text));
  return envArgs(names, text.environment);
}

/** Returns shell code that exports the command's variables, except those that a shell cannot export. */
export function environmentText(text: CommandText): string {
  const environment = withPath(text.environment);
  const assignments = exportedNames(text).map(
    (name, index) => `${text.user ? `${carrierPrefix}${index}` : name}=${shellWord(environment[name] ?? "")}`,
  );
  return `export ${assignments.join(" ")}`;
}

/**
 * Returns the script lines that export the command's variables. An environment file is deleted before it is sourced, so that `rm`
 * does not run with the task's variables.
 */
function exportLines(text: CommandText): readonly string[] {
  if (text.environmentFile === undefined) return [environmentText(text)];
  const file = shellWord(text.environmentFile);
  return [`exec 9< ${file} && ${shellWord(systemProgram("rm"))} -f ${file} && . /dev/fd/9 && exec 9<&- || exit 126`];
}

/** The prefix of the temporary names that the task's variables have while the shell still has the agent's privileges. */
const carrierPrefix = "mesolite_env_";

/** Removes the variables that the shell exports automatically. A command must see only the variables that it was given. */
const unsetShellVariables = "unset PWD OLDPWD";

function withPath(environment: Environment): Environment {
  return { PATH: defaultPath, ...environment };
}

function inputOf({ keepsInput = false }: CommandText): string {
  return keepsInput ? "" : " < /dev/null";
}

function outputTo(stdout: string | undefined, stderr = stdout, cwd = ""): string {
  if (stdout === undefined || stderr === undefined) return "";
  const [out, err] = [stdout, stderr].map((path) => shellWord(cwd === "" ? path : relativeTo(cwd, path)));
  return ` >> ${out} 2>> ${err}`;
}

/** Returns a relative path if possible, because the user may not have access to the directories above its sandbox. */
function relativeTo(directory: string, path: string): string {
  return path.startsWith(`${directory}/`) ? `.${path.slice(directory.length)}` : path;
}

/** Returns the command as quoted shell words. `sh` cannot set argv[0], so argv[0] is always the command's file name. */
export function commandArgs(command: CommandText["command"]): readonly string[] {
  if (command.kind === "shell") return ["/bin/sh", "-c", shellWord(command.value)];
  return [command.file, ...command.argv.slice(1)].map(shellWord);
}

/** Whether a shell can export this name without giving it a special meaning. Other names are passed to `env`. */
function isPlainName(name: string): boolean {
  return (
    /^[A-Za-z][A-Za-z0-9_]*$/.test(name) && !shellNames.has(name) && !name.startsWith("BASH") && !name.startsWith(carrierPrefix)
  );
}

function isShellName(name: string): boolean {
  return shellNames.has(name) || bashNames.has(name) || name.startsWith("BASH");
}

/** The variables that Bash computes or resets, even when it runs as /bin/sh. */
const bashNames = new Set([
  "COMP_WORDBREAKS",
  "DIRSTACK",
  "EPOCHREALTIME",
  "EPOCHSECONDS",
  "FUNCNAME",
  "HISTCMD",
  "OPTERR",
  "PIPESTATUS",
  "RANDOM",
  "SECONDS",
  "SRANDOM",
]);

const shellNames = new Set([
  "CDPATH",
  "ENV",
  "EUID",
  "GROUPS",
  "HISTFILE",
  "HISTSIZE",
  "IFS",
  "LINENO",
  "MAIL",
  "MAILCHECK",
  "MAILPATH",
  "OLDPWD",
  "OPTARG",
  "OPTIND",
  "POSIXLY_CORRECT",
  "PPID",
  "PS1",
  "PS2",
  "PS4",
  "PWD",
  "SHELLOPTS",
  "SHLVL",
  "UID",
]);

/** Returns the reason why the system could not run this command, or undefined. */
export function unrunnable(text: Pick<CommandText, "command" | "environment" | "secretVariables" | "user">): string | undefined {
  const args = text.command.kind === "shell" ? [text.command.value] : [text.command.file, ...text.command.argv];
  if (args.some((word) => word.includes("\0")))
    return "the command contains a NUL character, which cannot be passed to a program";
  // A variable that the shell cannot export is passed as an argument, which any user can read.
  const visible = text.secretVariables?.find((name) => !isPlainName(name) || name === "SHELL");
  if (visible !== undefined)
    return `the environment variable ${visible} cannot hold a secret: use a name that begins with a letter and contains only letters, digits and _`;
  for (const [name, value] of Object.entries(text.environment)) {
    if (name === "" || name.includes("=") || name.includes("\0")) return `"${name}" is not a valid environment variable name`;
    if (value.includes("\0")) return `the value of environment variable ${name} contains a NUL character`;
  }
  const carrierBytes = text.user ? `${carrierPrefix}${Object.keys(text.environment).length}`.length : 0;
  return execLimitProblem(args, text.environment, carrierBytes);
}
