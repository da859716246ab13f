/**
 * Manages the containers and sessions that operators and executors launch through the agent API. These containers are either
 * standalone or nested in a task's container. No other part of the agent tracks them. Nested containers and sessions are stopped
 * when their parent container exits. Sessions also end when the agent exits.
 */
import { execFile } from "node:child_process";
import { constants } from "node:os";
import { Readable } from "node:stream";
import { promisify } from "node:util";
import {
  type CalledContainer,
  type ContainerSpec,
  err,
  errorMessage,
  isWithinShare,
  ok,
  type RecoveredContainer,
  type Result,
  type SessionSpec,
} from "@mesolite/base";
import type { Containerizer, ContainerExited } from "../containerizer.ts";
import type { LaunchingOptions } from "../launching.ts";
import { ownerTag } from "../process/script-runner.ts";
import type { Session, SessionOutput } from "../sessions/session.ts";
import { type Termination, NestedFiles, type NestedRecord } from "./nested-files.ts";
import { systemProgram } from "../process/system-program.ts";

interface Entry {
  /** Who has opened the session. */
  readonly principal?: string | undefined;
  /** Set for containers, but not for sessions. */
  readonly spec?: ContainerSpec;
  readonly parent: string | undefined;
  /** The user of a session, if it specifies one. */
  readonly user?: string | undefined;
  pid?: number | undefined;
  /** Resolves when everything except the container's sandbox has been cleaned up. The container id can then be reused. */
  released?: Promise<void>;
  session?: Session;
  /** Additional readers of a session's output. */
  readonly watchers: Set<Readable>;
  end?: Termination;
}

/** A client's handle for sending input to a session or terminal. */
export interface AttachedInput extends Pick<Session, "write" | "endInput" | "resize"> {
  /** Resolves when nothing reads the input any more. */
  readonly ended: Promise<unknown>;
  readonly release: () => void;
}

/**
 * The maximum number of concurrent sessions of one principal. Each costs the agent three file descriptors, up to 0.5 MiB of buffered output, and a
 * few processes.
 */
export const maxSessions = 100;
/** The number of exits that are remembered for later queries. The oldest are dropped first. */
const maxExited = 1000;

/**
 * The maximum number of output chunks (up to 64 KiB each) that are buffered for a client that watches a session. A client that
 * falls further behind is disconnected, so that it cannot block the session.
 */
const maxWatcherChunks = 64;

export type NestingError = "exists" | "tooMany" | { readonly message: string };

export class NestedContainers {
  readonly #containerizer: Containerizer;
  readonly #files: NestedFiles;
  readonly #entries = new Map<string, Entry>();
  /** The ids of the containers and sessions that have a client attached to their input. */
  readonly #attached = new Set<string>();
  readonly #waiting = new Map<string, Set<(end: Termination) => void>>();

  constructor(containerizer: Containerizer, { runtimeDir, owner }: Pick<LaunchingOptions, "runtimeDir" | "owner">) {
    this.#containerizer = containerizer;
    this.#files = new NestedFiles(`${runtimeDir}/nested-${ownerTag(owner)}`);
    containerizer.onExit(({ containerId, exit, limitation }) => this.#ended(containerId, { exit, limitation }));
  }

  /** Use this method instead of the containerizer's `onExit`. It omits the exits of the containers that this class manages. */
  onExit(listener: (exited: ContainerExited) => void): () => void {
    return this.#containerizer.onExit((exited) => {
      if (!this.#entries.has(exited.containerId)) listener(exited);
    });
  }

