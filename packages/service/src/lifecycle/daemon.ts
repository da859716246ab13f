export { StartError, type StartErrorCode } from "@mesolite/runtime";

/** A running daemon. */
export interface Daemon {
  /** The base URL for clients, such as `http://127.0.0.1:5050`. */
  readonly url: string;
  /** Resolves when the daemon cannot continue. Never resolves after `stop`. */
  readonly failed: Promise<Failure>;
  /** Shuts the daemon down cleanly. The tasks of an agent keep running. */
  stop(): Promise<void>;
  /** Handles SIGUSR1: an agent unregisters and kills its tasks, and then `failed` resolves. */
  leave?(): void;
  /** Stops the tasks gracefully because the machine is shutting down. The caller then calls `stop`. */
  stopTasks?(): Promise<void>;
  /** Set if a new process can take over the ports without closing them. */
  readonly replacement?: Replacement | undefined;
}

export interface Replacement {
  /** Asks the supervisor for a successor. Returns false if the supervisor has exited, or if the replacement has already begun. */
  request(): boolean;
  /** Resolves when a successor has the ports, and this process has served its last client. */
  readonly finished: Promise<void>;
}

export interface Failure {
  readonly message: string;
  /**
   * The error message without the advice to restart the daemon. A supervisor uses this form, because it restarts the daemon
   * itself.
   */
  readonly reason: string;
  readonly exitStatus: number;
}

/**
 * The time limit for a shutdown. A shutdown that takes longer is blocked on a disk or a peer. Exiting anyway is safe, because
 * everything that was acknowledged is already on disk.
 */
const stopTimeoutMs = 10_000;

/** Waits for a shutdown, and logs a warning and returns if it takes longer than `timeoutMs`. */
export async function stopInTime(
  stopping: Promise<void>,
  warn: (line: string) => void,
  timeoutMs = stopTimeoutMs,
): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<void>((resolve) => {
    timer = setTimeout(() => {
      warn(`Shutdown did not finish within ${timeoutMs / 1_000} s; exiting anyway`);
      resolve();
    }, timeoutMs);
  });
  await Promise.race([stopping, timeout]);
  clearTimeout(timer);
}
