import type { ZooKeeper } from "@mesolite/zookeeper";
import { type Put, type Store, StoreError } from "../interfaces.ts";
import { FencedWriter, isCausedBy } from "./fenced-writer.ts";
import { decodeIntent, encodeIntent } from "./intent.ts";
import { makePrivate } from "./make-private.ts";
import {
  changeBytes,
  fitsOneMulti,
  groupChanges,
  type KnownNodes,
  planChanges,
  type EncodedPut,
  encodePuts,
} from "./plan-changes.ts";
import { pooled } from "./pooled.ts";
import { createLayout, readBuckets, readParts } from "./read-store.ts";
import { intentPath, maxMultiBytes, maxMultiChanges, nodePathOf } from "./store-layout.ts";
import { WritePause } from "./write-pause.ts";
import type { ZkSessions } from "./zk-sessions.ts";

export interface ZkStoreOptions {
  readonly sessions: ZkSessions;
  /** The absolute path of the store's root node, which is created if necessary. */
  readonly root: string;
  /** Returns the path of the writer's election node, or undefined if it is not the leader: `() => election.electionNode()`. */
  readonly fence: () => string | undefined;
}

/** The roots of the stores that are open in this process. Other processes are kept out by the leadership check on each write. */
const openRoots = new WeakMap<ZkSessions, Set<string>>();

/**
 * Opens the store for as long as this process remains the leader. A commit that fits into one multi (1000 changes, 900 KB) is
 * atomic by itself. A larger commit is first stored in full as an "intent" and then applied, so that the next load can complete
 * the commit after a crash.
 * @throws StoreError "fenced" if `fence` reports that this process is not the leader, "locked" if this process already has the
 * store open
 */
export async function openZkStore(options: ZkStoreOptions): Promise<Store> {
  const { sessions, root, fence } = options;
  const open = openRoots.get(sessions) ?? new Set();
  openRoots.set(sessions, open);
  if (open.has(root))
    throw new StoreError("locked", `the store in ZooKeeper at ${root} is already open in this process: close it first`);
  const node = fence();
  if (node === undefined) throw new StoreError("fenced", `the store in ZooKeeper at ${root} can only be opened by the leader`);
  open.add(root);
  const { client } = sessions;
  const writer = new FencedWriter({ sessions, client, root, node, fence });
  return new ZkStore({ sessions, client, root, writer, onClosed: () => open.delete(root) });
}

interface Pending {
  readonly puts: readonly Put[];
  ready: readonly EncodedPut[] | undefined;
  readonly resolve: () => void;
  readonly reject: (error: StoreError) => void;
}

interface StoreDeps {
  readonly sessions: ZkSessions;
  readonly client: ZooKeeper;
  readonly root: string;
  readonly writer: FencedWriter;
  readonly onClosed: () => void;
}

/**
 * The maximum number of retries for a write that conflicts with an external change to the store's nodes, such as a manual edit.
 */
const maxConflicts = 3;

class ZkStore implements Store {
  readonly #deps: StoreDeps;
  readonly #intent: string;
  readonly #pause: WritePause;
  readonly #known: KnownNodes = new Map();
  #queue: Pending[] = [];
  #flushing: Promise<void> | undefined;
  /** The number of intent parts that currently exist in ZooKeeper. */
  #intentParts = 0;
  /** The puts of an intent that has been written but not yet fully applied. */
  #unfinished: readonly EncodedPut[] | undefined;
  #loaded = false;
  #fatalError: StoreError | undefined;

  constructor(parts: StoreDeps) {
    this.#deps = parts;
    this.#intent = intentPath(parts.root);
    this.#pause = new WritePause(parts.client, parts.root);
  }

