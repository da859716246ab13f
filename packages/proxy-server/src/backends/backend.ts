/** One port of one instance: its pool of connections, its traffic in flight, and its recent failures. */
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { readAfterWriteError } from "@mesolite/net/node-internals";
import { cachedLookup } from "./cached-lookup.ts";
import type { InstanceTls } from "./instance-tls.ts";

/** Marks the error of a connection attempt that the instance had accepted. */
export const tlsErrorPrefix = "TLS: ";

/** The limit for all backends together. Beyond it, the least recently used connection is closed. */
const maxIdleConnections = 2_000;
export const maxIdleMs = 30_000;

/** The idle connections of all backends. Each request moves an entry, for which a `Set` would keep reallocating its table. */
class IdleList {
  size = 0;
  oldest: BackendConnection | undefined;
  #newest: BackendConnection | undefined;

  add(connection: BackendConnection): void {
    connection.olderIdle = this.#newest;
    if (this.#newest) this.#newest.newerIdle = connection;
    else this.oldest = connection;
    this.#newest = connection;
    this.size++;
  }

  delete(connection: BackendConnection): void {
    const { olderIdle, newerIdle } = connection;
    if (olderIdle) olderIdle.newerIdle = newerIdle;
    else this.oldest = newerIdle;
    if (newerIdle) newerIdle.olderIdle = olderIdle;
    else this.#newest = olderIdle;
    connection.olderIdle = connection.newerIdle = undefined;
    this.size--;
  }
}

const allIdle = new IdleList();
let expiryTimer: NodeJS.Timeout | undefined;

function closeExpired(): void {
  const expiredMs = performance.now() - maxIdleMs;
  while (allIdle.oldest && (allIdle.size > maxIdleConnections || allIdle.oldest.idleSinceMs <= expiredMs)) allIdle.oldest.close();
  if (allIdle.size > 0) return;
  clearInterval(expiryTimer);
  expiryTimer = undefined;
}

/** A machine that loses power closes no connections, so the proxy reviews its HTTP connections at this interval. */
const reviewIntervalMs = 500;
/** Moving a request opens a connection. The limit keeps a review from blocking the event loop. */
const maxMovesPerTurn = 50;

const allOpen = new Set<BackendConnection>();
let reviewTimer: NodeJS.Timeout | undefined;

function reviewConnections(): void {
  const nowMs = performance.now();
  let moves = 0;
  for (const connection of allOpen) if (connection.review(nowMs) && ++moves === maxMovesPerTurn) break;
  const delayMs = moves === maxMovesPerTurn ? 0 : reviewIntervalMs;
  reviewTimer = allOpen.size > 0 ? setTimeout(reviewConnections, delayMs).unref() : undefined;
}

/** The errors of a connection attempt that the backend's machine did not respond to. */
const silentErrors: ReadonlySet<string | undefined> = new Set(["ETIMEDOUT", "EHOSTUNREACH", "EHOSTDOWN", "ENETUNREACH"]);

/** All HTTP connections read into this buffer. That is cheaper than a stream, which allocates 64 KiB for each read. */
const readBuffer = Buffer.allocUnsafe(64 * 1024);

/**
 * A server may close an idle connection while a request is on its way. The proxy then cannot know whether the request was
 * processed, so a request that cannot be repeated uses only a connection that was in use a moment ago. Common servers keep idle
 * connections for 2 s (Gunicorn) or longer.
 */
const safeIdleMs = 1_000;

/** How long the proxy remembers that a server closes idle connections sooner than that. */
const earlyCloseMemoryMs = 60_000;

/** After a failed connection, the backend is avoided for a time that doubles with each further failure. */
const minAvoidMs = 1_000;
const maxAvoidMs = 8_000;

export class Backend {
  readonly host: string;
  readonly port: number;
  readonly localAddress: string | undefined;
  /** Requests in flight, including connections that are not established yet. */
  requests = 0;
  /** TCP connections, upgraded connections and event streams. */
  longLived = 0;
  /** The error of the last connection attempt, if it failed. */
  lastError: string | undefined;
  /** Whether the last connection attempt succeeded. */
  isListening = false;
  /** The number of reads on all connections. A change shows that the backend is alive. */
  reads = 0;
  /** The value of `reads` at the start of the last connection attempt, if that attempt got no response. */
  #readsAtSilence: number | undefined;
  #nextProbeMs = 0;
  /** The most recently used connection is last. */
  readonly #idle: BackendConnection[] = [];
  #privateIdle: Set<BackendConnection> | undefined;
  #isPooling = true;
  #avoidMs = 0;
  #avoidUntilMs = 0;
  #earlyClose: { readonly idleMs: number; readonly atMs: number } | undefined;

  constructor(host: string, port: number, localAddress?: string) {
    this.host = host;
    this.port = port;
    this.localAddress = localAddress;
  }

  get address(): string {
    return `${this.host.includes(":") ? `[${this.host}]` : this.host}:${this.port}`;
  }

