import type { ServerResponse } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "@mesolite/base/error-message";
import { type Store, StoreError } from "@mesolite/coordination";
import { isResponseClosed } from "@mesolite/net/node-internals";
import type { Log } from "@mesolite/runtime";
import type { Coordinator } from "./coordinator.ts";
import { maxWaitMs, WaitingRequests } from "./waiting-requests.ts";

/** One period of leadership, called a term: the work that a leader does until it loses leadership. */
export interface Term {
  end(): Promise<void>;
}

/** One attempt to become the leader. */
export interface Candidacy<T extends Term> {
  /** The data that the election publishes about this candidate. */
  readonly data: Uint8Array;
  begin(parts: TermStart): Promise<T>;
}

export interface TermStart {
  /** The leader's store. `Leadership` closes it after this process has stopped leading. */
  readonly store: Store;
  /** Returns false once this process has lost leadership. From then on, the core must have no further external effects. */
  readonly mayAct: () => boolean;
  /** Called when the leader's core or store cannot continue. */
  readonly onBroken: (error: Error) => void;
}

export interface LeadershipParts<T extends Term> {
  readonly coordinator: Coordinator;
  readonly newCandidacy: () => Candidacy<T>;
  /** Called on every change of leader, with undefined while there is none. */
  readonly onLeader: (data: Uint8Array | undefined) => void;
  readonly log: Log;
  readonly onFatal: (message: string) => void;
}

const whatNext = "The process discards its in-memory state and rejoins the election; no action is needed";

/** The delay before retrying after a failed attempt. */
const retryMs = 1_000;
/** A longer outage of the backend is a loss of its quorum rather than an election, so requests no longer wait for its end. */
const maxElectionMs = 12_000;
/** How long a leader that steps down lets the writes in progress finish. */
const drainTimeoutMs = 2_000;
const drainPollMs = 5;
/** How long a stopping daemon still accepts requests, because other daemons and redirected clients learn of a new leader late. */
const lingerMs = 500;

/**
 * Takes part in leader election for as long as the daemon runs. When elected, the daemon begins a term (a period of leadership).
 * When it loses leadership, it ends the term and rejoins the election in the same process, so no supervisor has to restart the
 * daemon.
 *
 * The process survives transient coordination errors, which only end the current term. It also survives any error that occurs
 * while a term is ending. An error is fatal only if it would recur after the next election: a corrupt store, a rejection by an
 * ACL, or a bug in the core.
 */
