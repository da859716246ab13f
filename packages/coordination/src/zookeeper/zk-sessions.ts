import {
  type Acl,
  creatorAcl,
  openAcl,
  parseZooKeeperAddress,
  readAcl,
  type SessionState,
  ZooKeeper,
  type ZooKeeperAddress,
  type ZooKeeperOptions,
} from "@mesolite/zookeeper";
import { StoreError } from "../interfaces.ts";

export interface ZkSessionsOptions {
  /** `zk://user:password@host1:port1,host2:port2/path` */
  readonly address: string;
  /** SASL and TLS settings. Without them, the daemon authenticates with the credentials in the address, if any. */
  readonly security?: ZkSecurity | undefined;
  /** The requested timeout, which the servers clamp to their own limits. Default 10,000, as in Mesos. */
  readonly sessionTimeoutMs?: number;
  /** Receives one line per minute during an outage, one when the outage is over, and one for each expired session. */
  readonly log: (message: string) => void;
}

export type ZkSecurity = Pick<ZooKeeperOptions, "digests" | "sasl" | "tls">;

/** An outage is only logged after this long, so that failing over to another server is not reported. */
const logOutageAfterMs = 3_000;
const logIntervalMs = 60_000;
const maxRecentMessages = 100;
/** The retry delay after the credentials are rejected, which gives an operator time to fix the servers. */
const authRetryMs = 5_000;

/**
 * Maintains a daemon's session with a ZooKeeper ensemble, and starts a new session whenever the current one ends. The clients are
 * not chrooted to the path in the zk:// address: see {@link path}.
 */
export class ZkSessions {
  /** The path in the zk:// address, or "/" if the address has none. */
  readonly path: string;
  /**
   * The ACL for election nodes. With credentials, any client may read the nodes and only this user may change them. Without
   * credentials, any client has full access.
   */
  readonly acl: readonly Acl[];
  /** The ACL for store nodes. With credentials, only this user has access. Without credentials, any client has full access. */
  readonly storeAcl: readonly Acl[];
  /** The daemon's ZooKeeper user, or undefined if it does not authenticate. */
  readonly user: string | undefined;
  readonly sessionTimeoutMs: number;
  #address: ZooKeeperAddress;
  readonly #security: ZkSecurity;
  readonly #log: (message: string) => void;
  readonly #listeners = new Set<(client: ZooKeeper) => void>();
  /** When each message was last logged. */
  readonly #lastLoggedMs = new Map<string, number>();
  #client: ZooKeeper;
  #closed = false;
  #outageSinceMs: number | undefined;
  #outageWasLogged = false;
  #outageTimer: NodeJS.Timeout | undefined;
  #renewTimer: NodeJS.Timeout | undefined;

  /** @throws StoreError "io" if the address is invalid. Unreachable servers are not an error: they are retried indefinitely. */
  constructor(options: ZkSessionsOptions) {
    const address = parseZooKeeperAddress(options.address);
    if (!address.ok) throw new StoreError("io", address.error);
    this.#address = { ...address.value, path: "/" };
    this.path = address.value.path;
    this.#security = options.security ?? {};
    this.user = address.value.credentials?.replace(/:.*$/s, "") ?? options.security?.sasl?.user;
    this.acl = this.user === undefined ? openAcl : [...creatorAcl, ...readAcl];
    this.storeAcl = this.user === undefined ? openAcl : creatorAcl;
    this.sessionTimeoutMs = options.sessionTimeoutMs ?? 10_000;
    this.#log = options.log;
    this.#client = this.#connect();
  }

  /** The client of the current session, which may have just ended. {@link onClient} reports the next one. */
  get client(): ZooKeeper {
    return this.#client;
  }

  get closed(): boolean {
    return this.#closed;
  }

