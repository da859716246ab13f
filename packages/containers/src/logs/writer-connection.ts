/**
 * The agent's connection to its log writer. Starts the writer when needed, and resends pending requests after the writer dies.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { err, errorMessage, ok, oneLine, programBeside, type Result } from "@mesolite/base";
import { withoutPriority } from "../cgroup/daemon-cgroups.ts";
import { systemPath } from "../process/system-program.ts";
import { onLines } from "../download/fetch-protocol.ts";
import { findRunningWith } from "../process/process-table.ts";
import {
  heartbeatIntervalMs,
  maxMessageLength,
  socketName,
  type WriterCommand,
  type WriterMessage,
  type WriterRequest,
} from "./writer-protocol.ts";

export interface WriterConnectionOptions {
  readonly directory: string;
  /** `cgroup.procs` files that the writer joins in order to outlive the agent's systemd unit: see `executorsSlice`. */
  readonly outlivingCgroups: readonly string[];
  /** Whether the log writer has work to do. If so, it must be restarted when it dies. */
  readonly isNeeded: () => boolean;
  readonly log: (message: string) => void;
}

const program = fileURLToPath(programBeside(import.meta.url, "log-writer-program"));

/**
 * A shell script that restarts the log writer after a crash, even while the agent is down. The script locks the job directory, so
 * that each directory has only one writer. The Node process inherits that lock. SIGPIPE is ignored, because stderr is a pipe to
 * the agent, which may have exited.
 */
const restartLoop = `directory=$1 node=$2 program=$3
shift 3
trap '' PIPE
exec 9< "$directory"
flock -n 9 || exit 0
for cgroup; do echo $$ > "$cgroup"; done
while [ -d "$directory" ] && [ -x "$node" ] && [ -e "$program" ]; do
  "$node" --max-old-space-size=256 --max-semi-space-size=1 "$program" "$directory" && break
  sleep 1
done`;

const connectRetryMs = 20;
/**
 * The number of failed connection attempts after which the agent tries again to start the log writer. The first start can have no
 * effect if an old writer was still exiting and held the lock.
 */
const attemptsPerStart = 50;
/** Requests fail after this many missed heartbeats, so that a hung writer cannot delay status updates forever. */
const maxMissedHeartbeats = 30;
const closeTimeoutMs = 2000;

export class WriterConnection {
  readonly #options: WriterConnectionOptions;
  readonly #pending = new Map<number, { readonly line: string; readonly resolve: (result: Result<void>) => void }>();
  #nextRequestId = 0;
  #socket: Socket | undefined;
  #connecting: Promise<void> | undefined;
  #watchdog: NodeJS.Timeout | undefined;
  #missedHeartbeats = 0;
  #lastDiagnostic = "";
  #isClosing = false;
  #isClosed = false;

  constructor(options: WriterConnectionOptions) {
    this.#options = options;
    reserveSocketInode(options.directory);
  }

