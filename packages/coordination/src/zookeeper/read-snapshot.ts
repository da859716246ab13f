import { posix } from "node:path";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { isZooKeeperError, parseZooKeeperAddress, ZooKeeper } from "@mesolite/zookeeper";
import { StoreError } from "../interfaces.ts";
import { describeError, isTransient } from "./errors.ts";
import { decodeIntent } from "./intent.ts";
import { pooled } from "./pooled.ts";
import { withRetry } from "./retry.ts";
import { bucketNames, intentPath, keyOf, pausePath, writesPath } from "./store-layout.ts";
import { decodeValue, hasParts } from "./stored-value.ts";
import { maxPauseMs } from "./write-pause.ts";
import type { ZkSecurity } from "./zk-sessions.ts";

export interface ZkSnapshotOptions {
  /** `zk://user:password@host1:port1,host2:port2/path`, where the path is the store's root. */
  readonly address: string;
  readonly security?: ZkSecurity | undefined;
  /** How long to follow a store that changes too often to be copied. Default 120,000. */
  readonly timeoutMs?: number;
  /** How long to wait first for a pause in the writes to a large store, because copying it slows them down. Default 0. */
  readonly maxDelayMs?: number;
  /** How long to follow the changes before asking the leader for a pause, and the time between pauses. Default 8,000. */
  readonly pauseAfterMs?: number;
}

const connectTimeoutMs = 10_000;
/** One watch is set for each key. The largest stores have a few hundred thousand keys. */
const maxWatches = 5_000_000;
/** The number of values to decode before other work gets a turn, which takes a few milliseconds. */
const valuesPerSlice = 1_000;
/** The limits of one round of requests. Their responses can arrive together, and are then handled without a break. */
const nodesPerRound = 200;
const childListsPerRound = 32;
/** The number of child names to look up before other work gets a turn. */
const namesPerSlice = 5_000;
/** A copy that needs this many child lists again is not catching up, and only slows down the leader's writes. */
const maxRepeatedLists = 4 * bucketNames.length;
/** It then rests for this multiple of the wasted time, or until there was no write for `lullMs`. */
const restFactor = 20;
const lullMs = 3_000;
const minKeysOfLargeStore = 10_000;

/**
 * Reads a store as it was between two commits, while its leader keeps writing. It changes no value, and includes every commit that
 * was acknowledged before the call. The result is empty if the store does not exist.
 * @throws StoreError
 */
export async function readZkSnapshot(options: ZkSnapshotOptions): Promise<ReadonlyMap<string, Uint8Array>> {
  const address = parseZooKeeperAddress(options.address);
  if (!address.ok) throw new StoreError("io", address.error);
  const root = address.value.path;
  // The snapshot has its own session, because closing the session is what removes the watches.
  const client = new ZooKeeper({ ...address.value, path: "/" }, { ...options.security, maxWatches, reportsLostWatches: false });
  const mirror = new StoreMirror(client, root);
  try {
    await client.connected(connectTimeoutMs);
    await withRetry(() => client.sync("/"), connectTimeoutMs);
    if (options.maxDelayMs && (await mirror.isLarge())) await mirror.awaitLull(performance.now() + options.maxDelayMs);
    await mirror.catchUp(options.timeoutMs ?? 120_000, options.pauseAfterMs ?? 8_000);
  } catch (error) {
    if (error instanceof StoreError) throw error;
    const message = describeError(`cannot read ${root}`, error, address.value.credentials?.replace(/:.*$/s, ""));
    throw new StoreError(isTransient(error) ? "unavailable" : "io", message, { cause: error });
  } finally {
    await client.close();
  }
  return mirror.contents();
}

/**
 * A copy of a store's nodes. Every node is read with a watch, and read again when the watch fires. ZooKeeper delivers a watch
 * event before any response that reflects the change. So if no watch has fired when the last response arrives, the copy equals
 * the tree at the time of that response.
 */
class StoreMirror {
  readonly #client: ZooKeeper;
  readonly #root: string;
  readonly #intent: string;
  readonly #buckets: ReadonlySet<string>;
  readonly #data = new Map<string, Uint8Array>();
  readonly #children = new Map<string, readonly string[]>();
  readonly #staleData = new Set<string>();
  readonly #staleChildren = new Set<string>();
  #hasPauseNode = false;

  constructor(client: ZooKeeper, root: string) {
    this.#client = client;
    this.#root = root;
    this.#intent = intentPath(root);
    this.#buckets = new Set(bucketNames.map((name) => `${root}/${name}`));
    this.#staleChildren.add(root);
  }