  /**
   * Use instead of the containerizer's `recover`. Also recovers the containers nested in `specs`, but omits them from the result.
   * @param keepStandalone whether standalone containers are recovered too. Otherwise they are killed and forgotten.
   */
  async recover(specs: readonly ContainerSpec[], keepStandalone: boolean): Promise<ReadonlyMap<string, RecoveredContainer>> {
    const own = this.#files.readAll().filter(({ spec }) => {
      const isKept = keepStandalone || spec.frameworkId !== "";
      if (!isKept) this.#files.remove(spec.containerId); // The containerizer kills containers that are not passed to `recover`.
      return isKept;
    });
    const open = own.filter(({ end }) => !end).map(({ spec }) => spec);
    const found = new Map(await this.#containerizer.recover([...specs, ...open]));
    for (const { spec, end } of own) this.#entries.set(spec.containerId, { ...entryOf(spec), ...(end && { end }) });
    for (const { containerId } of open) {
      const state = found.get(containerId);
      found.delete(containerId);
      const entry = this.#entries.get(containerId);
      if (state?.kind !== "running") this.#ended(containerId, state?.kind === "exited" ? state : { exit: { kind: "unknown" } });
      else if (entry) entry.pid = state.pid;
    }
    return found;
  }

  /** Returns the running container or session with this id. */
  find(containerId: string): CalledContainer | undefined {
    const entry = this.#entries.get(containerId);
    return entry && !entry.end ? { containerId, parent: entry.parent, pid: entry.pid, spec: entry.spec } : undefined;
  }

  /** Returns the parent and the user of a container, even if it has recently exited. */
  placeOf(containerId: string): Pick<CalledContainer, "parent" | "user"> | undefined {
    const entry = this.#entries.get(containerId);
    return entry && { parent: entry.parent, user: entry.user ?? entry.spec?.user };
  }

  running(): readonly CalledContainer[] {
    return [...this.#entries.keys()].flatMap((containerId) => this.find(containerId) ?? []);
  }

  /** Returns the sandboxes of the running standalone containers. */
  standaloneDirs(): readonly string[] {
    return this.running().flatMap(({ parent, spec }) => (parent === undefined && spec ? [spec.sandboxDir] : []));
  }

  /**
   * Launches a nested or standalone container. A standalone container may reuse the id and the sandbox of an exited container,
   * because operators choose these ids themselves and may want to keep them.
   */
  async launch(spec: ContainerSpec): Promise<Result<undefined, NestingError>> {
    const { containerId } = spec;
    const former = this.#entries.get(containerId);
    if (former && (spec.parent !== undefined || !former.end || !former.spec)) return err("exists");
    const entry = entryOf(spec);
    this.#entries.set(containerId, entry);
    try {
      await former?.released;
      this.#files.write({ spec });
      const outcome = await this.#containerizer.launch(spec, 1);
      if (outcome.kind === "started") {
        entry.pid = outcome.pid;
        return ok(undefined);
      }
      this.#forget(containerId);
      return err({ message: outcome.message });
    } catch (error) {
      this.#forget(containerId);
      return err({ message: `cannot checkpoint the container: ${errorMessage(error)}` });
    }
  }

  /**
   * @param parentId the container in which the session runs
   * @returns the session. The caller must read the output from this object.
   */
  async open(
    containerId: string,
    parentId: string,
    spec: SessionSpec,
    principal?: string,
  ): Promise<Result<Session, NestingError>> {
    if (this.#entries.has(containerId)) return err("exists");
    const open = [...this.#entries.values()].filter((entry) => !entry.spec && !entry.end);
    if (!isWithinShare(open.filter((entry) => entry.principal === principal).length, open.length, maxSessions))
      return err("tooMany");
    const entry: Entry = { parent: parentId, user: spec.user, principal, watchers: new Set() };
    this.#entries.set(containerId, entry);
    const opened = await this.#containerizer.openSession(parentId, spec);
    if (!opened.ok) {
      this.#entries.delete(containerId);
      return err({ message: opened.error });
    }
    const session = opened.value;
    entry.session = session;
    void session.ended.then((code) => this.#ended(containerId, { exit: { kind: "exited", code } }));
    return ok({
      output: teeOutput(session, entry.watchers),
      ended: session.ended,
      write: (bytes) => session.write(bytes),
      endInput: () => session.endInput(),
      resize: (size) => session.resize(size),
      signal: (signal) => session.signal(signal),
      close: () => session.close(),
    });
  }

  /**
   * Attaches to the input of a session or of a container's terminal. Only one client can be attached at a time. Returns undefined
   * if the container does not exist or has no terminal.
   */
  async type(containerId: string): Promise<AttachedInput | "taken" | undefined> {
    if (this.#attached.has(containerId)) return "taken";
    this.#attached.add(containerId);
    const input = await this.#inputOf(containerId);
    if (!input) this.#attached.delete(containerId);
    return (
      input && {
        ...input,
        release: () => {
          input.release();
          this.#attached.delete(containerId);
        },
      }
    );
  }

  async #inputOf(containerId: string): Promise<AttachedInput | undefined> {
    const entry = this.#entries.get(containerId);
    if (entry?.end) return undefined;
    const { session } = entry ?? {};
    if (session) {
      const { ended } = session;
      const write = (bytes: Uint8Array): Promise<void> => session.write(bytes);
      return { write, endInput: () => session.endInput(), resize: (size) => session.resize(size), ended, release: () => {} };
    }
    const opened = await this.#containerizer.openTerminal(containerId);
    if (!opened.ok) return undefined;
    const terminal = opened.value;
    const released = new AbortController();
    const release = (): void => {
      released.abort();
      terminal.close();
    };
    // On a terminal, end of input is a keystroke (Ctrl-D), so `endInput` does nothing.
    return { endInput: () => {}, ...terminal, ended: this.wait(containerId, true, released.signal), release };
  }

  /** Streams a session's output from now on, as long as the reader keeps up. Returns undefined if there is no such session. */
  watch(containerId: string): Readable | undefined {
    const entry = this.#entries.get(containerId);
    if (!entry?.session || entry.end) return undefined;
    const { watchers } = entry;
    const watcher = new Readable({ objectMode: true, highWaterMark: maxWatcherChunks, read: () => {} });
    watcher.on("error", () => undefined); // Code that reads this stream still receives the error.
    watcher.once("close", () => watchers.delete(watcher));
    watchers.add(watcher);
    return watcher;
  }

  /**
   * Waits for a container to exit. Works for any container on this agent, including task containers.
   * @param isKnown true if the container is one of the agent's task containers
   * @returns undefined if the container is unknown, or if `signal` aborts first
   */
  async wait(containerId: string, isKnown: boolean, signal: AbortSignal): Promise<Termination | undefined> {
    const entry = this.#entries.get(containerId);
    if (entry?.end) return entry.end;
    if ((!entry && !isKnown) || signal.aborted) return undefined;
    const waiting = this.#waiting.get(containerId) ?? new Set();
    this.#waiting.set(containerId, waiting);
    return new Promise((resolve) => {
      const done = (end: Termination | undefined): void => {
        waiting.delete(done);
        if (waiting.size === 0) this.#waiting.delete(containerId);
        signal.removeEventListener("abort", onAbort);
        resolve(end);
      };
      const onAbort = (): void => done(undefined);
      signal.addEventListener("abort", onAbort);
      waiting.add(done);
    });
  }

  /**
   * SIGKILL kills everything in the container. Any other signal is sent only to its main command.
   * @returns undefined if no such container is running, or an error if the signal could not be delivered
   */
  async kill(containerId: string, isKnown: boolean, signal: number): Promise<Result<undefined> | undefined> {
    const entry = this.#entries.get(containerId);
    if (entry ? entry.end !== undefined : !isKnown) return undefined;
    const session = entry && !entry.spec ? entry.session : undefined;
    if (signal !== constants.signals.SIGKILL) return (session ?? this.#commandOf(containerId)).signal(signal);
    if (session) session.close();
    else await this.#containerizer.kill(containerId, "SIGKILL");
    return ok(undefined);
  }

  #commandOf(containerId: string): Pick<Session, "signal"> {
    return { signal: (signal) => this.#containerizer.signal(containerId, signal) };
  }

  /**
   * Removes a container's sandbox and record. Returns false if the container is still running.
   * @param standaloneDir the sandbox path, if the container is standalone. It is needed because the sandbox stays on disk until
   * it is removed here, even if the container's record has already been dropped.
   */
  async remove(containerId: string, standaloneDir: string | undefined): Promise<boolean> {
    const entry = this.#entries.get(containerId);
    if (entry && !entry.end) return false;
    this.#forget(containerId);
    await entry?.released;
    const sandboxDir = entry ? entry.spec?.sandboxDir : standaloneDir;
    // The parent still runs, and could replace a directory with a symbolic link meanwhile. Unlike rm, Node.js would follow it.
    if (sandboxDir !== undefined) await promisify(execFile)(systemProgram("rm"), ["-rf", "--", sandboxDir]);
    return true;
  }

  #ended(containerId: string, end: Termination): void {
    const entry = this.#entries.get(containerId);
    if (entry) {
      const ended: Entry = { ...entry, end };
      this.#entries.delete(containerId);
      this.#entries.set(containerId, ended); // Reinsert the entry, so that the map stays in order of exit.
      if (entry.spec) this.#writeEnd({ spec: entry.spec, end });
      if (entry.spec) ended.released = this.#containerizer.destroy(containerId).catch(() => undefined); // If the cleanup fails, the agent retries it at its next start.
      this.#forgetOldest();
    }
    for (const notify of this.#waiting.get(containerId) ?? []) notify(end);
  }

  /**
   * Records a container's exit on disk. If the disk is full, the exit is kept only in memory, and after a restart the agent
   * reports an unknown exit status.
   */
  #writeEnd(record: NestedRecord): void {
    try {
      this.#files.write(record);
    } catch {
      // Ignore the error, so that the other listeners are still notified of this exit.
    }
  }

  #forgetOldest(): void {
    const ended = [...this.#entries].filter(([, { end }]) => end);
    for (const [id] of ended.slice(0, Math.max(0, ended.length - maxExited))) this.#forget(id);
  }

  #forget(containerId: string): void {
    if (this.#entries.get(containerId)?.spec) this.#files.remove(containerId);
    this.#entries.delete(containerId);
  }
}

function entryOf(spec: ContainerSpec): Entry {
  return { spec, parent: spec.parent, watchers: new Set() };
}

/** Yields the session's output, and copies it to the watchers. */
async function* teeOutput({ output }: Session, watchers: ReadonlySet<Readable>): AsyncGenerator<SessionOutput> {
  try {
    for await (const piece of output) {
      for (const watcher of watchers)
        if (!watcher.push(piece)) watcher.destroy(new Error("the client reads the output too slowly"));
      yield piece;
    }
  } finally {
    for (const watcher of watchers) watcher.push(null);
  }
}