  get idleConnections(): number {
    return this.#idle.length + (this.#privateIdle?.size ?? 0);
  }

  /** Whether the last connection attempt got no response, and no connection has received data since it began. */
  get isSilent(): boolean {
    return this.#readsAtSilence === this.reads;
  }

  /** Updates `isSilent` with a connection that sends nothing. Does nothing if another probe began within `timeoutMs`. */
  probe(nowMs: number, timeoutMs: number): void {
    if (nowMs < this.#nextProbeMs) return;
    this.#nextProbeMs = nowMs + timeoutMs;
    const connection = this.connect(timeoutMs, false, () => connection.close());
  }

  isAvoided(nowMs: number): boolean {
    return nowMs < this.#avoidUntilMs;
  }

  /** Without pooling, idle connections are closed now, and the others when their requests finish. */
  setPooling(isPooling: boolean): void {
    this.#isPooling = isPooling;
    if (isPooling) return;
    while (this.#idle.length > 0) this.#idle.at(-1)!.close();
    for (const connection of this.#privateIdle ?? []) connection.close();
  }

  /** @param canRepeat whether the request can be sent again if the server has just closed the connection */
  takeIdle(nowMs: number, canRepeat: boolean, tls?: InstanceTls): BackendConnection | undefined {
    let connection = this.#idle.at(-1);
    if (connection?.tlsKey !== tls?.key) connection = this.#idle.findLast(({ tlsKey }) => tlsKey === tls?.key);
    if (!connection) return undefined;
    // The caller's new connection replaces this one, so that the pool does not grow.
    if (!canRepeat && nowMs - connection.idleSinceMs >= this.#safeIdleMs(nowMs)) return void connection.close();
    connection.reuse();
    return connection;
  }

  /**
   * Opens a connection. Unless the caller closes it first, `done` is called once, and never synchronously.
   * @param isTunnel whether the caller may `detach` the connection
   */
  connect(timeoutMs: number, isTunnel: boolean, done: (error: string | undefined) => void, tls?: InstanceTls): BackendConnection {
    // While one request finds out whether a failed backend is back, the others keep avoiding it.
    if (this.#avoidMs > 0) this.#avoidUntilMs = performance.now() + timeoutMs;
    const connection = new BackendConnection(this, isTunnel, tls);
    const { reads } = this;
    const settle = (error: string | undefined): void => {
      clearTimeout(timer);
      connection.user = undefined;
      this.lastError = error;
      this.isListening = error === undefined;
      this.#readsAtSilence = silentErrors.has(error) ? reads : undefined;
      this.#avoidMs = error === undefined ? 0 : Math.min(Math.max(this.#avoidMs * 2, minAvoidMs), maxAvoidMs);
      this.#avoidUntilMs = performance.now() + this.#avoidMs;
      if (error !== undefined) connection.close();
      done(error);
    };
    let stage = "";
    const timer = setTimeout(() => connection.user?.onBackendClosed("ETIMEDOUT"), timeoutMs).unref();
    connection.user = {
      onBackendData() {},
      onBackendDrain() {},
      onBackendClosed: (error) => settle(stage + (error ?? "ECONNRESET")),
    };
    if (tls) connection.socket.once("connect", () => (stage = tlsErrorPrefix));
    connection.socket.once(tls ? "secureConnect" : "connect", () => settle(undefined));
    return connection;
  }

  get isPooling(): boolean {
    return this.#isPooling;
  }

  addIdle(connection: BackendConnection): void {
    if (connection.isPrivate) (this.#privateIdle ??= new Set()).add(connection);
    else this.#idle.push(connection);
    allIdle.add(connection);
    expiryTimer ??= setInterval(closeExpired, 1_000).unref();
    if (allIdle.size > maxIdleConnections) closeExpired();
  }

  removeIdle(connection: BackendConnection): void {
    if (connection.isPrivate) this.#privateIdle?.delete(connection);
    else if (this.#idle.at(-1) === connection) this.#idle.pop();
    else this.#idle.splice(this.#idle.indexOf(connection), 1);
    allIdle.delete(connection);
  }

  /** Notes that the server has closed an idle connection. */
  onIdleClosed(connection: BackendConnection): void {
    const atMs = performance.now();
    const idleMs = atMs - connection.idleSinceMs;
    if (idleMs / 2 < this.#safeIdleMs(atMs)) this.#earlyClose = { idleMs, atMs };
  }

  #safeIdleMs(nowMs: number): number {
    const earlyClose = this.#earlyClose;
    if (!earlyClose || nowMs - earlyClose.atMs > earlyCloseMemoryMs) return safeIdleMs;
    // A server that closes within milliseconds does not really keep connections open.
    return earlyClose.idleMs < 20 ? 0 : earlyClose.idleMs / 2;
  }
}

/** The request that currently uses a connection. */
export interface ConnectionUser {
  /** The next read overwrites the chunk, unless the connection was opened as a tunnel. */
  onBackendData(chunk: Buffer): void;
  onBackendDrain(): void;
  /** @param error the error code, or undefined if the server closed the connection cleanly */
  onBackendClosed(error: string | undefined): void;
  /** Called periodically. Returns whether the request has moved to another backend. */
  onReview?(nowMs: number): boolean;
}

type ConnectionState = "request" | "longLived" | "idle" | "shared" | "closed";

/** A connection to a backend. Its state, or that of its HTTP/2 streams, is the only source of the backend's counters, on which draining depends. */
export class BackendConnection {
  readonly backend: Backend;
  readonly socket: Socket;
  readonly tlsKey: string | undefined;
  user: ConnectionUser | undefined;
  isReused = false;
  /** Whether the connection belongs to one client, so that `takeIdle` never returns it. */
  isPrivate = false;
  /** Whether the last response asked a client that was signing in for further credentials. */
  isChallenged = false;
  idleSinceMs = 0;
  /** The neighbors in the list of idle connections. */
  olderIdle: BackendConnection | undefined;
  newerIdle: BackendConnection | undefined;
  #state: ConnectionState = "closed";
  #hasSentBody = false;
  #writeError: string | undefined;

  constructor(backend: Backend, isTunnel: boolean, tls: InstanceTls | undefined) {
    const { host, port, localAddress } = backend;
    const options = { host, port, localAddress, noDelay: true, allowHalfOpen: true, lookup: cachedLookup };
    const callback = (length: number): boolean => {
      this.#onData(readBuffer.subarray(0, length));
      return true;
    };
    const socket = tls
      ? connectTls({ ...options, ...tls.options }).setNoDelay()
      : connect(isTunnel ? options : { ...options, onread: { buffer: readBuffer, callback } });
    if (tls || isTunnel) socket.on("data", this.#onData);
    this.tlsKey = tls?.key;
    this.backend = backend;
    this.socket = socket;
    this.#moveTo("request");
    allOpen.add(this);
    reviewTimer ??= setTimeout(reviewConnections, reviewIntervalMs).unref();
    socket.on("end", this.#onEnd);
    socket.on("drain", () => this.user?.onBackendDrain());
    socket.on("error", (error: NodeJS.ErrnoException) => this.#onLost(error.code ?? error.message));
    socket.on("close", () => this.#onLost("ECONNRESET"));
  }

  get isIdle(): boolean {
    return this.#state === "idle";
  }

  reuse(): void {
    this.isReused = true;
    this.#moveTo("request");
  }

  /** @returns whether the connection's request has moved to another backend */
  review(nowMs: number): boolean {
    if (this.#state === "idle" && this.backend.isSilent) this.close();
    return this.user?.onReview?.(nowMs) ?? false;
  }

  markLongLived(): void {
    if (this.#state === "request") this.#moveTo("longLived");
  }

  /** A server that rejects an upload may respond and close without reading it (RFC 9112, section 9.5). */
  expectEarlyResponse(): void {
    if (!this.#hasSentBody) readAfterWriteError(this.socket, (code) => (this.#writeError = code));
    this.#hasSentBody = true;
  }

  /** Hands the socket to an HTTP/2 session. Its streams are counted instead of the connection. */
  share(user: ConnectionUser): Socket {
    this.#moveTo("shared");
    this.user = user;
    return this.socket.off("data", this.#onData);
  }

  /** Hands the socket to a tunnel. The connection counts as long-lived until the socket closes. */
  detach(): Socket {
    this.markLongLived();
    this.user = undefined;
    return this.socket.pause().off("data", this.#onData).off("end", this.#onEnd);
  }

  /** Returns the connection to the pool after a complete request and response. */
  release(nowMs: number): void {
    if (!this.backend.isPooling) return this.close();
    this.user = undefined;
    this.idleSinceMs = nowMs;
    if (this.socket.isPaused()) this.socket.resume();
    this.#moveTo("idle");
  }

  close(): void {
    this.user = undefined;
    this.#moveTo("closed");
    allOpen.delete(this);
    this.socket.destroy();
  }

  readonly #onData = (chunk: Buffer): void => {
    this.backend.reads++;
    if (this.user) this.user.onBackendData(chunk);
    else this.#onLost(undefined); // Data on an idle connection would be mistaken for the next response.
  };

  readonly #onEnd = (): void => this.#onLost(this.#writeError);

  #onLost(error: string | undefined): void {
    const { user } = this;
    if (this.#state === "idle") this.backend.onIdleClosed(this);
    this.close();
    user?.onBackendClosed(error);
  }

  #moveTo(state: ConnectionState): void {
    if (this.#state === "request") this.backend.requests--;
    else if (this.#state === "longLived") this.backend.longLived--;
    else if (this.#state === "idle") this.backend.removeIdle(this);
    this.#state = state;
    if (state === "request") this.backend.requests++;
    else if (state === "longLived") this.backend.longLived++;
    else if (state === "idle") this.backend.addIdle(this);
  }
}
