import type { Socket } from "node:net";
import { createServer, type SecureContext, type Server, type TLSSocket } from "node:tls";
import { SilentConnections } from "../http/silent-connections.ts";
import type { FromFiles } from "./from-files.ts";
import { describeTlsError } from "./handshake-fault.ts";
import { peerProblem } from "./peer-problem.ts";
import type { Tls } from "./tls.ts";
import type { TlsMaterial } from "./tls-material.ts";

export interface TlsAcceptorOptions {
  readonly tls: Tls;
  /**
   * Receives connections that are ready for HTTP or libprocess: after the handshake, or in plain text if downgrade is allowed.
   */
  readonly enter: (socket: Socket) => void;
  /** Reports rejected connections. `peer` is the peer's address. A peer can cause this to be called any number of times. */
  readonly note: (line: string, peer: string) => void;
  /** Allows a downgrade for single connections. */
  readonly allowsPlain?: (socket: Socket) => boolean;
  readonly limits?: HandshakeLimits | undefined;
}

export interface HandshakeLimits {
  /** The time allowed from accepting a connection to the end of its handshake. */
  readonly handshakeMs: number;
  /** The maximum number of connections with a pending handshake. */
  readonly waiting: number;
}

/**
 * The default limits are sized for a master failover: ten thousand agents may reconnect at once, and each handshake takes a
 * millisecond of CPU time.
 */
const defaultLimits: HandshakeLimits = { handshakeMs: 30_000, waiting: 10_000 };

/** The handshakes of a burst take turns with other work. A leader whose event loop they block would lose its ZooKeeper session. */
const maxHandshakesPerTurn = 8;

/** The first byte of every TLS handshake. No HTTP request starts with it. */
const handshakeRecord = 0x16;

