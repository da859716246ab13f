/**
 * Starts copy-program.ts. The Docker Engine's archive API is not used, because it acts as root whatever the container's user is, and
 * sees neither tmpfs mounts nor containers without an image.
 */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { closeSync, existsSync, openSync } from "node:fs";
import { constants, open, rmdir } from "node:fs/promises";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import { programBeside } from "@mesolite/base";
import type { CopyReport } from "@mesolite/net";
import { withoutPriority } from "../cgroup/daemon-cgroups.ts";
import { systemProgram } from "../process/system-program.ts";
import type { ContainerEntry, Credentials } from "../container-entry.ts";
import { openMemoryCgroup } from "./memory-cgroup.ts";

interface CopyRequest {
  readonly direction: "in" | "out";
  /** Absolute, as the container sees it. */
  readonly path: string;
  readonly keepsOwners: boolean;
}

export interface CopyJob extends CopyRequest, Pick<Credentials, "user"> {
  /** Set for an upload to a container that has a memory cgroup. */
  readonly freeMemoryBytes: number | undefined;
  /** Replaces `path`. Each of these keeps its whole path in the archive. */
  readonly paths?: readonly string[];
}

export interface Copy {
  readonly input: Writable;
  /** The caller must start reading before it awaits anything else. */
  readonly output: Readable;
  /** Resolves when the process has exited and its output has been read. */
  readonly report: Promise<CopyReport>;
  cancel(): void;
}

const program = fileURLToPath(programBeside(import.meta.url, "copy-program"));
/** How long a cancelled copy may take to remove its incomplete file. */
const cleanupMs = 3_000;
const maxReportLength = 16 * 1024;

/** @throws if the container cannot be entered */
export async function startCopy(entry: ContainerEntry, request: CopyRequest): Promise<Copy> {
  const root = await open(`/proc/${entry.pid}/root`, constants.O_DIRECTORY).catch((error: NodeJS.ErrnoException) => {
    throw error.code === "EACCES" ? new Error("the agent must run as root to reach the files of this container") : error;
  });
  const cgroup = request.direction === "in" ? await openMemoryCgroup(entry).catch(() => undefined) : undefined;
  try {
    // This call also confirms that the directory which is now open belongs to the container.
    const credentials = await entry.credentials();
    const isRoot = process.getuid?.() === 0;
    const user = isRoot && credentials.user?.uid ? credentials.user : undefined;
    const prefix = isRoot && !user ? limitRoot(credentials) : [];
    const job: CopyJob = { ...request, user, freeMemoryBytes: cgroup?.freeBytes };
    const child = spawnProgram(prefix, job, [root.fd, cgroup?.procs.fd ?? "ignore"]);
    // If the container exits while the copy is in its cgroup, the engine fails to remove that, and does not retry.
    child.once("exit", () => {
      if (cgroup && !existsSync(`/proc/${entry.pid}`)) rmdir(cgroup.directory).catch(() => undefined);
    });
    return watch(child);
  } finally {
    for (const handle of [root, cgroup?.procs]) handle?.close().catch(() => undefined);
  }
}

/** Archives paths of a sandbox whose container has exited. A link cannot lead out of the sandbox. */
export function packSandbox(sandboxDir: string, paths: readonly string[]): Copy {
  const root = openSync(sandboxDir, constants.O_DIRECTORY | constants.O_NOFOLLOW);
  try {
    const job: CopyJob = { direction: "out", path: "/", paths, keepsOwners: false, user: undefined, freeMemoryBytes: undefined };
    return watch(spawnProgram([], job, [root]));
  } finally {
    closeSync(root);
  }
}

function spawnProgram(
  prefix: readonly string[],
  job: CopyJob,
  descriptors: readonly (number | "ignore")[],
): ChildProcessWithoutNullStreams {
  const [file, ...args] = [...prefix, process.execPath, "--max-semi-space-size=1", "--no-opt", program];
  const env = { MESOLITE_COPY: JSON.stringify(job), UV_USE_IO_URING: "0" };
  const child = spawn(...withoutPriority(file, args), { cwd: "/", env, stdio: ["pipe", "pipe", "pipe", ...descriptors] });
  return child as ChildProcessWithoutNullStreams;
}

/** Any other user loses all capabilities when the program switches to it. */
function limitRoot({ user, capabilities }: Credentials): readonly string[] {
  if (!capabilities) return [];
  const groups = user?.groups.length ? `--groups=${user.groups.join(",")}` : "--clear-groups";
  const bounding = ["-all", ...capabilities.map((name) => `+${name}`)].join(",");
  return [systemProgram("setpriv"), `--regid=${user?.gid ?? 0}`, groups, "--inh-caps=-all", `--bounding-set=${bounding}`, "--"];
}

function watch(child: ChildProcessWithoutNullStreams): Copy {
  let text = "";
  child.on("error", ({ message }) => (text = message));
  const { stdin, stdout, stderr } = child;
  for (const stream of [stdin, stdout, stderr]) stream.on("error", () => undefined);
  stderr.setEncoding("utf8").on("data", (more: string) => (text = (text + more).slice(-maxReportLength)));
  return {
    input: stdin,
    output: stdout,
    report: new Promise((resolve) => child.once("close", (_, signal) => resolve(reportOf(text, signal)))),
    cancel: () => {
      stdin.destroy();
      stdout.destroy();
      setTimeout(() => child.kill("SIGKILL"), cleanupMs).unref();
    },
  };
}

function reportOf(text: string, signal: string | null): CopyReport {
  try {
    return JSON.parse(text.slice(text.lastIndexOf("\n") + 1)) as CopyReport;
  } catch {
    const why = signal === null ? `failed: ${text.trim().slice(0, 500)}` : "was killed, possibly at the container's memory limit";
    return { error: `the copying process ${why}`, skipped: [] };
  }
}
