import { type ResourceLimits, Worker } from "node:worker_threads";
import { errorMessage } from "@mesolite/base/error-message";
import { heapLimitMiB, StartError, type StartErrorCode } from "@mesolite/service";

interface Exit {
  readonly why: string;
  readonly exitStatus: number;
  /** Set if the start failed with a `StartError`. */
  readonly code?: StartErrorCode | undefined;
}

/** The messages from a component's thread to its supervisor. */
export type FromComponent<Ready> =
  | { readonly kind: "ready"; readonly ready: Ready }
  /** The reason for the exit, sent just before the thread exits. */
  | ({ readonly kind: "ended" } & Exit)
  /** The component has stopped on request. */
  | { readonly kind: "stopped"; readonly runningTasks: number };

/** The messages from the supervisor to a component's thread. */
export type ToComponent =
  | { readonly kind: "start"; readonly lastExit: string | undefined; readonly context: unknown }
  | { readonly kind: "masterStarted" }
  | { readonly kind: "stop" };

export interface SupervisorOptions<Ready> {
  /** The name of the component's log, such as `mesos-master`. */
  readonly name: string;
  /** The file URL of the thread's program, which waits for the `start` message. */
  readonly program: string;
  readonly data: unknown;
  /** Returns the `context` of each `start` message. */
  readonly context?: () => unknown;
  /** The first start waits for this promise. Restarts do not. */
  readonly after?: Promise<unknown>;
  /** Called after every successful start, including restarts. */
  readonly onReady?: (ready: Ready) => void;
  /** Shows a one-line message to the user. */
  readonly notify: (line: string) => void;
  readonly timing?: SupervisionTiming;
}

export interface SupervisionTiming {
  /** The delay before the first restart. It doubles with each further restart. */
  readonly initialBackoffMs: number;
  readonly maxBackoffMs: number;
  /** The backoff is reset if a component has run for this long before it exits. */
  readonly backoffResetMs: number;
  /** The thread is terminated if it takes longer than this to stop. */
  readonly stopTimeoutMs: number;
}

const defaultTiming: SupervisionTiming = {
  initialBackoffMs: 500,
  maxBackoffMs: 30_000,
  backoffResetMs: 60_000,
  stopTimeoutMs: 10_000,
};

/**
 * Limits the young generation of each thread's heap to a third of the default size. Across three threads, a limit of 4 MB
 * saves 50 MB of memory compared with 16 MB, at the cost of slightly more frequent garbage collections.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 4, ...oldGenerationLimit() };

/** V8 ignores this limit if the process has `--max-old-space-size`, so the operator's setting takes precedence. */
function oldGenerationLimit(): ResourceLimits {
  const limitMiB = heapLimitMiB();
  return limitMiB === undefined ? {} : { maxOldGenerationSizeMb: limitMiB };
}

/**
 * Runs a cluster component in its own thread and restarts it when it exits, so that an exception or a full heap affects only that
 * component. Threads are used instead of processes because they share the Node runtime, which saves about 30 MB per component.
 */
export class Supervisor<Ready> {
  readonly #options: SupervisorOptions<Ready>;
  readonly #timing: SupervisionTiming;
  readonly #firstStart = Promise.withResolvers<Ready>();
  /**
   * Settles with the result of the first start. A failed first start is not retried, because the user is waiting and can read the
   * error.
   */
  readonly started: Promise<Ready>;
  #worker: Worker | undefined;
  #backoffMs: number;
  #restart: NodeJS.Timeout | undefined;
  #hasRun = false;
  #readyAtMs: number | undefined;
  #stopping = false;
  #runningTasks: number | undefined;

  constructor(options: SupervisorOptions<Ready>) {
    this.#options = options;
    this.#timing = options.timing ?? defaultTiming;
    this.#backoffMs = this.#timing.initialBackoffMs;
    this.started = this.#firstStart.promise;
    this.started.catch(() => {}); // Avoids an unhandled rejection if this start fails while the caller is still awaiting another supervisor.
    const worker = this.#run();
    void (options.after ?? Promise.resolve()).then(
      () => send(worker, { kind: "start", lastExit: undefined, context: options.context?.() }),
      () => {}, // `after` was rejected, so the caller will stop this component.
    );
  }

  /** Sends a message to the component, even while it is starting. The message is dropped if the thread is down. */
  send(message: ToComponent): void {
    if (this.#worker) send(this.#worker, message);
  }

  /**
   * Stops the component permanently.
   * @returns the number of tasks that keep running, or undefined if it is unknown
   */
  async stop(): Promise<number | undefined> {
    this.#stopping = true;
    clearTimeout(this.#restart);
    const worker = this.#worker;
    if (!worker) return undefined;
    const ended = new Promise((resolve) => worker.once("exit", resolve));
    if (this.#readyAtMs === undefined) void worker.terminate();
    else send(worker, { kind: "stop" });
    const stopTimer = setTimeout(() => void worker.terminate(), this.#timing.stopTimeoutMs);
    await ended;
    clearTimeout(stopTimer);
    return this.#runningTasks;
  }

  #run(): Worker {
    const worker = new Worker(new URL(this.#options.program), {
      workerData: this.#options.data,
      resourceLimits,
      // If this were true, an exiting thread would close every file descriptor number that it has ever opened. Sockets have
      // already closed their descriptors, and those numbers may now belong to another thread.
      trackUnmanagedFds: false,
    });
    this.#worker = worker;
    let end: Exit | undefined;
    worker.on("message", (message: FromComponent<Ready>) => {
      if (message.kind === "ready") this.#ready(message.ready);
      else if (message.kind === "ended") end = message;
      else this.#runningTasks = message.runningTasks;
    });
    worker.on("error", (error) => {
      end ??= { why: `${this.#options.name} crashed: ${describe(error)}`, exitStatus: 1 };
    });
    worker.once("exit", (status) => {
      this.#onExit(end ?? { why: `${this.#options.name} exited with status ${status}`, exitStatus: status });
    });
    return worker;
  }

  #ready(ready: Ready): void {
    this.#readyAtMs = performance.now();
    this.#hasRun = true;
    this.#firstStart.resolve(ready);
    this.#options.onReady?.(ready);
  }

  #onExit({ why, exitStatus, code }: Exit): void {
    const { initialBackoffMs, maxBackoffMs, backoffResetMs } = this.#timing;
    const uptimeMs = this.#readyAtMs === undefined ? 0 : performance.now() - this.#readyAtMs;
    this.#worker = undefined;
    this.#readyAtMs = undefined;
    if (this.#stopping) return;
    if (!this.#hasRun) return this.#firstStart.reject(new StartError(why, exitStatus, code));
    if (uptimeMs >= backoffResetMs) this.#backoffMs = initialBackoffMs;
    const backoffMs = this.#backoffMs;
    this.#backoffMs = Math.min(backoffMs * 2, maxBackoffMs);
    this.#options.notify(`${why}. Restarting in ${backoffMs / 1_000} s; tasks keep running`);
    this.#restart = setTimeout(
      () => send(this.#run(), { kind: "start", lastExit: why, context: this.#options.context?.() }),
      backoffMs,
    );
  }
}

function send(worker: Worker, message: ToComponent): void {
  worker.postMessage(message); // oxlint-disable-line unicorn/require-post-message-target-origin -- A thread has no origin.
}

function describe(error: unknown): string {
  const { code } = error as { readonly code?: string };
  return code === "ERR_WORKER_OUT_OF_MEMORY" ? "out of memory" : errorMessage(error);
}
