/**
 * The text that a container's supervising shell runs. A supervisor is one small `/bin/sh` in a session of its own: it claims the
 * launch, joins the cgroups, starts the command and records how it ended, with no help from the agent, which may be dead by then.
 *
 * All that it writes goes to one record file (see record.ts) whose block exists from the claim on, so that a full disk can't lose
 * an exit status. After the record it tells the agent through a FIFO opened read-write, which never blocks or fails without a reader.
 */
import { defaultPath, type Environment, type LinuxSettings, type RunnableCommand, type WithSecrets } from "@mesolite/base";
import type { LogPipes } from "../logs/writer-protocol.ts";
import type { SystemUser } from "./system-user.ts";
import type { ProcessPlan } from "./apply-plan.ts";
import { execLimitProblem } from "./exec-limits.ts";
import { linuxWords } from "./linux-words.ts";
import { inOwnPlace } from "./own-place.ts";
import { shellQuote, shellWord } from "./shell-quote.ts";
import { systemProgram } from "./system-program.ts";

export interface CommandText extends WithSecrets {
  readonly command: RunnableCommand;
  readonly environment: Environment;
  readonly cwd: string;
  /** Absolute, like `stderr`; appended to. Both absent: the output of the shell that runs the text. */
  readonly stdout?: string;
  readonly stderr?: string;
  /** It reads what the shell that runs the text reads, instead of nothing. */
  readonly keepsInput?: boolean;
  /** Undefined: as the agent's own user. */
  readonly user?: SystemUser;
  readonly linux?: LinuxSettings | undefined;
  /** Where `environmentText` lies, which the shell removes before it reads it. Absent: the environment stands in the text. */
  readonly environmentFile?: string | undefined;
}

export interface LaunchScript extends CommandText {
  readonly containerId: string;
  /** Which launch of this container: names the record. */
  readonly launch: string;
  readonly recordFile: string;
  readonly eventPipe: string;
  /** `cgroup.procs` files to join. */
  readonly joins: readonly string[];
  /** See `OwnPlace`. */
  readonly readOnly: readonly string[];
  readonly plan?: ProcessPlan | undefined;
  /** A FIFO to make, from which the command reads what is typed, whoever types: it never ends. */
  readonly typedFile?: string | undefined;
  /** `cgroup.procs` files of what only keeps it from ending with the agent's unit: see `executorsSlice`. */
  readonly outlivingCgroups: readonly string[];
  /** FIFOs through which the command's output goes to the log writer. Replaces `stdout` and `stderr`. */
  readonly logPipes?: LogPipes | undefined;
}

export function launchScript(script: LaunchScript): string {
  const record = shellQuote(script.recordFile);
  const pipe = shellQuote(script.eventPipe);
  const id = `${script.containerId} ${script.launch}`;
  const typed = script.typedFile === undefined ? undefined : shellQuote(script.typedFile);
  const joins = script.joins.map((file) => `echo $$ > ${shellQuote(file)}`);
  const fail = (what: string): string => `echo failed ${what} >> ${record}; echo "failed ${id}" 1<> ${pipe}; exit 1`;
  const pipes = script.logPipes && pipeLines(script.logPipes);
  const claim = [
    // With noclobber the redirection is O_EXCL: whoever creates the record owns the launch, this shell or a recovering agent.
    "set -C",
    `echo "pid $$" > ${record} || exit 0`,
    "set +C",
    `exec 2>> ${record}`,
  ];
  return [
    ...inOwnPlace({ readOnly: script.readOnly, ipc: script.linux?.ipc, plan: script.plan }, claim, fail("mount")),
    // Caught, not ignored: an ignored signal would stay ignored in the task. The supervisor must outlive a SIGTERM to its session.
    "trap : HUP INT QUIT TERM USR1 USR2 ALRM PIPE",
    ...(pipes?.open ?? []),
    ...(joins.length === 0 ? [] : [`${joins.join(" && ")} || { ${fail("cgroup")}; }`]),
    ...script.outlivingCgroups.map((file) => `(echo $$ > ${shellQuote(file)}) 2> /dev/null`),
    // Once for nothing, so that what the machine does not permit can be told.
    ...(hasWords(script.linux) ? [`${linuxWords(script.linux, script.user).join(" ")} true || { ${fail("settings")}; }`] : []),
    ...(typed === undefined ? [] : [`[ -p ${typed} ] || mkfifo -m 600 ${typed}`, `exec 0<> ${typed}`]),
    "(",
    ...(pipes?.redirect ?? []),
    // Told by the child: from here on a signal to it counts. Before, it might still have had the supervisor's handlers.
    commandText({ ...script, keepsInput: typed !== undefined }, `echo "started ${id} $$" 1<> ${pipe}`),
    ")",
    "status=$?",
    "read -r uptime idle < /proc/uptime",
    `echo "ended $status at $uptime" >> ${record}`,
    `echo "ended ${id}" 1<> ${pipe}`,
    ...(pipes?.awaitReader ?? []),
    "",
  ].join("\n");
}

