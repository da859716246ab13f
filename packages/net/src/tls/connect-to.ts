import { connect, type Socket } from "node:net";
import { clusterTls, type Tls } from "./tls.ts";
import { TlsProblem } from "./tls-problem.ts";

export interface Destination {
  readonly host: string;
  readonly port: number;
  /** Of a unix socket, in place of host and port. */
  readonly socketPath?: string | undefined;
  readonly isSecure: boolean;
  /** Until it is connected, with its handshake. */
  readonly timeoutMs: number;
}

/** Called once. As undici and `node:http` want it. */
export type OnConnected = (error: Error | null, socket: Socket | null) => void;

/** The kernel probes a silent peer after this long, then every second: a cut cable breaks a connection within half a minute. */
const keepAliveMs = 10_000;

/**
 * The one way out: every connection of ours to a server of the cluster begins here, so that certificates are shown and checked in one place.
 * @returns gives up: `done` is not called any more
 */
export function connectTo(to: Destination, done: OnConnected, tls: Tls = clusterTls()): () => void {
  let isOver = false;
  const opened: Socket[] = [];
  const end = (error: Error | null, socket: Socket | null): void => {
    if (isOver) return socket ? void socket.destroy() : undefined;
    isOver = true;
    clearTimeout(late);
    for (const other of error ? opened : []) other.destroy();
    done(error, socket);
  };
  const late = setTimeout(() => end(tooLate(to.timeoutMs), null), to.timeoutMs);
  const open = (): Promise<Socket> => {
    const socket = plainSocket(to);
    opened.push(socket);
    return new Promise((resolve, reject) => {
      socket.once("error", reject);
      socket.once("connect", () => resolve(socket));
    });
  };
  reach(to, open, tls).then(
    (socket) => end(null, socket),
    (error: Error) => end(error, null),
  );
  return () => {
    isOver = true;
    clearTimeout(late);
    for (const socket of opened) socket.destroy();
  };
}

async function reach(to: Destination, open: () => Promise<Socket>, tls: Tls): Promise<Socket> {
  const plain = await open();
  if (!to.isSecure) return plain;
  const { secured } = await import("./secured.ts"); // With Node's TLS, which most programs do without.
  const secure = await secured(plain, to.host, tls);
  if (secure) return secure;
  if (tls.settings.supportsDowngrade) return open();
  throw new TlsProblem("the peer does not use TLS, or closed the connection during the handshake");
}

function plainSocket({ host, port, socketPath }: Destination): Socket {
  if (socketPath !== undefined) return connect({ path: socketPath });
  return connect({ host, port, noDelay: true, keepAlive: true, keepAliveInitialDelay: keepAliveMs });
}

function tooLate(timeoutMs: number): Error {
  return Object.assign(new Error(`connection timed out after ${timeoutMs / 1000} s`), { code: "ETIMEDOUT" });
}
