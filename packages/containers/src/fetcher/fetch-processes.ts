/**
 * Starts fetcher processes (fetch-program.ts) and handles their messages. Each process runs in its own session, so cancelling a
 * fetch immediately kills the process and all its children. The fetch fails if the process dies or stops sending heartbeats.
 */
import { randomUUID } from "node:crypto";
import { closeSync, constants, mkdirSync, openSync, rmSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { type Environment, isOutOfSpace, programBeside } from "@mesolite/base";
import type { OnBytes } from "../download-progress.ts";
import { systemPath } from "../process/system-program.ts";
import type { ScriptRunner, ToolOutcome } from "../process/script-runner.ts";
import {
  heartbeatIntervalMs,
  type FetchGrant,
  type FetchMessage,
  type FetchWork,
  maxErrorLength,
  onLines,
} from "../download/fetch-protocol.ts";
import { Slots } from "./slots.ts";
import { describeFetchError } from "../download/fetch-error.ts";

export type FetchOutcome =
  | { readonly kind: "done"; readonly bytes: number }
  | { readonly kind: "cancelled" }
  /** The cache granted too little space. */
  | { readonly kind: "noRoom" }
  | { readonly kind: "failed"; readonly error: string };

export interface FetchListener {
  onItem?(item: number): void;
  readonly onBytes?: OnBytes | undefined;
  /** @returns the total number of bytes that the process may write */
  onRoom?(bytes: number, wanted: number): Promise<number>;
}

interface Running {
  readonly work: FetchWork;
  readonly listener: FetchListener;
  /** Called when the process's connection closes. */
  readonly onDisconnect: () => void;
  hasNewMessage: boolean;
  last?: FetchOutcome;
}

const program = fileURLToPath(programBeside(import.meta.url, "fetch-program"));

/**
 * The number of slots for concurrent fetcher processes. Each process needs 0.1 s of CPU to start and about 40 MB of memory, so an
 * agent that receives a thousand tasks must not start all their fetchers at the same time.
 */
const maxConcurrent = 32;
/**
 * The longest time that a fetch counts toward `maxConcurrent`. After that, the fetch keeps running but frees its slot, so that a
 * slow server delays only the tasks that download from it. More than `maxConcurrent` fetchers can then be running. This is
 * acceptable, because each one uses resources that are allocated to its task, which has not started yet.
 */
const maxHoldMs = 5000;
/**
 * The heap limits of a fetcher process, in MiB. They are low because the process buffers little file data. If a library allocates
 * without bound, the process aborts at the limit.
 */
const nodeFlags = ["--max-old-space-size=256", "--max-semi-space-size=1"];
/**
 * How long a fetcher process may go without sending a message before it is killed. The process may merely be slow because the
 * host is overloaded, but in that case killing it reduces the load.
 */
const maxSilenceMs = 120_000;
/**
 * How long to wait for a fetcher process's final message after the process has exited. The timeout is needed because a process
 * that exited before connecting to the agent never sends that message.
 */
const finalMessageTimeoutMs = 1000;
/**
 * The maximum length of a line from a fetcher process. The longest valid line is a `failed` message in which every character is
 * escaped.
 */
const maxLineLength = 16 * maxErrorLength;

export class FetchProcesses {
  readonly #runner: ScriptRunner;
  readonly #directory: string;
  #directoryFd: number | undefined;
  readonly #server: Server;
  readonly #running = new Map<string, Running>();
  readonly #connections = new Set<Socket>();
  readonly #slots = new Slots(maxConcurrent, maxHoldMs);

  /** @param directory holds the socket, and must not be accessible to other users */
  constructor(runner: ScriptRunner, directory: string, log: (message: string) => void) {
    this.#runner = runner;
    this.#directory = directory;
    rmSync(directory, { recursive: true, force: true });
    this.#server = createServer((socket) => this.#onConnection(socket));
    this.#server.on("error", (error) => log(`the fetcher cannot listen in ${directory}: ${error.message}`));
    try {
      this.#listen();
    } catch (error) {
      // Ignore a full disk, so that the agent can still start. Each fetch tries again to create the socket.
      if (!isOutOfSpace(error)) throw error;
    }
  }

  #listen(): void {
    if (this.#server.listening) return;
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    // A socket address is limited to 107 characters, and the directory's path may be longer. Use the directory's short path in
    // /proc/self/fd instead.
    this.#directoryFd ??= openSync(this.#directory, constants.O_RDONLY | constants.O_DIRECTORY);
    this.#server.listen(`/proc/self/fd/${this.#directoryFd}/agent`).unref();
  }

  /** Never rejects. */
  async run(work: FetchWork, signal: AbortSignal, listener: FetchListener = {}): Promise<FetchOutcome> {
    const release = await this.#slots.enter(signal);
    if (!release) return { kind: "cancelled" };
    const id = randomUUID();
    const stop = new AbortController();
    const cancel = (): void => stop.abort();
    signal.addEventListener("abort", cancel, { once: true });
    let onDisconnect = cancel;
    const gone = new Promise<void>((resolve) => (onDisconnect = resolve));
    const running: Running = { work, listener, onDisconnect, hasNewMessage: false };
    this.#running.set(id, running);
    const watch = watchSilence(running, cancel);
    try {
      this.#listen();
      const ended = await this.#runner.runTool(this.#tool(id), stop.signal);
      // The final message may arrive after the exit is reported.
      if (ended.kind === "ended") await Promise.race([gone, sleep(finalMessageTimeoutMs, undefined, { ref: false })]);
      return outcomeOf(running, ended, signal);
    } catch (error) {
      return { kind: "failed", error: `cannot start a fetcher process: ${describeFetchError(error)}` };
    } finally {
      clearInterval(watch);
      signal.removeEventListener("abort", cancel);
      this.#running.delete(id);
      release();
    }
  }

  /** Any remaining fetcher processes exit when their connection closes. */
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
    socket.on("error", () => undefined); // The failure is reported when the process exits.
    onLines(socket, maxLineLength, (line) => {
      if (running) return void this.#onMessage(running, line, socket);
      running = this.#running.get(line);
      if (!running) return void socket.destroy();
      socket.on("close", running.onDisconnect);
      socket.write(`${JSON.stringify(running.work)}\n`);
    });
  }

  async #onMessage(running: Running, line: string, socket: Socket): Promise<void> {
    running.hasNewMessage = true;
    const parsed = parseMessage(line);
    switch (parsed?.kind) {
      case "alive":
        return;
      case "fetching":
        return running.listener.onItem?.(parsed.item);
      case "received":
        return running.listener.onBytes?.(parsed.bytes, parsed.totalBytes);
      case "room": {
        const grant: FetchGrant = { bytes: (await running.listener.onRoom?.(parsed.bytes, parsed.wanted)) ?? 0 };
        socket.write(`${JSON.stringify(grant)}\n`);
        return;
      }
      case "done":
      case "noRoom":
      case "failed":
        running.last = parsed;
        return;
      case undefined:
        socket.destroy();
    }
  }
}