/** The supervisor holds both FIFOs open for reading. While the log writer restarts, the command therefore waits and gets no SIGPIPE. */
function pipeLines(pipes: LogPipes): Readonly<Record<"open" | "redirect" | "awaitReader", readonly string[]>> {
  const [stdout, stderr] = [pipes.stdout, pipes.stderr].map(shellQuote);
  return {
    open: [`exec 6<> ${stdout} 7<> ${stderr} 8> ${stderr}`],
    redirect: [`exec > ${stdout} 2>&8 6>&- 7>&- 8>&-`],
    // A FIFO loses its content when the last process closes it. Opening it for writing blocks until the log writer has it open.
    awaitReader: ["exec 7>&-", `[ -p ${stderr} ] && : > /proc/self/fd/8`],
  };
}

function hasWords(linux: LinuxSettings | undefined): linux is LinuxSettings {
  return linux?.capabilities !== undefined || linux?.limits !== undefined;
}

/** Shell text that replaces the shell by the command, in `cwd`, with exactly `environment`; `last` runs just before. */
export function commandText(text: CommandText, last?: string): string {
  return text.user ? textAsUser(text, text.user, last) : textAsAgent(text, last);
}

function textAsAgent(text: CommandText, last: string | undefined): string {
  return [
    `exec${inputOf(text)}${outputTo(text.stdout, text.stderr)}`,
    `cd ${shellQuote(text.cwd)} || exit 126`,
    ...(last === undefined ? [] : [last]),
    unsetShellsOwn,
    ...exportLines(text),
    ["exec", ...(text.linux ? linuxWords(text.linux, undefined) : []), ...wordsWithEnv(text)].join(" "),
  ].join("\n");
}

/**
 * Until setpriv has switched, the shell has the agent's rights: it opens nothing in the sandbox, where the user may have put a link,
 * and carries the environment under names of its own, for LD_PRELOAD and its like would be obeyed by setpriv itself. Not as
 * arguments: these are everybody's to read. Each name is an argument of its own, because one argument holds only 128 KiB.
 */
function textAsUser(text: CommandText, user: SystemUser, last: string | undefined): string {
  const names = exportedNames(text);
  const index = `${carrierPrefix}index`;
  const carrier = `${carrierPrefix}$${index}`;
  const inner = [
    ...(text.stdout === undefined ? [] : [`exec${outputTo(text.stdout, text.stderr, text.cwd)}`]),
    unsetShellsOwn,
    `${index}=0`,
    `while [ $${index} -lt ${names.length} ]; do`,
    `  eval "export $1=\\"\\$${carrier}\\"; unset ${carrier}"`,
    `  shift; ${index}=$((${index} + 1))`,
    "done",
    'exec "$@"',
  ].join("\n");
  const shell = ["/bin/sh", "-c", shellQuote(inner), "/bin/sh", ...names];
  return [
    `exec${inputOf(text)}${text.stdout === undefined ? "" : " > /dev/null 2>&1"}`,
    `cd ${shellQuote(text.cwd)} || exit 126`,
    ...(last === undefined ? [] : [last]),
    ...exportLines(text),
    ["exec", ...linuxWords(text.linux ?? {}, user), ...shell, ...wordsWithEnv(text)].join(" "),
  ].join("\n");
}

/** The variables that a shell exports. The others are handed to `env`. */
function exportedNames(text: CommandText): readonly string[] {
  return Object.keys(withPath(text.environment)).filter((name) => isExported(name, text));
}

function isExported(name: string, { secretVariables }: WithSecrets): boolean {
  // A secret must not become an argument, even if bash would then lose it.
  return isPlainName(name) && (!bashNames.has(name) || secretVariables?.includes(name) === true);
}

/** The quoted command, after `env` with the variables that a shell cannot export. */
function wordsWithEnv(text: CommandText): readonly string[] {
  const names = Object.keys(text.environment).filter((name) => !isExported(name, text));
  return [...envWords(names, text.environment).map(quoteAfterFirst), ...commandWords(text.command)];
}

