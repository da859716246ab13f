import { connect, type Socket } from "node:net";
import { certifiedPeer } from "./peer-certificate.ts";
import { clusterTls, type Tls } from "./tls.ts";
import { TlsProblem } from "./tls-problem.ts";

export interface Destination {
  readonly host: string;
  readonly port: number;
  readonly localAddress?: string | undefined;
  /** A unix socket to connect to instead of the host and port. */
  readonly socketPath?: string | undefined;
  readonly isSecure: boolean;
  /** The timeout for connecting, including the TLS handshake. */
  readonly timeoutMs: number;
  /** Whether to reject a server that has the certificate of an agent machine. */
  readonly rejectsAgentMachines?: boolean | undefined;
  /** Whether to accept the certificate of a framework instead of one for the host. */
  readonly acceptsFrameworks?: boolean | undefined;
  /** Called before the TLS handshake. */
  readonly onAccepted?: (() => void) | undefined;
}

/** Called once. This is the signature that undici and `node:http` expect. */
export type OnConnected = (error: Error | null, socket: Socket | null) => void;

/**
 * The idle time before the kernel sends TCP keep-alive probes. It then probes every second, so a dead connection is detected
 * within half a minute.
 */
const keepAliveMs = 10_000;

/**
 * Opens a connection to a server in the cluster. All outgoing connections go through this function, so that certificates are
 * presented and verified in one place.
 * @returns a function that cancels the attempt, after which `done` is not called
 */
export function connectTo(to: Destination, done: OnConnected, tls: Tls = clusterTls()): () => void {
  let isSettled = false;
  const opened: Socket[] = [];
  const dial = to.socketPath === undefined ? tls.settings.dial : undefined;
  const dialing = dial && new AbortController();
  const end = (error: Error | null, socket: Socket | null): void => {
    if (isSettled) return socket ? void socket.destroy() : undefined;
    isSettled = true;
    clearTimeout(timer);
    dialing?.abort();
    for (const other of error ? opened : []) other.destroy();
    done(error, socket);
  };
  const timer = setTimeout(() => end(timeoutError(to.timeoutMs), null), to.timeoutMs);
  const open = async (): Promise<Socket> => {
    const socket = dial && dialing ? await dial(to, dialing.signal) : plainSocket(to);
    opened.push(socket);
    if (!dial) await new Promise((resolve, reject) => socket.once("error", reject).once("connect", resolve));
    return socket;
  };
  reach(to, open, tls).then(
    (socket) => end(null, socket),
    (error: Error) => end(error, null),
  );
  return () => {
    isSettled = true;
    clearTimeout(timer);
    dialing?.abort();
    for (const socket of opened) socket.destroy();
  };
}

async function reach(to: Destination, open: () => Promise<Socket>, tls: Tls): Promise<Socket> {
  const plain = await open();
  to.onAccepted?.();
  if (!to.isSecure) return plain;
  const { secured } = await import("./secured.ts"); // Imported lazily, because most programs never need Node's TLS module.
  const secure = await secured(plain, to.host, tls, to.acceptsFrameworks);
  if (secure && to.rejectsAgentMachines && certifiedPeer(secure).isAgentMachine) {
    secure.destroy();
    throw new TlsProblem(`${to.host} is an agent machine, so the password was not sent. Use the address of a master machine`);
  }
  if (secure) return secure;
  if (tls.settings.supportsDowngrade) return open();
  throw new TlsProblem("the peer does not use TLS, or closed the connection during the handshake");
}

export function plainSocket({ host, port, socketPath, localAddress }: Omit<Destination, "isSecure" | "timeoutMs">): Socket {
  if (socketPath !== undefined) return connect({ path: socketPath });
  return connect({ host, port, localAddress, noDelay: true, keepAlive: true, keepAliveInitialDelay: keepAliveMs });
}

function timeoutError(timeoutMs: number): Error {
  return Object.assign(new Error(`connection timed out after ${timeoutMs / 1000} s`), { code: "ETIMEDOUT" });
}
