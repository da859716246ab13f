/**
 * What operators and executors run by calls to their agent: containers in those of tasks, containers that stand alone, and sessions.
 * Nobody else asks for these, so that they are known only here. They end with the container around them, and sessions with the agent, too.
 */
import { rm } from "node:fs/promises";
import { constants } from "node:os";
import { Readable } from "node:stream";
import {
  type CalledContainer,
  type ContainerSpec,
  err,
  ok,
  type RecoveredContainer,
  type Result,
  type SessionSpec,
} from "@mesolite/base";
import type { Containerizer, ContainerExited } from "../port.ts";
import type { LaunchingOptions } from "../process/launching.ts";
import { ownerTag } from "../process/script-runner.ts";
import type { Session, SessionOutput } from "../sessions/session.ts";
import { type End, NestedFiles, type NestedRecord } from "./nested-files.ts";

interface Entry {
  /** Of a container; a session has none. */
  readonly spec?: ContainerSpec;
  readonly parent: string | undefined;
  /** Of a session that names one. */
  readonly user?: string | undefined;
  pid?: number | undefined;
  /** Nothing is left of it but its sandbox, and its id can be used again. */
  released?: Promise<void>;
  session?: Session;
  /** Further readers of its output. */
  readonly watchers: Set<Readable>;
  end?: End;
}

/** What a client types into. */
export interface Typing extends Pick<Session, "write" | "endInput" | "resize"> {
  /** Resolves when nobody reads any more. */
  readonly ended: Promise<unknown>;
  readonly release: () => void;
}

/** At a time. Each costs the agent three descriptors, up to half a MiB of waiting output, and some processes. */
export const mostSessions = 100;
/** Whose end is remembered for who asks later; the oldest are forgotten. */
const mostEnded = 1000;

/** Pieces that may wait for one of these, of 64 KiB at most: it must not hold up the session. */
const waitingPieces = 64;

export type NestingRefusal = "exists" | "tooMany" | { readonly message: string };

export class NestedContainers {
  readonly #containerizer: Containerizer;
  readonly #files: NestedFiles;
  readonly #entries = new Map<string, Entry>();
  /** Where somebody types. */
  readonly #typed = new Set<string>();
  readonly #waiting = new Map<string, Set<(end: End) => void>>();

  constructor(containerizer: Containerizer, { runtimeDir, owner }: Pick<LaunchingOptions, "runtimeDir" | "owner">) {
    this.#containerizer = containerizer;
    this.#files = new NestedFiles(`${runtimeDir}/nested-${ownerTag(owner)}`);
    containerizer.onExit(({ containerId, exit, limitation }) => this.#ended(containerId, { exit, limitation }));
  }

  /** In place of the containerizer's, for what is not known here. */
  onExit(listener: (exited: ContainerExited) => void): () => void {
    return this.#containerizer.onExit((exited) => {
      if (!this.#entries.has(exited.containerId)) listener(exited);
    });
  }

