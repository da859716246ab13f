import { Worker } from "node:worker_threads";
import { StartError, type StartErrorCode } from "@mesolite/service";

interface Exit {
  readonly why: string;
  readonly exitStatus: number;
  /** Set if the start failed with a `StartError`. */
  readonly code?: StartErrorCode | undefined;
}

/** What a part's thread tells its supervisor. */
export type FromComponent<Ready> =
  | { readonly kind: "ready"; readonly ready: Ready }
  /** Its last words: it ends now. */
  | ({ readonly kind: "ended" } & Exit)
  /** It was asked to stop and has. */
  | { readonly kind: "stopped"; readonly runningTasks: number };

/** What it is told. */
export type ToComponent =
  | { readonly kind: "start"; readonly lastExit: string | undefined }
  | { readonly kind: "masterStarted" }
  | { readonly kind: "stop" };

export interface SupervisorOptions<Ready> {
  /** As its log is called: `mesos-master`. */
  readonly name: string;
  /** File URL of the program that runs in the thread; it waits for `start`. */
  readonly program: string;
  readonly data: unknown;
  /** The first start waits for this; later ones wait for nobody. */
  readonly after?: Promise<unknown>;
  /** Called whenever it runs, again. */
  readonly onReady?: (ready: Ready) => void;
  /** One line for a person. */
  readonly tell: (line: string) => void;
  readonly timing?: SupervisionTiming;
}

export interface SupervisionTiming {
  /** Before a part that has ended is started again; doubled each time. */
  readonly firstPauseMs: number;
  readonly longestPauseMs: number;
  /** A part that has run for so long has lived well: its next end counts as its first. */
  readonly goodLifeMs: number;
  /** A stop that takes longer is not waited for. */
  readonly stopLimitMs: number;
}

const usualTiming: SupervisionTiming = {
  firstPauseMs: 500,
  longestPauseMs: 30_000,
  goodLifeMs: 60_000,
  stopLimitMs: 10_000,
};

/**
 * Of the heap where objects are born; threads take three times as much by default. Three parts with 4 MB each cost 50 MB less than with 16, and
 * collect a little more often.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 4 };

/**
 * Runs a part of the cluster in a thread of its own, and starts it again when it ends: an exception or a full heap then ends one part and not the
 * cluster. A thread rather than a process: it shares Node itself, some 30 MB a part.
 */
export class Supervisor<Ready> {
  readonly #options: SupervisorOptions<Ready>;
  readonly #timing: SupervisionTiming;
  readonly #firstStart: FirstStart<Ready>;
  /** Settles with the first start. A part that can't start at first is not tried again: a person waits, and reads why. */
  readonly started: Promise<Ready>;
  #worker: Worker | undefined;
  #pauseMs: number;
  #restart: NodeJS.Timeout | undefined;
  #hasRun = false;
  #readyAtMs: number | undefined;
  #stopping = false;
  #runningTasks: number | undefined;

  constructor(options: SupervisorOptions<Ready>) {
    this.#options = options;
    this.#timing = options.timing ?? usualTiming;
    this.#pauseMs = this.#timing.firstPauseMs;
    this.#firstStart = firstStart();
    this.started = this.#firstStart.settled;
    this.started.catch(() => {}); // Whoever started several looks at one first.
    const worker = this.#run();
    void (options.after ?? Promise.resolve()).then(
      () => send(worker, { kind: "start", lastExit: undefined }),
      () => {}, // Nobody will want this one: it is stopped.
    );
  }

  /** Told to the part, also while it starts; nobody hears it while it is away. */
  send(message: ToComponent): void {
    if (this.#worker) send(this.#worker, message);
  }

  /** Ends it for good. @returns how many tasks go on; undefined when it can't say */
  async stop(): Promise<number | undefined> {
    this.#stopping = true;
    clearTimeout(this.#restart);
    const worker = this.#worker;
    if (!worker) return undefined;
    const ended = new Promise((resolve) => worker.once("exit", resolve));
    if (this.#readyAtMs === undefined) void worker.terminate();
    else send(worker, { kind: "stop" });
    const late = setTimeout(() => void worker.terminate(), this.#timing.stopLimitMs);
    await ended;
    clearTimeout(late);
    return this.#runningTasks;
  }

  #run(): Worker {
    const worker = new Worker(new URL(this.#options.program), {
      workerData: this.#options.data,
      resourceLimits,
      // A thread that ends would close every descriptor that it has once opened by number. Sockets have closed theirs by then, and the same
      // numbers may be another thread's.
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
      this.#ended(end ?? { why: `${this.#options.name} exited with status ${status}`, exitStatus: status });
    });
    return worker;
  }

  #ready(ready: Ready): void {
    this.#readyAtMs = performance.now();
    this.#hasRun = true;
    this.#firstStart.resolve(ready);
    this.#options.onReady?.(ready);
  }

  #ended({ why, exitStatus, code }: Exit): void {
    const { firstPauseMs, longestPauseMs, goodLifeMs } = this.#timing;
    const livedMs = this.#readyAtMs === undefined ? 0 : performance.now() - this.#readyAtMs;
    this.#worker = undefined;
    this.#readyAtMs = undefined;
    if (this.#stopping) return;
    if (!this.#hasRun) return this.#firstStart.reject(new StartError(why, exitStatus, code));
    if (livedMs >= goodLifeMs) this.#pauseMs = firstPauseMs;
    const pauseMs = this.#pauseMs;
    this.#pauseMs = Math.min(pauseMs * 2, longestPauseMs);
    this.#options.tell(`${why}. Restarting in ${pauseMs / 1_000} s; tasks keep running`);
    this.#restart = setTimeout(() => send(this.#run(), { kind: "start", lastExit: why }), pauseMs);
  }
}

interface FirstStart<Ready> {
  readonly settled: Promise<Ready>;
  resolve(ready: Ready): void;
  reject(error: Error): void;
}

function firstStart<Ready>(): FirstStart<Ready> {
  let resolve: FirstStart<Ready>["resolve"] = () => {};
  let reject: FirstStart<Ready>["reject"] = () => {};
  const settled = new Promise<Ready>((...settle) => ([resolve, reject] = settle));
  return { settled, resolve: (ready) => resolve(ready), reject: (error) => reject(error) };
}

function send(worker: Worker, message: ToComponent): void {
  worker.postMessage(message); // oxlint-disable-line unicorn/require-post-message-target-origin -- A thread has no origin.
}

function describe(error: unknown): string {
  const { code, message } = error as { readonly code?: string; readonly message?: string };
  return code === "ERR_WORKER_OUT_OF_MEMORY" ? "out of memory" : (message ?? String(error));
}
