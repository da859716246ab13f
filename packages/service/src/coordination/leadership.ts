import { type Store, StoreError } from "@mesolite/coordination";
import type { Log } from "@mesolite/runtime";
import type { Coordinator } from "./coordinator.ts";

/** What a leader does until it is deposed. */
export interface Term {
  end(): Promise<void>;
}

/** One attempt to lead. */
export interface Candidacy<T extends Term> {
  /** What others are told about this candidate. */
  readonly data: Uint8Array;
  begin(parts: TermStart): Promise<T>;
}

export interface TermStart {
  /** Closed by `Leadership` after the term has ended. */
  readonly store: Store;
  /** False: this process was deposed; nothing more of the term's core may reach the world. */
  readonly mayAct: () => boolean;
  /** The term's core or store can't go on. */
  readonly onBroken: (error: Error) => void;
}

export interface LeadershipParts<T extends Term> {
  readonly coordinator: Coordinator;
  readonly newCandidacy: () => Candidacy<T>;
  /** Told at every change; undefined while nobody leads. */
  readonly onLeader: (data: Uint8Array | undefined) => void;
  readonly log: Log;
  readonly onFatal: (message: string) => void;
}

const whatNext = "It discards its in-memory state and rejoins the election; no action is needed";

/** Between two attempts after one went wrong. */
const retryMs = 1_000;

/**
 * Contends for leadership for as long as the daemon runs. Elected, it begins a term; deposed, it ends the term in this process and
 * contends again: no supervisor has to restart it.
 *
 * A transient coordination error costs the term, never the process, and so does any error while a term ends. Only errors that the next term
 * would hit again are fatal: a corrupt store, a rejection by an ACL, a bug in the core.
 */
export class Leadership<T extends Term> {
  readonly #parts: LeadershipParts<T>;
  #current: { readonly term: T; readonly release: () => Promise<void> } | undefined;
  #retry: NodeJS.Timeout | undefined;
  #watch: { stop(): void } | undefined;
  /** Changes are dealt with one after the other: a term may not begin before the last one has ended. */
  #turn: Promise<void> = Promise.resolve();
  #attempt = 0;
  #stopped = false;

  constructor(parts: LeadershipParts<T>) {
    this.#parts = parts;
  }

  /** Undefined while this process does not lead, or still takes in what the last leader left. */
  get term(): T | undefined {
    return this.#current?.term;
  }

  async start(): Promise<void> {
    const { coordinator, onLeader } = this.#parts;
    this.#watch = await coordinator.membership.watchLeader(onLeader);
    await this.#contend();
    await this.#turn;
  }

  /** Gives leadership up and contends again, behind those who wait. */
  abdicate(): void {
    this.#takeTurn(async () => {
      if (this.#current) await this.#deposed("it abdicated");
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#watch?.stop();
    clearTimeout(this.#retry);
    await this.#turn;
    await this.#endTerm();
    await this.#resign();
  }

  async #contend(): Promise<void> {
    const { coordinator, newCandidacy } = this.#parts;
    const attempt = ++this.#attempt;
    const candidacy = newCandidacy();
    await coordinator.election.contend(candidacy.data, (leading) => {
      this.#takeTurn(async () => {
        if (attempt !== this.#attempt) return; // Of an attempt that is over.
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
    // The election alone can't answer this: after a re-election it would also allow a previous term that failed to stop.
    const mayAct = (): boolean => !isReleased && coordinator.election.mayAct();
    const release = async (): Promise<void> => {
      isReleased = true;
      await this.#tolerate("close the store", async () => store?.close());
    };
    const onBroken = (error: Error): void =>
      this.#takeTurn(async () => {
        // A term that has ended by the election's word may report the same from its store.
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
    if (fault === "unavailable") return this.#deposed(messageOf(error), true, retryMs);
    if (fault === "fenced" || !this.#parts.coordinator.election.mayAct()) return this.#deposed(messageOf(error), true);
    this.#parts.onFatal(messageOf(error));
  }

  /**
   * @param led whether it led, or was about to: a mere candidate loses nothing worth a line
   * @param pauseMs how long to wait before contending again
   */
  async #deposed(why: string, led = this.#current !== undefined, pauseMs = 0): Promise<void> {
    if (this.#stopped) return;
    this.#attempt++;
    if (led) this.#parts.log.warn(`This process is no longer the leader (${why}). ${whatNext}`);
    await this.#endTerm();
    if (!(await this.#resign())) this.#contendLater(retryMs);
    else if (pauseMs > 0) this.#contendLater(pauseMs);
    // Not awaited: the next term's turn comes after this one.
    else void this.#contendAgain();
  }

  async #contendAgain(): Promise<void> {
    if (this.#stopped) return;
    if (!(await this.#tolerate("contend for leadership", () => this.#contend()))) this.#contendLater(retryMs);
  }

  /** Resigns again first, in case the previous candidacy still stands. */
  #contendLater(pauseMs: number): void {
    if (this.#stopped) return;
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => this.#takeTurn(() => this.#deposed("its candidacy failed")), pauseMs);
  }

  async #endTerm(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    if (!current) return;
    await this.#tolerate("end the term cleanly", () => current.term.end());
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
      this.#parts.log.warn(`Failed to ${action}: ${messageOf(error)}`);
      return false;
    }
  }

  #takeTurn(act: () => Promise<void>): void {
    this.#turn = this.#turn.then(act).catch((error: unknown) => this.#parts.onFatal(messageOf(error)));
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
