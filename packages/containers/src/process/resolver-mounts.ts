/**
 * Makes process containers use the resolver that `mesolite dns` publishes, without changing the machine's configuration.
 *
 * The launch helper moves into a mount namespace in which the published files cover the machine's. Tasks, checks, sessions and
 * the fetcher inherit that namespace, so a launch runs no additional program. The helper moves into a new namespace whenever the
 * old one may be out of date.
 *
 * The kernel detaches such a mount when the covered file is replaced, which is how most network managers update resolv.conf. The
 * mounts of running tasks are therefore restored.
 */
import { execFile } from "node:child_process";
import { readFileSync, realpathSync, statSync } from "node:fs";
import { readlink } from "node:fs/promises";
import { promisify } from "node:util";
import { oneLine, shellWord } from "@mesolite/base";
import { systemPath } from "./system-program.ts";

export interface ResolverMountsOptions {
  /** `--resolver_dir` */
  readonly resolverDir: string;
  /** Moves the launch helper. `wrapper` is shell code that takes a command as arguments, and runs it in the new namespace. */
  readonly moveHelper: (wrapper: string) => void;
  readonly hasTasks: () => boolean;
  /** Returns the pids of the launch helper and of all running supervisors. */
  readonly pids: () => readonly number[];
  readonly log: (message: string) => void;
}

interface FileMount {
  readonly source: string;
  /** The path without symlinks. */
  readonly target: string;
}

const pollIntervalMs = 1000;

/** CAP_SYS_CHROOT and CAP_SYS_ADMIN, which entering a mount namespace requires. */
const requiredCapabilities = (1n << 18n) | (1n << 21n);

export function canMountResolver(): boolean {
  const [, effective = "0"] = /^CapEff:\s*(\w+)/m.exec(readOrEmpty("/proc/self/status")) ?? [];
  return process.getuid?.() === 0 && (BigInt(`0x${effective}`) & requiredCapabilities) === requiredCapabilities;
}

export class ResolverMounts {
  readonly #options: ResolverMountsOptions;
  readonly #timer: NodeJS.Timeout;
  /** Identifies the files and host mounts from which the helper's namespace was made. Empty in the agent's own namespace. */
  #helperState = "";
  /** Identifies the files that the running tasks were last checked against. */
  #repairedState = "";
  #nextCheckMs = 0;
  #isRepairing = false;

  constructor(options: ResolverMountsOptions) {
    this.#options = options;
    this.#timer = setInterval(() => void this.#repair(), pollIntervalMs).unref();
  }

