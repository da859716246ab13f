/**
 * Starts fetcher processes (fetch-program.ts) and listens to them. Each runs in a session of its own, like every tool: one that is
 * stopped is gone at once, with all that it started, and one that dies or falls silent is a failed fetch.
 */
import { randomUUID } from "node:crypto";
import { closeSync, constants, mkdirSync, openSync, rmSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { type Environment, isOutOfSpace, programBeside } from "@mesolite/base";
import { systemPath } from "../process/system-program.ts";
import type { ScriptRunner, ToolOutcome } from "../process/script-runner.ts";
import {
  heartbeatIntervalMs,
  type FetchGrant,
  type FetchMessage,
  type FetchWork,
  maxErrorLength,
  onLines,
} from "../download/fetch-talk.ts";
import { Places } from "./places.ts";
import { describeFetchError } from "../download/sentence-of.ts";

export type FetchOutcome =
  | { readonly kind: "done"; readonly bytes: number }
  | { readonly kind: "cancelled" }
  /** The cache gave too little. */
  | { readonly kind: "noRoom" }
  | { readonly kind: "failed"; readonly error: string };

export interface FetchListener {
  onItem?(item: number): void;
  /** @returns how many bytes it may have written in all */
  onRoom?(bytes: number, wanted: number): Promise<number>;
}

interface Running {
  readonly work: FetchWork;
  readonly listener: FetchListener;
  /** Its connection is closed. */
  readonly hungUp: () => void;
  heard: boolean;
  last?: FetchOutcome;
}

const program = fileURLToPath(programBeside(import.meta.url, "fetch-program"));

/** Each takes 0.1 s of a processor to start, and some 40 MB: an agent that gets a thousand tasks at once must not start them all together. */
const maxAtOnce = 32;
/** A slow server keeps only its own tasks waiting. What their fetchers take then, the tasks don't use yet. */
const longMs = 5000;
/** What it holds of files is small; a library gone wild ends itself at the first bound (MiB). */
const nodeFlags = ["--max-old-space-size=256", "--max-semi-space-size=1"];
/** A machine under such load that a process says nothing for so long has no use for one more. */
const maxSilenceMs = 120_000;
/** For one that ended before it connected there is nothing to wait for. */
const lastWordMs = 1000;
/** Of one line: longest is a `failed`, each of its characters escaped. */
const maxLineLength = 16 * maxErrorLength;

export class FetchProcesses {
  readonly #runner: ScriptRunner;
  readonly #directory: string;
  #directoryFd: number | undefined;
  readonly #server: Server;
  readonly #running = new Map<string, Running>();
  readonly #connections = new Set<Socket>();
  readonly #places = new Places(maxAtOnce, longMs);

  /** @param directory for the socket; nobody else may enter it */
  constructor(runner: ScriptRunner, directory: string, log: (message: string) => void) {
    this.#runner = runner;
    this.#directory = directory;
    rmSync(directory, { recursive: true, force: true });
    this.#server = createServer((socket) => this.#onConnection(socket));
    this.#server.on("error", (error) => log(`the fetcher cannot listen in ${directory}: ${error.message}`));
    try {
      this.#listen();
    } catch (error) {
      if (!isOutOfSpace(error)) throw error; // The agent must start on a full disk. Each fetch tries again.
    }
  }

  #listen(): void {
    if (this.#server.listening) return;
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    // The address of a socket has at most 107 characters, which people's folders may exceed.
    this.#directoryFd ??= openSync(this.#directory, constants.O_RDONLY | constants.O_DIRECTORY);
    this.#server.listen(`/proc/self/fd/${this.#directoryFd}/agent`).unref();
  }

  /** Never rejects. */
  async run(work: FetchWork, signal: AbortSignal, listener: FetchListener = {}): Promise<FetchOutcome> {
    const leave = await this.#places.enter(signal);
    if (!leave) return { kind: "cancelled" };
    const id = randomUUID();
    const stop = new AbortController();
    const cancel = (): void => stop.abort();
    signal.addEventListener("abort", cancel, { once: true });
    let hungUp = cancel;
    const gone = new Promise<void>((resolve) => (hungUp = resolve));
    const running: Running = { work, listener, hungUp, heard: false };
    this.#running.set(id, running);
    const watch = watchSilence(running, cancel);
    try {
      this.#listen();
      const ended = await this.#runner.runTool(this.#tool(id), stop.signal);
      // What it said last may arrive behind the news of its end.
      if (ended.kind === "ended") await Promise.race([gone, sleep(lastWordMs, undefined, { ref: false })]);
      return outcomeOf(running, ended, signal);
    } catch (error) {
      return { kind: "failed", error: `cannot start a fetcher process: ${describeFetchError(error)}` };
    } finally {
      clearInterval(watch);
      signal.removeEventListener("abort", cancel);
      this.#running.delete(id);
      leave();
    }
  }

  /** Processes that are left end without their agent. */
  async close(): Promise<void> {
    for (const socket of this.#connections) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
    if (this.#directoryFd !== undefined) closeSync(this.#directoryFd);
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #tool(id: string) {
    const argv = ["node", ...nodeFlags, program, "agent", id];
    return {
      command: { kind: "exec" as const, file: process.execPath, argv },
      environment: environment(),
      cwd: this.#directory,
    };
  }

  #onConnection(socket: Socket): void {
    let running: Running | undefined;
    this.#connections.add(socket);
    socket.on("close", () => this.#connections.delete(socket));
    socket.on("error", () => undefined); // The tool's end tells.
    onLines(socket, maxLineLength, (line) => {
      if (running) return void this.#onWord(running, line, socket);
      running = this.#running.get(line);
      if (!running) return void socket.destroy();
      socket.on("close", running.hungUp);
      socket.write(`${JSON.stringify(running.work)}\n`);
    });
  }

  async #onWord(running: Running, line: string, socket: Socket): Promise<void> {
    running.heard = true;
    const word = parseWord(line);
    switch (word?.kind) {
      case "alive":
        return;
      case "fetching":
        return running.listener.onItem?.(word.item);
      case "room": {
        const grant: FetchGrant = { bytes: (await running.listener.onRoom?.(word.bytes, word.wanted)) ?? 0 };
        socket.write(`${JSON.stringify(grant)}\n`);
        return;
      }
      case "done":
      case "noRoom":
      case "failed":
        running.last = word;
        return;
      case undefined:
        socket.destroy();
    }
  }
}

function parseWord(line: string): FetchMessage | undefined {
  try {
    const word = JSON.parse(line) as Partial<Record<string, unknown>>;
    const count = (name: string): number => (Number.isSafeInteger(word[name]) ? Math.max(0, word[name] as number) : 0);
    switch (word["kind"]) {
      case "alive":
      case "noRoom":
        return { kind: word["kind"] };
      case "fetching":
        return { kind: "fetching", item: count("item") };
      case "room":
        return { kind: "room", bytes: count("bytes"), wanted: count("wanted") };
      case "done":
        return { kind: "done", bytes: count("bytes") };
      case "failed":
        return { kind: "failed", error: String(word["error"]).slice(0, maxErrorLength) };
      default:
        return undefined;
    }
  } catch {
    return undefined;
  }
}

function outcomeOf(running: Running, ended: ToolOutcome, signal: AbortSignal): FetchOutcome {
  if (running.last) return running.last;
  if (signal.aborted) return { kind: "cancelled" };
  if (ended.kind === "aborted")
    return { kind: "failed", error: `the fetcher process did not respond for ${maxSilenceMs / 1000} s and was killed` };
  const said =
    ended.said === ""
      ? ""
      : `: ${ended.said
          .split("\n")
          .findLast((line) => line.trim() !== "")
          ?.trim()
          .slice(0, maxErrorLength)}`;
  return { kind: "failed", error: `the fetcher process exited prematurely with status ${ended.status}${said}` };
}

/** Counts looks and not time: a machine that was suspended has not looked. */
function watchSilence(running: Running, onSilence: () => void): NodeJS.Timeout {
  const lookMs = 2 * heartbeatIntervalMs;
  let looks = 0;
  return setInterval(() => {
    looks = running.heard ? 0 : looks + 1;
    running.heard = false;
    if (looks * lookMs >= maxSilenceMs) onSilence();
  }, lookMs).unref();
}

/** Of the agent's own only what says whom this machine trusts. */
function environment(): Environment {
  const { SSL_CERT_FILE, NODE_EXTRA_CA_CERTS } = process.env;
  return { PATH: systemPath(), ...(SSL_CERT_FILE && { SSL_CERT_FILE }), ...(NODE_EXTRA_CA_CERTS && { NODE_EXTRA_CA_CERTS }) };
}
