/**
 * Runs a program on volumes whose contents an untrusted task controls. The program gets its own root directory, in which each volume is
 * mounted at `/volumes/NAME` with `nosymfollow` and `nodev`. It can read and create links there, but the kernel refuses to follow them,
 * so a task gains nothing by replacing a directory with a link while the program runs.
 */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { readdirSync } from "node:fs";
import { hostname } from "node:os";
import { defaultPath, shellWord } from "@mesolite/base";
import { findProgram } from "@mesolite/containers";
import { withoutPriority } from "@mesolite/containers/daemon-cgroups";
import { TransferError } from "./transfer-context.ts";

export interface ConfinedCommand {
  /** A name or an absolute path. */
  readonly program: string;
  readonly args: readonly string[];
  readonly volumes: readonly {
    readonly name: string;
    readonly path: string;
    readonly isWritable?: boolean;
    readonly isFile?: boolean;
  }[];
  /** A file outside the system's directories that the program needs. */
  readonly script?: string;
  /** Shows all of the host's directories and processes. Such a program must stop its own children if the agent dies. */
  readonly seesHost?: boolean;
  /** Nothing is inherited from the agent. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly signal: AbortSignal;
  /** Sent on abort, before SIGKILL. Only for a program that sees the host. */
  readonly stopSignal?: NodeJS.Signals;
  /** Also connects file descriptor 3, as `child.stdio[3]`. */
  readonly hasChannel?: boolean;
}

export interface ConfinedExit {
  /** Undefined if a signal killed the program. */
  readonly code: number | undefined;
  /** The start and the end of the error output. */
  readonly stderr: string;
}

export interface ConfinedProcess {
  /** The caller must consume `stdout`. */
  readonly child: ChildProcessWithoutNullStreams;
  /** Settles when the program and its children have exited. Rejects after an abort, or if the program could not be confined. */
  readonly exited: Promise<ConfinedExit>;
}

/** The name and the path of the volume of a program that uses only one. */
export const volumeName = "data";
export const volumeMount: string = `/volumes/${volumeName}`;

/** The new root is assembled over a directory that every host has and that none of the programs needs. */
const root = "/sys";
const systemDirectory = /^(s?bin|lib.*|usr|dev|proc)$/;
const confinedMark = "confined\n";
const mountSystemCalls: Partial<Record<NodeJS.Architecture, number>> = { x64: 165, arm64: 40 };
const stopTimeoutMs = 5000;
const maxStderrLength = 8192;

/** @throws TransferError if the program is not installed */
export function requireProgram(name: string): string {
  const path = findProgram(name);
  if (path !== undefined) return path;
  const source = { setpriv: "util-linux", unshare: "util-linux", find: "findutils", "mkfs.xfs": "xfsprogs" }[name] ?? name;
  throw new TransferError(
    `${name} is not installed on ${hostname()}. Install it there, for example with: apt-get install ${source}`,
  );
}

/** Starts the program, which the kernel kills if the agent dies. @throws TransferError */
export function runConfined(command: ConfinedCommand): ConfinedProcess {
  const { signal } = command;
  signal.throwIfAborted();
  const isRoot = process.getuid?.() === 0;
  const unshare = [requireProgram("unshare"), ...(isRoot ? [] : ["--map-root-user"]), "--mount", "--propagation=slave"];
  if (!command.seesHost) unshare.push("--pid", "--kill-child");
  const shell = ["/bin/sh", "-ec", setupScript(command, isRoot), "sh", ...command.args];
  const child = spawn(...withoutPriority(requireProgram("setpriv"), ["--pdeathsig=KILL", ...unshare, ...shell]), {
    cwd: "/",
    env: { LC_ALL: "C", ...command.environment, PATH: defaultPath },
    stdio: ["pipe", "pipe", "pipe", command.hasChannel ? "pipe" : "ignore"],
    detached: true,
  }) as ChildProcessWithoutNullStreams;
  const exited = waitForExit(child, command).then(({ code, stderr }) => {
    signal.throwIfAborted();
    const start = stderr.indexOf(confinedMark);
    if (start >= 0) return { code, stderr: stderr.slice(start + confinedMark.length).trim() };
    throw new TransferError(
      `Cannot confine ${command.program} to the volume on ${hostname()}: ${stderr.trim()}. ` +
        "The agent needs Linux 5.10, one of util-linux 2.38, Perl and Python 3, and either root or user namespaces",
    );
  });
  exited.catch(() => {}); // The caller may read the output first.
  return { child, exited };
}

/** Skips the cost of the confinement, for `find` and `sync`, which follow no link below their arguments. */
export function runUnconfined(program: "find" | "sync", args: readonly string[], signal: AbortSignal): ConfinedProcess {
  signal.throwIfAborted();
  const child = spawn(...withoutPriority(requireProgram(program), args), {
    cwd: "/",
    env: { LC_ALL: "C", PATH: defaultPath },
    detached: true,
  });
  return { child, exited: waitForExit(child, { signal }).finally(() => signal.throwIfAborted()) };
}

