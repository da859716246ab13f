import { Agent, type ClientRequestArgs } from "node:http";
import { connect, type NetConnectOpts } from "node:net";
import type { Duplex } from "node:stream";

/** Closes the connection to a server that is no longer polled. */
const maxIdleMs = 8_000;

/**
 * Saves a frequent poll the TLS handshake of each request. The server may close the connection just as a request is sent, which is
 * then repeated. All requests must be idempotent, and have the same TLS settings and the same kind of credentials.
 */
export class ReusedConnection extends Agent {
  constructor() {
    super({ keepAlive: true, maxFreeSockets: 1, timeout: maxIdleMs });
  }

  /** An HTTPS request brings its own connector. */
  override createConnection(
    options: ClientRequestArgs,
    done: (error: Error | null, socket: Duplex) => void,
  ): Duplex | null | undefined {
    return options.createConnection ? options.createConnection(options, done) : connect(options as NetConnectOpts);
  }

  /** An HTTPS request must never get the connection of a plain one. */
  override getName({ host, port, createConnection }: ClientRequestArgs = {}): string {
    return `${createConnection ? "https" : "http"} ${host} ${port}`;
  }
}
