/**
 * The launch helper, which starts supervisors. `spawn()` blocks Node for a time proportional to its heap size (131 ms at 1.6 GB).
 * The agent therefore spawns one `/bin/sh` early, while the heap is small, and sends that shell a script path for every launch. A
 * shell is cheaper than a second Node process: it forks in a fraction of a millisecond, and needs 1 MB of memory instead of 40
 * MB.
 *
 * The helper exits when its stdin closes, which happens when the agent exits. If the helper dies, it is restarted and `onLost` is
 * called, because the old helper may not have read all the launches that were sent to it.
 */
import { type ChildProcess, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { oneLine } from "@mesolite/base";
import { withoutPriority } from "../cgroup/daemon-cgroups.ts";
import { originalOpenFiles } from "./open-files.ts";
import { systemPath } from "./system-program.ts";

/**
 * Uses `setsid --fork` instead of `&`, because a shell starts background commands with SIGINT and SIGQUIT ignored, and tasks
 * would inherit that. A line that starts with `!` is shell code for the helper itself. `$1` is the text of this program.
 */
const program = `setsid -f true 2> /dev/null || exit 72
while IFS= read -r file; do
  case $file in
    !*) eval "\${file#?}" ;;
    *) setsid -f /bin/sh "$file" < /dev/null > /dev/null 2>&1 ;;
  esac
done`;

/** Messages for the helper's own exit statuses. */
const reasons: Readonly<Record<number, string>> = {
  72: "setsid with the option -f was not found on this machine: install util-linux",
};

/**
 * The initial delay before the helper is restarted. The delay doubles each time a helper dies soon after starting, which limits
 * the cost of retries on a host that cannot fork.
 */
const firstRestartMs = 50;
const maxRestartMs = 5000;
const stableAfterMs = 10_000;

export interface LaunchHelperOptions {
  /** Called after a dead helper has been replaced. */
  readonly onLost: () => void;
  readonly log: (message: string) => void;
}

export class LaunchHelper {
  readonly #options: LaunchHelperOptions;
  #child: ChildProcess;
  #restartMs = firstRestartMs;
  #closed = false;
  #lastMessage = "";

  constructor(options: LaunchHelperOptions) {
    this.#options = options;
    this.#child = this.#start();
  }

  /** For tests and logs. */
  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Runs the script in a new session. The path must not contain a newline. */
  run(scriptFile: string): void {
    this.#child.stdin?.write(`${scriptFile}\n`);
  }

  /**
   * Restarts the helper's program through `wrapper`, a command that runs its arguments. The helper keeps its pid and its queue. If
   * the wrapper does not work, the helper stays as it is and logs the reason.
   */
  reexecute(wrapper: string): void {
    this.#child.stdin?.write(`!${wrapper} true < /dev/null && exec ${wrapper} /bin/sh -c "$1" sh "$1"\n`);
  }

  close(): void {
    this.#closed = true;
    this.#child.stdin?.end();
  }

  #start(): ChildProcess {
    const startedMs = performance.now();
    // The helper runs in its own session, so that Ctrl-C on the daemon's terminal does not reach its children.
    const openFiles = originalOpenFiles();
    const limited = openFiles === undefined ? program : `ulimit -Sn ${openFiles}\n${program}`;
    const child = spawn(...withoutPriority("/bin/sh", ["-c", limited, "sh", program]), {
      stdio: ["pipe", "ignore", "pipe"],
      env: { PATH: systemPath() },
      cwd: "/",
      detached: true,
    });
    let gone = false;
    const onGone = (reason: string) => {
      if (gone || this.#closed) return;
      gone = true;
      if (performance.now() - startedMs > stableAfterMs) this.#restartMs = firstRestartMs;
      this.#options.log(`the launch helper exited (${reason}); starting a new one`);
      setTimeout(() => this.#restart(), this.#restartMs);
      this.#restartMs = Math.min(this.#restartMs * 2, maxRestartMs);
    };
    child.stdin?.on("error", () => undefined); // A write to a dead helper fails, but the `exit` event reports that.
    (child.stderr as Socket | null)?.unref().on("data", (text: Buffer) => this.#report(oneLine(text.toString(), 300)));
    child.on("error", (error) => onGone(error.message));
    child.on("exit", (code, signal) => onGone(signal ?? reasons[code ?? 0] ?? `status ${code}`));
    return child;
  }

  #report(message: string): void {
    if (message !== this.#lastMessage) this.#options.log(`the launch helper reported an error: ${message}`);
    this.#lastMessage = message;
  }

  #restart(): void {
    if (this.#closed) return;
    this.#child = this.#start();
    this.#options.onLost();
  }
}
