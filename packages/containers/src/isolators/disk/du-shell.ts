/**
 * Measures directories by running `du` from a small, long-lived shell. The shell is started once and early, because spawning a
 * process blocks Node for a time proportional to its heap size. The shell returns its results through a pipe instead of a file,
 * so that measuring still works when the disk is full.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { shellWord } from "@mesolite/base";
import { withoutPriority } from "../../cgroup/daemon-cgroups.ts";
import { systemPath } from "../../process/system-program.ts";

/**
 * Each input line is a list of shell-quoted directories to measure. An empty line ends the response. Symlinks are not followed
 * and mounts are not entered.
 */
const program = `while IFS= read -r line; do eval "set -- $line"; du -skx -- "$@" 2> /dev/null; echo; done`;

/**
 * Runs `du` at a lower I/O and CPU priority than tasks. The lowest possible priority is not used, because a task that is filling
 * the disk could then starve `du`.
 */
const atLowPriority = 'exec ionice -c 2 -n 7 -t nice -n 10 /bin/sh -c "$0"';

interface Waiting {
  readonly sizes: Map<string, number>;
  readonly resolve: (sizes: ReadonlyMap<string, number>) => void;
  readonly reject: (error: Error) => void;
}

export class DuShell {
  #child: ChildProcess | undefined;
  #waiting: Waiting | undefined;

  constructor() {
    this.#child = this.#start();
  }

  /**
   * Returns the disk usage of each directory in bytes. Sparse files count by their allocated size, and hard links count once.
   * Only one call may be in progress at a time.
   * @param directories absolute paths without newlines. Those that do not exist are omitted from the result.
   * @throws if the shell exits during the call. The next call starts a new one.
   */
  measure(directories: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const child = (this.#child ??= this.#start());
    return new Promise((resolve, reject) => {
      this.#waiting = { sizes: new Map(), resolve, reject };
      child.stdin?.write(`${directories.map(shellWord).join(" ")}\n`);
    });
  }

  /** Kills the shell and any `du` that it is running. */
  close(): void {
    const child = this.#child;
    this.#onExit(child, "it was closed");
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
    try {
      process.kill(-child.pid, "SIGKILL");
    } catch {
      // The shell has just exited.
    }
  }

  #start(): ChildProcess {
    const child = spawn(...withoutPriority("/bin/sh", ["-c", atLowPriority, program]), {
      stdio: ["pipe", "pipe", "ignore"],
      env: { PATH: systemPath() },
      cwd: "/",
      detached: true,
    });
    child.unref();
    child.stdin?.on("error", () => undefined); // A write to a dead shell fails, but the `exit` event reports that.
    child.on("error", (error) => this.#onExit(child, error.message));
    child.on("exit", (code, signal) => this.#onExit(child, signal ?? `status ${code}`));
    let rest = "";
    child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) this.#onLine(line);
    });
    return child;
  }

  #onLine(line: string): void {
    const waiting = this.#waiting;
    if (line === "") {
      this.#waiting = undefined;
      return waiting?.resolve(waiting.sizes);
    }
    const tab = line.indexOf("\t");
    waiting?.sizes.set(line.slice(tab + 1), Number(line.slice(0, tab)) * 1024);
  }

  #onExit(child: ChildProcess | undefined, reason: string): void {
    if (this.#child !== child) return;
    this.#child = undefined;
    this.#waiting?.reject(new Error(`du could not be run: ${reason}`));
    this.#waiting = undefined;
  }
}
