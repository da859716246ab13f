import { FakeTree } from "@mesolite/zookeeper/testing";
import type { EventQueue } from "../platform/event-queue.ts";

/** The result of an atomic multi operation. If it failed, the result has an error code for each change. */
export type Committed = ReturnType<FakeTree["commit"]>;
export type Change = Parameters<FakeTree["commit"]>[0][number];

interface Session {
  expiresAtMs: number;
  /** Whether an expiry check is already scheduled. */
  isWatched: boolean;
}

interface Watch {
  readonly session: bigint;
  readonly fire: () => void;
}

/**
 * A simulated ZooKeeper ensemble, modeled as a single server. It has ZooKeeper's node semantics and one-shot watches. Sessions
 * expire by the simulation's exact clock, which deletes their ephemeral nodes. The ensemble responds instantly; {@link
 * SimSession} simulates the network delay.
 */
export class SimEnsemble {
  readonly tree = new FakeTree();
  readonly sessionTimeoutMs: number;
  readonly #queue: EventQueue;
  readonly #sessions = new Map<bigint, Session>();
  readonly #watches = new Map<string, Watch[]>();
  #lastSession = 0n;
  #isDown = false;

  constructor(queue: EventQueue, sessionTimeoutMs: number) {
    this.#queue = queue;
    this.sessionTimeoutMs = sessionTimeoutMs;
  }

  /** Whether the ensemble has lost its quorum. While it is down, it does not respond and no session expires. */
  get isDown(): boolean {
    return this.#isDown;
  }

  /** Simulates the loss of quorum. */
  stop(): void {
    this.#isDown = true;
  }

  /** Restores the quorum. Like a new ZooKeeper leader, this resets the timeout of every session. */
  start(): void {
    if (!this.#isDown) return;
    this.#isDown = false;
    for (const id of this.#sessions.keys()) this.#extend(id);
  }

  openSession(): bigint {
    const id = ++this.#lastSession;
    this.#sessions.set(id, { expiresAtMs: 0, isWatched: false });
    this.#extend(id);
    return id;
  }

  /**
   * Records activity on a session.
   * @returns false if the session has expired
   */
  touch(id: bigint): boolean {
    const session = this.#sessions.get(id);
    if (session) session.expiresAtMs = this.#queue.nowMs + this.sessionTimeoutMs;
    return session !== undefined;
  }

  #endSession(id: bigint): void {
    if (!this.#sessions.delete(id)) return;
    for (const [path, watches] of this.#watches)
      this.#watches.set(
        path,
        watches.filter(({ session }) => session !== id),
      );
    for (const path of this.tree.ephemeralsOf(id)) this.commit(id, [{ kind: "delete", path, version: -1 }]);
  }

  /** Applies all changes atomically, and fires the watches on changed child lists. */
  commit(session: bigint, changes: readonly Change[]): Committed {
    const committed = this.tree.commit(changes, session, this.#queue.nowMs);
    if ("errors" in committed) return committed;
    for (const { kind, path } of committed.events) if (kind === "childrenChanged") this.#fireWatches(path);
    return committed;
  }

  /** @param watch called once, when the list of children next changes */
  children(session: bigint, path: string, watch?: () => void): readonly string[] {
    if (watch) this.#watches.set(path, [...(this.#watches.get(path) ?? []), { session, fire: watch }]);
    return this.tree.childrenOf(path);
  }

  #extend(id: bigint): void {
    const session = this.#sessions.get(id);
    if (!session) return;
    session.expiresAtMs = this.#queue.nowMs + this.sessionTimeoutMs;
    this.#expireLater(id, session);
  }

  #expireLater(id: bigint, session: Session): void {
    if (session.isWatched) return;
    session.isWatched = true;
    this.#queue.at(session.expiresAtMs, () => {
      session.isWatched = false;
      if (this.#isDown || this.#sessions.get(id) !== session) return;
      if (session.expiresAtMs > this.#queue.nowMs) this.#expireLater(id, session);
      else this.#endSession(id);
    });
  }

  #fireWatches(path: string): void {
    const watches = this.#watches.get(path) ?? [];
    this.#watches.delete(path);
    for (const { fire } of watches) fire();
  }
}
