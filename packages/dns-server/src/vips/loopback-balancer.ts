/**
 * Virtual IPs without root: a TCP proxy that listens on loopback addresses. 198.18.3.4 becomes 127.18.3.4. Containers on a bridge
 * cannot reach these addresses, UDP is not forwarded, and connections close when the DNS server stops.
 */
import { connect, createServer, type Server, type Socket } from "node:net";
import { type Ipv4Range, rangeContains } from "@mesolite/base";
import { type Balancer, type ReadPorts, type VipBackend, weightedSlots } from "@mesolite/host-network/vips";
import { type Log, ThrottledLog } from "@mesolite/runtime";

/** Each listener takes one file descriptor and each connection two. The limits leave enough for the DNS server. */
const maxListeners = 1024;
const maxConnections = 4096;
const connectTimeoutMs = 5000;
/** How often a port that could not be opened is tried again. */
const retryIntervalMs = 5000;

interface Listener {
  slots: readonly VipBackend[];
  /** Undefined while the port could not be opened. */
  server: Server | undefined;
  hasFailed: boolean;
}

export class LoopbackBalancer implements Balancer {
  readonly #range: Ipv4Range;
  readonly #warnings: ThrottledLog;
  /** By loopback address and port. */
  readonly #listeners = new Map<string, Map<number, Listener>>();
  readonly #opening = new Set<Promise<void>>();
  readonly #clients = new Set<Socket>();
  readonly #connectionCounts = new Map<string, number>();
  readonly #timer: NodeJS.Timeout;
  #serverCount = 0;

  constructor(range: Ipv4Range, log: Log) {
    this.#range = range;
    this.#warnings = new ThrottledLog((line) => log.warn(line));
    this.#timer = setInterval(() => {
      if (this.#serverCount >= maxListeners) return; // Thousands of ports may be waiting, and none can be opened.
      for (const [host, ports] of this.#listeners) for (const [port, listener] of ports) this.#listen(host, port, listener);
    }, retryIntervalMs).unref();
  }

  clientAddress(address: string): string | undefined {
    return rangeContains(this.#range, address) ? address.replace(/^\d+/, "127") : undefined;
  }

  update(address: string, read: ReadPorts | undefined): void {
    const ports = read?.().filter(({ protocol }) => protocol !== "all") ?? [];
    const host = this.clientAddress(address);
    if (host === undefined) return this.#warnings.write(address, `The virtual IP ${address} needs nftables and root`);
    const before = this.#listeners.get(host) ?? new Map<number, Listener>();
    const after = new Map<number, Listener>();
    for (const { protocol, port, backends } of ports) {
      if (protocol === "udp") {
        if (!this.#listeners.has(host))
          this.#warnings.write(host, `UDP port ${port} of the virtual IP ${host} needs nftables and root`);
        continue;
      }
      const listener = before.get(port) ?? { slots: [], server: undefined, hasFailed: false };
      listener.slots = weightedSlots(backends);
      after.set(port, listener);
      this.#listen(host, port, listener);
    }
    for (const [port, listener] of before) if (!after.has(port)) this.#close(listener);
    if (ports.length === 0) this.#listeners.delete(host);
    else this.#listeners.set(host, after);
  }

  async flush(): Promise<void> {
    await Promise.all(this.#opening);
  }

  isBusy(endpointId: string): boolean {
    return this.#connectionCounts.has(endpointId);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.flush();
    for (const ports of this.#listeners.values()) for (const listener of ports.values()) this.#close(listener);
    for (const client of this.#clients) client.destroy();
  }

  #listen(host: string, port: number, listener: Listener): void {
    if (listener.server) return;
    const fail = (reason: string): void => {
      if (!listener.hasFailed) this.#warnings.write(host, `Cannot open port ${port} of the virtual IP ${host}: ${reason}`);
      listener.hasFailed = true;
    };
    if (this.#serverCount >= maxListeners) return fail(`the limit without nftables is ${maxListeners} ports`);
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#forward(client, listener.slots));
    listener.server = server;
    this.#serverCount++;
    const opened = new Promise<void>((resolve) => {
      server.on("listening", resolve).on("close", resolve);
      server.on("error", (error: NodeJS.ErrnoException) => {
        if (server.listening) return; // One connection could not be accepted.
        this.#close(listener);
        fail(error.code === "EACCES" ? "ports below 1024 need root. Use a higher port" : error.message);
        resolve();
      });
    }).then(() => void this.#opening.delete(opened));
    this.#opening.add(opened);
    server.listen(port, host);
  }

  /** Established connections stay open. */
  #close(listener: Listener): void {
    if (!listener.server) return;
    listener.server.close();
    listener.server = undefined;
    this.#serverCount--;
  }

  #forward(client: Socket, slots: readonly VipBackend[]): void {
    client.on("error", () => {});
    const backend = slots[Math.floor(Math.random() * slots.length)];
    const isFull = this.#clients.size >= maxConnections;
    if (isFull) this.#warnings.write("connections", `Rejected a connection: the limit without nftables is ${maxConnections}`);
    if (!backend || isFull) return void client.resetAndDestroy();
    const { endpointId, address: host, port } = backend;
    const upstream = connect({ host, port, allowHalfOpen: true, noDelay: true, keepAlive: true, timeout: connectTimeoutMs });
    this.#clients.add(client);
    this.#count(endpointId, 1);
    upstream.on("connect", () => upstream.setTimeout(0));
    upstream.on("timeout", () => upstream.destroy(new Error("the connection timed out")));
    upstream.on("error", () => client.destroyed || client.resetAndDestroy());
    client.on("close", () => {
      // After a normal close, the upstream socket still has to send the end of the client's data.
      if (client.readableEnded && client.writableFinished) upstream.destroySoon();
      else upstream.destroy();
      this.#clients.delete(client);
      this.#count(endpointId, -1);
    });
    client.pipe(upstream).pipe(client);
  }

  #count(endpointId: string, change: number): void {
    const count = (this.#connectionCounts.get(endpointId) ?? 0) + change;
    if (count === 0) this.#connectionCounts.delete(endpointId);
    else this.#connectionCounts.set(endpointId, count);
  }
}
