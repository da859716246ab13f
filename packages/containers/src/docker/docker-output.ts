/**
 * Copies the output of a Docker container to its sandbox. This code runs in the log writer process, which attaches to the
 * container before it starts and receives its output unaltered. The engine's own log can alter or lose bytes. It is therefore
 * read only to recover output that was missed while the engine or the log writer was restarting.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { LogFiles, OutputSource } from "../logs/output-source.ts";
import type { DockerSource, LogGap } from "../logs/writer-protocol.ts";
import { inspect } from "./docker-recovery.ts";
import { Engine, type EngineError, type InspectResponse } from "./engine.ts";
import { fillGap, type LiveOutput } from "./fill-gap.ts";
import { type OutputFrame, OutputFrames } from "./output-frames.ts";

const retryMs = 500;
/**
 * The maximum amount of new output that is held in memory while missed output is being recovered from the engine's log. The
 * engine buffers the rest.
 */
const maxHeldBytes = 256 * 1024;
/** How long the engine waits for a slow reader after a container has exited. It then discards the unread output. */
const engineDrainTimeoutMs = 2000;
/**
 * How many bytes of output the engine buffers for a reader. A container that writes less than this loses no output, even if
 * `engineDrainTimeoutMs` expires.
 */
const engineBufferBytes = 1e6;

/** The clients by socket path. They are shared, because the engine runs programs to tell each new client its version. */
const engines = new Map<string, Engine>();

export class DockerOutput implements OutputSource {
  readonly ready: Promise<void>;
  readonly ended: Promise<void>;
  readonly #engine: Engine;
  readonly #source: DockerSource;
  readonly #files: LogFiles;
  readonly #flushTimeoutMs: number;
  /**
   * Marks where the output that is missing from the sandbox begins. Undefined while the log writer is attached to the container.
   */
  #gap: LogGap | undefined;
  /**
   * Whether the engine or the log writer was down during the gap. Otherwise the stream only ended before the container's exit was
   * recorded, which is normal with Podman.
   */
  #wasOutage: boolean;
  #connection = new AbortController();
  #receivedBytes = 0;
  #isClosed = false;