function parseMessage(line: string): FetchMessage | undefined {
  try {
    const parsed = JSON.parse(line) as Partial<Record<string, unknown>>;
    const count = (name: string): number => (Number.isSafeInteger(parsed[name]) ? Math.max(0, parsed[name] as number) : 0);
    switch (parsed["kind"]) {
      case "alive":
      case "noRoom":
        return { kind: parsed["kind"] };
      case "fetching":
        return { kind: "fetching", item: count("item") };
      case "received":
        return { kind: "received", bytes: count("bytes"), totalBytes: count("totalBytes") || undefined };
      case "room":
        return { kind: "room", bytes: count("bytes"), wanted: count("wanted") };
      case "done":
        return { kind: "done", bytes: count("bytes") };
      case "failed":
        return { kind: "failed", error: String(parsed["error"]).slice(0, maxErrorLength) };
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
  const detail =
    ended.output === ""
      ? ""
      : `: ${ended.output
          .split("\n")
          .findLast((line) => line.trim() !== "")
          ?.trim()
          .slice(0, maxErrorLength)}`;
  return { kind: "failed", error: `the fetcher process exited prematurely with status ${ended.status}${detail}` };
}

/** Counts polls instead of elapsed time, so that a suspended host does not cause a timeout. */
function watchSilence(running: Running, onSilence: () => void): NodeJS.Timeout {
  const pollIntervalMs = 2 * heartbeatIntervalMs;
  let silentPolls = 0;
  return setInterval(() => {
    silentPolls = running.hasNewMessage ? 0 : silentPolls + 1;
    running.hasNewMessage = false;
    if (silentPolls * pollIntervalMs >= maxSilenceMs) onSilence();
  }, pollIntervalMs).unref();
}

/** Returns the environment of a fetcher process: a PATH, and the agent's variables that configure trusted certificates. */
function environment(): Environment {
  const { SSL_CERT_FILE, NODE_EXTRA_CA_CERTS } = process.env;
  return { PATH: systemPath(), ...(SSL_CERT_FILE && { SSL_CERT_FILE }), ...(NODE_EXTRA_CA_CERTS && { NODE_EXTRA_CA_CERTS }) };
}
