import type { RequestListener, Server } from "node:http";
import { createServer as createPort, type Socket } from "node:net";
import { openDoor } from "../tls/open-door.ts";
import type { Tls } from "../tls/tls.ts";
import { toOriginForm } from "./incoming-request.ts";
import { createKeepAliveServer } from "./keep-alive.ts";
import { SilentConnections } from "./silent-connections.ts";

export interface HttpListening {
  readonly port: number;
  /** Stops accepting, lets running answers finish for `graceMs` (default 2 s), then closes every connection. */
  close(graceMs?: number): Promise<void>;
}

export interface ListenHttpOptions {
  readonly host?: string;
  readonly port: number;
  /** Of a unix socket, in place of host and port. */
  readonly socketPath?: string;
  readonly listener: RequestListener;
  /** Whether the process may end while nothing but this listens. */
  readonly mayEnd?: boolean;
  /** Whether a client may wait indefinitely before its first request. Otherwise Node.js closes the connection after about a minute. */
  readonly allowsSilentConnections?: boolean;
  /** Absent: plain HTTP, whatever this process does elsewhere. */
  readonly tls?: Tls | undefined;
  /** What an operator should know of peers, each of which may cause as many lines as it likes. */
  readonly note?: (line: string, peer: string) => void;
}

/** An HTTP server (Marathon's; the master and agent share their port with libprocess). @throws the listen error as it is, or TlsProblem */
export async function listenHttp({ tls, note = () => {}, ...options }: ListenHttpOptions): Promise<HttpListening> {
  const server = createKeepAliveServer((request, response) => {
    toOriginForm(request);
    options.listener(request, response);
  });
  const silent = new SilentConnections((line) => note(line, "idle connections"));
  const enter = (socket: Socket): void => {
    if (!options.allowsSilentConnections) return void server.emit("connection", socket);
    silent.add(socket);
    serveFromFirstByte(server, socket);
  };
  const door = await openDoor({ tls, enter, note });
  const port = createPort({ allowHalfOpen: true, noDelay: true }, (socket) => door.accept(socket));
  await new Promise<void>((resolve, reject) => {
    port.once("error", reject);
    const { host, port: number, socketPath } = options;
    port.listen({ ...(socketPath === undefined ? { host, port: number } : { path: socketPath }), backlog: 4096 }, () => {
      port.off("error", reject);
      resolve();
    });
  });
  if (options.mayEnd) port.unref();
  port.on("error", (error) => note(`cannot accept a connection: ${error.message}`, "new connections"));
  server.emit("listening"); // It never listens itself, but only this event starts its timeouts and its list of connections.
  const address = port.address();
  return {
    port: typeof address === "object" && address ? address.port : options.port,
    close: async (graceMs = 2_000) => {
      const closed = new Promise<void>((resolve) => port.close(() => resolve()));
      door.close();
      silent.closeAll();
      await closeConnections(server, graceMs, closed);
    },
  };
}

/** The server's timeout for request headers starts when it gets the connection, so it gets the connection with the first byte. */
function serveFromFirstByte(server: Server, socket: Socket): void {
  const close = (): void => void socket.destroy();
  socket.on("error", close).on("end", close);
  socket.once("data", (head: Buffer) => {
    socket.off("error", close).off("end", close).pause().unshift(head);
    server.emit("connection", socket);
    process.nextTick(() => socket.resume());
  });
}

/** Connections become idle one after the other; to wait for the port alone would be to wait for their keep-alive. */
async function closeConnections(server: Server, graceMs: number, closed: Promise<void>): Promise<void> {
  const timeout = setTimeout(() => server.closeAllConnections(), graceMs);
  const sweep = setInterval(() => server.closeIdleConnections(), 50);
  await closed;
  clearTimeout(timeout);
  clearInterval(sweep);
  server.close(); // Ends its timers.
}
