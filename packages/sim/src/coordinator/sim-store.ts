import { sameBytes } from "@mesolite/base";
import { type Put, StoreError } from "@mesolite/coordination";
import type { Change, Committed, SimEnsemble } from "./sim-ensemble.ts";
import type { SimSession } from "./sim-session.ts";

export interface SimStoreParts {
  readonly ensemble: SimEnsemble;
  readonly session: SimSession;
  /** The parent node of all keys, which must exist. */
  readonly root: string;
  /** The path of the writer's leader node. */
  readonly node: string;
}

interface Pending {
  readonly puts: readonly Put[];
  readonly done: (error?: StoreError) => void;
}

const noNode = -101;

/** Sessions whose process has the store open. */
const open = new WeakSet<SimSession>();

/**
 * The leader's store in the ensemble, for one term of leadership. It is fenced like the real store: each ZooKeeper transaction
 * (multi) checks that the leader's node exists. Each transaction also updates the `writes` node and requires that node to have
 * the expected version. As a result, a transaction that is sent twice is applied only once. Only one transaction is in flight at
 * a time.
 */
export class SimStore {
  readonly #parts: SimStoreParts;
  readonly #writes: string;
  #version = 0;
  #sequence = 0;
  #queue: Pending[] = [];
  #isBusy = false;
  #ended: StoreError | undefined;

  /** @throws StoreError "locked" if the process already has the store open */
  constructor(parts: SimStoreParts) {
    if (open.has(parts.session)) throw new StoreError("locked", `${parts.root} is open in this process already: close it first`);
    open.add(parts.session);
    this.#parts = parts;
    this.#writes = `${parts.root}/writes`;
  }

  /** Reads all committed data. Call this before the first commit. */
  load(done: (contents: ReadonlyMap<string, Uint8Array> | StoreError) => void): void {
    const { ensemble, session, root } = this.#parts;
    const read = (id: bigint): Map<string, Uint8Array> => {
      if (!ensemble.tree.get(this.#writes)) ensemble.commit(id, [newNode(this.#writes, new Uint8Array(0))]);
      this.#version = ensemble.tree.get(this.#writes)?.stat.version ?? 0;
      const keys = ensemble.tree.childrenOf(root).filter((name) => name !== "writes");
      return new Map(
        keys.map((name) => [decodeURIComponent(name), ensemble.tree.get(`${root}/${name}`)?.data ?? new Uint8Array(0)]),
      );
    };
    session.requestWithRetry(read, (answer) => done(answer ? answer.value : fenced("the session has ended")));
  }

  /** @param done called once: without an error if the write is durable, otherwise with a "fenced" or "io" error */
  commit(puts: readonly Put[], done: (error?: StoreError) => void): void {
    if (this.#ended) return done(this.#ended);
    this.#queue.push({ puts, done });
    if (!this.#isBusy) this.#next();
  }

  close(): void {
    this.#ended ??= new StoreError("io", "the store is closed");
    open.delete(this.#parts.session);
  }

  #next(): void {
    const pending = this.#queue.shift();
    this.#isBusy = pending !== undefined;
    if (pending) this.#write(pending, new TextEncoder().encode(`${this.#parts.node} ${++this.#sequence}`));
  }

  #write(pending: Pending, mark: Uint8Array): void {
    const version = this.#version;
    this.#parts.session.request(
      (id) => this.#multi(id, pending.puts, mark, version),
      (outcome) => {
        if (outcome.kind === "ended") return this.#reject(pending, "the session has ended");
        if (outcome.kind === "unknown") return this.#resolveUnknownOutcome(pending, mark);
        const committed = outcome.value;
        if (!("errors" in committed)) return this.#done(pending, version + 1);
        if (committed.errors[0] === noNode) return this.#reject(pending, `${this.#parts.node} is gone`);
        this.#resolveUnknownOutcome(pending, mark);
      },
    );
  }

  #multi(session: bigint, puts: readonly Put[], mark: Uint8Array, version: number): Committed {
    const { ensemble, node, root } = this.#parts;
    const guard = [
      { kind: "check", path: node, version: -1 },
      { kind: "setData", path: this.#writes, data: mark, version },
    ] as const;
    const last = new Map(puts.map(({ key, value }) => [`${root}/${encodeURIComponent(key)}`, value]));
    const changes = [...last].flatMap(([path, value]) => changesOf(path, value, ensemble.tree.get(path) !== undefined));
    return ensemble.commit(session, [...guard, ...changes]);
  }

  /**
   * Checks whether the transaction that carries `mark` was applied. If it was not, and no other process has written since, the
   * transaction is sent again.
   */
  #resolveUnknownOutcome(pending: Pending, mark: Uint8Array): void {
    const { ensemble, session } = this.#parts;
    session.requestWithRetry(
      () => ensemble.tree.get(this.#writes),
      (answer) => {
        if (!answer) return this.#reject(pending, "the session has ended");
        const { data, stat } = answer.value ?? {};
        if (data && sameBytes(data, mark)) return this.#done(pending, stat?.version ?? 0);
        if (stat?.version === this.#version) this.#write(pending, mark);
        else this.#reject(pending, "another process writes");
      },
    );
  }

  #done(pending: Pending, version: number): void {
    this.#version = version;
    pending.done();
    this.#next();
  }

  #reject(pending: Pending, why: string): void {
    const error = fenced(why);
    this.#ended ??= error;
    this.#isBusy = false;
    for (const { done } of [pending, ...this.#queue.splice(0)]) done(error);
  }
}

function changesOf(path: string, value: Uint8Array | undefined, isThere: boolean): Change[] {
  if (value === undefined) return isThere ? [{ kind: "delete", path, version: -1 }] : [];
  return [isThere ? { kind: "setData", path, data: value, version: -1 } : newNode(path, value)];
}

function newNode(path: string, data: Uint8Array): Change {
  return { kind: "create", path, data, acl: [], mode: "persistent" };
}

function fenced(why: string): StoreError {
  return new StoreError("fenced", `the store takes no more writes: ${why}`);
}