function quoteAfterFirst(word: string, index: number): string {
  return index === 0 ? shellWord(word) : shellQuote(word);
}

function envWords(names: readonly string[], environment: Environment): readonly string[] {
  return names.length === 0 ? [] : [systemProgram("env"), ...names.map((name) => `${name}=${environment[name] ?? ""}`)];
}

/** For a command that runs through one more shell: unquoted words before it that restore the variables which a shell changes. */
export function restoringWords(text: Pick<CommandText, "environment" | "secretVariables">): readonly string[] {
  const names = Object.keys(text.environment).filter((name) => isShellName(name) && !isExported(name, text));
  return envWords(names, text.environment);
}

/** Shell text that gives a command its variables, as far as a shell can. */
export function environmentText(text: CommandText): string {
  const environment = withPath(text.environment);
  const assignments = exportedNames(text).map(
    (name, index) => `${text.user ? `${carrierPrefix}${index}` : name}=${shellQuote(environment[name] ?? "")}`,
  );
  return `export ${assignments.join(" ")}`;
}

/** The file is gone before anything of it is known: `rm` is not to have the task's variables either. */
function exportLines(text: CommandText): readonly string[] {
  if (text.environmentFile === undefined) return [environmentText(text)];
  const file = shellQuote(text.environmentFile);
  return [`exec 9< ${file} && ${shellWord(systemProgram("rm"))} -f ${file} && . /dev/fd/9 && exec 9<&- || exit 126`];
}

/** What the task's variables are called while the agent's rights last. */
const carrierPrefix = "mesolite_env_";

/** The shell sets and exports these itself; a command must find what it was given and nothing else. */
const unsetShellsOwn = "unset PWD OLDPWD";

function withPath(environment: Environment): Environment {
  return { PATH: defaultPath, ...environment };
}

function inputOf({ keepsInput = false }: CommandText): string {
  return keepsInput ? "" : " < /dev/null";
}

function outputTo(stdout: string | undefined, stderr = stdout, cwd = ""): string {
  if (stdout === undefined || stderr === undefined) return "";
  const [out, err] = [stdout, stderr].map((path) => shellQuote(cwd === "" ? path : seenFrom(cwd, path)));
  return ` >> ${out} 2>> ${err}`;
}

/** Relative where it can be: the user may be kept from the directories above its sandbox. */
function seenFrom(directory: string, path: string): string {
  return path.startsWith(`${directory}/`) ? `.${path.slice(directory.length)}` : path;
}

/** `sh` can't choose argv[0]: a command whose argv[0] differs from its file sees the file there. */
export function commandWords(command: CommandText["command"]): readonly string[] {
  if (command.kind === "shell") return ["/bin/sh", "-c", shellQuote(command.value)];
  return [command.file, ...command.argv.slice(1)].map(shellQuote);
}

/** Names that a shell can export without a meaning of its own; the others are handed to `env`. */
function isPlainName(name: string): boolean {
  return (
    /^[A-Za-z][A-Za-z0-9_]*$/.test(name) && !shellNames.has(name) && !name.startsWith("BASH") && !name.startsWith(carrierPrefix)
  );
}

function isShellName(name: string): boolean {
  return shellNames.has(name) || bashNames.has(name) || name.startsWith("BASH");
}

/** Bash computes or resets these, also when it runs as /bin/sh. */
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

/** Why the system could not run this, or undefined. */
export function unrunnable(text: Pick<CommandText, "command" | "environment" | "secretVariables" | "user">): string | undefined {
  const words = text.command.kind === "shell" ? [text.command.value] : [text.command.file, ...text.command.argv];
  if (words.some((word) => word.includes("\0")))
    return "the command contains a NUL character, which cannot be passed to a program";
  // Others travel as arguments, which everybody can read.
  const visible = text.secretVariables?.find((name) => !isPlainName(name) || name === "SHELL");
  if (visible !== undefined)
    return `the environment variable ${visible} cannot hold a secret: use a name that begins with a letter and contains only letters, digits and _`;
  for (const [name, value] of Object.entries(text.environment)) {
    if (name === "" || name.includes("=") || name.includes("\0")) return `"${name}" is not a valid environment variable name`;
    if (value.includes("\0")) return `the value of environment variable ${name} contains a NUL character`;
  }
  const carrierBytes = text.user ? `${carrierPrefix}${Object.keys(text.environment).length}`.length : 0;
  return execLimitProblem(words, text.environment, carrierBytes);
}
