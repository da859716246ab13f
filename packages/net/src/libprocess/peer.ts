import type { Socket } from "node:net";
import { connectTo } from "../tls/connect-to.ts";
import { clusterTls, type Tls } from "../tls/tls.ts";
import { isTlsProblem } from "../tls/tls-problem.ts";

export interface PeerOptions {
  readonly host: string;
  readonly port: number;
  readonly localAddress?: string | undefined;
  /** Defaults to the process-wide settings. */
  readonly tls?: Tls | undefined;
  /** Whether the node may have the certificate of a framework. */
  readonly acceptsFrameworks?: boolean;
  readonly onConnected?: (socket: Socket) => void;
  readonly queueBytes: number;
  /** A connection that has no links is closed after this long without traffic. Default 60 s. */
  readonly idleMs?: number;
  readonly onNote: (message: string) => void;
  /** Called once when the connection has closed for any reason. This Peer sends nothing afterwards. */
  readonly onGone: (brokenLinks: readonly string[], lostMessages: number) => void;
}

/** The timeout for connecting. Without it, an unanswered SYN would block the send queue for two minutes. */
const connectTimeoutMs = 10_000;
/**
 * The timeout for the TLS handshake. It is long because a master can be slow when thousands of agents reconnect at the same time.
 */
const handshakeTimeoutMs = 30_000;
/**
 * The default idle timeout: long enough to reuse the connection to an active peer, and short enough that connections to former
 * peers do not use up file descriptors.
 */
const defaultIdleMs = 60_000;
/** Small messages are batched into writes of about this size. */
const writeBytes = 256 * 1024;
const noteEveryMs = 60_000;

/**
 * The outgoing connection to one node. It connects immediately, sends all messages for that node in order, and discards
 * responses.
 */
export class Peer {
  readonly #options: PeerOptions;
  readonly #cancelConnect: () => void;
  /** Undefined until the connection is established. */
  #socket: Socket | undefined;
  readonly #links = new Set<string>();
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #flushScheduled = false;
  #isClosed = false;
  #notedMs = -Infinity;

  constructor(options: PeerOptions) {
    this.#options = options;
    const { host, port, localAddress, acceptsFrameworks, tls = clusterTls() } = options;
    const isSecure = tls.settings.isEnabled;
    const timeoutMs = isSecure ? handshakeTimeoutMs : connectTimeoutMs;
    this.#cancelConnect = connectTo(
      { host, port, localAddress, isSecure, timeoutMs, acceptsFrameworks },
      (error, socket) => this.#opened(error, socket),
      tls,
    );
  }

  /** @returns false when the message was dropped because the queue is full */
  send(message: Uint8Array): boolean {
    if (this.#isClosed) return false;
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

  /** Closes the connection deliberately. Links are removed rather than reported as broken. */
  close(): void {
    this.#links.clear();
    this.#flush();
    const socket = this.#socket;
    if (socket) {
      socket.end();
      socket.unref();
    } else {
      this.#cancelConnect();
      this.#end();
    }
  }

  #opened(error: Error | null, socket: Socket | null): void {
    if (!socket) {
      this.#reportTlsError(error);
      return this.#end();
    }
    this.#socket = socket;
    this.#options.onConnected?.(socket);
    // Use a "timeout" listener, because a callback passed to `setTimeout` would be called only once.
    socket.setTimeout(this.#idleMs);
    socket.on("timeout", () => this.#timedOut(socket));
    socket.on("drain", () => this.#flush());
    socket.on("data", () => {}); // Read and discard responses, so that the peer's send buffer never fills.
    socket.on("end", () => socket.destroy());
    socket.on("error", (error) => this.#reportTlsError(error)); // A "close" event follows.
    socket.on("close", () => this.#end());
    this.#flush();
  }

  /**
   * Reports only TLS errors, because an operator has to fix those. Any other failure just breaks the links, and its reason does
   * not matter.
   */
  #reportTlsError(error: Error | null): void {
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
    // While waiting for "drain", messages stay in our queue, where they can still be batched.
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
    else socket.setTimeout(this.#idleMs); // Check again later, because a link can be removed without any traffic.
  }

  #end(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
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
