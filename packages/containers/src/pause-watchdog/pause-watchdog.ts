/** A separate process that resumes paused containers if the agent dies or hangs. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { programBeside } from "@mesolite/base";
import { withoutPriority } from "../cgroup/daemon-cgroups.ts";

/** What a process other than the agent needs to resume a container. */
export type ResumeTarget = {
  /** See `executorsSlice`. */
  readonly outlivingCgroups: readonly string[];
} & (
  | { readonly kind: "docker"; readonly socketPath: string; readonly engineId: string }
  | { readonly kind: "process"; readonly containerId: string; readonly pid: number; readonly cgroupFiles: readonly string[] }
);

export interface WatchedPause {
  readonly targets: readonly ResumeTarget[];
  /** While the agent lives, the watchdog does nothing before this time has passed. */
  readonly limitMs: number;
  /** A process that is killed first, because it would save what it reads after the pause. */
  readonly readerPid?: number | undefined;
}

export interface PauseWatchdog {
  /**
   * Call this once, before pausing.
   * @returns the `performance.now()` after which the containers may be running again
   * @throws if the watchdog has exited
   */
  arm(pause: WatchedPause): Promise<number>;
  stop(): void;
}

const program = fileURLToPath(programBeside(import.meta.url, "pause-watchdog-program"));

/** Starting takes some time, so it is separate from arming. */
export function startPauseWatchdog(): PauseWatchdog {
  const child = spawn(...withoutPriority(process.execPath, [program]), {
    cwd: "/",
    env: {},
    stdio: ["pipe", "pipe", "ignore"],
    detached: true,
  });
  const exited = once(child, "exit").then(() => Promise.reject(new Error("the watchdog of the pause has exited")));
  const response = async (): Promise<unknown> => Promise.race([exited, child.stdout ? once(child.stdout, "data") : exited]);
  const started = response();
  started.catch(() => {});
  child.stdin?.on("error", () => {});
  return {
    async arm(pause) {
      await started;
      const deadlineMs = performance.now() + pause.limitMs;
      child.stdin.write(`${JSON.stringify(pause)}\n`);
      await response();
      return deadlineMs;
    },
    stop: () => void child.kill("SIGKILL"),
  };
}
