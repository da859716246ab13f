import { setTimeout as sleep } from "node:timers/promises";
import { sameBytes } from "@mesolite/base";
import { type ChangeRequest, isZooKeeperError, type ZooKeeper, type ZooKeeperErrorCode } from "@mesolite/zookeeper";
import { StoreError } from "../interfaces.ts";
import { describeError, isSessionEnd, isRetryable } from "./errors.ts";
import { privateMark, writesPath } from "./store-layout.ts";
import type { ZkSessions } from "./zk-sessions.ts";

export interface FencedWriterOptions {
  readonly sessions: ZkSessions;
  /** The client whose session holds the leadership. */
  readonly client: ZooKeeper;
  readonly root: string;
  /** Path of the leader's node. */
  readonly node: string;
  /**
   * Returns the path of this process's election node while the process is the leader. If the result is undefined or differs from
   * `node`, this writer has lost leadership.
   */
  readonly fence: () => string | undefined;
}

const retryDelayMs = 50;

/**
 * Applies each multi (ZooKeeper transaction) exactly once, and only while this process is the leader. Every multi checks that the
 * leader's node exists, so a process that has lost leadership without noticing cannot change anything. Every multi also updates
 * the node `<root>/writes`, and fails if that node does not have the expected version. A multi that is resent after an unknown
 * outcome is therefore applied at most once, no matter when it arrives. Callers must not start a write while another is in
 * progress.
 */
export class FencedWriter {
  readonly #options: FencedWriterOptions;
  readonly #writes: string;
  #version = 0;
  #sequence = 0;
  #isPrivate = false;

  constructor(options: FencedWriterOptions) {
    this.#options = options;
    this.#writes = writesPath(options.root);
  }

  /** Reads the version of the `writes` node, as left by the previous leader. Call this after a ZooKeeper sync. */
  async start(): Promise<void> {
    const { client, sessions } = this.#options;
    const { data, stat } = await this.retry(() => client.getData(this.#writes));
    this.#version = stat.version;
    this.#isPrivate = sessions.user !== undefined && new TextDecoder().decode(data).endsWith(privateMark);
  }

  /** Whether the `writes` node records that the store has no public nodes. */
  get isPrivate(): boolean {
    return this.#isPrivate;
  }

  /**
   * Records in the `writes` node whether all nodes are private. A quota error is ignored, because a leader must be able to start
   * and to delete data even when the store exceeds its quota. In that case the flag is recorded by the next write.
   */
  async recordPrivate(isPrivate: boolean): Promise<void> {
    this.#isPrivate = isPrivate;
    await this.write([]).catch((error: unknown) => {
      if (!isCausedBy(error, "QuotaExceeded")) throw error;
    });
  }

  /** @throws StoreError "fenced", "full" (quota), "unavailable" or "io", with the ZooKeeper error as its `cause` */
  async write(changes: readonly ChangeRequest[]): Promise<void> {
    const { client, node, sessions } = this.#options;
    const mark = new TextEncoder().encode(`${node} ${++this.#sequence}${this.#isPrivate ? privateMark : ""}`);
    for (;;) {
      await this.#readyToSend();
      try {
        const guard: readonly ChangeRequest[] = [
          { kind: "check", path: node },
          { kind: "setData", path: this.#writes, data: mark, version: this.#version },
        ];
        // Time out after half the session timeout, so that this process notices in time if it has lost leadership.
        const [, written] = await client.multi([...guard, ...changes], { timeoutMs: sessions.sessionTimeoutMs / 2 });
        if (written?.kind === "setData") this.#version = written.stat.version;
        return;
      } catch (error) {
        const isVersionConflict = isZooKeeperError(error, "BadVersion") && error.index === 1;
        if (isVersionConflict || isZooKeeperError(error, "OutcomeUnknown")) {
          if (await this.#wasApplied(mark)) return;
          if (isVersionConflict) throw fenced(`another process is writing under ${this.#options.root}`, error);
        } else if (!isRetryable(error)) throw this.explain(error);
      }
      await sleep(retryDelayMs);
    }
  }

  /**
   * Retries a read or an idempotent write until it gets a response or leadership is lost.
   * @throws StoreError
   */
  async retry<T>(request: () => Promise<T>): Promise<T> {
    for (;;) {
      await this.#readyToSend();
      try {
        return await request();
      } catch (error) {
        if (!isRetryable(error) && !isZooKeeperError(error, "OutcomeUnknown")) throw this.explain(error);
      }
      await sleep(retryDelayMs);
    }
  }

  explain(error: unknown): StoreError {
    const { node, root, sessions } = this.#options;
    if (error instanceof StoreError) return error;
    if (isSessionEnd(error)) return fenced("the ZooKeeper session has expired or was closed", error);
    if (isZooKeeperError(error, "NoNode") && error.path === node)
      return fenced(`this process is no longer the leader (${node} was deleted)`, error);
    const fault = isZooKeeperError(error, "QuotaExceeded") ? "full" : sessions.mayRecoverFrom(error) ? "unavailable" : "io";
    return new StoreError(fault, describeError(`the store in ZooKeeper at ${root}`, error, sessions.user), { cause: error });
  }

  async #wasApplied(mark: Uint8Array): Promise<boolean> {
    const { client } = this.#options;
    await this.retry(() => client.sync(this.#writes));
    const { data, stat } = await this.retry(() => client.getData(this.#writes));
    if (!sameBytes(data, mark)) return false;
    this.#version = stat.version;
    return true;
  }

  /** Waits for a connection, and throws as soon as this process is no longer the leader. */
  async #readyToSend(): Promise<void> {
    const { client, fence, node } = this.#options;
    const isWaiting = (): boolean => client.state.kind === "connecting" || client.state.kind === "suspended";
    for (;;) {
      if (fence() !== node) throw fenced("this process is no longer the leader", undefined);
      if (!isWaiting()) return;
      await sleep(retryDelayMs);
    }
  }
}

/** Whether `error` is a StoreError caused by one of these ZooKeeper error codes. */
export function isCausedBy(error: unknown, ...codes: readonly ZooKeeperErrorCode[]): boolean {
  return error instanceof StoreError && isZooKeeperError(error.cause, ...codes);
}

function fenced(why: string, cause: unknown): StoreError {
  return new StoreError("fenced", `the store no longer accepts writes: ${why}`, { cause });
}
