import { randomBytes } from "node:crypto";
import { unreachable } from "@mesolite/base";
import { ZooKeeperError } from "../errors.ts";
import { type Acl, openAcl, withCreator } from "../protocol/acl.ts";
import {
  configPath,
  type EnsembleConfig,
  type EnsembleServer,
  formatEnsembleServer,
  parseEnsembleConfig,
} from "../protocol/ensemble-config.ts";
import type { SessionKey } from "../protocol/handshake.ts";
import type { Answer, Answers, Change, ChangeResult, Operation } from "../protocol/operation.ts";
import type { Stat } from "../protocol/stat.ts";
import type { WatchEvent } from "../protocol/watch-event.ts";
import { answerChallenge } from "../sasl/digest-md5.ts";
import type { SessionState } from "../session/messages.ts";
import type { ServerAddress } from "../session/server-list.ts";
import { parseZooKeeperAddress, type ZooKeeperAddress } from "./address.ts";
import { Driver } from "./driver.ts";
import {
  type ChangeRequest,
  type CreateOptions,
  type ReadOptions,
  type RequestOptions,
  withDefaults,
  type ZooKeeperOptions,
} from "./options.ts";
import { Chroot } from "./path.ts";

interface Waiting {
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: ZooKeeperError) => void;
  readonly watchId: number | undefined;
}

const noData = new Uint8Array(0);
const anyVersion = -1;

/**
 * A client with one session. It connects immediately and reconnects as long as the session is alive. After "expired" or
 * "authFailed", create a new client. Responses arrive in request order. Every failure is a {@link ZooKeeperError}, whose `code`
 * says whether the request may have been applied.
 */
export class ZooKeeper {
  readonly #driver: Driver;
  readonly #chroot: Chroot;
  readonly #requestTimeoutMs: number;
  readonly #monotonicMs: () => number;
  readonly #waiting = new Map<number, Waiting>();
  readonly #watchers = new Map<number, (event: WatchEvent) => void>();
  readonly #stateListeners = new Set<(state: SessionState) => void>();
  readonly #riskListeners = new Set<() => void>();
  #state: SessionState = { kind: "connecting" };
  #key: SessionKey | undefined;
  #lastId = 0;
  readonly #latestDigests: ZooKeeperOptions["digests"];
  #digests: readonly string[] = [];