  async catchUp(timeoutMs: number, pauseAfterMs: number): Promise<void> {
    const deadlineMs = performance.now() + timeoutMs;
    let [repeatedLists, repeatingMs] = [0, 0];
    let [pauseAtMs, pausedUntilMs] = [performance.now() + pauseAfterMs, 0];
    while (this.#staleData.size + this.#staleChildren.size > 0) {
      if (performance.now() > deadlineMs)
        throw new StoreError(
          "unavailable",
          `cannot copy ${this.#root}: it has changed without a pause for ${timeoutMs / 1000} s`,
        );
      if (performance.now() >= pauseAtMs) {
        await this.#requestPause();
        pausedUntilMs = performance.now() + maxPauseMs;
        pauseAtMs = pausedUntilMs + pauseAfterMs;
      }
      if (repeatedLists >= maxRepeatedLists && performance.now() > pausedUntilMs) {
        // The rest ends early enough to read its backlog before the pause.
        await this.awaitLull(Math.min(deadlineMs, pauseAtMs - maxPauseMs, performance.now() + restFactor * repeatingMs));
        [repeatedLists, repeatingMs] = [0, 0];
      }
      // Lists are large, and would be stale again before a backlog of nodes has been read.
      const lists = this.#staleData.size > nodesPerRound ? [] : take(this.#staleChildren, childListsPerRound);
      const [repeated, startMs] = [lists.filter((path) => this.#children.has(path)).length, performance.now()];
      const isFirstPass = lists.some((path) => this.#buckets.has(path) && !this.#children.has(path));
      if (isFirstPass) pauseAtMs = Math.max(pauseAtMs, startMs + pauseAfterMs);
      const reads = [
        ...lists.map((path) => () => this.#readChildren(path)),
        ...take(this.#staleData, nodesPerRound).map((path) => () => this.#readData(path)),
      ];
      let visited = 0;
      for (const path of new Set(await pooled(reads, this.#client, (read) => read()))) {
        if (path === undefined) continue;
        this.#findUnread(path);
        visited += this.#children.get(path)?.length ?? 0;
        if (visited < namesPerSlice) continue;
        visited = 0;
        await setImmediate();
      }
      repeatedLists += repeated;
      if (repeated > 0) repeatingMs += performance.now() - startMs;
      // Node.js keeps reading a socket for as long as it has data, so requests that are sent from here could extend the same turn.
      if (this.#staleData.size >= nodesPerRound) await setImmediate();
    }
  }

  /** It fails if another reader has asked, or if this one may not write. The copy is consistent in any case. */
  async #requestPause(): Promise<void> {
    const path = pausePath(this.#root);
    if (this.#hasPauseNode) await this.#client.delete(path).catch(() => {});
    this.#hasPauseNode = await this.#client.create(path, undefined, { mode: "ephemeral" }).then(
      () => true,
      () => false,
    );
  }

  async isLarge(): Promise<boolean> {
    const bucket = await ifExists(() => this.#client.exists(`${this.#root}/${bucketNames[0]}`));
    return (bucket?.numChildren ?? 0) * bucketNames.length >= minKeysOfLargeStore;
  }

  async awaitLull(untilMs: number): Promise<void> {
    for (let previous: number | undefined; performance.now() < untilMs;) {
      const version = (await ifExists(() => this.#client.exists(writesPath(this.#root))))?.version;
      if (version === previous) return;
      previous = version;
      await sleep(Math.max(0, Math.min(lullMs, untilMs - performance.now())));
    }
  }

  /** Decodes the copy. A complete intent is a commit that may be partly applied, so its puts replace the nodes of its keys. */
  async contents(): Promise<ReadonlyMap<string, Uint8Array>> {
    const hasIntent = (this.#data.get(this.#intent)?.length ?? 0) > 0;
    const puts = hasIntent ? await decodeIntent(this.#intent, this.#partsOf(this.#intent)) : [];
    const intended = new Map(puts.map(({ key, value }) => [key, value]));
    const contents = new Map<string, Uint8Array>();
    for (const bucket of this.#buckets) {
      for (const name of this.#children.get(bucket) ?? []) {
        const [key, path] = [keyOf(name), `${bucket}/${name}`];
        if (intended.has(key)) continue;
        contents.set(key, await decodeValue(path, this.#dataOf(path), async () => Buffer.concat(this.#partsOf(path))));
        if (contents.size % valuesPerSlice === 0) await setImmediate();
      }
    }
    for (const [key, value] of intended) if (value) contents.set(key, value);
    return contents;
  }

  /** @returns the node whose children may now have to be read */
  async #readData(path: string): Promise<string | undefined> {
    const watch = (): void => void this.#staleData.add(path);
    const node = await ifExists(() => this.#client.getData(path, { watch }));
    if (node) this.#data.set(path, node.data);
    else this.#data.delete(path);
    // A node that is missing may have been created again since, in which case its parent lists it.
    if (!node) return posix.dirname(path);
    return this.#isParent(path) ? path : undefined;
  }

  async #readChildren(path: string): Promise<string> {
    const watch = (): void => void this.#staleChildren.add(path);
    const names = await ifExists(() => this.#client.getChildren(path, { watch }));
    const isOwn = (name: string): boolean => path !== this.#root || this.#isParent(`${path}/${name}`);
    if (names) this.#children.set(path, names.filter(isOwn));
    else this.#children.delete(path);
    return path;
  }

  #findUnread(path: string): void {
    const names = this.#children.get(path);
    if (!names && this.#data.has(path) && this.#isParent(path)) this.#staleChildren.add(path);
    for (const name of names ?? []) if (!this.#data.has(`${path}/${name}`)) this.#staleData.add(`${path}/${name}`);
  }

  #isParent(path: string): boolean {
    if (path === this.#intent || this.#buckets.has(path)) return true;
    const head = this.#data.get(path);
    return head !== undefined && hasParts(head) && this.#buckets.has(posix.dirname(path));
  }

  #partsOf(path: string): Uint8Array[] {
    return (this.#children.get(path) ?? []).map((_, i) => this.#dataOf(`${path}/${i}`));
  }

  #dataOf(path: string): Uint8Array {
    const data = this.#data.get(path);
    if (!data) throw new StoreError("corrupt", `the ZooKeeper node ${path} is missing`);
    return data;
  }
}

/** Removes and returns the oldest paths. */
function take(paths: Set<string>, maxCount: number): string[] {
  const taken: string[] = [];
  for (const path of paths) {
    paths.delete(path);
    if (taken.push(path) === maxCount) break;
  }
  return taken;
}

async function ifExists<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await withRetry(read, connectTimeoutMs);
  } catch (error) {
    if (isZooKeeperError(error, "NoNode")) return undefined;
    throw error;
  }
}
