/** One port of one instance: its pool of connections, its traffic in flight, and its recent failures. */
import { connect, type Socket } from "node:net";
import { cachedLookup } from "./cached-lookup.ts";

/** Enough for the bursts of a busy route. Beyond this, the least recently used connection is closed. */
const maxIdleConnections = 256;
const maxIdleMs = 30_000;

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
  /** Requests in flight, including connections that are not established yet. */
  requests = 0;
  /** TCP connections, upgraded connections and event streams. */
  longLived = 0;
  /** The error of the last connection attempt, if it failed. */
  lastError: string | undefined;
  /** The most recently used connection is last. */
  readonly #idle: BackendConnection[] = [];
  #idleTimer: NodeJS.Timeout | undefined;
  #isPooling = true;
  #avoidMs = 0;
  #avoidUntilMs = 0;
  #earlyClose: { readonly idleMs: number; readonly atMs: number } | undefined;

  constructor(host: string, port: number) {
    this.host = host;
    this.port = port;
  }

  get address(): string {
    return `${this.host.includes(":") ? `[${this.host}]` : this.host}:${this.port}`;
  }

  get idleConnections(): number {
    return this.#idle.length;
  }

  isAvoided(nowMs: number): boolean {
    return nowMs < this.#avoidUntilMs;
  }

  /** Without pooling, idle connections are closed now, and the others when their requests finish. */
  setPooling(isPooling: boolean): void {
    this.#isPooling = isPooling;
    if (!isPooling) for (const connection of this.#idle.splice(0)) connection.close();
  }

  /** @param canRepeat whether the request can be sent again if the server has just closed the connection */
  takeIdle(nowMs: number, canRepeat: boolean): BackendConnection | undefined {
    const connection = this.#idle.at(-1);
    if (!connection || (!canRepeat && nowMs - connection.idleSinceMs >= this.#safeIdleMs(nowMs))) return undefined;
    this.#idle.pop();
    connection.reuse();
    return connection;
  }

  /** Opens a connection. Unless the caller closes it first, `done` is called once, and never synchronously. */
  connect(timeoutMs: number, done: (error: string | undefined) => void): BackendConnection {
    // While one request finds out whether a failed backend is back, the others keep avoiding it.
    if (this.#avoidMs > 0) this.#avoidUntilMs = performance.now() + timeoutMs;
    const socket = connect({ host: this.host, port: this.port, noDelay: true, allowHalfOpen: true, lookup: cachedLookup });
    const connection = new BackendConnection(this, socket);
    const settle = (error: string | undefined): void => {
      clearTimeout(timer);
      connection.user = undefined;
      this.lastError = error;
      this.#avoidMs = error === undefined ? 0 : Math.min(Math.max(this.#avoidMs * 2, minAvoidMs), maxAvoidMs);
      this.#avoidUntilMs = performance.now() + this.#avoidMs;
      if (error !== undefined) connection.close();
      done(error);
    };
    const timer = setTimeout(() => connection.user?.onBackendClosed("ETIMEDOUT"), timeoutMs).unref();
    connection.user = { onBackendData() {}, onBackendDrain() {}, onBackendClosed: (error) => settle(error ?? "ECONNRESET") };
    socket.once("connect", () => settle(undefined));
    return connection;
  }

  /** Called by a connection whose request has finished. */
  addIdle(connection: BackendConnection): void {
    if (!this.#isPooling) return connection.close();
    if (this.#idle.push(connection) > maxIdleConnections) this.#idle.shift()?.close();
    this.#idleTimer ??= setTimeout(() => this.#closeExpired(), maxIdleMs).unref();
  }

  /** Called by an idle connection that the server has closed. */
  removeIdle(connection: BackendConnection): void {
    const index = this.#idle.indexOf(connection);
    if (index >= 0) this.#idle.splice(index, 1);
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

  #closeExpired(): void {
    const expiredMs = performance.now() - maxIdleMs;
    while (this.#idle[0] && this.#idle[0].idleSinceMs <= expiredMs) this.#idle.shift()?.close();
    const [oldest] = this.#idle;
    this.#idleTimer = oldest && setTimeout(() => this.#closeExpired(), oldest.idleSinceMs - expiredMs + 1_000).unref();
  }
}

/** The request that currently uses a connection. */
export interface ConnectionUser {
  onBackendData(chunk: Buffer): void;
  onBackendDrain(): void;
  /** @param error the error code, or undefined if the server closed the connection in order */
  onBackendClosed(error: string | undefined): void;
}

type ConnectionState = "request" | "longLived" | "idle" | "closed";

/** A connection to a backend. Its state is the only source of the backend's counters, on which draining depends. */
export class BackendConnection {
  readonly backend: Backend;
  readonly socket: Socket;
  user: ConnectionUser | undefined;
  isReused = false;
  idleSinceMs = 0;
  #state: ConnectionState = "closed";

  constructor(backend: Backend, socket: Socket) {
    this.backend = backend;
    this.socket = socket;
    this.#moveTo("request");
    socket.on("data", this.#onData).on("end", this.#onEnd);
    socket.on("drain", () => this.user?.onBackendDrain());
    socket.on("error", (error: NodeJS.ErrnoException) => this.#onLost(error.code ?? error.message));
    socket.on("close", () => this.#onLost("ECONNRESET"));
  }

  reuse(): void {
    this.isReused = true;
    this.#moveTo("request");
  }

  markLongLived(): void {
    if (this.#state === "request") this.#moveTo("longLived");
  }

  /** Hands the socket to a tunnel. The connection counts as long-lived until the socket closes. */
  detach(): Socket {
    this.markLongLived();
    this.user = undefined;
    return this.socket.pause().off("data", this.#onData).off("end", this.#onEnd);
  }

  /** Returns the connection to the pool after a complete request and response. */
  release(nowMs: number): void {
    this.user = undefined;
    this.idleSinceMs = nowMs;
    this.#moveTo("idle");
    this.socket.resume();
    this.backend.addIdle(this);
  }

  close(): void {
    this.user = undefined;
    this.#moveTo("closed");
    this.socket.destroy();
  }

  readonly #onData = (chunk: Buffer): void => {
    if (this.user) this.user.onBackendData(chunk);
    else this.#onLost(undefined); // Data on an idle connection would be mistaken for the next response.
  };

  readonly #onEnd = (): void => this.#onLost(undefined);

  #onLost(error: string | undefined): void {
    const { user } = this;
    if (this.#state === "idle") this.backend.removeIdle(this);
    this.close();
    user?.onBackendClosed(error);
  }

  #moveTo(state: ConnectionState): void {
    if (this.#state === "request") this.backend.requests--;
    else if (this.#state === "longLived") this.backend.longLived--;
    if (state === "request") this.backend.requests++;
    else if (state === "longLived") this.backend.longLived++;
    this.#state = state;
  }
}
