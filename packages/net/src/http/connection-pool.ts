import { Agent, type ClientRequest, type ClientRequestArgs, type IncomingMessage } from "node:http";
import { connect, type NetConnectOpts } from "node:net";
import type { Duplex } from "node:stream";

/** Less than the 30 s after which Mesolite's servers close an idle connection. */
const maxIdleMs = 25_000;
/** A connection that has worked within this time is as likely to work as a new one. */
const recentMs = 3_000;
const maxIdlePerServer = 8;
/** A daemon that asks thousands of agents keeps connections to only this many. */
const maxServers = 256;

/**
 * Saves requests the two round trips and the TLS handshake of a new connection. The server may close a connection just as a request is
 * sent, so a request must be safe to repeat, unless `hasRecent` is true. All must have the same TLS settings. Idle connections keep no
 * process alive.
 */
export class ConnectionPool extends Agent {
  readonly #freedAtMs = new WeakMap<Duplex, number>();

  constructor() {
    super({ keepAlive: true, keepAliveMsecs: 10_000, maxFreeSockets: maxIdlePerServer, timeout: maxIdleMs });
  }

  /** An HTTPS request brings its own connector. */
  override createConnection(
    options: ClientRequestArgs,
    done: (error: Error | null, socket: Duplex) => void,
  ): Duplex | null | undefined {
    if (!options.createConnection) return guarded(connect(options as NetConnectOpts));
    return guarded(options.createConnection(options, (error, socket) => done(error, guarded(socket))));
  }

  /** Whether the next request to this server gets a connection that has just worked. */
  hasRecent(host: string, port: number): boolean {
    const socket = this.freeSockets[this.getName({ host, port })]?.at(-1);
    return socket?.writable === true && performance.now() - (this.#freedAtMs.get(socket) ?? -Infinity) < recentMs;
  }

  override keepSocketAlive(socket: Duplex): boolean {
    this.#freedAtMs.set(socket, performance.now());
    return Object.keys(this.freeSockets).length < maxServers && Boolean(super.keepSocketAlive(socket));
  }
}

/** If a request is aborted just as its response ends, Node.js removes its own listener before the socket emits the error. */
function guarded<Socket extends Duplex | null | undefined>(socket: Socket): Socket {
  socket?.on("error", () => {});
  return socket;
}

/** Whether a request without a response has failed because its connection had been closed while it was idle. */
export function hadStaleConnection({ reusedSocket }: ClientRequest, { code }: NodeJS.ErrnoException): boolean {
  return reusedSocket && (code === "ECONNRESET" || code === "EPIPE");
}

/** Drops a body, which could be endless. Resolves when the connection is closed, or free for the next request. */
export function discardBody(response: IncomingMessage): Promise<void> {
  return new Promise((resolve) => {
    response.on("error", () => {}).resume();
    setImmediate(() => {
      if (!response.complete) response.destroy();
      resolve();
    });
  });
}
