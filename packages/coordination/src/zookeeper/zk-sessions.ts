import {
  type Acl,
  creatorAcl,
  isZooKeeperError,
  openAcl,
  parseZooKeeperAddress,
  readAcl,
  type SessionState,
  ZooKeeper,
  type ZooKeeperAddress,
  type ZooKeeperOptions,
} from "@mesolite/zookeeper";
import { StoreError } from "../interfaces.ts";
import { isTransient } from "./errors.ts";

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
    this.user =
      (address.value.credentials ?? this.#security.digests?.()[0])?.replace(/:.*$/s, "") ?? options.security?.sasl?.user;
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

  /** How long no server has been reachable, or undefined while one is connected. */
  get outageMs(): number | undefined {
    return this.#outageSinceMs === undefined ? undefined : performance.now() - this.#outageSinceMs;
  }

  get closed(): boolean {
    return this.#closed;
  }

  /**
   * Uses the servers and the password in `address` from now on, and keeps the current session.
   * @throws StoreError "io" if the address is invalid
   */
  useAddress(address: string): void {
    const parsed = parseZooKeeperAddress(address);
    if (!parsed.ok) throw new StoreError("io", parsed.error);
    this.#address = { ...parsed.value, path: "/" };
    this.#client.setServers(parsed.value.servers);
  }

  /** Whether a retry can succeed. If the identities are reloaded, that includes a rejection by an ACL. */
  mayRecoverFrom(error: unknown): boolean {
    return isTransient(error) || (this.#security.digests !== undefined && isZooKeeperError(error, "NoAuth"));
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

  /**
   * Returns the source of a new session's identities. Once the session has had a second identity, an empty list stands for the
   * password in the address. Otherwise new nodes would also admit the old passwords that the connection still has.
   */
  #digestsOfSession(): () => readonly string[] {
    const first = this.#address.credentials;
    let hasOthers = false;
    return () => {
      const [listed, { credentials }] = [this.#security.digests?.() ?? [], this.#address];
      hasOthers ||= listed.length > 0 || credentials !== first;
      return listed.length === 0 && hasOthers && credentials !== undefined ? [credentials] : listed;
    };
  }

  #connect(): ZooKeeper {
    const digests = this.#security.digests && this.#digestsOfSession();
    const client = new ZooKeeper(this.#address, { ...this.#security, digests, sessionTimeoutMs: this.sessionTimeoutMs });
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
