/** Finds out which client is behind a connection or a request, and enforces the connection limits. */
import type { Socket } from "node:net";
import { type AddressRanges, unmapped } from "@mesolite/net/address-ranges";
import { canonicalAddress, networkOf } from "./access/addresses.ts";
import { peek } from "./peek.ts";
import type { Limits } from "./proxy-context.ts";
import { parseProxyHeader, proxyHeaderBytes } from "./proxy-protocol.ts";

/** The open connections and requests of all addresses of one client. */
interface Usage {
  readonly network: string;
  connections: number;
  requests: number;
}

export interface Client {
  readonly address: string;
  /** Whether the address is in `--trusted_proxies`. Such a client forwards for many others, so the per-client limit does not apply. */
  readonly isTrusted: boolean;
  readonly usage: Usage;
}

export interface Admission {
  readonly client: Client;
  /** The destination port in a PROXY header. */
  readonly announcedPort: number | undefined;
}

export interface LoadBalancers {
  readonly trusted: AddressRanges;
  readonly proxyProtocol: AddressRanges;
}

const maxTrustedHops = 16;

export class Clients {
  rejectedConnections = 0;
  readonly #limits: Limits;
  readonly #balancers: LoadBalancers;
  readonly #warn: (address: string, line: string) => void;
  readonly #usages = new Map<string, Usage>();
  readonly #sockets = new Set<Socket>();
  readonly #tlsAdmissions = new Map<string, Admission>();

  constructor(limits: Limits, balancers: LoadBalancers, warn: (address: string, line: string) => void) {
    this.#limits = limits;
    this.#balancers = balancers;
    this.#warn = warn;
  }

  get connections(): number {
    return this.#sockets.size;
  }

  /** Counts a new connection until it closes. If a limit is reached, closes it instead of calling `accept`. */
  admit(socket: Socket, accept: (admission: Admission) => void): void {
    socket.on("error", () => {}); // Every error is followed by `close`.
    const { maxConnections, headerTimeoutMs } = this.#limits;
    const { remoteAddress } = socket;
    if (remoteAddress === undefined) return void socket.destroy();
    const peer = unmapped(remoteAddress);
    if (this.#sockets.size >= maxConnections)
      return this.#reject(socket, peer, `the limit --max_connections=${maxConnections} is reached`);
    this.#sockets.add(socket.once("close", () => this.#sockets.delete(socket)));
    if (!this.#balancers.proxyProtocol.has(peer)) return this.#admitFrom(socket, peer, undefined, accept);
    peek(socket, headerTimeoutMs, proxyHeaderBytes, (bytes) => {
      if (!bytes) return;
      const header = parseProxyHeader(socket.read(proxyHeaderBytes(bytes)) as Buffer);
      if (header) this.#admitFrom(socket, header.address ?? peer, header.port, accept);
      else this.#reject(socket, peer, "the address is in --proxy_protocol and sent no valid PROXY header");
    });
  }

  /** Keeps an admission for `admissionOf`, because a TLS socket does not reveal its TCP socket. */
  expectTls(socket: Socket, admission: Admission): void {
    const key = endsOf(socket);
    this.#tlsAdmissions.set(key, admission);
    socket.once("close", () => this.#tlsAdmissions.get(key) === admission && this.#tlsAdmissions.delete(key));
  }

  admissionOf(tlsSocket: Socket): Admission | undefined {
    return this.#tlsAdmissions.get(endsOf(tlsSocket));
  }

  /**
   * Counts a request until `endRequest`, and returns its client.
   * @param forwardedFor the `X-Forwarded-For` header of a trusted proxy. It is read from the end, because a client writes its start.
   */
  startRequest(peer: Client, forwardedFor: string | undefined): Client {
    let client = peer;
    if (forwardedFor !== undefined) {
      let address = "";
      const isTrusted = forwardedFor
        .split(",")
        .slice(-maxTrustedHops)
        .toReversed()
        .every((hop) => {
          address = canonicalAddress(hop.trim()) ?? "unknown";
          return this.#balancers.trusted.has(address);
        });
      client = { address, isTrusted, usage: this.#usageOf(address) };
    }
    client.usage.requests++;
    return client;
  }

  endRequest({ usage }: Client): void {
    usage.requests--;
    this.#dropIfUnused(usage);
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#sockets].map((socket) => new Promise((resolve) => socket.once("close", resolve).destroy())));
  }

  #admitFrom(socket: Socket, address: string, announcedPort: number | undefined, accept: (admission: Admission) => void): void {
    const limit = this.#limits.maxConnectionsPerClient;
    const isTrusted = this.#balancers.trusted.has(address);
    const usage = this.#usageOf(address);
    if (!isTrusted && usage.connections >= limit)
      return this.#reject(socket, address, `the limit --max_connections_per_client=${limit} is reached`);
    usage.connections++;
    socket.once("close", () => {
      usage.connections--;
      this.#dropIfUnused(usage);
    });
    accept({ client: { address, isTrusted, usage }, announcedPort });
  }

  #usageOf(address: string): Usage {
    const network = networkOf(address);
    let usage = this.#usages.get(network);
    if (!usage) this.#usages.set(network, (usage = { network, connections: 0, requests: 0 }));
    return usage;
  }

  #dropIfUnused({ network, connections, requests }: Usage): void {
    if (connections === 0 && requests === 0) this.#usages.delete(network);
  }

  #reject(socket: Socket, address: string, cause: string): void {
    this.rejectedConnections++;
    this.#warn(address, `Rejected a connection from ${address}, because ${cause}`);
    this.#sockets.delete(socket.destroy());
  }
}

function endsOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}
