import { once } from "node:events";
import type { IncomingMessage, RequestListener, Server } from "node:http";
import { createServer as createPort, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { ListeningSockets } from "../handover/listening-sockets.ts";
import { trackConnections } from "../node-internals.ts";
import { openAcceptor } from "../tls/acceptor.ts";
import type { Tls } from "../tls/tls.ts";
import { toOriginForm } from "./incoming-request.ts";
import { createKeepAliveServer } from "./keep-alive.ts";
import { SilentConnections } from "./silent-connections.ts";

export interface HttpListening {
  readonly port: number;
  /**
   * Stops accepting connections, gives responses in progress `graceMs` (default 2 s) to finish, then closes every connection.
   * @param settleMs the time before that, in which accepted connections can finish their handshake and send a request
   */
  close(graceMs?: number, settleMs?: number): Promise<void>;
}

export interface ListenHttpOptions {
  readonly host?: string;
  readonly port: number;
  /** Listens on this unix socket instead of the host and port. */
  readonly socketPath?: string;
  /** Set if the port stays open while the daemon restarts. */
  readonly sockets?: ListeningSockets | undefined;
  readonly listener: RequestListener;
  /** Takes over the connection of a CONNECT request, which is otherwise closed. */
  readonly onConnect?: ((request: IncomingMessage, head: Buffer) => void) | undefined;
  /** Whether the process may exit while this server is still listening. */
  readonly allowExit?: boolean;
  /** Whether a client may wait indefinitely before its first request. Otherwise Node.js closes the connection after about a minute. */
  readonly allowsSilentConnections?: boolean;
  /** If absent, this server uses plain HTTP, even if the process uses TLS elsewhere. */
  readonly tls?: Tls | undefined;
  /** Reports connection problems to the operator. A peer can cause this to be called any number of times. */
  readonly note?: (line: string, peer: string) => void;
}

/**
 * Starts a standalone HTTP server, such as Marathon's. (The master and agent share their port with libprocess.)
 * @throws the unmodified listen error, or TlsProblem
 */
export async function listenHttp({ tls, note = () => {}, ...options }: ListenHttpOptions): Promise<HttpListening> {
  const server = createKeepAliveServer((request, response) => {
    toOriginForm(request);
    options.listener(request, response);
  });
  // The server no longer tracks these connections.
  const tunnels = new Set<Socket>();
  if (options.onConnect)
    server.on("connect", (request, socket: Socket, head) => {
      tunnels.add(socket.on("error", () => {}).once("close", () => tunnels.delete(socket)));
      if (port.listening) options.onConnect?.(request, head);
      else socket.destroy();
    });
  const silent = new SilentConnections((line) => note(line, "idle connections"));
  const enter = (socket: Socket): void => {
    if (!options.allowsSilentConnections) return void server.emit("connection", socket);
    silent.add(socket);
    serveFromFirstByte(server, socket);
  };
  const acceptor = await openAcceptor({ tls, enter, note });
  const port = createPort({ allowHalfOpen: true, noDelay: true }, (socket) => acceptor.accept(socket));
  const { host, socketPath: path, sockets = new ListeningSockets() } = options;
  const listening = path === undefined ? await sockets.listen(port, { host, port: options.port }) : undefined;
  if (!listening) await once(port.listen({ path, backlog: 4096 }), "listening");
  const closed = new Promise<void>((resolve) => port.once("close", resolve));
  if (options.allowExit) port.unref();
  port.on("error", (error) => note(`cannot accept a connection: ${error.message}`, "new connections"));
  trackConnections(server);
  return {
    port: listening?.port ?? options.port,
    close: async (graceMs = 2_000, settleMs = 0) => {
      (listening ?? port).close();
      if (settleMs > 0) await Promise.race([closed, sleep(settleMs, undefined, { ref: false })]);
      acceptor.close();
      silent.closeAll();
      for (const socket of tunnels) socket.destroy();
      await closeConnections(server, graceMs, closed);
    },
  };
}

/**
 * Passes the connection to the server only when the first byte arrives. The server starts its header timeout as soon as it gets a
 * connection, and would otherwise close a silent one.
 */
function serveFromFirstByte(server: Server, socket: Socket): void {
  const close = (): void => void socket.destroy();
  socket.on("error", close).on("end", close);
  socket.once("data", (head: Buffer) => {
    socket.off("error", close).off("end", close).pause().unshift(head);
    server.emit("connection", socket);
    process.nextTick(() => socket.resume());
  });
}

/** Closes connections as they become idle. Otherwise shutdown would wait for their keep-alive timeouts. */
async function closeConnections(server: Server, graceMs: number, closed: Promise<void>): Promise<void> {
  const timeout = setTimeout(() => server.closeAllConnections(), graceMs);
  const sweep = setInterval(() => server.closeIdleConnections(), 50);
  await closed;
  clearTimeout(timeout);
  clearInterval(sweep);
  server.close(); // Stops the server's timers.
}