function waitForExit(
  child: ChildProcessWithoutNullStreams,
  { signal, stopSignal }: Pick<ConfinedCommand, "signal" | "stopSignal">,
): Promise<ConfinedExit> {
  let stderr = "";
  let timer: NodeJS.Timeout | undefined;
  const kill = (name: NodeJS.Signals): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, name);
    } catch {
      // The whole process group has exited.
    }
  };
  const stop = (): void => {
    kill(stopSignal ?? "SIGKILL");
    // Unread output would block the program, and delay the `close` event forever.
    child.stdout.unpipe().resume();
    child.stdin.destroy();
    child.stdio[3]?.destroy();
    timer = setTimeout(() => {
      kill("SIGKILL");
      child.stdout.destroy();
    }, stopTimeoutMs);
  };
  return new Promise<ConfinedExit>((resolve, reject) => {
    child.on("error", reject);
    child.on("exit", () => kill("SIGKILL"));
    child.on("close", (code) => resolve({ code: code ?? undefined, stderr }));
    for (const stream of child.stdio) stream?.on("error", () => {}); // The exit code explains a broken pipe.
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
      if (stderr.length > maxStderrLength) stderr = stderr.slice(0, maxStderrLength / 2) + stderr.slice(-maxStderrLength / 2);
    });
    signal.addEventListener("abort", stop);
  }).finally(() => {
    clearTimeout(timer);
    signal.removeEventListener("abort", stop);
  });
}

function setupScript({ program, script, volumes, seesHost }: ConfinedCommand, isRoot: boolean): string {
  const file = program.startsWith("/") ? program : requireProgram(program);
  for (const { name } of volumes)
    if (name.split("/").includes("..")) throw new TransferError(`${JSON.stringify(name)} is not a valid name for a volume`);
  const shown = readdirSync("/", { withFileTypes: true }).filter(({ name }) =>
    seesHost
      ? !["sys", "volumes", "lost+found"].includes(name)
      : systemDirectory.test(name) || [file, script].some((path) => path?.startsWith(`/${name}/`)),
  );
  const links = shown.filter((entry) => entry.isSymbolicLink()).map(({ name }) => shellWord(`/${name}`));
  const directories = shown.filter((entry) => entry.isDirectory()).map(({ name }) => shellWord(`/${name}`));
  const fstab = shown
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name.replace(/[ \t\n\\]/g, (char) => `\\${char.charCodeAt(0).toString(8).padStart(3, "0")}`))
    .map((name) => `/${name} ${root}/${name} none rbind\n`)
    .join("");
  const mountPoint = (name: string): string => shellWord(`${root}/volumes/${name}`);
  const identity = isRoot ? "" : `--map-user=${process.getuid?.()} --map-group=${process.getgid?.()}`;
  return [
    `mount -n -t tmpfs -o mode=755,size=1m confined ${root}`,
    `mkdir -p ${[...directories.map((path) => root + path), ...volumes.map(({ name, isFile }) => mountPoint(isFile ? "" : name))].join(" ")}`,
    ...volumes.filter(({ isFile }) => isFile).map(({ name }) => `: > ${mountPoint(name)}`),
    ...(links.length === 0 ? [] : [`cp -P ${links.join(" ")} ${root}`]),
    `printf %s ${shellWord(fstab)} > ${root}/.fstab`,
    `mount -n --all --fstab ${root}/.fstab`,
    ...volumes.map(
      ({ name, path, isWritable }) =>
        `mount -n -o bind,nosymfollow,nodev,nosuid,noexec,${isWritable ? "rw" : "ro"} ${shellWord(path)} ${mountPoint(name)}`,
    ),
    // Older versions of Linux and of mount silently ignore the option.
    `protected() { [ "$(grep -c ' ${root}/volumes/[^ ]* [^ ]*nosymfollow' /proc/self/mountinfo)" = ${volumes.length} ]; }`,
    "if ! protected; then :",
    ...volumes.map(({ name, isWritable }) => remountCommand(mountPoint(name), isWritable)),
    "fi",
    "protected || { echo the mount option nosymfollow is not supported >&2; exit 1; }",
    `printf ${shellWord(confinedMark)} >&2`,
    `exec unshare ${identity} --root=${root} --wd=/ ${shellWord(file)} "$@"`,
  ].join("\n");
}

/** Makes the system call that `mount` cannot make before util-linux 2.38. Debian and Ubuntu always have Perl, and RHEL has Python. */
function remountCommand(quotedPath: string, isWritable = false): string {
  // MS_BIND, MS_NOSYMFOLLOW, MS_REMOUNT, MS_NOEXEC, MS_NODEV, MS_NOSUID and MS_RDONLY.
  const flags = 4096 | 256 | 32 | 8 | 4 | 2 | (isWritable ? 0 : 1);
  const call = mountSystemCalls[process.arch];
  const perl = call === undefined ? "false" : `perl -e 'exit !!syscall(${call}, 0, $ARGV[0], 0, ${flags}, 0)' ${quotedPath}`;
  const python = `import ctypes as c, os, sys; c.CDLL(None).mount(None, os.fsencode(sys.argv[1]), None, c.c_ulong(${flags}), None)`;
  return `${perl} || python3 -ISc '${python}' ${quotedPath} || :`;
}
