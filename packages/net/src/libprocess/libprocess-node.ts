import { encodeMessage, parseUpid, type Upid } from "@mesolite/wire";
import { tlsFrom } from "../tls/tls.ts";
import { isDriverId } from "./framework-addresses.ts";
import { Inbound } from "./inbound.ts";
import type { LibprocessNodeOptions } from "./node-options.ts";
import { Peer } from "./peer.ts";

export interface LibprocessStats {
  readonly sent: number;
  readonly received: number;
  /** The number of messages that were dropped because a peer's queue was full or the peer was unreachable. */
  readonly dropped: number;
  readonly peers: number;
}

/** A libprocess transport endpoint: one listening port, and one outgoing socket per peer. */
export interface LibprocessNode {
  /** The `ip:port` that is advertised to peers. */
  readonly address: string;
  readonly port: number;
  readonly stats: LibprocessStats;
  /** Returns the pid of a local process. */
  pid(id: string): string;
  /**
   * Sends a message without acknowledgement, in order per peer. `fromId` is a local ID. Messages to this node's own pids bypass
   * the network.
   */
  send(fromId: string, to: string, name: string, body: Uint8Array): void;
  /** Keeps a connection to the pid's node open until `unlink`. */
  link(pid: string): void;
  unlink(pid: string): void;
  /**
   * Closes all connections to and from peers, as a process exit would. HTTP requests are unaffected. Links are removed without
   * calling `onLinkBroken`.
   */
  disconnect(): void;
  /** Stops listening, gives HTTP responses in progress `graceMs` (default 2 s) to finish, then closes every connection. */
  close(graceMs?: number, settleMs?: number): Promise<void>;
}

/**
 * Resolves once the node accepts connections.
 * @throws the unmodified listen error (EADDRINUSE, EACCES, EADDRNOTAVAIL)
 */
export async function openLibprocessNode(options: LibprocessNodeOptions): Promise<LibprocessNode> {
  const inbound = new Inbound(options);
  await inbound.listen();
  return new Node(options, inbound);
}

/** The size of the cache of parsed pids: enough for the agents, frameworks and observers of the largest supported cluster. */
const maxCachedPids = 50_000;

class Node implements LibprocessNode {
  readonly address: string;
  readonly port: number;
  readonly #options: LibprocessNodeOptions;
  readonly #inbound: Inbound;
  readonly #peers = new Map<string, Peer>();
  readonly #upids = new Map<string, Upid>();
  #sent = 0;
  #dropped = 0;
  #closed = false;

  constructor(options: LibprocessNodeOptions, inbound: Inbound) {
    this.#options = options;
    this.#inbound = inbound;
    this.port = inbound.port;
    this.address = `${options.advertiseIp ?? options.host}:${options.advertisePort ?? inbound.port}`;
  }

  get stats(): LibprocessStats {
    return { sent: this.#sent, received: this.#inbound.received, dropped: this.#dropped, peers: this.#peers.size };
  }

  pid(id: string): string {
    return `${id}@${this.address}`;
  }

  send(fromId: string, toPid: string, name: string, body: Uint8Array): void {
    const to = this.#parse(toPid);
    const from = this.#parse(this.pid(fromId));
    if (!to || !from || this.#closed) {
      this.#dropped++;
      return;
    }
    this.#sent++;
    if (`${to.host}:${to.port}` === this.address) {
      // Deliver in a later event loop iteration, as a socket would, because the sender's state machine must never be re-entered.
      setImmediate(() => this.#options.onMessage({ from: this.pid(fromId), to: to.id, name, body }));
    } else if (!this.#peer(to).send(encodeMessage({ from, to, name, body }))) {
      this.#dropped++;
    }
  }

  link(pid: string): void {
    const to = parseUpid(pid);
    if (!to || this.#closed || `${to.host}:${to.port}` === this.address) return;
    this.#peer(to).link(pid);
  }

  unlink(pid: string): void {
    const to = parseUpid(pid);
    if (to) this.#peers.get(this.#keyOf(to))?.unlink(pid);
  }

  disconnect(): void {
    for (const peer of this.#peers.values()) peer.close();
    this.#peers.clear();
    this.#inbound.disconnect();
  }

  async close(graceMs = 2_000, settleMs = 0): Promise<void> {
    this.#closed = true;
    this.disconnect();
    await this.#inbound.close(graceMs, settleMs);
  }

  /** Caches parsed pids, because they repeat in every message and parsing costs as much as sending. */
  #parse(pid: string): Upid | undefined {
    const known = this.#upids.get(pid);
    if (known) return known;
    const parsed = parseUpid(pid);
    if (this.#upids.size >= maxCachedPids) this.#upids.clear();
    if (parsed) this.#upids.set(pid, parsed);
    return parsed;
  }

  #acceptsFrameworks({ id }: Upid): boolean {
    return this.#inbound.verifiesSenders && isDriverId(id);
  }

  /** A connection that accepts a framework's certificate is never shared with the messages for a daemon at the same address. */
  #keyOf(to: Upid): string {
    return `${this.#acceptsFrameworks(to) ? "driver@" : ""}${to.host}:${to.port}`;
  }

  #peer(to: Upid): Peer {
    const { host, port } = to;
    const key = this.#keyOf(to);
    const known = this.#peers.get(key);
    if (known) return known;
    const peer = new Peer({
      host,
      port,
      localAddress: this.#options.sourceFor?.(host),
      tls: this.#options.plainPeers?.usesPlainTo(`${host}:${port}`) ? tlsFrom({}) : this.#options.tls,
      ...(this.#acceptsFrameworks(to) && {
        acceptsFrameworks: true,
        onConnected: (socket) => this.#inbound.frameworks.connected(to, socket),
      }),
      queueBytes: this.#options.queueBytesPerPeer ?? 64 * 2 ** 20,
      onNote: (message) => this.#options.onNote?.(message, host),
      onGone: (brokenLinks, lostMessages) => {
        // Forget the peer, so that the next send or link opens a new connection.
        if (this.#peers.get(key) === peer) this.#peers.delete(key);
        this.#dropped += lostMessages;
        for (const pid of brokenLinks) this.#options.onLinkBroken(pid);
      },
    });
    this.#peers.set(key, peer);
    return peer;
  }
}