  /** The reason why requests currently fail, or undefined. */
  get problem(): string | undefined {
    if (this.#isClosing) return "the agent is shutting down";
    if (this.#missedHeartbeats < maxMissedHeartbeats) return undefined;
    return `the log writer for ${this.#options.directory} does not respond; see the agent's log`;
  }

  /** Connects in the background, and starts a writer if none runs. */
  start(): void {
    if (this.#socket || this.#isClosing) return;
    this.#watchdog ??= setInterval(() => this.#onMissedHeartbeat(), heartbeatIntervalMs).unref();
    this.#connecting ??= this.#connect();
  }

  /** Never rejects. */
  request(containerId: string, command: WriterCommand): Promise<Result<void>> {
    const { problem } = this;
    if (problem !== undefined) return Promise.resolve(err(problem));
    const request: WriterRequest = { containerId, requestId: this.#nextRequestId++, ...command };
    const line = `${JSON.stringify(request)}\n`;
    this.start();
    this.#socket?.write(line);
    return new Promise((resolve) => this.#pending.set(request.requestId, { line, resolve }));
  }

  /** Disconnects from the writer. If no container is running, also waits for the writer to exit. */
  async close(): Promise<void> {
    this.#isClosing = true;
    clearInterval(this.#watchdog);
    const disconnect = async (): Promise<void> => {
      await this.#connecting;
      if (!this.#socket) return;
      await once(this.#socket.end(), "close").catch(() => undefined);
      // The socket closes a moment before the writer and its shell are gone.
      const isRunning = async (): Promise<boolean> => (await findRunningWith(`${this.#options.directory}\0`)).length > 0;
      while (!this.#isClosed && !this.#options.isNeeded() && (await isRunning().catch(() => false))) await sleep(connectRetryMs);
    };
    await Promise.race([disconnect(), sleep(closeTimeoutMs, undefined, { ref: false })]);
    this.#isClosed = true;
    this.#socket?.destroy();
    this.#failPending();
  }

  async #connect(): Promise<void> {
    for (let attempt = 0; !this.#isClosed; attempt++) {
      const socket = await connectIn(this.#options.directory).catch(() => undefined);
      if (socket) return this.#use(socket);
      if (attempt % attemptsPerStart === 0 && !this.#isClosing) this.#spawn();
      await sleep(connectRetryMs);
    }
  }

  #use(socket: Socket): void {
    this.#connecting = undefined;
    if (this.#isClosed) return void socket.destroy();
    this.#socket = socket;
    socket.on("error", () => undefined); // A "close" event follows.
    socket.on("close", () => {
      this.#socket = undefined;
      if (this.#isClosing) return;
      this.#options.log("lost the connection to the log writer; the agent restarts the log writer when it is needed");
      if (this.#pending.size > 0 || this.#options.isNeeded()) this.start();
    });
    onLines(socket, maxMessageLength, (line) => this.#onMessage(JSON.parse(line) as WriterMessage));
    for (const { line } of this.#pending.values()) socket.write(line);
  }

  #onMessage(message: WriterMessage): void {
    this.#missedHeartbeats = 0;
    if (message.kind === "warning") this.#options.log(`log writer: ${message.message}`);
    if (message.kind !== "response") return;
    this.#pending.get(message.requestId)?.resolve(message.error === undefined ? ok(undefined) : err(message.error));
    this.#pending.delete(message.requestId);
  }

  /**
   * The timeout counts missed heartbeat intervals instead of elapsed time, so that it does not expire just because the agent was
   * suspended.
   */
  #onMissedHeartbeat(): void {
    if (!this.#socket && !this.#connecting) return;
    if (++this.#missedHeartbeats !== maxMissedHeartbeats) return;
    this.#options.log(`the log writer has not responded for ${maxMissedHeartbeats} s; tasks block when they write output`);
    this.#failPending();
  }

  #failPending(): void {
    for (const { resolve } of this.#pending.values()) resolve(err(this.problem ?? ""));
    this.#pending.clear();
  }

  #spawn(): void {
    const { directory, outlivingCgroups, log } = this.#options;
    const report = (text: string): void => {
      if (text !== this.#lastDiagnostic) log(`log writer: ${oneLine(text, 1000)}`);
      this.#lastDiagnostic = text;
    };
    const args = ["-f", "/bin/sh", "-c", restartLoop, "mesolite-log-writer", directory, process.execPath, program];
    try {
      const child = spawn(...withoutPriority("setsid", [...args, ...outlivingCgroups]), {
        stdio: ["ignore", "ignore", "pipe"],
        env: { PATH: systemPath() },
        cwd: "/",
      });
      child.on("error", (error) => report(error.message));
      (child.stderr as Socket | undefined)?.setEncoding("utf8").on("data", report).unref();
    } catch (error) {
      report(errorMessage(error));
    }
  }
}

/**
 * Reserves an inode by creating an empty file at the socket's path. The writer replaces that file with its socket, so it can
 * listen even if the disk has run out of inodes in the meantime.
 */
function reserveSocketInode(directory: string): void {
  try {
    closeSync(openSync(`${directory}/${socketName}`, "wx", 0o600));
  } catch {
    // Creating the file fails if the socket already exists, which is fine. It also fails if the disk is already full; the writer
    // then starts listening as soon as there is space.
  }
}

/**
 * Connects to the socket in `directory`. Uses the directory's short path in /proc/self/fd, because a socket address is limited to
 * 107 bytes.
 */
async function connectIn(directory: string): Promise<Socket> {
  const fd = openSync(directory, "r");
  try {
    const socket = connect(`/proc/self/fd/${fd}/${socketName}`);
    await once(socket, "connect");
    return socket;
  } finally {
    closeSync(fd);
  }
}
