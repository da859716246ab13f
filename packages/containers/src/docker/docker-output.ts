/**
 * Copies the output of a Docker container to its sandbox. This code runs in the log writer process, which attaches before the
 * container starts and receives the raw bytes. The engine's own log alters and loses bytes, so it is only used to fill a gap
 * after a restart of the engine or the writer.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { LogFiles, OutputSource } from "../logs/output-source.ts";
import type { DockerSource, LogGap } from "../logs/writer-protocol.ts";
import { inspect } from "./docker-recovery.ts";
import { Engine, type EngineError, type InspectResponse } from "./engine.ts";
import { fillGap, type LiveOutput } from "./fill-gap.ts";
import { type OutputFrame, OutputFrames } from "./output-frames.ts";

const retryMs = 500;
/** The maximum amount of live output that is held in memory while a gap is being filled. The engine buffers the rest. */
const maxHeldBytes = 256 * 1024;
/** How long the engine waits for a slow reader after a container has exited. It then discards the unread output. */
const engineDrainTimeoutMs = 2000;
/** How many bytes the engine buffers for a reader. With less output than this, `engineDrainTimeoutMs` cannot cause a loss. */
const engineBufferBytes = 1e6;

export class DockerOutput implements OutputSource {
  readonly ready: Promise<void>;
  readonly ended: Promise<void>;
  readonly #engine: Engine;
  readonly #source: DockerSource;
  readonly #files: LogFiles;
  readonly #flushTimeoutMs: number;
  /** The period of output that is missing from the sandbox. Undefined while attached. */
  #gap: LogGap | undefined;
  #connection = new AbortController();
  #receivedBytes = 0;
  #isClosed = false;

  /**
   * @param gap absent for a container that has not started yet
   * @param flushTimeoutMs how long a flush waits while the engine sends no data
   */
  constructor(source: DockerSource, files: LogFiles, gap?: LogGap, flushTimeoutMs = 30_000) {
    this.#engine = new Engine(source.socketPath);
    this.#source = source;
    this.#files = files;
    this.#gap = gap;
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
        this.#files.stderr.note("the Docker Engine did not send the end of the container's output; some of it may be missing");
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
      this.#files.stderr.note("the container was removed while its output was not captured; some of it may be missing");
      return true;
    }
    const { signal } = this.#connection;
    const write = (frame: OutputFrame): void => this.#write(frame);
    const fill = async (live?: LiveOutput): Promise<void> => {
      const message = await fillGap({ engine: this.#engine, source: this.#source, gap, live, write, signal });
      if (!this.#isClosed) this.#files.stderr.note(message);
    };
    if (!output || hasExited(state) || (before?.Running && !state.Running)) return fill().then(() => true);
    if (output instanceof Error) throw output;
    this.#gap = undefined;
    if (state.Status === "created") return this.#copy(output);
    return this.#copy(output, (frames) => fill({ requestedMs, frames }));
  }

  /**
   * Copies an attached stream until it ends. Returns true when the container's output has ended.
   * @param before a callback that writes the output that precedes the stream. Frames that arrive while it runs are appended to
   * its `held` array.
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
   * Whether the stream ended because the container exited. The stream itself does not show this, because it ends in the same way
   * when the engine dies.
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

  #write({ stream, bytes }: OutputFrame): void {
    this.#receivedBytes += bytes.length;
    this.#files[stream].write(bytes);
  }
}

function hasExited({ Running, Status }: InspectResponse["State"]): boolean {
  return !Running && Status !== "created";
}
