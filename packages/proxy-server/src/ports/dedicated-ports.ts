/** The ports that belong to one service each. They open and close as services claim and release them. */
import type { Socket } from "node:net";
import {
  daemonAddressesAt,
  isLoopbackAddress,
  portCountOf,
  type PortFailure,
  type PortReport,
  type PortReservations,
  reservedPortIn,
  type ServiceListener,
  watchProtocol,
} from "@mesolite/api";
import type { ListeningSockets } from "@mesolite/net";
import { type Log, TimeSlices } from "@mesolite/runtime";
import { blockedBy, type IsBlocked } from "./firewall.ts";
import type { HostReader } from "./host-reader.ts";
import { listenTcp, listenUdp, type Receive } from "./listen.ts";
import { machineAddresses, socketLimit } from "./machine-limits.ts";

const retryIntervalMs = 1_000;
/** Reading the rules may start a process. They are read more often while a port is blocked, to notice the fix. */
const firewallIntervalMs = { long: 60_000, short: 2_000 };

/**
 * Node.js does not report which address a datagram was sent to, so replies have the right source only with a socket for each address.
 * A larger range has one socket for each port, and the route to the client selects the source.
 */
const maxPortsPerAddress = 256;

const reasonsByCode: Readonly<Record<string, PortFailure["reason"]>> = {
  EADDRINUSE: "inUse",
  EACCES: "notPermitted",
  EADDRNOTAVAIL: "noSuchAddress",
  EAFNOSUPPORT: "noSuchAddress",
  EMFILE: "limit",
  ENFILE: "limit",
};

/** A `listen` is a listener in the notation of that field. */
export interface DedicatedPortOptions {
  /** The `--ip` of the proxy, and the name or address at which clients reach it. */
  readonly ip: string;
  readonly host: string;
  readonly listening: ListeningSockets;
  readonly hostReader: HostReader;
  readonly log: Log;
  readonly reservations: () => PortReservations;
  readonly listenerOf: (listen: string) => ServiceListener | undefined;
  readonly accept: (socket: Socket, listen: string) => void;
  readonly receiverOf: (listen: string) => Receive;
}

interface Failure {
  readonly reason: PortFailure["reason"] | "reserved";
  readonly port: number;
  readonly message: string;
}

interface Entry {
  readonly listen: string;
  /** By `PORT ADDRESS`. */
  readonly sockets: Map<string, { close(): unknown }>;
  isOpen: boolean;
  failure?: Failure | undefined;
  retry?: NodeJS.Timeout;
}

export class DedicatedPorts {
  sockets = 0;
  readonly #options: DedicatedPortOptions;
  readonly #entries = new Map<string, Entry>();
  readonly #maxSockets = socketLimit();
  readonly #slices = new TimeSlices();
  /** The entries whose sockets may be outdated. Released entries come first, because a new one may need their ports. */
  readonly #released = new Set<Entry>();
  readonly #stale = new Set<Entry>();
  #work: Promise<void> | undefined;
  #addresses: readonly string[] = [];
  #surroundings = "";
  #isBlocked: IsBlocked = () => false;
  #firewallDueMs = 0;
  #report: PortReport | undefined;
  #isStopped = false;

  constructor(options: DedicatedPortOptions) {
    this.#options = options;
  }

  /** Resolves when every claimed port is open or has failed. Undefined if that is already so. */
  get settled(): Promise<void> | undefined {
    return this.#work;
  }

