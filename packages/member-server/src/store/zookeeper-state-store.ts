/**
 * Keeps the cluster state in one ZooKeeper node, which every master changes by compare-and-set.
 *
 * If the node is missing, or older than this machine's copy, the store writes the copy to ZooKeeper. That is how the state of a
 * new, restored or recovered cluster gets there.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { array, object, string, unknown } from "@mesolite/api/schema";
import { assert, parseJsonText, type Result } from "@mesolite/base";
import type { ZkSecurity } from "@mesolite/coordination";
import { type ClusterState, type Refusal, reviewAccess, validate } from "@mesolite/membership";
import { creatorAcl, isZooKeeperError, parseZooKeeperAddress, readAcl, ZooKeeper } from "@mesolite/zookeeper";
import { ClusterError, orThrow } from "../cluster-error.ts";
import type { StateStore } from "../member-context.ts";
import type { Replica } from "./replica.ts";
import { validateWithoutBlocking } from "./validate-without-blocking.ts";

const sessionTimeoutMs = 6_000;
const defaultTimeoutMs = 8_000;
const retryMs = 100;
const maxWaitingChanges = 500;
/** ZooKeeper's default limit for a request is 1,048,575 bytes. */
const maxDocumentBytes = 1_000_000;
const maxChangeIds = 50;

const documentSchema = object({ state: unknown(), changeIds: array(string()) });

interface Document {
  readonly state: ClusterState;
  /** The IDs of the latest writes. After a lost response, a writer looks for its ID to learn whether the write was applied. */
  readonly changeIds: readonly string[];
}

interface Stored extends Document {
  readonly version: number;
  readonly mzxid: bigint;
}

interface Session {
  readonly url: string;
  readonly client: ZooKeeper;
  readonly path: string;
  isWatching: boolean;
  stored?: Stored;
}

export interface StateStoreOptions {
  readonly replica: Pick<Replica, "state" | "adoptState">;
  /** Returns the zk:// address of the node, with credentials. It changes with the list of masters. */
  readonly url: () => string;
  readonly security: ZkSecurity;
}

export class ZooKeeperStateStore implements StateStore {
  /** Called when the node has changed since the last read. */
  onChange = (): void => {};
  readonly #options: StateStoreOptions;
  #session: Session | undefined;
  #changes: Promise<unknown> = Promise.resolve();
  #waitingChanges = 0;
  #hasQuorum = false;
  #isClosed = false;

  constructor(options: StateStoreOptions) {
    this.#options = options;
  }

  get current(): ClusterState {
    return this.#options.replica.state;
  }

  /** Whether the last request to ZooKeeper succeeded. */
  get hasQuorum(): boolean {
    return this.#hasQuorum;
  }

