import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createPort } from "node:net";
import { openDoor } from "../tls/open-door.ts";
import type { Tls } from "../tls/tls.ts";
import { toOriginForm } from "./incoming-request.ts";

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
  /** Absent: plain HTTP, whatever this process does elsewhere. */
  readonly tls?: Tls | undefined;
  /** What an operator should know of peers, each of which may cause as many lines as it likes. */
  readonly note?: (line: string, peer: string) => void;
}

/** An HTTP server (Marathon's; the master and agent share their port with libprocess). @throws the listen error as it is, or TlsProblem */
export async function listenHttp({ tls, note = () => {}, ...options }: ListenHttpOptions): Promise<HttpListening> {
  const server = createServer({ keepAliveTimeout: 30_000, noDelay: true }, (request, response) => {
    toOriginForm(request);
    options.listener(request, response);
  });
  const door = await openDoor({ tls, enter: (socket) => server.emit("connection", socket), note });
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
  port.on("error", (error) => note(`can't accept a connection: ${error.message}`, "new connections"));
  server.emit("listening"); // It never listens itself, but only this event starts its timeouts and its list of connections.
  const address = port.address();
  return {
    port: typeof address === "object" && address ? address.port : options.port,
    close: async (graceMs = 2_000) => {
      const closed = new Promise<void>((resolve) => port.close(() => resolve()));
      door.close();
      await closeConnections(server, graceMs, closed);
    },
  };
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