  /**
   * Uses the servers in `address` for future connections, and keeps the current session.
   * @throws StoreError "io" if the address is invalid
   */
  useServersOf(address: string): void {
    const parsed = parseZooKeeperAddress(address);
    if (!parsed.ok) throw new StoreError("io", parsed.error);
    this.#address = { ...this.#address, servers: parsed.value.servers };
    this.#client.setServers(parsed.value.servers);
  }

  /** Logs a message about an operation that is being retried. The same message is logged at most once a minute. */
  logThrottled(message: string): void {
    const nowMs = performance.now();
    if (nowMs - (this.#lastLoggedMs.get(message) ?? -Infinity) < logIntervalMs) return;
    if (this.#lastLoggedMs.size >= maxRecentMessages) this.#lastLoggedMs.clear();
    this.#lastLoggedMs.set(message, nowMs);
    this.#log(message);
  }

  /**
   * Calls `listener` synchronously with the current client, and later with each new one.
   * @returns a function that unsubscribes
   */
  onClient(listener: (client: ZooKeeper) => void): () => void {
    this.#listeners.add(listener);
    listener(this.#client);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Closes the session. If a server is connected, the session's ephemeral nodes are deleted immediately.
   * @param endSession if false, disconnects without notifying the servers, as in a crash, and the session remains until it
   * expires
   */
  async close(endSession = true): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    clearTimeout(this.#outageTimer);
    clearTimeout(this.#renewTimer);
    this.#listeners.clear();
    if (endSession) await this.#client.close();
    else await this.#client.detach();
  }

  #connect(): ZooKeeper {
    const client = new ZooKeeper(this.#address, { ...this.#security, sessionTimeoutMs: this.sessionTimeoutMs });
    client.onState((state) => this.#stateChanged(client, state));
    this.#outageBegins();
    return client;
  }

  #stateChanged(client: ZooKeeper, state: SessionState): void {
    if (this.#closed || client !== this.#client) return;
    if (state.kind === "connected") return this.#outageEnds();
    if (state.kind === "connecting" || state.kind === "suspended") return this.#outageBegins();
    if (state.kind === "expired") {
      this.#log("the ZooKeeper session has expired; starting a new session");
      this.#renewTimer = setTimeout(() => this.#renew(), 0);
    }
    // Other code that shares this client has closed it, so start a new session.
    if (state.kind === "closed") this.#renewTimer = setTimeout(() => this.#renew(), 0);
    if (state.kind === "authFailed") {
      this.logThrottled(`ZooKeeper ${state.why} (user "${this.user ?? ""}"); retrying every 5 s`);
      this.#renewTimer = setTimeout(() => this.#renew(), authRetryMs);
    }
  }

  #renew(): void {
    if (this.#closed) return;
    this.#client = this.#connect();
    for (const listener of [...this.#listeners]) listener(this.#client);
  }

  #outageBegins(): void {
    if (this.#outageSinceMs !== undefined) return;
    this.#outageSinceMs = performance.now();
    this.#outageTimer = setTimeout(() => this.#logOutage(), logOutageAfterMs);
    this.#outageTimer.unref();
  }

  #logOutage(): void {
    const seconds = Math.round((performance.now() - (this.#outageSinceMs ?? 0)) / 1000);
    const servers = this.#address.servers.map(({ host, port }) => `${host}:${port}`).join(",");
    const { lastFault } = this.#client;
    const cause = lastFault === undefined ? "" : ` (${lastFault})`;
    const hint =
      "Retrying. Check that a majority of the servers are running. A ZooKeeper server exits when its disk is full, so check the server logs";
    this.#log(`no ZooKeeper server in ${servers} has been reachable for ${seconds} s${cause}. ${hint}`);
    this.#outageWasLogged = true;
    this.#outageTimer = setTimeout(() => this.#logOutage(), logIntervalMs);
    this.#outageTimer.unref();
  }

  #outageEnds(): void {
    clearTimeout(this.#outageTimer);
    if (this.#outageWasLogged) this.#log("reconnected to ZooKeeper");
    this.#outageWasLogged = false;
    this.#outageSinceMs = undefined;
  }
}
