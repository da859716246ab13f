/**
 * Decides how long an idle HTTP connection stays open. Schedulers and executors that use the v1 library of libmesos have one
 * connection for their subscription and a second one for their calls. They treat the loss of the second connection as a
 * disconnection, so it must stay open as long as the subscription does.
 */
import { closeSync, openSync } from "node:fs";
import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { unlessAbandoned } from "./abandoned-requests.ts";

interface ServerTimeouts {
  /** The time allowed between a response and the next request. */
  readonly idleMs: number;
  /** The time allowed from the first byte of a request to the end of its headers. */
  readonly headersMs: number;
  /** The time allowed from the end of the headers to the end of the body. */
  readonly bodyMs: number;
}

const defaultTimeouts: ServerTimeouts = { idleMs: 30_000, headersMs: 60_000, bodyMs: 300_000 };

/**
 * The maximum number of connections per subscription that are exempt from the idle timeout. libmesos needs only one. Beyond this
 * limit, the least recently used connection loses its exemption.
 */
const maxConnectionsPerSubscription = 8;

const owners = new WeakMap<Socket, KeptConnections>();

/** The connections that are exempt from the idle timeout because they carry the calls of one subscription. */
export class KeptConnections {
  /** Least recently used first. */
  readonly #sockets = new Set<Socket>();

  add(socket: Socket): void {
    owners.set(socket, this);
    if (this.#sockets.delete(socket)) return void this.#sockets.add(socket);
    for (const other of this.#sockets) if (other.destroyed) this.#sockets.delete(other);
    const [oldest] = this.#sockets;
    if (oldest && this.#sockets.size >= maxConnectionsPerSubscription) this.#sockets.delete(oldest);
    this.#sockets.add(socket);
  }

  has(socket: Socket): boolean {
    return this.#sockets.has(socket);
  }

  /** Ends the exemption. Each connection is closed when its idle timeout next expires. */
  clear(): void {
    this.#sockets.clear();
  }
}

const endlessBodies = new WeakSet<IncomingMessage>();

/** Exempts a request from the body timeout. The input of an interactive session is one request body, and may last for days. */
export function allowEndlessBody(request: IncomingMessage): void {
  endlessBodies.add(request);
}

/**
 * Limits the time for receiving a request body. This replaces the `requestTimeout` of Node.js, which cannot be disabled for a
 * single request.
 */
function limitBodyTime(request: IncomingMessage, response: ServerResponse, timeoutMs: number): void {
  const { headers, socket } = request;
  if (headers["content-length"] === undefined && headers["transfer-encoding"] === undefined) return;
  const timer = setTimeout(() => {
    if (request.complete || endlessBodies.has(request)) return;
    if (!response.headersSent && socket.writable) socket.write("HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n\r\n");
    socket.destroy();
  }, timeoutMs).unref();
  request.once("close", () => clearTimeout(timer));
}

/** Creates an HTTP server that closes idle connections, except for those in a {@link KeptConnections}. */
export function createKeepAliveServer(listener: RequestListener, { idleMs, headersMs, bodyMs } = defaultTimeouts): Server {
  const options = { keepAliveTimeout: idleMs, headersTimeout: headersMs, requestTimeout: 0, noDelay: true };
  const serve = unlessAbandoned(listener);
  const server = createServer(options, (request, response) => {
    limitBodyTime(request, response, bodyMs);
    if (lacksDescriptors()) response.setHeader("Connection", "close");
    serve(request, response);
  });
  server.on("timeout", (socket: Socket) => {
    if (owners.get(socket)?.has(socket)) socket.setTimeout(idleMs);
    else socket.destroy();
  });
  return server;
}

let descriptors = { areExhausted: false, untilMs: 0 };

/** Node.js then closes each new connection without an event, and an idle one would hold a descriptor that others need. */
function lacksDescriptors(): boolean {
  if (performance.now() < descriptors.untilMs) return descriptors.areExhausted;
  descriptors = { areExhausted: false, untilMs: performance.now() + 1_000 };
  try {
    closeSync(openSync("/dev/null", "r"));
  } catch (error) {
    descriptors.areExhausted = /^E[MN]FILE$/.test((error as NodeJS.ErrnoException).code ?? "");
  }
  return descriptors.areExhausted;
}
