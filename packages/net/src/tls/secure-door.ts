import type { Socket } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { SilentConnections } from "../http/silent-connections.ts";
import type { FromFiles } from "./from-files.ts";
import { inWords } from "./handshake-fault.ts";
import { peerProblem } from "./peer-problem.ts";
import type { Tls } from "./tls.ts";
import type { TlsMaterial } from "./tls-material.ts";

export interface SecureDoorOptions {
  readonly tls: Tls;
  /** Gets connections that are ready to speak HTTP or libprocess: behind their handshake, or plain where that is allowed. */
  readonly enter: (socket: Socket) => void;
  /** Who did not get through, and why. A peer, which is named by its address, may cause as many lines as it likes. */
  readonly note: (line: string, peer: string) => void;
  readonly limits?: DoorLimits | undefined;
}

export interface DoorLimits {
  /** From the connection to the end of its handshake. */
  readonly handshakeMs: number;
  /** Connections that have yet to get through. */
  readonly waiting: number;
}

/** Ten thousand agents come back at once when a master changes, and each handshake takes a core a millisecond. */
const usualLimits: DoorLimits = { handshakeMs: 30_000, waiting: 10_000 };

/** The first byte of every handshake; no request begins with it. */
const handshakeRecord = 0x16;

/** Stands before a server whose port speaks TLS: sees to the handshake, and to those who come without. */
export class SecureDoor {
  readonly #options: SecureDoorOptions;
  readonly #limits: DoorLimits;
  readonly #material: FromFiles<TlsMaterial>;
  /** It never listens: it is given its connections. */
  readonly #server: Server;
  #used: TlsMaterial;
  /** By address and port of the peer, which the two sockets of a handshake have in common; oldest first. */
  readonly #waiting = new Map<string, { readonly socket: Socket; readonly late: NodeJS.Timeout }>();
  /** Links of libprocess, which may never say anything. */
  readonly #silent = new SilentConnections((line) => this.#options.note(line, "idle connections"));

  private constructor(options: SecureDoorOptions, material: FromFiles<TlsMaterial>) {
    this.#options = options;
    this.#limits = options.limits ?? usualLimits;
    this.#material = material;
    this.#used = material.current;
    const { requiresCertificates } = options.tls.settings;
    this.#server = createServer({
      ...this.#used.options,
      requestCert: requiresCertificates,
      rejectUnauthorized: requiresCertificates,
    });
    this.#server.on("secureConnection", (socket) => void this.#greeted(socket));
    this.#server.on("tlsClientError", (error, socket) => this.#failed(error, socket));
  }

  /** @throws TlsProblem when there is no certificate to show, or none that can be read */
  static async open(options: SecureDoorOptions): Promise<SecureDoor> {
    return new SecureDoor(options, await options.tls.material());
  }

  /** Takes a connection that has just been accepted. */
  accept(socket: Socket): void {
    const peer = nameOf(socket);
    this.#waiting.set(peer, { socket, late: setTimeout(() => this.#tooLate(socket, peer), this.#limits.handshakeMs) });
    socket.on("error", () => {}); // "close" follows.
    socket.once("close", () => {
      if (this.#waiting.get(peer)?.socket === socket) this.#forget(peer); // Another may have come from the same port.
    });
    const leave = (): void => void socket.end(); // The server lets half of a connection stay open.
    socket.once("end", leave);
    socket.once("data", (head: Buffer) => {
      socket.off("end", leave);
      socket.pause();
      socket.unshift(head);
      if (head[0] === handshakeRecord) this.#greet(socket);
      else this.#enterPlain(socket, peer);
    });
    if (this.#waiting.size > this.#limits.waiting) this.#makeRoom();
  }

  /** Ends all that have not got through. */
  close(): void {
    for (const { socket } of this.#waiting.values()) socket.destroy();
    this.#silent.closeAll();
  }

  /** The oldest are those that stopped in the middle: others take milliseconds. */
  #makeRoom(): void {
    for (const [peer, { socket }] of this.#waiting) {
      this.#forget(peer);
      socket.destroy();
      break;
    }
    this.#options.note(`${this.#limits.waiting} TLS handshakes are pending; closing the oldest connections`, "handshakes");
  }

  #tooLate(socket: Socket, peer: string): void {
    this.#forget(peer);
    const isSilent = socket.bytesRead === 0;
    if (isSilent && this.#options.tls.settings.supportsDowngrade) return this.#silent.add(socket);
    if (!isSilent) this.#tell(socket, `the TLS handshake timed out after ${this.#limits.handshakeMs / 1000} s`);
    socket.destroy();
  }

  #enterPlain(socket: Socket, peer: string): void {
    this.#forget(peer);
    if (this.#options.tls.settings.supportsDowngrade) {
      this.#options.enter(socket);
      socket.resume();
      return;
    }
    this.#tell(socket, "the peer does not use TLS: it must use an https:// URL or set LIBPROCESS_SSL_ENABLED");
    socket.end(refusal);
    socket.resume(); // What it goes on to say is read, or it would not see the answer.
    socket.setTimeout(refusalMs, () => socket.destroy());
  }

  #greet(socket: Socket): void {
    const { current } = this.#material;
    if (current !== this.#used) {
      this.#used = current;
      this.#server.setSecureContext(current.options);
    }
    this.#server.emit("connection", socket);
  }

  async #greeted(socket: TLSSocket): Promise<void> {
    const { tls, enter } = this.#options;
    socket.on("error", () => {});
    this.#forget(nameOf(socket));
    const { requiresCertificates, nameScheme } = tls.settings;
    if (!requiresCertificates || nameScheme !== "legacy") return enter(socket);
    const problem = await peerProblem(socket, undefined, tls.settings);
    if (problem !== undefined) {
      this.#tell(socket, problem);
      socket.destroy();
    } else if (!socket.destroyed) enter(socket);
  }

  #failed(error: Error, socket: TLSSocket): void {
    // Whoever only looks whether the port is open, as load balancers do, leaves like that.
    if ((error as NodeJS.ErrnoException).code !== "ECONNRESET") this.#tell(socket, inWords(error).message);
    socket.destroy();
  }

  #tell({ remoteAddress = "an unknown address" }: Socket, problem: string): void {
    const address = remoteAddress.replace(/^::ffff:(?=\d+\.)/i, "");
    this.#options.note(`Rejected a connection from ${address}: ${problem}`, address);
  }

  #forget(peer: string): void {
    clearTimeout(this.#waiting.get(peer)?.late);
    this.#waiting.delete(peer);
  }
}

const sentence = "This port requires TLS: use https:// instead of http://\n";
const refusal = `HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: ${sentence.length}\r\nConnection: close\r\n\r\n${sentence}`;
/** What the refused has to take it. */
const refusalMs = 2_000;

function nameOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