  /**
   * In place of the containerizer's: what was nested in `specs` goes on as well, and is not told of.
   * @param keepsAlone whether containers that stand alone go on, too; else they are ended and forgotten
   */
  async recover(specs: readonly ContainerSpec[], keepsAlone: boolean): Promise<ReadonlyMap<string, RecoveredContainer>> {
    const own = this.#files.readAll().filter(({ spec }) => {
      const isKept = keepsAlone || spec.frameworkId !== "";
      if (!isKept) this.#files.remove(spec.containerId); // The containerizer ends what nobody knows.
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

  /** What runs under this id. */
  find(containerId: string): CalledContainer | undefined {
    const entry = this.#entries.get(containerId);
    return entry && !entry.end ? { containerId, parent: entry.parent, pid: entry.pid, spec: entry.spec } : undefined;
  }

  /** Also of one that has ended lately. */
  placeOf(containerId: string): Pick<CalledContainer, "parent" | "user"> | undefined {
    const entry = this.#entries.get(containerId);
    return entry && { parent: entry.parent, user: entry.user ?? entry.spec?.user };
  }

  running(): readonly CalledContainer[] {
    return [...this.#entries.keys()].flatMap((containerId) => this.find(containerId) ?? []);
  }

  /** The sandboxes of those that stand alone. */
  aloneDirs(): readonly string[] {
    return this.running().flatMap(({ parent, spec }) => (parent === undefined && spec ? [spec.sandboxDir] : []));
  }

  /** One that stands alone may have the id of one that has ended, and its sandbox: operators give ids that mean something to them. */
  async launch(spec: ContainerSpec): Promise<Result<undefined, NestingRefusal>> {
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
      return err({ message: `cannot checkpoint the container: ${(error as Error).message}` });
    }
  }

  /** @param place the container in which it runs. @returns the session; its output must be read from here */
  async open(containerId: string, place: string, spec: SessionSpec): Promise<Result<Session, NestingRefusal>> {
    if (this.#entries.has(containerId)) return err("exists");
    const open = [...this.#entries.values()].filter((entry) => !entry.spec && !entry.end);
    if (open.length >= mostSessions) return err("tooMany");
    const entry: Entry = { parent: place, user: spec.user, watchers: new Set() };
    this.#entries.set(containerId, entry);
    const opened = await this.#containerizer.openSession(place, spec);
    if (!opened.ok) {
      this.#entries.delete(containerId);
      return err({ message: opened.error });
    }
    const session = opened.value;
    entry.session = session;
    void session.ended.then((code) => this.#ended(containerId, { exit: { kind: "exited", code } }));
    return ok({
      output: shown(session, entry.watchers),
      ended: session.ended,
      write: (bytes) => session.write(bytes),
      endInput: () => session.endInput(),
      resize: (size) => session.resize(size),
      signal: (signal) => session.signal(signal),
      close: () => session.close(),
    });
  }

  /** To type into a session, or on the terminal of a container: for one at a time. Undefined: there is none, or it has no terminal. */
  async type(containerId: string): Promise<Typing | "taken" | undefined> {
    if (this.#typed.has(containerId)) return "taken";
    this.#typed.add(containerId);
    const input = await this.#inputOf(containerId);
    if (!input) this.#typed.delete(containerId);
    return (
      input && {
        ...input,
        release: () => {
          input.release();
          this.#typed.delete(containerId);
        },
      }
    );
  }

  async #inputOf(containerId: string): Promise<Typing | undefined> {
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
    const leaving = new AbortController();
    const release = (): void => {
      leaving.abort();
      terminal.close();
    };
    // On a terminal the end of the input is a key, Ctrl-D.
    return { ...terminal, endInput: () => {}, ended: this.wait(containerId, true, leaving.signal), release };
  }

  /** A session's output from now on, for who reads it fast enough. Undefined: there is no such session. */
  watch(containerId: string): Readable | undefined {
    const entry = this.#entries.get(containerId);
    if (!entry?.session || entry.end) return undefined;
    const { watchers } = entry;
    const watcher = new Readable({ objectMode: true, highWaterMark: waitingPieces, read: () => {} });
    watcher.on("error", () => undefined); // Its reader is told.
    watcher.once("close", () => watchers.delete(watcher));
    watchers.add(watcher);
    return watcher;
  }

  /**
   * How a container ended, any of the agent's, when it has.
   * @param isKnown whether the agent runs it for a task
   * @returns undefined when nobody knows it, or when `signal` was aborted before
   */
  async wait(containerId: string, isKnown: boolean, signal: AbortSignal): Promise<End | undefined> {
    const entry = this.#entries.get(containerId);
    if (entry?.end) return entry.end;
    if ((!entry && !isKnown) || signal.aborted) return undefined;
    const waiting = this.#waiting.get(containerId) ?? new Set();
    this.#waiting.set(containerId, waiting);
    return new Promise((resolve) => {
      const done = (end: End | undefined): void => {
        waiting.delete(done);
        if (waiting.size === 0) this.#waiting.delete(containerId);
        signal.removeEventListener("abort", leave);
        resolve(end);
      };
      const leave = (): void => done(undefined);
      signal.addEventListener("abort", leave);
      waiting.add(done);
    });
  }

  /**
   * SIGKILL ends a container with all in it; its command alone hears any other signal.
   * @returns undefined when no such container runs, or why the signal reached nobody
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
   * Its sandbox, and what is remembered of it. False: it has not ended.
   * @param aloneDir its sandbox if it stood alone: that is kept until somebody removes it, however long ago it was
   */
  async remove(containerId: string, aloneDir: string | undefined): Promise<boolean> {
    const entry = this.#entries.get(containerId);
    if (entry && !entry.end) return false;
    this.#forget(containerId);
    await entry?.released;
    const sandboxDir = entry ? entry.spec?.sandboxDir : aloneDir;
    if (sandboxDir !== undefined) await rm(sandboxDir, { recursive: true, force: true });
    return true;
  }

  #ended(containerId: string, end: End): void {
    const entry = this.#entries.get(containerId);
    if (entry) {
      const ended: Entry = { ...entry, end };
      this.#entries.delete(containerId);
      this.#entries.set(containerId, ended); // Behind those that ended before.
      if (entry.spec) this.#writeEnd({ spec: entry.spec, end });
      if (entry.spec) ended.released = this.#containerizer.destroy(containerId).catch(() => undefined); // The next start tries again.
      this.#forgetOldest();
    }
    for (const tell of this.#waiting.get(containerId) ?? []) tell(end);
  }

  /** On a full disk this process still knows it. The next one would find the container gone, and say that nobody knows how it ended. */
  #writeEnd(record: NestedRecord): void {
    try {
      this.#files.write(record);
    } catch {
      // Whoever else hears of this exit must not miss it for that.
    }
  }

  #forgetOldest(): void {
    const ended = [...this.#entries].filter(([, { end }]) => end);
    for (const [id] of ended.slice(0, Math.max(0, ended.length - mostEnded))) this.#forget(id);
  }

  #forget(containerId: string): void {
    if (this.#entries.get(containerId)?.spec) this.#files.remove(containerId);
    this.#entries.delete(containerId);
  }
}

function entryOf(spec: ContainerSpec): Entry {
  return { spec, parent: spec.parent, watchers: new Set() };
}

/** The output, which its watchers get as well. */
async function* shown({ output }: Session, watchers: ReadonlySet<Readable>): AsyncGenerator<SessionOutput> {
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