  /** The number of listeners that the proxy could not open, or that the firewall blocks. */
  get failedCount(): number {
    return [...this.#entries.values()].filter((entry) => this.#failureOf(entry)).length;
  }

  get report(): PortReport {
    const reported = (entry: Entry): PortFailure[] => {
      const { reason = "reserved", port = 0 } = this.#failureOf(entry) ?? {};
      return reason === "reserved" ? [] : [{ listen: entry.listen, port, reason }];
    };
    return (this.#report ??= {
      addresses: this.#addresses.slice(0, watchProtocol.maxAddresses),
      failures: [...this.#entries.values()].flatMap(reported).slice(0, watchProtocol.maxPortFailures),
    });
  }

  statusOf(listen: string): { readonly listening: boolean; readonly error: string | undefined } {
    const entry = this.#entries.get(listen);
    return { listening: entry?.isOpen === true, error: entry && this.#failureOf(entry)?.message };
  }

  /** Follows the changes of the machine's addresses, its reserved ports and its firewall. */
  refresh(): void {
    const { ip, reservations } = this.#options;
    this.#addresses = isWildcard(ip) ? (machineAddresses() ?? this.#addresses) : [ip];
    const surroundings = JSON.stringify([this.#addresses, reservations()]);
    if (surroundings !== this.#surroundings) for (const entry of this.#entries.values()) this.#stale.add(entry);
    this.#surroundings = surroundings;
    this.#run();
  }

  /** Opens the ports of a listener, and keeps retrying if that fails. */
  open(listen: string): void {
    if (this.#isStopped) return;
    const entry: Entry = { listen, sockets: new Map(), isOpen: false };
    this.#entries.set(listen, entry);
    this.#stale.add(entry);
    this.#firewallDueMs = 0;
    this.#run();
  }

  /** Established TCP connections stay open. */
  close(listen: string): void {
    const entry = this.#entries.get(listen);
    if (!entry) return;
    this.#entries.delete(listen);
    this.#stale.delete(entry);
    this.#released.add(entry);
    this.#run();
  }

  /** Opens no further port, because the next process does. */
  stopOpening(): void {
    this.#isStopped = true;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const listen of this.#entries.keys()) this.close(listen);
    await this.#work;
  }

  #failureOf({ listen, failure }: Entry): Failure | undefined {
    const listener = this.#options.listenerOf(listen);
    if (failure || !listener || isLoopbackAddress(listener.address) || listener.address?.includes(":")) return failure;
    return this.#isBlocked(listener) ? { reason: "firewall", port: listener.port, message: "the firewall blocks it" } : undefined;
  }

  /** The work starts after the current update of the routes. */
  #run(): void {
    this.#work ??= Promise.resolve().then(async () => {
      for (let job = this.#nextJob(); job; job = this.#nextJob()) await job;
      this.#work = this.#report = undefined;
    });
  }

  #nextJob(): Promise<void> | undefined {
    for (const entry of this.#released) {
      this.#released.delete(entry);
      clearTimeout(entry.retry);
      return this.#closeSockets(entry, () => true);
    }
    for (const entry of this.#stale) {
      this.#stale.delete(entry);
      return this.#update(entry);
    }
    const isPublic = this.#entries.size > 0 && !isLoopbackAddress(this.#options.ip);
    return isPublic && performance.now() >= this.#firewallDueMs ? this.#checkFirewall() : undefined;
  }

  async #checkFirewall(): Promise<void> {
    const { hostReader } = this.#options;
    this.#isBlocked = blockedBy(await hostReader.firewallRules());
    const isAnyBlocked = [...this.#entries.values()].some((entry) => this.#failureOf(entry)?.reason === "firewall");
    this.#firewallDueMs = performance.now() + firewallIntervalMs[isAnyBlocked || !hostReader.isExpensive ? "short" : "long"];
  }

  async #update(entry: Entry): Promise<void> {
    const { log, listenerOf } = this.#options;
    const listener = this.#entries.get(entry.listen) === entry && listenerOf(entry.listen);
    if (!listener || this.#isStopped) return;
    clearTimeout(entry.retry);
    const failure = await this.#openAll(entry, listener);
    // An address belongs to one machine, so the proxies of the others have nothing to warn about.
    if (failure && failure.message !== entry.failure?.message)
      log[failure.reason === "noSuchAddress" ? "info" : "warn"](
        `Cannot listen on the dedicated port ${entry.listen}: ${failure.message}. Free the port, or change it in the service`,
      );
    if (!failure && entry.failure) log.info(`Listening on the dedicated port ${entry.listen}`);
    entry.failure = failure;
    entry.isOpen = !failure;
    if (!failure || failure.reason === "reserved") return;
    const retry = (): void => {
      this.#stale.add(entry);
      this.#run();
    };
    // An attempt takes longer for a range, so its interval grows with it.
    entry.retry = setTimeout(retry, retryIntervalMs + portCountOf(listener));
  }

  /** Returns the first failure. The other ports of a range open anyway. */
  async #openAll(entry: Entry, listener: ServiceListener): Promise<Failure | undefined> {
    const { port: first, lastPort = first } = listener;
    const reservations = this.#options.reservations();
    const reserved = reservedPortIn(reservations, listener);
    await this.#closeSockets(entry, (host) => reserved !== undefined || !this.#mayUse(host));
    if (reserved !== undefined)
      return { reason: "reserved", port: reserved, message: "the port is reserved for SSH or a daemon on this machine" };
    if (listener.passesTls && first === reservations.httpsPort) return undefined;
    if (this.sockets - entry.sockets.size + portCountOf(listener) > this.#maxSockets) return this.#limitFailure(first);
    let failure: Failure | undefined;
    for (let port = first; port <= lastPort && !this.#released.has(entry); port++) {
      const result = await this.#openPort(entry, listener, port, daemonAddressesAt(reservations, port));
      if (result && result.reason !== "inUse") return result;
      failure ??= result;
      if (this.#slices.isOver) await this.#slices.next();
    }
    return failure;
  }

  /** A program that holds the port on one address, such as loopback, does not keep the proxy from the other addresses. */
  async #openPort(
    entry: Entry,
    listener: ServiceListener,
    port: number,
    ofDaemons: readonly string[],
  ): Promise<Failure | undefined> {
    const { ip, host: main } = this.#options;
    const wanted = listener.address === "::" && isLoopbackAddress(ip) ? "::1" : (listener.address ?? ip);
    if (!this.#mayUse(wanted)) return { reason: "noSuchAddress", port, message: `the proxy does not listen on ${wanted}` };
    const isDualStack = wanted === "::" && listener.address === undefined;
    const hosts = this.#addresses.filter(
      (host) => (isDualStack || host.includes(":") === (wanted === "::")) && !ofDaemons.includes(host),
    );
    // The resolver of the tasks has port 53 on an address that is not listed.
    const isSplit =
      ofDaemons.length > 0 || port === 53 || (listener.mode === "udp" && portCountOf(listener) <= maxPortsPerAddress);
    if (!isWildcard(wanted) || !isSplit) {
      const failure = await this.#bind(entry, listener, port, wanted);
      if (!isWildcard(wanted) || failure?.reason !== "inUse" || hosts.every(isLoopbackAddress)) return failure;
    }
    if (hosts.length === 0) return { reason: "noSuchAddress", port, message: "the machine has no address for it" };
    const isRequired = (host: string): boolean =>
      hosts.includes(main) ? host === main : !isLoopbackAddress(host) || hosts.every(isLoopbackAddress);
    let failure: Failure | undefined;
    for (const host of hosts) {
      const result = await this.#bind(entry, listener, port, host);
      if (isRequired(host)) failure ??= result;
    }
    return failure;
  }

  /** A service cannot make the proxy listen more publicly than `--ip`. */
  #mayUse(host: string): boolean {
    return isWildcard(host) ? isWildcard(this.#options.ip) : isLoopbackAddress(host) || this.#addresses.includes(host);
  }

  async #bind(
    { listen, sockets }: Entry,
    { mode, address }: ServiceListener,
    port: number,
    host: string,
  ): Promise<Failure | undefined> {
    const { listening, accept, receiverOf, log } = this.#options;
    if (sockets.has(`${port} ${host}`)) return undefined;
    if (this.sockets >= this.#maxSockets) return this.#limitFailure(port);
    try {
      const at = { host, port, ipv6Only: address === "::", failsIfInUse: true };
      const socket = await (mode === "udp"
        ? listenUdp(listening, at, receiverOf(listen))
        : listenTcp(listening, at, (client) => accept(client, listen), log));
      sockets.set(`${port} ${host}`, socket);
      this.sockets++;
      return undefined;
    } catch (error) {
      const { code = "", message } = error as NodeJS.ErrnoException;
      return { reason: reasonsByCode[code] ?? "failed", port, message };
    }
  }

  #limitFailure(port: number): Failure {
    return { reason: "limit", port, message: `the limit of ${this.#maxSockets} sockets for dedicated ports is reached` };
  }

  async #closeSockets({ sockets }: Entry, isUnwanted: (host: string) => boolean): Promise<void> {
    for (const [key, socket] of sockets) {
      if (!isUnwanted(key.slice(key.indexOf(" ") + 1))) continue;
      sockets.delete(key);
      socket.close();
      this.sockets--;
      if (this.#slices.isOver) await this.#slices.next();
    }
  }
}

function isWildcard(host: string): boolean {
  return host === "0.0.0.0" || host === "::";
}
