/**
 * Lets a user who reaches only Marathon's port connect to the other daemons (ADR 43). A tunnel grants nothing but the route: the
 * daemon authenticates the user itself, inside a TLS connection that Marathon cannot read.
 */
import { type IncomingMessage, STATUS_CODES } from "node:http";
import { connect, isIPv4, type Socket } from "node:net";

export interface DaemonTunnelParts {
  /** Returns the principal, or undefined if the credentials are invalid. */
  readonly authenticate: (request: IncomingMessage) => string | undefined;
  /** Never rejects. Undefined means unknown. */
  readonly isDaemon: (address: string, authorization: string | undefined) => Promise<boolean | undefined>;
}

/** `port-forward` needs two tunnels for each connection. All tunnels together use at most an eighth of Marathon's file descriptors. */
const maxTunnels = { perPrincipal: 512, total: 4_096 } as const;
const connectTimeoutMs = 5_000;
/** For this long, a confirmed address needs no request to the member daemon. */
const confirmationMs = 60_000;
const keepAliveMs = 30_000;

export class DaemonTunnels {
  readonly #parts: DaemonTunnelParts;
  readonly #principals = new Map<Socket, string>();
  /** By address, oldest first. */
  readonly #confirmedUntilMs = new Map<string, number>();

  constructor(parts: DaemonTunnelParts) {
    this.#parts = parts;
  }

  readonly onConnect = (request: IncomingMessage, head: Buffer): void => void this.#open(request, head);

  async #open(request: IncomingMessage, head: Buffer): Promise<void> {
    const { socket, url: address = "" } = request;
    const principal = this.#parts.authenticate(request);
    if (principal === undefined) return refuse(socket, 401);
    const [, host = "", port] = /^([\d.]+):(\d{1,5})$/.exec(address) ?? [];
    if (!isIPv4(host)) return refuse(socket, 403);
    const own = [...this.#principals.values()].filter((one) => one === principal).length;
    if (own >= maxTunnels.perPrincipal || this.#principals.size >= maxTunnels.total) return refuse(socket, 429);
    this.#principals.set(
      socket.once("close", () => this.#principals.delete(socket)),
      principal,
    );
    const isDaemon = await this.#isDaemon(address, request.headers.authorization);
    if (!isDaemon) refuse(socket, isDaemon === false ? 403 : 503);
    else if (!socket.destroyed) relay(socket, connect({ host, port: Number(port), noDelay: true }), head);
  }

  async #isDaemon(address: string, authorization: string | undefined): Promise<boolean | undefined> {
    for (const [oldest, untilMs] of this.#confirmedUntilMs) {
      if (performance.now() < untilMs) break;
      this.#confirmedUntilMs.delete(oldest);
    }
    if (this.#confirmedUntilMs.has(address)) return true;
    const isDaemon = await this.#parts.isDaemon(address, authorization);
    if (isDaemon) this.#confirmedUntilMs.set(address, performance.now() + confirmationMs);
    return isDaemon;
  }
}

function relay(client: Socket, daemon: Socket, head: Buffer): void {
  let isOpen = false;
  const timer = setTimeout(() => refuse(client, 504), connectTimeoutMs);
  client.once("close", () => daemon.destroy());
  daemon.on("error", () => (isOpen ? client.destroy() : refuse(client, 502)));
  daemon.once("close", () => {
    clearTimeout(timer);
    client.destroySoon();
  });
  daemon.once("connect", () => {
    clearTimeout(timer);
    isOpen = true;
    client.write("HTTP/1.1 200 OK\r\n\r\n");
    daemon.write(head);
    for (const socket of [client, daemon]) socket.setKeepAlive(true, keepAliveMs);
    client.pipe(daemon).pipe(client);
  });
}

function refuse(socket: Socket, status: number): void {
  socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`, () =>
    socket.destroy(),
  );
}