export class Leadership<T extends Term> {
  /** The requests that wait for a leader. */
  readonly waiting = new WaitingRequests(() => this.#expectsLeader());
  readonly #parts: LeadershipParts<T>;
  #current: { readonly term: T; readonly release: () => Promise<void> } | undefined;
  #retry: NodeJS.Timeout | undefined;
  #watch: { stop(): void } | undefined;
  /** Serializes leadership changes, because a term must not begin before the previous one has ended. */
  #queue: Promise<void> = Promise.resolve();
  #candidates: readonly Uint8Array[] = [];
  #attempt = 0;
  #stopped = false;
  #isAbdicating = false;
  #hasSuccessor = false;
  /** The responses to the writes that the current term is processing. */
  readonly #writes = new Set<ServerResponse>();

  constructor(parts: LeadershipParts<T>) {
    this.#parts = parts;
  }

  /** Undefined while this process is not the leader or is still loading the previous leader's state. */
  get term(): T | undefined {
    return this.#current?.term;
  }

  /** The data of all candidates. Empty if the coordination backend cannot list them. */
  get candidates(): readonly Uint8Array[] {
    return this.#candidates;
  }

  /** Whether this process is connected to the backend. Otherwise the leader that it knows may be stale. */
  get isConnected(): boolean {
    return this.#parts.coordinator.outageMs?.() === undefined;
  }

  /** Whether another candidate was available when this process began to stop. */
  get hasSuccessor(): boolean {
    return this.#hasSuccessor;
  }

  /**
   * Returns the term if it can take a new request now. It takes no write while it may be about to end, because the outcome of that
   * write would be unknown. A write that waits can still go to the next leader.
   */
  termFor(access: "read" | "write"): T | undefined {
    if (this.#isAbdicating) return undefined;
    if (access === "read") return this.term;
    // A term that outlasts the wait has a long session, and queues the write itself.
    const isInterrupted = (this.#parts.coordinator.outageMs?.() ?? Infinity) < maxWaitMs;
    return this.#stopped || isInterrupted ? undefined : this.term;
  }

  /** Delays a planned end of the term until the response has been sent. */
  trackWrite(response: ServerResponse): void {
    if (isResponseClosed(response)) return;
    this.#writes.add(response);
    response.once("close", () => this.#writes.delete(response));
  }

  async start(): Promise<void> {
    const { coordinator, onLeader } = this.#parts;
    this.#watch = await coordinator.membership.watchLeader(onLeader, (candidates) => (this.#candidates = candidates));
    await this.#contend();
    await this.#queue;
  }

  /** Gives up leadership and rejoins the election behind the waiting candidates. */
  abdicate(): void {
    this.#enqueue(async () => {
      if (!this.#current) return;
      this.#isAbdicating = true;
      await this.#drainWrites();
      await this.#deposed("it stepped down");
      this.#isAbdicating = false;
    });
  }

  /** Leaves the election. Requests that arrive meanwhile go to the next leader, if there is another candidate. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#hasSuccessor = this.#candidates.length > 1 && this.isConnected;
    if (!this.#hasSuccessor) this.#watch?.stop(); // Otherwise it lasts until the coordinator is closed.
    clearTimeout(this.#retry);
    await this.#queue;
    await this.#drainWrites();
    await this.#endTerm();
    await this.#resign();
    if (this.#hasSuccessor) await sleep(lingerMs);
  }

  #expectsLeader(): boolean {
    return (!this.#stopped || this.#hasSuccessor) && (this.#parts.coordinator.outageMs?.() ?? 0) < maxElectionMs;
  }

  async #drainWrites(): Promise<void> {
    const deadlineMs = performance.now() + drainTimeoutMs;
    while (this.#writes.size > 0 && performance.now() < deadlineMs) await sleep(drainPollMs);
  }

  async #contend(): Promise<void> {
    const { coordinator, newCandidacy } = this.#parts;
    const attempt = ++this.#attempt;
    const candidacy = newCandidacy();
    await coordinator.election.contend(candidacy.data, (leading) => {
      this.#enqueue(async () => {
        if (attempt !== this.#attempt) return; // A stale result from an earlier attempt.
        if (leading) await this.#beginTerm(candidacy);
        else await this.#deposed("another process was elected, or the session was lost");
      });
    });
  }

  async #beginTerm(candidacy: Candidacy<T>): Promise<void> {
    const { coordinator } = this.#parts;
    if (this.#stopped || this.#current) return;
    const attempt = this.#attempt;
    let store: Store | undefined;
    let isReleased = false;
    // Check `isReleased` as well as the election. A core may fail to stop when this process loses leadership. If the process is
    // then elected again, the election check alone would let that old core act as the leader.
    const mayAct = (): boolean => !isReleased && coordinator.election.mayAct();
    const release = async (): Promise<void> => {
      isReleased = true;
      await this.#tolerate("close the store", async () => store?.close());
    };
    const onBroken = (error: Error): void =>
      this.#enqueue(async () => {
        // Ignore stale errors. After the election has reported the loss of leadership, the old store may report the same loss
        // again.
        if (attempt === this.#attempt) await this.#broken(error);
      });
    try {
      store = await coordinator.openStore();
      this.#current = { term: await candidacy.begin({ store, mayAct, onBroken }), release };
    } catch (error) {
      await release();
      await this.#broken(error);
    }
  }

  async #broken(error: unknown): Promise<void> {
    const fault = error instanceof StoreError ? error.fault : undefined;
    if (fault === "unavailable") return this.#deposed(errorMessage(error), true, retryMs);
    if (fault === "fenced" || !this.#parts.coordinator.election.mayAct()) return this.#deposed(errorMessage(error), true);
    this.#parts.onFatal(errorMessage(error));
  }

  /**
   * @param led whether this process was the leader or was about to become it. If it was only a candidate, nothing is logged
   * @param delayMs how long to wait before rejoining the election
   */
  async #deposed(why: string, led = this.#current !== undefined, delayMs = 0): Promise<void> {
    if (this.#stopped) return;
    this.#attempt++;
    if (led) this.#parts.log.warn(`This process is no longer the leader (${why}). ${whatNext}`);
    await this.#endTerm();
    if (!(await this.#resign())) this.#contendLater(retryMs);
    else if (delayMs > 0) this.#contendLater(delayMs);
    // Do not await this: the start of the next term is queued behind the current operation.
    else void this.#contendAgain();
  }

  async #contendAgain(): Promise<void> {
    if (this.#stopped) return;
    if (!(await this.#tolerate("contend for leadership", () => this.#contend()))) this.#contendLater(retryMs);
  }

  /** Rejoins the election after a delay. It resigns again first, in case the previous candidacy is still registered. */
  #contendLater(delayMs: number): void {
    if (this.#stopped) return;
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => this.#enqueue(() => this.#deposed("its candidacy failed")), delayMs);
  }

  async #endTerm(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    this.#writes.clear();
    if (!current) return;
    await this.#tolerate("shut down the leader's components cleanly", () => current.term.end());
    await current.release();
  }

  #resign(): Promise<boolean> {
    return this.#tolerate("resign from the election", () => this.#parts.coordinator.election.resign());
  }

  /** Logs a failure of `work` instead of throwing it. @returns whether it succeeded */
  async #tolerate(action: string, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      this.#parts.log.warn(`Failed to ${action}: ${errorMessage(error)}`);
      return false;
    }
  }

  #enqueue(act: () => Promise<void>): void {
    this.#queue = this.#queue.then(act).catch((error: unknown) => this.#parts.onFatal(errorMessage(error)));
  }
}