  /**
   * @param address `zk://user:password@host1:port1,host2:port2/path`, or its parsed form
   * @throws ZooKeeperError BadArguments if the address is invalid
   */
  constructor(address: string | ZooKeeperAddress, options: ZooKeeperOptions = {}) {
    const where = typeof address === "string" ? parsed(address) : address;
    if (where.servers.length === 0) throw new ZooKeeperError("BadArguments", "a ZooKeeper address needs at least one server");
    const { sessionTimeoutMs, requestTimeoutMs, maxReplyBytes, monotonicMs, sasl, tls, ...limits } = withDefaults(options);
    this.#chroot = new Chroot(where.path);
    this.#requestTimeoutMs = requestTimeoutMs;
    this.#monotonicMs = monotonicMs;
    this.#key = options.resume;
    this.#latestDigests = options.digests;
    const prove = sasl && ((challenge: string) => answerChallenge(challenge, sasl, randomBytes(16).toString("hex")));
    const config = { ...limits, servers: where.servers, timeoutMs: sessionTimeoutMs, sasl: prove };
    this.#driver = new Driver(config, { maxReplyBytes, tls }, monotonicMs, {
      answered: (id, answer) => this.#take(id)?.resolve(answer),
      failed: (id, error) => this.#failed(id, error),
      watchFired: (id, event) => this.#watchFired(id, event),
      stateChanged: (state) => this.#stateChanged(state),
      sessionAtRisk: () => this.#call(this.#riskListeners, undefined),
    });
    // The rejected promise can be ignored, because bad credentials end the session and the session state reports that.
    if (where.credentials !== undefined) this.addAuth("digest", new TextEncoder().encode(where.credentials)).catch(() => {});
    this.#driver.feed({ kind: "started" });
  }

  get state(): SessionState {
    return this.#state;
  }

  /** The key that another client needs to resume the session. Undefined until a server has issued one. */
  get session(): SessionKey | undefined {
    return this.#key;
  }

  /** The last transaction that the server had applied when it sent its latest reply. */
  get lastZxid(): bigint {
    return this.#driver.lastZxid;
  }

  /** Why the last connection or connection attempt failed, for logging during an outage. */
  get lastFault(): string | undefined {
    return this.#driver.lastFault;
  }

  /**
   * Calls `listener` synchronously on every state change.
   * @returns a function that unsubscribes
   */
  onState(listener: (state: SessionState) => void): () => void {
    this.#stateListeners.add(listener);
    return () => void this.#stateListeners.delete(listener);
  }

  /**
   * Calls `listener` when the session may have expired, before any other client can observe the expiry. A leader must then step
   * down immediately. If the session recovers, `listener` is called again the next time that the session is at risk.
   * @returns a function that unsubscribes
   */
  onSessionAtRisk(listener: () => void): () => void {
    this.#riskListeners.add(listener);
    return () => void this.#riskListeners.delete(listener);
  }

  /**
   * Returns how long the session is guaranteed to stay alive by the monotonic clock, or 0 if it may have expired. Check it right
   * before acting.
   */
  safeForMs(): number {
    return this.#driver.safeForMs();
  }

  /** How many requests may be in flight now, given the server's recent speed. Further requests wait in the client. */
  requestWindow(): number {
    return this.#driver.requestWindow();
  }

  /** Resolves when a server has confirmed the session. Rejects if the session ends or after `timeoutMs`. */
  connected(timeoutMs: number = this.#requestTimeoutMs): Promise<void> {
    return new Promise((resolve, reject) => {
      let stop = (): void => {};
      const timer = setTimeout(() => {
        stop();
        const why = this.lastFault === undefined ? "" : `; last error: ${this.lastFault}`;
        reject(new ZooKeeperError("NotSent", `Could not connect to any ZooKeeper server within ${timeoutMs} ms${why}`));
      }, timeoutMs);
      const check = (state: SessionState): void => {
        if (state.kind === "connecting" || state.kind === "suspended") return;
        clearTimeout(timer);
        stop();
        if (state.kind === "connected") return resolve();
        const codes = { expired: "SessionExpired", authFailed: "AuthFailed", closed: "Closed" } as const;
        reject(new ZooKeeperError(codes[state.kind], `The ZooKeeper session is ${state.kind}`));
      };
      stop = this.onState(check);
      check(this.#state);
    });
  }

  /** @returns the node's path, including the sequence number of a sequential node */
  async create(path: string, data: Uint8Array = noData, options: CreateOptions = {}): Promise<string> {
    const { mode = "persistent", acl = openAcl } = options;
    // The path of a sequential node may end in a slash, in which case the sequence number is its whole name.
    const operation = { kind: "create", path: this.#sequentialPath(path, mode), data, acl, mode } as const;
    return this.#chroot.toClient(await this.#submit(operation, options));
  }

  /** Creates the node and any missing ancestors, including the chroot. Existing nodes are left unchanged. */
  async ensurePath(path: string, options: Pick<CreateOptions, "acl" | "timeoutMs" | "onConnectionLoss"> = {}): Promise<void> {
    const parts = this.#chroot.toServer(path).split("/").slice(1);
    for (let depth = 1; depth <= parts.length; depth++) {
      const ancestor = `/${parts.slice(0, depth).join("/")}`;
      if (ancestor === "/") continue;
      // Check first, because a client may be allowed to use an existing node without having permission to create it.
      if (await this.#submit({ kind: "exists", path: ancestor, watch: false }, options)) continue;
      const operation = {
        kind: "create",
        path: ancestor,
        data: noData,
        acl: options.acl ?? openAcl,
        mode: "persistent",
      } as const;
      await this.#submit(operation, options).catch((error: unknown) => {
        if (!(error instanceof ZooKeeperError && error.code === "NodeExists")) throw error;
      });
    }
  }

  async delete(path: string, version = anyVersion, options: RequestOptions = {}): Promise<void> {
    await this.#submit({ kind: "delete", path: this.#chroot.toServer(path), version }, options);
  }

  /** @returns undefined if the node does not exist, in which case a watch fires on its creation */
  async exists(path: string, options: ReadOptions = {}): Promise<Stat | undefined> {
    return this.#submit({ kind: "exists", path: this.#chroot.toServer(path), watch: !!options.watch }, options);
  }

  async getData(path: string, options: ReadOptions = {}): Promise<Answers["getData"]> {
    return this.#submit({ kind: "getData", path: this.#chroot.toServer(path), watch: !!options.watch }, options);
  }

  /**
   * Reads several nodes in one request, and fails if any of them cannot be read. A server older than 3.6 rejects the request and
   * closes the connection.
   */
  async multiRead(paths: readonly string[], options: RequestOptions = {}): Promise<Answers["multiRead"]> {
    if (paths.length === 0) return [];
    return this.#submit({ kind: "multiRead", paths: paths.map((path) => this.#chroot.toServer(path)) }, options);
  }

  async setData(path: string, data: Uint8Array, version = anyVersion, options: RequestOptions = {}): Promise<Stat> {
    return this.#submit({ kind: "setData", path: this.#chroot.toServer(path), data, version }, options);
  }

  /** @returns the children's names (not paths), in no particular order */
  async getChildren(path: string, options: ReadOptions = {}): Promise<readonly string[]> {
    return this.#submit({ kind: "getChildren", path: this.#chroot.toServer(path), watch: !!options.watch }, options);
  }

  async getChildren2(path: string, options: ReadOptions = {}): Promise<Answers["getChildren2"]> {
    return this.#submit({ kind: "getChildren2", path: this.#chroot.toServer(path), watch: !!options.watch }, options);
  }

  async getAcl(path: string, options: RequestOptions = {}): Promise<Answers["getAcl"]> {
    return this.#submit({ kind: "getAcl", path: this.#chroot.toServer(path) }, options);
  }

  /** @param version the ACL's version (`aversion`), not the data's */
  async setAcl(path: string, acl: readonly Acl[], version = anyVersion, options: RequestOptions = {}): Promise<Stat> {
    return this.#submit({ kind: "setAcl", path: this.#chroot.toServer(path), acl, version }, options);
  }

  /** Once this resolves, this client's reads see everything that was committed before the call. */
  async sync(path = "/", options: RequestOptions = {}): Promise<void> {
    await this.#submit({ kind: "sync", path: this.#chroot.toServer(path) }, options);
  }

  /** Applies the changes atomically. On failure, the error has the `index` of the rejected change and the reason in `code`. */
  async multi(changes: readonly ChangeRequest[], options: RequestOptions = {}): Promise<readonly ChangeResult[]> {
    if (changes.length === 0) return [];
    const results = await this.#submit({ kind: "multi", changes: changes.map((change) => this.#toServer(change)) }, options);
    return results.map((result) => (result.kind === "create" ? { ...result, path: this.#chroot.toClient(result.path) } : result));
  }

  /** Returns the ensemble's configuration as the connected server knows it. Call `sync` first to get the latest one. */
  async getConfig(options: RequestOptions = {}): Promise<EnsembleConfig> {
    const { data } = await this.#submit({ kind: "getData", path: configPath, watch: false }, options);
    return parseEnsembleConfig(new TextDecoder().decode(data));
  }

  /**
   * Replaces the ensemble's servers. The servers need `reconfigEnabled=true`, and the client must be the superuser or have write
   * permission on /zookeeper/config. Fails with "NewConfigNoQuorum" unless a majority of the new voters follow the leader.
   * @param version if given, the request fails with "BadVersion" unless the current configuration has this version
   */
  async reconfig(servers: readonly EnsembleServer[], version = -1n, options: RequestOptions = {}): Promise<EnsembleConfig> {
    const members = servers.map(formatEnsembleServer).join(",");
    const { data } = await this.#submit({ kind: "reconfig", members, version }, options);
    return parseEnsembleConfig(new TextDecoder().decode(data));
  }

  /**
   * Replaces the list of servers and keeps the session. An established connection stays open, and the next connection uses the
   * new list.
   * @throws ZooKeeperError BadArguments if the list is empty
   */
  setServers(servers: readonly ServerAddress[]): void {
    if (servers.length === 0) throw new ZooKeeperError("BadArguments", "a ZooKeeper address needs at least one server");
    this.#driver.feed({ kind: "serversChanged", servers });
  }

  /**
   * Adds an identity for the rest of the session. For the "digest" scheme, `auth` is `user:password` in UTF-8. Rejected
   * credentials end the session.
   */
  addAuth(scheme: string, auth: Uint8Array): Promise<void> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve: () => resolve(), reject, watchId: undefined });
      this.#driver.feed({ kind: "authAdded", id, scheme, auth });
    });
  }

  /** Closes the session and the client. If a server is connected, the ephemeral nodes are deleted immediately. Never rejects. */
  async close(): Promise<void> {
    await this.#finish(true);
  }

  /** Closes the client but keeps the session, so that another client can `resume` it before it expires. */
  async detach(): Promise<SessionKey | undefined> {
    await this.#finish(false);
    return this.#key;
  }

  #finish(endSession: boolean): Promise<void> {
    return new Promise((resolve) => {
      const ended = (state: SessionState): boolean => ["closed", "expired", "authFailed"].includes(state.kind);
      if (ended(this.#state)) return resolve();
      this.onState((state) => ended(state) && resolve());
      this.#driver.feed({ kind: "closeAsked", endSession });
    });
  }

  #submit<K extends Operation["kind"]>(
    operation: Extract<Operation, { kind: K }>,
    options: ReadOptions | RequestOptions,
  ): Promise<Answers[K]> {
    const id = ++this.#lastId;
    const watch = "watch" in options ? options.watch : undefined;
    const watchId = watch ? id : undefined;
    if (watch) this.#watchers.set(id, watch);
    const deadlineMs = this.#monotonicMs() + (options.timeoutMs ?? this.#requestTimeoutMs);
    const [creator] = this.#refreshDigests();
    const sent = creator === undefined ? operation : createdBy(creator, operation);
    const request = { id, operation: sent, watchId, deadlineMs, onConnectionLoss: options.onConnectionLoss ?? "wait" } as const;
    return new Promise<Answers[K]>((resolve, reject) => {
      // The cast is safe because the session decodes the response according to the operation's kind.
      this.#waiting.set(id, { resolve: resolve as (answer: Answer) => void, reject, watchId });
      this.#driver.feed({ kind: "submitted", request });
    });
  }

  #refreshDigests(): readonly string[] {
    const digests = this.#latestDigests?.() ?? this.#digests;
    if (digests.length !== this.#digests.length || digests.some((digest, index) => digest !== this.#digests[index])) {
      this.#digests = [...digests];
      this.#driver.feed({ kind: "digestsChanged", digests: this.#digests });
    }
    return digests;
  }

  #take(id: number): Waiting | undefined {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    return waiting;
  }

  #failed(id: number, error: ZooKeeperError): void {
    const waiting = this.#take(id);
    if (waiting?.watchId !== undefined) this.#watchers.delete(waiting.watchId);
    if (error.path === undefined) return waiting?.reject(error);
    const { code, message, index } = error;
    waiting?.reject(new ZooKeeperError(code, message, { path: this.#chroot.toClient(error.path), index }));
  }

  #watchFired(id: number, event: WatchEvent): void {
    const watcher = this.#watchers.get(id);
    this.#watchers.delete(id);
    watcher?.({ ...event, path: this.#chroot.toClient(event.path) });
  }

  #stateChanged(state: SessionState): void {
    this.#state = state;
    if (state.kind === "connected") this.#key = state.session;
    this.#call(this.#stateListeners, state);
  }

  #call<T>(listeners: ReadonlySet<(value: T) => void>, value: T): void {
    for (const listener of [...listeners]) listener(value);
  }

  #sequentialPath(path: string, mode: string): string {
    if (!mode.endsWith("Sequential") || !path.endsWith("/")) return this.#chroot.toServer(path);
    const parent = this.#chroot.toServer(path === "/" ? path : path.slice(0, -1));
    return parent === "/" ? parent : `${parent}/`;
  }

  #toServer(change: ChangeRequest): Change {
    const { kind } = change;
    switch (kind) {
      case "create": {
        const { data = noData, acl = openAcl, mode = "persistent" } = change;
        return { kind, path: this.#sequentialPath(change.path, mode), data, acl, mode };
      }
      case "setData":
        return { kind, path: this.#chroot.toServer(change.path), data: change.data, version: change.version ?? anyVersion };
      case "delete":
      case "check":
        return { kind, path: this.#chroot.toServer(change.path), version: change.version ?? anyVersion };
      default:
        return unreachable(kind);
    }
  }
}

function createdBy(creator: string, operation: Operation): Operation {
  if ("acl" in operation) return { ...operation, acl: withCreator(operation.acl, creator) };
  if (operation.kind !== "multi") return operation;
  const changes = operation.changes.map((change) =>
    "acl" in change ? { ...change, acl: withCreator(change.acl, creator) } : change,
  );
  return { ...operation, changes };
}

function parsed(text: string): ZooKeeperAddress {
  const address = parseZooKeeperAddress(text);
  if (!address.ok) throw new ZooKeeperError("BadArguments", address.error);
  return address.value;
}
