import type { Socket } from "node:net";
import { connectTo } from "../tls/connect-to.ts";
import { clusterTls, type Tls } from "../tls/tls.ts";
import { isTlsProblem } from "../tls/tls-problem.ts";

export interface PeerOptions {
  readonly host: string;
  readonly port: number;
  /** Default: as this process is told. */
  readonly tls?: Tls | undefined;
  readonly queueBytes: number;
  /** A connection without links and traffic is closed after this long. Default 60 s. */
  readonly idleMs?: number;
  readonly onNote: (message: string) => void;
  /** The connection ended, for whatever reason; called once. Nothing more is sent here. */
  readonly onGone: (brokenLinks: readonly string[], lostMessages: number) => void;
}

/** A SYN that nobody answers would otherwise hold the queue for two minutes. */
const connectTimeoutMs = 10_000;
/** A master to which thousands of agents come back at once may take its time for their handshakes. */
const handshakeTimeoutMs = 30_000;
/** Long enough for the next message of a peer that is in use, short enough that former peers hold no descriptor. */
const defaultIdleMs = 60_000;
/** Small messages are joined up to about this much a write. */
const writeBytes = 256 * 1024;
const noteEveryMs = 60_000;

/** The outgoing connection to one node: opened at once, everything said to it goes through here in order, answers are dropped. */
export class Peer {
  readonly #options: PeerOptions;
  readonly #giveUp: () => void;
  /** Undefined until it is connected. */
  #socket: Socket | undefined;
  readonly #links = new Set<string>();
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #flushScheduled = false;
  #gone = false;
  #notedMs = -Infinity;

  constructor(options: PeerOptions) {
    this.#options = options;
    const { host, port, tls = clusterTls() } = options;
    const isSecure = tls.settings.isEnabled;
    const timeoutMs = isSecure ? handshakeTimeoutMs : connectTimeoutMs;
    this.#giveUp = connectTo({ host, port, isSecure, timeoutMs }, (error, socket) => this.#opened(error, socket), tls);
  }

  /** @returns false when the message was dropped because the queue is full */
  send(message: Uint8Array): boolean {
    if (this.#gone) return false;
    const unsent = this.#queuedBytes + (this.#socket?.writableLength ?? 0);
    if (unsent + message.length > this.#options.queueBytes) {
      this.#noteFull();
      return false;
    }
    this.#queue.push(message);
    this.#queuedBytes += message.length;
    if (this.#socket && !this.#flushScheduled) {
      this.#flushScheduled = true;
      setImmediate(() => this.#flush());
    }
    return true;
  }

  link(pid: string): void {
    this.#links.add(pid);
  }

  unlink(pid: string): void {
    this.#links.delete(pid);
  }

  /** Ends the connection on our own account: links are forgotten, not broken. */
  close(): void {
    this.#links.clear();
    this.#flush();
    const socket = this.#socket;
    if (socket) {
      socket.end();
      socket.unref();
    } else {
      this.#giveUp();
      this.#end();
    }
  }

  #opened(error: Error | null, socket: Socket | null): void {
    if (!socket) {
      this.#tell(error);
      return this.#end();
    }
    this.#socket = socket;
    // `setTimeout` would take a callback too, but calls it once only.
    socket.setTimeout(this.#idleMs);
    socket.on("timeout", () => this.#timedOut(socket));
    socket.on("drain", () => this.#flush());
    socket.on("data", () => {}); // Answers: read, so that the peer's buffer never fills, and dropped.
    socket.on("end", () => socket.destroy());
    socket.on("error", (error) => this.#tell(error)); // "close" follows.
    socket.on("close", () => this.#end());
    this.#flush();
  }

  /** For whoever linked, no reason differs from another; certificates that are no good are for people to mend. */
  #tell(error: Error | null): void {
    const { host, port, onNote } = this.#options;
    if (isTlsProblem(error)) onNote(`cannot connect to ${host}:${port}: ${error.message}`);
  }

  get #idleMs(): number {
    return this.#options.idleMs ?? defaultIdleMs;
  }

  #flush(): void {
    this.#flushScheduled = false;
    const socket = this.#socket;
    if (!socket) return;
    // What waits for "drain" stays in our queue, where it can still be joined.
    while (this.#queue.length > 0 && !socket.writableNeedDrain) {
      let bytes = 0;
      let count = 0;
      while (count < this.#queue.length && bytes < writeBytes) bytes += (this.#queue[count++] as Uint8Array).length;
      const joined = count === 1 ? (this.#queue[0] as Uint8Array) : Buffer.concat(this.#queue.slice(0, count), bytes);
      this.#queue = this.#queue.slice(count);
      this.#queuedBytes -= bytes;
      socket.write(joined);
    }
  }

  #timedOut(socket: Socket): void {
    if (this.#links.size === 0 && this.#queue.length === 0) socket.destroy();
    else socket.setTimeout(this.#idleMs); // Looked at again: a link may be given up without any traffic.
  }

  #end(): void {
    if (this.#gone) return;
    this.#gone = true;
    const lost = this.#queue.length;
    this.#queue = [];
    this.#options.onGone([...this.#links], lost);
  }

  #noteFull(): void {
    const nowMs = performance.now();
    if (nowMs - this.#notedMs < noteEveryMs) return;
    this.#notedMs = nowMs;
    const { host, port, queueBytes, onNote } = this.#options;
    onNote(`${host}:${port} is reading too slowly: ${queueBytes} bytes are queued, so further messages are dropped`);
  }
}
