/**
 * Measures directories with `du`, in a small shell that waits for orders. Spawning blocks Node in proportion to its heap, so that it is started
 * once and early; and its answers come through a pipe, for a full disk is when they count most.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { systemPath } from "../../process/system-program.ts";
import { shellQuote } from "../../process/shell-quote.ts";

/** Of each line, shell words, the directories are measured; an empty line ends the answer. Links are not followed, mounts not entered. */
const program = `while IFS= read -r line; do eval "set -- $line"; du -skx -- "$@" 2> /dev/null; echo; done`;

/** Behind the tasks in the queues for disk and processors, and not last: one that fills the disk keeps both busy. */
const politely = 'exec ionice -c 2 -n 7 -t nice -n 10 /bin/sh -c "$0"';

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
   * The bytes that each directory takes on the disk: of sparse files what is written, of several links to a file one. One at a time.
   * @param directories absolute paths without newlines; those that don't exist are missing in the answer
   * @throws when the shell ended meanwhile; the next call starts another one
   */
  measure(directories: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const child = (this.#child ??= this.#start());
    return new Promise((resolve, reject) => {
      this.#waiting = { sizes: new Map(), resolve, reject };
      child.stdin?.write(`${directories.map(shellQuote).join(" ")}\n`);
    });
  }

  /** Ends it with the `du` that it runs. */
  close(): void {
    const child = this.#child;
    this.#gone(child, "it was closed");
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
    try {
      process.kill(-child.pid, "SIGKILL");
    } catch {
      // It has just ended.
    }
  }

  #start(): ChildProcess {
    const child = spawn("/bin/sh", ["-c", politely, program], {
      stdio: ["pipe", "pipe", "ignore"],
      env: { PATH: systemPath() },
      cwd: "/",
      detached: true,
    });
    child.unref();
    child.stdin?.on("error", () => undefined); // A write to a dead shell: `exit` tells.
    child.on("error", (error) => this.#gone(child, error.message));
    child.on("exit", (code, signal) => this.#gone(child, signal ?? `status ${code}`));
    let rest = "";
    child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) this.#hear(line);
    });
    return child;
  }

  #hear(line: string): void {
    const waiting = this.#waiting;
    if (line === "") {
      this.#waiting = undefined;
      return waiting?.resolve(waiting.sizes);
    }
    const tab = line.indexOf("\t");
    waiting?.sizes.set(line.slice(tab + 1), Number(line.slice(0, tab)) * 1024);
  }

  #gone(child: ChildProcess | undefined, why: string): void {
    if (this.#child !== child) return;
    this.#child = undefined;
    this.#waiting?.reject(new Error(`du could not be run: ${why}`));
    this.#waiting = undefined;
  }
}