  async read(timeoutMs = defaultTimeoutMs): Promise<ClusterState> {
    return (await this.#retry(performance.now() + timeoutMs, (session, left) => this.#load(session, left))).state;
  }

  async change(change: (state: ClusterState) => Result<ClusterState, Refusal>): Promise<ClusterState> {
    if (this.#waitingChanges >= maxWaitingChanges)
      throw new ClusterError("tooManyRequests", "Too many changes of the cluster state are in progress. Retry later");
    const deadlineMs = performance.now() + defaultTimeoutMs;
    const changeId = randomUUID();
    const attempt = async (session: Session, left: TimeLeft): Promise<ClusterState> => {
      const stored = await this.#load(session, left);
      if (stored.changeIds.includes(changeId)) return stored.state;
      const changed = orThrow(change(stored.state));
      if (changed === stored.state) return changed;
      const state = { ...reviewAccess(stored.state, changed), revision: Math.max(changed.revision, stored.state.revision + 1) };
      const data = await encode({ state, changeIds: [...stored.changeIds, changeId].slice(-maxChangeIds) });
      await session.client.setData(session.path, data, stored.version, left());
      this.#options.replica.adoptState(state);
      return state;
    };
    // The changes of one master run in sequence, because they would otherwise conflict with each other.
    const result = this.#changes.then(() => this.#retry(deadlineMs, attempt));
    this.#waitingChanges++;
    this.#changes = result.catch(() => {}).finally(() => this.#waitingChanges--);
    return result;
  }

  /** Returns whether this master has a duty that only one may have. It keeps the duty until its session ends. */
  claim(duty: string): Promise<boolean> {
    return this.#retry(performance.now() + defaultTimeoutMs, async ({ client, path }, left) => {
      const node = `${path}/${duty}`;
      await client.sync("/", left());
      const stat = await client.exists(node, left());
      if (stat) return client.state.kind === "connected" && client.state.session.id === stat.ephemeralOwner;
      await client.create(node, undefined, { mode: "ephemeral", acl: creatorAcl, ...left() });
      return true;
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#session?.client.close();
  }

  async #retry<T>(deadlineMs: number, attempt: (session: Session, left: TimeLeft) => Promise<T>): Promise<T> {
    const left = (): { timeoutMs: number } => ({ timeoutMs: Math.max(1, deadlineMs - performance.now()) });
    let [reason, mayBeApplied] = ["the request timed out", false];
    let session: Session | undefined;
    while (!this.#isClosed && performance.now() < deadlineMs) {
      session = this.#open();
      try {
        const result = await attempt(session, left);
        this.#hasQuorum = true;
        return result;
      } catch (error) {
        if (!isZooKeeperError(error)) throw error;
        if (error.code === "NoAuth" || error.code === "AuthFailed")
          throw new ClusterError("unavailable", `ZooKeeper rejected the cluster's credentials: ${error.message}`);
        mayBeApplied ||= error.code === "OutcomeUnknown";
        reason = session.client.lastFault ?? error.message;
        await sleep(Math.random() * retryMs);
      }
    }
    if (session) this.#hasQuorum = false;
    // After a recovery, the server may reject a session that has seen newer transactions, so the next request starts a new one.
    if (session && session === this.#session && session.client.state.kind === "suspended") this.#discard();
    const outcome = mayBeApplied ? " The change may have been applied." : "";
    throw new ClusterError(
      "noQuorum",
      `ZooKeeper is unavailable or has no quorum (${reason}).${outcome} Run \`mesolite cluster status\``,
    );
  }

  #open(): Session {
    const url = this.#options.url();
    const hasEnded = ["expired", "authFailed", "closed"].includes(this.#session?.client.state.kind ?? "closed");
    if (this.#session?.url === url && !hasEnded) return this.#session;
    this.#discard();
    return (this.#session = { url, ...connect(url, this.#options.security), isWatching: false });
  }

  #discard(): void {
    void this.#session?.client.close();
    this.#session = undefined;
  }

  /** Returns the latest document, and brings ZooKeeper and the replica to the same revision. */
  async #load(session: Session, left: TimeLeft): Promise<Stored> {
    const { client, path } = session;
    const { replica } = this.#options;
    const known = replica.state;
    await client.sync("/", left());
    const stat = await this.#stat(session, left);
    if (!stat) {
      await client.ensurePath(path.slice(0, path.lastIndexOf("/")) || "/", { acl: [...creatorAcl, ...readAcl], ...left() });
      await client.create(path, await encode({ state: known, changeIds: [] }), { acl: creatorAcl, ...left() });
      return this.#load(session, left);
    }
    const stored = session.stored?.mzxid === stat.mzxid ? session.stored : await readDocument(client, path, left());
    session.stored = stored;
    if (stored.state.clusterId !== known.clusterId)
      throw new ClusterError("conflict", `The ZooKeeper node ${path} belongs to another cluster, ${stored.state.name}`);
    if (stored.state.revision < known.revision) {
      await client.setData(path, await encode({ state: known, changeIds: stored.changeIds }), stored.version, left());
      return this.#load(session, left);
    }
    replica.adoptState(stored.state);
    return stored;
  }

  /** Keeps at most one watch per session. */
  async #stat(session: Session, left: TimeLeft): ReturnType<ZooKeeper["exists"]> {
    if (session.isWatching) return session.client.exists(session.path, left());
    const watch = (): void => {
      session.isWatching = false;
      this.onChange();
    };
    session.isWatching = true;
    try {
      return await session.client.exists(session.path, { watch, ...left() });
    } catch (error) {
      session.isWatching = false;
      throw error;
    }
  }
}

type TimeLeft = () => { readonly timeoutMs: number };

/**
 * Returns the state that an existing ensemble has at an address, or undefined if it has none.
 * @throws ZooKeeperError, or ClusterError if the node is invalid
 */
export async function peekState(url: string, security: ZkSecurity): Promise<ClusterState | undefined> {
  const { client, path } = connect(url, security);
  try {
    await client.connected(defaultTimeoutMs);
    return (await client.exists(path)) && (await readDocument(client, path, { timeoutMs: defaultTimeoutMs })).state;
  } finally {
    await client.close();
  }
}

function connect(url: string, security: ZkSecurity): Pick<Session, "client" | "path"> {
  const address = parseZooKeeperAddress(url);
  assert(address.ok, "the ZooKeeper address was validated");
  return { client: new ZooKeeper({ ...address.value, path: "/" }, { ...security, sessionTimeoutMs }), path: address.value.path };
}

async function readDocument(client: ZooKeeper, path: string, options: ReturnType<TimeLeft>): Promise<Stored> {
  const { data, stat } = await client.getData(path, options);
  const invalid = (problem: string): ClusterError =>
    new ClusterError("unavailable", `The ZooKeeper node ${path} is damaged, or is from a newer version of Mesolite: ${problem}`);
  const parsed = parseJsonText(new TextDecoder().decode(data));
  const document = parsed.ok ? validate(documentSchema, parsed.value) : parsed;
  if (!document.ok) throw invalid(document.error);
  const state = await validateWithoutBlocking(document.value.state);
  if (!state.ok) throw invalid(state.error);
  return { state: state.value, changeIds: document.value.changeIds, version: stat.version, mzxid: stat.mzxid };
}

/** Rejects a document that the masters could not read back. */
async function encode(document: Document): Promise<Uint8Array> {
  const checked = await validateWithoutBlocking(document.state);
  if (!checked.ok) throw new ClusterError("conflict", `The change would make the cluster state invalid: ${checked.error}`);
  const data = Buffer.from(JSON.stringify(document));
  if (data.length > maxDocumentBytes)
    throw new ClusterError("limitReached", "The cluster state would exceed 1 MB. Remove unused machines, users or join tokens");
  return data;
}
