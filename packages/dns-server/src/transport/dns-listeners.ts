import { createSocket, type Socket, type SocketOptions } from "node:dgram";
import { createServer, isIPv6 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { ListeningSockets } from "@mesolite/net";
import type { Exchange } from "./exchange.ts";
import { defaultTcpLimits, TcpConnections, type TcpLimits } from "./tcp-connections.ts";

export interface DnsListener {
  readonly address: string;
  readonly port: number;
  close(): Promise<void>;
}

interface SharedListener {
  readonly opened: Promise<DnsListener>;
  users: number;
}

/** Holds a burst of a few thousand queries. The kernel lowers this to `net.core.rmem_max`. */
const receiveBufferBytes = 4 * 2 ** 20;
/** Responses are dropped while this many wait for the kernel, as they would be on a congested link. */
const maxQueuedResponses = 1_000;
/** The attempts to find a port that is free for both UDP and TCP. */
const freePortAttempts = 20;
/** Longer than a forwarded query can take, and than a TCP connection may be idle. */
const drainTimeoutMs = 30_000;

/** Creates a socket that accepts only IP addresses, which saves the host name lookup of every `send`. */
export function udpSocket(address: string, options: Partial<SocketOptions> = {}): Socket {
  const family = isIPv6(address) ? 6 : 4;
  return createSocket({ ...options, type: `udp${family}`, lookup: (ip, _options, found) => found(null, ip, family) });
}

/** The UDP and TCP sockets of the server. Listeners can be added and closed at any time. */
export class DnsListeners {
  readonly #connections: TcpConnections;
  readonly #shared = new Map<string, SharedListener>();
  readonly #open = new Set<DnsListener>();
  readonly #sockets: ListeningSockets;
  #pendingUdpQueries = 0;

  constructor(limits: TcpLimits = defaultTcpLimits, sockets = new ListeningSockets()) {
    this.#sockets = sockets;
    this.#connections = new TcpConnections(limits);
  }

  get tcpConnections(): number {
    return this.#connections.count;
  }

  has(address: string, port: number): boolean {
    return this.#shared.has(`${address} ${port}`);
  }

  /**
   * Serves DNS on one IP address, over UDP and TCP. Callers that add the same address and port share the sockets and the first
   * `exchange`.
   * @param port 0 selects a free port
   * @throws the unmodified listen error
   */
  async add(address: string, port: number, exchange: Exchange): Promise<DnsListener> {
    const onFreePort = port === 0 ? await this.#listenOnFreePort(address, exchange) : undefined;
    const key = `${address} ${onFreePort?.port ?? port}`;
    const shared = this.#shared.get(key) ?? {
      opened: onFreePort ? Promise.resolve(onFreePort) : this.#listen(address, port, exchange),
      users: 0,
    };
    this.#shared.set(key, shared);
    shared.users++;
    const listener = await shared.opened.catch((error: unknown) => {
      this.#shared.delete(key);
      throw error;
    });
    const handle: DnsListener = {
      ...listener,
      close: async () => {
        if (!this.#open.delete(handle) || --shared.users > 0) return;
        this.#shared.delete(key);
        await listener.close();
      },
    };
    this.#open.add(handle);
    return handle;
  }

  /** Waits for the queries in progress and the TCP connections, after another process has taken over the sockets. */
  async drain(): Promise<void> {
    const deadlineMs = performance.now() + drainTimeoutMs;
    do await sleep(100);
    while (this.#pendingUdpQueries + this.tcpConnections > 0 && performance.now() < deadlineMs);
  }

  async close(): Promise<void> {
    this.#connections.closeAll();
    await Promise.all([...this.#open].map((listener) => listener.close()));
  }

  async #listenOnFreePort(address: string, exchange: Exchange): Promise<DnsListener> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#listen(address, 0, exchange);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE" || attempt === freePortAttempts) throw error;
      }
    }
  }

  async #listen(address: string, requestedPort: number, exchange: Exchange): Promise<DnsListener> {
    const tcp = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#connections.accept(socket, exchange));
    const overTcp = await this.#sockets.listen(tcp, { host: address, port: requestedPort });
    const { port } = overTcp;
    const udp = udpSocket(address, { recvBufferSize: receiveBufferBytes });
    const overUdp = await this.#sockets.listen(udp, { host: address, port }).catch((error: unknown) => {
      overTcp.close();
      throw error;
    });
    const close = async (): Promise<void> => [overTcp, overUdp].forEach((one) => one.close());
    // A failed accept or send affects one client, which retries.
    tcp.on("error", () => {});
    udp.on("error", () => {});
    this.#serveUdp(udp, exchange);
    return { address, port, close };
  }

  #serveUdp(udp: Socket, exchange: Exchange): void {
    const send = (response: Buffer | undefined, port: number, address: string): void => {
      try {
        if (response && udp.getSendQueueCount() < maxQueuedResponses) udp.send(response, port, address);
      } catch {
        // The source port was 0, or the listener was closed while the query was forwarded.
      }
    };
    udp.on("message", (query, { address, port }) => {
      const response = exchange(query, address, "udp");
      if (!(response instanceof Promise)) return send(response, port, address);
      this.#pendingUdpQueries++;
      void response.then((forwarded) => {
        this.#pendingUdpQueries--;
        send(forwarded, port, address);
      });
    });
  }
}