  /**
   * @param gap the output that was missed and must be recovered. Absent for a container that has not started yet.
   * @param flushTimeoutMs how long a flush waits if the engine sends no data
   */
  constructor(source: DockerSource, files: LogFiles, gap?: LogGap, flushTimeoutMs = 30_000) {
    this.#engine = engines.get(source.socketPath) ?? new Engine(source.socketPath);
    engines.set(source.socketPath, this.#engine);
    this.#source = source;
    this.#files = files;
    this.#gap = gap;
    this.#wasOutage = gap !== undefined;
    this.#flushTimeoutMs = flushTimeoutMs;
    const first = gap ? undefined : this.#attach();
    this.ready = Promise.resolve(first).then(() => undefined);
    this.ready.catch(() => undefined); // The agent may not be waiting for this promise.
    this.ended = this.#copyUntilExit(first);
  }

  async flush(): Promise<void> {
    let seenBytes = this.#receivedBytes;
    const watchdog = setInterval(() => {
      if (this.#receivedBytes === seenBytes && !this.#isClosed) {
        this.#files.stderr.note("the Docker Engine did not send the end of the container's output; some output may be missing");
        this.close();
      }
      seenBytes = this.#receivedBytes;
    }, this.#flushTimeoutMs);
    await this.ended;
    clearInterval(watchdog);
  }

  close(): void {
    this.#isClosed = true;
    this.#connection.abort();
  }

  async #copyUntilExit(first: Promise<AsyncIterable<Buffer>> | undefined): Promise<void> {
    for (let attached = first; !this.#isClosed; attached = undefined) {
      try {
        if (await (attached ? this.#copy(await attached) : this.#resume(this.#gap ?? { sinceMs: 0 }))) return;
      } catch {
        // The engine is down or rejected the request, for example because the container is paused.
        this.#gap ??= { sinceMs: Date.now() };
        this.#wasOutage = true;
      } finally {
        this.#connection.abort();
      }
      if (this.#isClosed) return;
      this.#connection = new AbortController();
      await sleep(retryMs, undefined, { signal: this.#connection.signal }).catch(() => undefined);
    }
  }

  #attach(): Promise<AsyncIterable<Buffer>> {
    const path = `/containers/${this.#source.container}/attach`;
    const query = { stream: "1", stdout: "1", stderr: "1" };
    return this.#engine.stream({ method: "POST", path, query, signal: this.#connection.signal });
  }

  /** Attaches again and fills the gap. Returns true when the container's output has ended. */
  async #resume(gap: LogGap): Promise<boolean> {
    // Read the state before attaching, because Podman resets an exited container to "created" when a client attaches to it.
    const before = await this.#state();
    const requestedMs = Date.now();
    const output = before && !hasExited(before) ? await this.#attach().catch((error: EngineError) => error) : undefined;
    // The state is read again after attaching, because a stream that is attached to an exited container never ends.
    const state = output ? await this.#state() : before;
    if (!state) {
      this.#files.stderr.note("the container was removed while its output was not being captured; some output may be missing");
      return true;
    }
    const { signal } = this.#connection;
    const write = (frame: OutputFrame): void => this.#write(frame);
    const wasOutage = this.#wasOutage;
    const fill = async (live?: LiveOutput): Promise<void> => {
      const message = await fillGap({ engine: this.#engine, source: this.#source, gap, wasOutage, live, write, signal });
      if (message !== undefined && !this.#isClosed) this.#files.stderr.note(message);
    };
    if (!output || hasExited(state) || (before?.Running && !state.Running)) return fill().then(() => true);
    if (output instanceof Error) throw output;
    this.#gap = undefined;
    this.#wasOutage = false;
    if (state.Status === "created") return this.#copy(output);
    return this.#copy(output, (frames) => fill({ requestedMs, frames }));
  }

  /**
   * Copies an attached stream until it ends. Returns true if the container's output is complete.
   * @param before a callback that writes earlier output, which must come before the stream's output. While the callback runs, new
   * frames from the stream are collected in its `held` argument.
   */
  async #copy(output: AsyncIterable<Buffer>, before?: (held: readonly OutputFrame[]) => Promise<void>): Promise<boolean> {
    const parser = new OutputFrames(this.#source.isTerminal);
    const held: OutputFrame[] = [];
    let heldBytes = 0;
    let filling = before?.(held).then(() => {
      for (const frame of held.splice(0)) this.#write(frame);
      filling = undefined;
    });
    try {
      for await (const chunk of output) {
        for (const frame of parser.push(chunk)) {
          if (filling) held.push(frame);
          else this.#write(frame);
        }
        if (filling && (heldBytes += chunk.length) > maxHeldBytes) await filling;
      }
    } finally {
      this.#gap = { sinceMs: Date.now() };
      await filling;
    }
    return this.#hasEndedCleanly(this.#gap.sinceMs);
  }

  /**
   * Whether the output stream ended because the container exited. This requires asking the engine for the container's state,
   * because the stream ends in the same way when the engine crashes.
   */
  async #hasEndedCleanly(endedMs: number): Promise<boolean> {
    const state = await this.#state();
    if (!state) return true;
    const delayMs = endedMs - Date.parse(state.FinishedAt);
    if (state.Running || state.Status === "created" || delayMs < 0) return false;
    if (delayMs >= engineDrainTimeoutMs && this.#receivedBytes >= engineBufferBytes)
      this.#files.stderr.note(
        "the container exited before all of its output was read; the Docker Engine may have discarded the last part",
      );
    return true;
  }

  /** Returns undefined if the container has been removed. */
  async #state(): Promise<InspectResponse["State"] | undefined> {
    return (await inspect(this.#engine, this.#source.container, this.#connection.signal))?.State;
  }

  #write({ stream, bytes, timeMs }: OutputFrame): void {
    this.#receivedBytes += bytes.length;
    this.#files[stream].write(bytes, timeMs);
  }
}

function hasExited({ Running, Status }: InspectResponse["State"]): boolean {
  return !Running && Status !== "created";
}
