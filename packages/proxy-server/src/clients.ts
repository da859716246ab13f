/** Counts the connections of each client address, and enforces the connection limits. */
import { BlockList, isIP, type Socket } from "node:net";
import { err, ok, type Result } from "@mesolite/base";
import type { Limits } from "./proxy-context.ts";

export interface Client {
  readonly address: string;
  /** Whether the address is in `--trusted_proxies`. Such a client forwards for many others, so the per-client limit does not apply. */
  readonly isTrusted: boolean;
  connections: number;
  requests: number;
}

/** On failure, returns the first invalid entry as the error. */
export function parseTrustedProxies(entries: readonly string[]): Result<BlockList> {
  const ranges = new BlockList();
  for (const entry of entries) {
    const [, address = "", bits] = /^([^/]+)(?:\/(\d+))?$/.exec(entry) ?? [];
    const version = isIP(address);
    const maxBits = version === 4 ? 32 : 128;
    if (version === 0 || Number(bits ?? 0) > maxBits) return err(entry);
    ranges.addSubnet(address, Number(bits ?? maxBits), version === 4 ? "ipv4" : "ipv6");
  }
  return ok(ranges);
}

export class Clients {
  rejectedConnections = 0;
  readonly #limits: Limits;
  readonly #trusted: BlockList;
  readonly #warn: (address: string, line: string) => void;
  readonly #byAddress = new Map<string, Client>();
  readonly #sockets = new Set<Socket>();

  constructor(limits: Limits, trusted: BlockList, warn: (address: string, line: string) => void) {
    this.#limits = limits;
    this.#trusted = trusted;
    this.#warn = warn;
  }

  get connections(): number {
    return this.#sockets.size;
  }

  /** Counts a new connection until it closes. If a limit is reached, closes it and returns undefined. */
  admit(socket: Socket): Client | undefined {
    socket.on("error", () => {}); // Every error is followed by `close`.
    const address = addressOf(socket);
    if (address === undefined) return void socket.destroy();
    const client = this.#byAddress.get(address) ?? this.#newClient(address);
    const limit = this.#reachedLimit(client);
    if (limit !== undefined) {
      this.rejectedConnections++;
      this.#warn(address, `Rejected a connection from ${address}, because the limit ${limit} is reached`);
      return void socket.destroy();
    }
    client.connections++;
    this.#byAddress.set(address, client);
    this.#sockets.add(socket);
    socket.once("close", () => {
      this.#sockets.delete(socket);
      if (--client.connections === 0) this.#byAddress.delete(address);
    });
    return client;
  }

  /** Returns the client of a TLS socket, whose TCP connection was admitted. */
  of(socket: Socket): Client | undefined {
    return this.#byAddress.get(addressOf(socket) ?? "");
  }

  async closeAll(): Promise<void> {
    await Promise.all([...this.#sockets].map((socket) => new Promise((resolve) => socket.once("close", resolve).destroy())));
  }

  #newClient(address: string): Client {
    const isTrusted = this.#trusted.check(address, address.includes(":") ? "ipv6" : "ipv4");
    return { address, isTrusted, connections: 0, requests: 0 };
  }

  #reachedLimit(client: Client): string | undefined {
    const { maxConnections, maxConnectionsPerClient } = this.#limits;
    if (this.#sockets.size >= maxConnections) return `--max_connections=${maxConnections}`;
    if (client.isTrusted || client.connections < maxConnectionsPerClient) return undefined;
    return `--max_connections_per_client=${maxConnectionsPerClient}`;
  }
}

function addressOf(socket: Socket): string | undefined {
  return socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, "");
}