/** Terminates TLS in front of a server, and passes on or rejects plain-text clients. */
export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions;
  readonly #limits: HandshakeLimits;
  readonly #material: FromFiles<TlsMaterial>;
  /** This server never listens on a port. The acceptor passes connections to it. */
  readonly #server: Server;
  #used: TlsMaterial;
  /** Pending handshakes, oldest first. Keyed by the peer's address and port, which the raw socket and its TLS socket share. */
  readonly #waiting = new Map<string, { readonly socket: Socket; readonly timer: NodeJS.Timeout }>();
  /** The connections whose handshake is due, oldest first. Each function puts back the data that was read. */
  readonly #queued = new Map<Socket, () => void>();
  /** Connections that have not sent any data yet. They may be libprocess links, which can stay silent forever. */
  readonly #silent = new SilentConnections((line) => this.#options.note(line, "idle connections"));

  private constructor(options: TlsAcceptorOptions, material: FromFiles<TlsMaterial>) {
    this.#options = options;
    this.#limits = options.limits ?? defaultLimits;
    this.#material = material;
    this.#used = material.current;
    const { requiresCertificates, verifiesSenders } = options.tls.settings;
    this.#server = createServer({
      ...this.#used.options,
      requestCert: requiresCertificates || verifiesSenders,
      rejectUnauthorized: requiresCertificates,
      SNICallback:
        options.tls.contextFor &&
        ((name: string, done: (error: null, context?: SecureContext) => void) => done(null, options.tls.contextFor?.(name))),
    });
    this.#server.on("secureConnection", (socket) => void this.#onHandshake(socket));
    this.#server.on("tlsClientError", (error, socket) => this.#failed(error, socket));
  }

  /** @throws TlsProblem if the server certificate is missing or unreadable */
  static async open(options: TlsAcceptorOptions): Promise<TlsAcceptor> {
    return new TlsAcceptor(options, await options.tls.material());
  }

  /** Takes over a newly accepted connection. */
  accept(socket: Socket): void {
    const peer = nameOf(socket);
    this.#waiting.set(peer, { socket, timer: setTimeout(() => this.#onTimeout(socket, peer), this.#limits.handshakeMs) });
    socket.on("error", () => {}); // A "close" event follows.
    socket.once("close", () => {
      // Compare the sockets, because a newer connection may have reused the same source port.
      if (this.#waiting.get(peer)?.socket === socket) this.#forget(peer);
    });
    const leave = (): void => void socket.end(); // The server allows half-open connections, so close our side too.
    socket.once("end", leave);
    socket.once("data", (head: Buffer) => {
      const restore = (): void => socket.off("end", leave).unshift(head);
      socket.pause();
      if (head[0] !== handshakeRecord) {
        restore();
        return this.#enterPlain(socket, peer);
      }
      // The handshake is the largest cost of a client that has timed out in the backlog. A paused socket emits "end" only if its
      // buffer is empty, so the data is put back later. Node.js reads that end between the two immediates.
      setImmediate(() => {
        if (this.#queued.set(socket, restore).size === 1) setImmediate(() => this.#startQueued());
      });
    });
    if (this.#waiting.size > this.#limits.waiting) this.#evictOldest();
  }

  /** Closes all connections that have not been passed to the server yet. */
  close(): void {
    for (const { socket } of this.#waiting.values()) socket.destroy();
    this.#silent.closeAll();
  }

  /** Closes the oldest pending connection. It has most likely stalled, because a normal handshake takes milliseconds. */
  #evictOldest(): void {
    for (const [peer, { socket }] of this.#waiting) {
      this.#forget(peer);
      socket.destroy();
      break;
    }
    this.#options.note(`${this.#limits.waiting} TLS handshakes are pending; closing the oldest connections`, "handshakes");
  }

  #onTimeout(socket: Socket, peer: string): void {
    this.#forget(peer);
    const isSilent = socket.bytesRead === 0;
    if (isSilent && this.#allowsPlain(socket)) return this.#silent.add(socket);
    if (!isSilent) this.#logRejection(socket, `the TLS handshake timed out after ${this.#limits.handshakeMs / 1000} s`);
    socket.destroy();
  }

  #allowsPlain(socket: Socket): boolean {
    return this.#options.tls.settings.supportsDowngrade || this.#options.allowsPlain?.(socket) === true;
  }

  #enterPlain(socket: Socket, peer: string): void {
    this.#forget(peer);
    if (this.#allowsPlain(socket)) {
      this.#options.enter(socket);
      socket.resume();
      return;
    }
    this.#logRejection(socket, "the peer does not use TLS: it must use an https:// URL or set LIBPROCESS_SSL_ENABLED");
    socket.end(tlsRequiredResponse);
    socket.resume(); // Drain the rest of the request, or the client would not see the response.
    socket.setTimeout(rejectionTimeoutMs, () => socket.destroy());
  }

  #startQueued(): void {
    let started = 0;
    for (const [socket, restore] of this.#queued) {
      if (started === maxHandshakesPerTurn) return void setImmediate(() => this.#startQueued());
      this.#queued.delete(socket);
      if (socket.writable) {
        started++;
        restore();
        this.#startHandshake(socket);
      } else socket.destroy();
    }
  }

  #startHandshake(socket: Socket): void {
    const { current } = this.#material;
    if (current !== this.#used) {
      this.#used = current;
      this.#server.setSecureContext(current.options);
    }
    // The TLS socket copies this setting. If it could stay half open, a client that disconnects during the handshake would go
    // unnoticed until the timeout.
    const { allowHalfOpen } = socket;
    socket.allowHalfOpen = false;
    this.#server.emit("connection", socket);
    socket.allowHalfOpen = allowHalfOpen;
  }

  async #onHandshake(socket: TLSSocket): Promise<void> {
    const { tls, enter } = this.#options;
    socket.on("error", () => {});
    const peer = nameOf(socket);
    socket.allowHalfOpen = this.#waiting.get(peer)?.socket.allowHalfOpen ?? false;
    this.#forget(peer);
    const { requiresCertificates, nameScheme } = tls.settings;
    if (!requiresCertificates || nameScheme !== "legacy") return enter(socket);
    const problem = await peerProblem(socket, undefined, tls.settings);
    if (problem !== undefined) {
      this.#logRejection(socket, problem);
      socket.destroy();
    } else if (!socket.destroyed) enter(socket);
  }

  #failed(error: Error, socket: TLSSocket): void {
    // Port probes, such as load balancer health checks, end with a reset and are not worth logging.
    if ((error as NodeJS.ErrnoException).code !== "ECONNRESET") this.#logRejection(socket, describeTlsError(error).message);
    socket.destroy();
  }

  #logRejection({ remoteAddress = "an unknown address" }: Socket, problem: string): void {
    const address = remoteAddress.replace(/^::ffff:(?=\d+\.)/i, "");
    this.#options.note(`Rejected a connection from ${address}: ${problem}`, address);
  }

  #forget(peer: string): void {
    clearTimeout(this.#waiting.get(peer)?.timer);
    this.#waiting.delete(peer);
  }
}

const tlsRequiredText = "This port requires TLS: use https:// instead of http://\n";
const tlsRequiredResponse = `HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: ${tlsRequiredText.length}\r\nConnection: close\r\n\r\n${tlsRequiredText}`;
/** How long a rejected client has to read the response. */
const rejectionTimeoutMs = 2_000;

function nameOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