  async load(): Promise<ReadonlyMap<string, Uint8Array>> {
    const { sessions, client, root, writer } = this.#deps;
    try {
      await createLayout(writer, client, root, sessions);
      await writer.retry(() => client.sync(root));
      await writer.start();
      if (sessions.user !== undefined) await this.#makePrivate();
      await this.#recoverIntent();
      const contents = await readBuckets(writer, client, root, this.#known);
      this.#loaded = true;
      return contents;
    } catch (error) {
      throw writer.explain(error);
    }
  }

  commit(puts: readonly Put[]): Promise<void> {
    if (this.#fatalError) return Promise.reject(this.#fatalError);
    if (!this.#loaded)
      return Promise.reject(new StoreError("io", "the store in ZooKeeper must be loaded before the first commit"));
    return new Promise((resolve, reject) => {
      this.#queue.push({ puts, ready: undefined, resolve, reject });
      this.#flushing ??= this.#flushAll();
    });
  }

  async close(): Promise<void> {
    this.#fatalError ??= new StoreError("io", `the store in ZooKeeper at ${this.#deps.root} is closed`);
    await this.#flushing;
    this.#deps.onClosed();
  }

  async #makePrivate(): Promise<void> {
    const { sessions, client, root, writer } = this.#deps;
    const [first, ...others] = await makePrivate(writer, client, root);
    if (first === undefined) return;
    const nodes = others.length === 0 ? first : `${first} and ${others.length} more`;
    sessions.logThrottled(
      `cannot make the ZooKeeper node ${nodes} private: user "${sessions.user}" lacks the admin permission. Remove world:anyone with setAcl`,
    );
  }

  async #flushAll(): Promise<void> {
    // Yield once, so that commits made in the same tick share a multi.
    await Promise.resolve();
    while (this.#queue.length > 0) {
      await this.#pause.current();
      const batch: Pending[] = [];
      try {
        await this.#takeBatch(batch);
        await this.#writeBatch(batch);
        for (const { resolve } of batch) resolve();
      } catch (error) {
        this.#reject(batch, this.#deps.writer.explain(error));
      }
    }
    this.#flushing = undefined;
  }

  #reject(batch: readonly Pending[], error: StoreError): void {
    for (const { reject } of batch) reject(error);
    if (error.fault !== "fenced") return;
    this.#fatalError ??= error;
    for (const { reject } of this.#queue.splice(0)) reject(error);
  }

  /**
   * Moves commits from the queue to `batch`. Takes as many as fit into one multi, but always at least one. If a value cannot be
   * stored, only the commit that contains it fails.
   */
  async #takeBatch(batch: Pending[]): Promise<void> {
    let changes = 0;
    let bytes = 0;
    for (let next = this.#queue[0]; next; next = this.#queue[0]) {
      try {
        next.ready ??= await encodePuts(next.puts);
        // A commit that has no other to share a multi with is taken whatever its size.
        if (batch.length + this.#queue.length === 1) return void batch.push(...this.#queue.splice(0));
        const planned = this.#plan(next.ready).changes;
        changes += planned.length;
        bytes += planned.reduce((sum, change) => sum + changeBytes(change), 0);
      } catch (error) {
        this.#queue.shift();
        next.reject(this.#deps.writer.explain(error));
        continue;
      }
      if (batch.length > 0 && (changes > maxMultiChanges || bytes > maxMultiBytes)) return;
      batch.push(next);
      this.#queue.shift();
    }
  }

  async #writeBatch(batch: readonly Pending[]): Promise<void> {
    if (this.#unfinished) await this.#applyIntent(this.#unfinished);
    const ready = batch.flatMap((pending) => pending.ready ?? []);
    const plan = this.#plan(ready);
    if (plan.changes.length === 0) return;
    if (fitsOneMulti(plan.changes)) return this.#apply(ready, plan);
    await this.#writeIntent(batch.flatMap(({ puts }) => puts));
    await this.#applyIntent(ready);
  }

  #plan(puts: readonly EncodedPut[]) {
    return planChanges(puts, { root: this.#deps.root, acl: this.#deps.sessions.storeAcl, known: this.#known });
  }

  /**
   * Applies the puts in one multi if they fit. Otherwise uses several multis, in which case the caller must have written an
   * intent first.
   */
  async #apply(puts: readonly EncodedPut[], firstPlan = this.#plan(puts)): Promise<void> {
    for (let conflicts = 0; ; conflicts++) {
      const { changes, after } = conflicts === 0 ? firstPlan : this.#plan(puts);
      try {
        for (const group of groupChanges(changes)) await this.#deps.writer.write(group);
        for (const [key, parts] of after) {
          if (parts === undefined) this.#known.delete(key);
          else this.#known.set(key, parts);
        }
        return;
      } catch (error) {
        const isConflict =
          isCausedBy(error, "NoNode", "NodeExists", "NotEmpty") && this.#deps.writer.explain(error).fault === "io";
        if (!isConflict || conflicts === maxConflicts) throw error;
        await this.#refreshKnown(puts);
      }
    }
  }

  /** Refreshes the known nodes of these keys after a partly applied commit or an external change. */
  async #refreshKnown(puts: readonly EncodedPut[]): Promise<void> {
    const { client, root, writer } = this.#deps;
    await pooled(puts, client, async ({ key }) => {
      const stat = await writer.retry(() => client.exists(nodePathOf(root, key)));
      if (stat) this.#known.set(key, stat.numChildren);
      else this.#known.delete(key);
    });
  }

  // Writes the commit as an intent. The part count is written last and marks the intent as complete.

  async #writeIntent(puts: readonly Put[]): Promise<void> {
    const { sessions, writer } = this.#deps;
    await this.#removeIntent();
    const parts = await encodeIntent(puts);
    for (const [i, data] of parts.entries()) {
      await writer.write([{ kind: "create", path: `${this.#intent}/${i}`, data, acl: sessions.storeAcl }]);
      this.#intentParts = i + 1;
    }
    await writer.write([{ kind: "setData", path: this.#intent, data: new TextEncoder().encode(String(parts.length)) }]);
  }

  async #applyIntent(puts: readonly EncodedPut[]): Promise<void> {
    this.#unfinished = puts;
    await this.#apply(puts);
    await this.#removeIntent();
    this.#unfinished = undefined;
  }

  async #removeIntent(): Promise<void> {
    if (this.#intentParts === 0) return;
    const parts = Array.from(
      { length: this.#intentParts },
      (_, i) => ({ kind: "delete", path: `${this.#intent}/${i}` }) as const,
    );
    await this.#deps.writer.write([{ kind: "setData", path: this.#intent, data: new Uint8Array(0) }, ...parts]);
    this.#intentParts = 0;
  }

  /**
   * Finishes applying an intent that was fully written but may have been only partly applied. This must happen before anything is
   * read, because a partly applied commit may be unreadable. An intent that was not fully written is deleted, because its commit
   * was never acknowledged.
   */
  async #recoverIntent(): Promise<void> {
    const { client, writer } = this.#deps;
    const { data, stat } = await writer.retry(() => client.getData(this.#intent));
    this.#intentParts = stat.numChildren;
    if (data.length === 0) return this.#removeIntent();
    const puts = await decodeIntent(this.#intent, await readParts(writer, client, this.#intent, stat.numChildren));
    const ready = await encodePuts(puts);
    await this.#refreshKnown(ready);
    await this.#applyIntent(ready);
  }
}