  /** Moves the helper if its namespace is out of date. Call this before each script is sent to the helper. */
  beforeLaunch(): void {
    const startedMs = performance.now();
    if (startedMs < this.#nextCheckMs) return;
    const mounts = this.#mounts();
    const state = mounts.length === 0 ? "" : identify(mounts) + unpropagatedMounts(readOrEmpty("/proc/self/mountinfo"));
    // In a burst of launches, checking takes at most 2 % of the time.
    if (mounts.length > 0) this.#nextCheckMs = startedMs + Math.min(100, 50 * (performance.now() - startedMs));
    if (state === this.#helperState) return;
    this.#helperState = state;
    const home = `nsenter --target ${process.pid} --mount --root --wd=/`;
    const script = shellWord(`${mountScript(mounts)}; exec "$@"`);
    this.#options.moveHelper(mounts.length === 0 ? home : `${home} unshare --mount --propagation slave /bin/sh -c ${script} sh`);
  }

  /** A new helper starts in the agent's namespace. */
  onHelperReplaced(): void {
    this.#helperState = "";
    this.#nextCheckMs = 0;
  }

  /** Checks the running tasks again, after the agent has recovered them. */
  onRecovered(): void {
    this.#repairedState = "";
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Returns no mounts if no resolver is published. */
  #mounts(): readonly FileMount[] {
    const { resolverDir } = this.#options;
    if (inodeOf(`${resolverDir}/resolv.conf`) === undefined) return [];
    const mounts = [
      { source: `${resolverDir}/resolv.conf`, target: "/etc/resolv.conf" },
      { source: `${resolverDir}/nsswitch.conf`, target: "/etc/nsswitch.conf" },
      // glibc would send every query to nscd, which uses the machine's name servers.
      { source: "/dev/null", target: "/var/run/nscd/socket" },
    ];
    return mounts.flatMap(({ source, target }) => {
      const resolved = inodeOf(source) === undefined ? undefined : resolvedPath(target);
      return resolved === undefined ? [] : [{ source, target: resolved }];
    });
  }

  async #repair(): Promise<void> {
    // `beforeLaunch` takes care of the helper.
    if (!this.#options.hasTasks()) return;
    const mounts = this.#mounts();
    const state = identify(mounts);
    if (state === this.#repairedState || this.#isRepairing) return;
    this.#repairedState = state;
    this.#isRepairing = true;
    // A task of an earlier agent can be in the machine's namespace, which is that of pid 1, even if this agent has its own.
    const seen = new Set([await namespaceOf(process.pid), await namespaceOf(1), undefined]);
    for (const pid of this.#options.pids()) {
      const namespace = await namespaceOf(pid);
      if (seen.has(namespace)) continue;
      const missing = mounts.filter(({ source, target }) => inodeOf(`/proc/${pid}/root${target}`) !== inodeOf(source));
      if (missing.length === 0 || (await this.#mountIn(pid, missing))) seen.add(namespace);
    }
    this.#isRepairing = false;
  }

  /** Returns false if the process has exited meanwhile. Another process may then still be in its namespace. */
  async #mountIn(pid: number, mounts: readonly FileMount[]): Promise<boolean> {
    const args = ["--target", `${pid}`, "--mount", "--root", "/bin/sh", "-ec", mountScript(mounts)];
    try {
      await promisify(execFile)("nsenter", args, { env: { PATH: systemPath() }, timeout: 10_000 });
    } catch (error) {
      if ((await namespaceOf(pid)) === undefined) return false;
      const { stderr, message } = error as Error & { readonly stderr?: string };
      this.#options.log(`Failed to restore the resolver of running tasks: ${oneLine(stderr || message, 300)}`);
    }
    return true;
  }
}

/** The mounts are read-only, so that a task that writes /etc/resolv.conf does not change it for all others. */
function mountScript(mounts: readonly FileMount[]): string {
  return mounts.map(({ source, target }) => `mount -n --bind -o ro ${shellWord(source)} ${shellWord(target)}`).join("; ");
}

/** Includes the target's change time, because a replaced file can get the inode number of an earlier one. */
function identify(mounts: readonly FileMount[]): string {
  return mounts.map(({ source, target }) => `${inodeOf(source)} ${inodeOf(target)} ${statOf(target)?.ctimeMs}`).join();
}

/**
 * Returns the lines of a mountinfo table whose parent is not a shared mount. Such a mount does not propagate to the helper's
 * namespace, so a task would write to the directory below a newly mounted disk. Under systemd, mounts are shared by default.
 * The mounts that keep the namespaces of containers do not matter.
 */
export function unpropagatedMounts(table: string): string {
  const shared = new Set(table.match(/^\d+(?= \S+ \S+ \S+ \S+ \S+ shared:)/gm));
  return table
    .split("\n")
    .filter((line) => !shared.has(line.split(" ", 2)[1] ?? "") && !line.includes(" - nsfs "))
    .join("\n");
}

function namespaceOf(pid: number): Promise<string | undefined> {
  return readlink(`/proc/${pid}/ns/mnt`).catch(() => undefined);
}

function inodeOf(path: string): string | undefined {
  const stats = statOf(path);
  return stats && `${stats.dev}:${stats.ino}`;
}

function statOf(path: string): { readonly dev: number; readonly ino: number; readonly ctimeMs: number } | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

function resolvedPath(path: string): string | undefined {
  try {
    return statOf(path) && realpathSync.native(path);
  } catch {
    return undefined;
  }
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
