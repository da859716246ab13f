import type { Random } from "@mesolite/base";
import { Heartbeat } from "@mesolite/zookeeper";
import type { EventQueue } from "../platform/event-queue.ts";
import type { ProcessClock } from "../platform/process-clock.ts";
import type { Stoppable } from "../platform/stoppable.ts";
import type { SimEnsemble } from "./sim-ensemble.ts";

/**
 * The outcome of a request. `unknown` means that the connection broke after the request was sent. `ended` means that the session
 * expired; a new session starts automatically.
 */
export type Outcome<T> =
  | { readonly kind: "answered"; readonly value: T }
  | { readonly kind: "unknown" }
  | { readonly kind: "ended" };

/** Listeners are called in the order in which they were added. */
export interface SessionListener {
  /** The session has connected or reconnected, or its lease is valid again. */
  connected?(): void;
  /** The lease has run out. The process must stop relying on the session, because the servers may expire it soon. */
  atRisk?(): void;
  /** The session has expired, and a new one is being established. */
  ended?(): void;
}

export interface SessionFaults {
  /** The probability that a request resets its connection, either before or after it is executed. Each request is independent. */
  reset: number;
  /** The number of resets so far. */
  resets: number;
}

export interface SimSessionParts {
  readonly ensemble: SimEnsemble;
  readonly queue: EventQueue;
  readonly random: Random;
  readonly faults: SessionFaults;
  /** The process that owns the session, and its clock. */
  readonly program: Stoppable;
  readonly clock: ProcessClock;
  /** Returns, for each direction, whether the process's machine is partitioned from the servers. */
  readonly isCut: () => { readonly there: boolean; readonly back: boolean };
  /** Writes a line to the trace. */
  readonly note: (text: string) => void;
}

interface Request {
  readonly send: () => void;
  readonly fail: (outcome: { kind: "unknown" } | { kind: "ended" }) => void;
}

/** One connection. A request that was sent on an old connection gets no response on a new one. */
interface Connection {
  readonly pending: Set<Request>;
  /** Whether the servers have confirmed the session on this connection. */
  isOpen: boolean;
  /** Set once a message is lost. As with TCP, no later message arrives either, and the client notices only when it times out. */
  isDead: boolean;
  arrivalMs: number;
  answerMs: number;
}

/** The maximum random delay between connection attempts. */
const retryMs = 500;

/**
 * Simulates the ZooKeeper session of one process, and starts a new session when the current one expires. Requests are executed in
 * order, and their responses arrive in order. If the connection breaks, the outcome of pending requests is unknown. The lease
 * (the time for which the session is certain to be alive) is computed with the real client's {@link Heartbeat} and the process's
 * own clock.
 */
export class SimSession {
  readonly #parts: SimSessionParts;
  readonly #listeners = new Set<SessionListener>();
  #id: bigint | undefined;
  #heartbeat: Heartbeat;
  #connection: Connection | undefined;
  /** Requests that wait for a connection. */
  #waiting: Request[] = [];
  #hasReportedRisk = false;
  #alarms = 0;

  constructor(parts: SimSessionParts) {
    this.#parts = parts;
    this.#heartbeat = new Heartbeat(parts.ensemble.sessionTimeoutMs);
    this.#connect();
  }

  get id(): bigint | undefined {
    return this.#id;
  }

  /** Returns how long the session is certain to stay alive, by the process's own clock. 0 means that it may have expired. */
  safeForMs(): number {
    return Math.max(0, (this.#heartbeat.safeUntilMs ?? 0) - this.#parts.clock.nowMs());
  }

  /** @returns a function that removes the listener */
  listen(listener: SessionListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Waits for a connection, then sends the request once.
   * @param serve runs on the servers for this session
   */
  request<T>(serve: (session: bigint) => T, done: (outcome: Outcome<T>) => void): void {
    const request: Request = {
      fail: done,
      send: () => {
        const connection = this.#connection;
        connection?.pending.add(request);
        const id = this.#id as bigint;
        this.#exchange(
          () => (this.#parts.ensemble.touch(id) ? { value: serve(id) } : undefined),
          (answer) => {
            if (!answer) return this.#sessionEnded();
            connection?.pending.delete(request);
            done({ kind: "answered", ...answer });
          },
        );
      },
    };
    if (this.#connection?.isOpen) request.send();
    else this.#waiting.push(request);
  }

  /**
   * Retries until there is a response. Use it for reads and idempotent writes.
   * @param done receives undefined if the session expired
   */
  requestWithRetry<T>(serve: (session: bigint) => T, done: (answer: { readonly value: T } | undefined) => void): void {
    this.request(serve, (outcome) => {
      if (outcome.kind === "unknown") this.requestWithRetry(serve, done);
      else done(outcome.kind === "answered" ? outcome : undefined);
    });
  }

  /**
   * Returns a watch that calls `onFired` in the process. If the connection breaks first, the notification is lost and the caller
   * must read again.
   */
  watcher(onFired: () => void): () => void {
    return () => {
      const connection = this.#connection;
      this.#travel(() => connection === this.#connection && onFired());
    };
  }

  #connect(): void {
    const { clock, queue, random } = this.#parts;
    const connection: Connection = { pending: new Set(), isOpen: false, isDead: false, arrivalMs: 0, answerMs: 0 };
    this.#connection = connection;
    const sentAtMs = clock.nowMs();
    const greet = (): bigint | undefined => {
      const { ensemble } = this.#parts;
      if (this.#id === undefined) return ensemble.openSession();
      return ensemble.touch(this.#id) ? this.#id : undefined;
    };
    this.#exchange(greet, (id) => (id === undefined ? this.#sessionEnded() : this.#greeted(id, sentAtMs)));
    const connectTimeoutMs = this.#parts.ensemble.sessionTimeoutMs / 3;
    queue.after(connectTimeoutMs + random.int(retryMs), () => {
      if (!connection.isOpen) this.#inProcess(() => connection.isOpen || this.#disconnected(connection));
    });
  }

  #greeted(id: bigint, sentAtMs: number): void {
    const { ensemble, clock } = this.#parts;
    this.#id = id;
    if (this.#connection) this.#connection.isOpen = true;
    this.#heartbeat.greeted(sentAtMs, ensemble.sessionTimeoutMs, clock.nowMs());
    this.#hasReportedRisk = false;
    for (const request of this.#waiting.splice(0)) request.send();
    this.#arm();
    for (const listener of [...this.#listeners]) listener.connected?.();
  }

  /**
   * Simulates one round trip. There is no response during a partition or an outage, and the connection may be reset at random.
   */
  #exchange<T>(serve: () => T, answered: (value: T) => void): void {
    const { queue, random, faults } = this.#parts;
    const connection = this.#connection as Connection;
    const breaks = random.chance(faults.reset);
    if (breaks) faults.resets++;
    const isServed = !breaks || random.chance(0.5);
    connection.arrivalMs = Math.max(connection.arrivalMs, queue.nowMs + 1 + random.int(4));
    queue.at(connection.arrivalMs, () => {
      if (this.#isLost(connection, "there")) return;
      const value = isServed ? serve() : undefined;
      if (breaks) return this.#inProcess(() => this.#disconnected(connection));
      connection.answerMs = Math.max(connection.answerMs, queue.nowMs + 1 + random.int(4));
      queue.at(connection.answerMs, () => {
        if (this.#isLost(connection, "back")) return;
        this.#inProcess(() => {
          if (connection !== this.#connection) return;
          this.#heartbeat.frameReceived(this.#parts.clock.nowMs());
          answered(value as T);
        });
      });
    });
  }

  /** Delivers a notification from the servers to the process. */
  #travel(arrived: () => void): void {
    const { queue, random } = this.#parts;
    const connection = this.#connection;
    if (!connection) return;
    connection.answerMs = Math.max(connection.answerMs, queue.nowMs + 1 + random.int(4));
    queue.at(connection.answerMs, () => {
      if (!this.#isLost(connection, "back")) this.#inProcess(arrived);
    });
  }

  #isLost(connection: Connection, way: "there" | "back"): boolean {
    const { ensemble, isCut } = this.#parts;
    connection.isDead ||= ensemble.isDown || isCut()[way];
    return connection.isDead;
  }

  #disconnected(connection: Connection): void {
    if (this.#connection !== connection) return;
    const { queue, random } = this.#parts;
    this.#connection = undefined;
    for (const { fail } of connection.pending) fail({ kind: "unknown" });
    this.#arm();
    queue.after(1 + random.int(retryMs), () => this.#inProcess(() => this.#connection || this.#connect()));
  }

  #sessionEnded(): void {
    const failed = [...(this.#connection?.pending ?? []), ...this.#waiting.splice(0)];
    this.#parts.note(`session ${this.#id} has ended`);
    this.#id = undefined;
    this.#heartbeat = new Heartbeat(this.#parts.ensemble.sessionTimeoutMs);
    this.#connect();
    for (const { fail } of failed) fail({ kind: "ended" });
    for (const listener of [...this.#listeners]) listener.ended?.();
  }

  /** Schedules the next deadline: a ping, the read timeout, or the end of the lease. */
  #arm(): void {
    const { clock, queue } = this.#parts;
    const alarm = ++this.#alarms;
    const { pingDueMs, silentAtMs, safeUntilMs } = this.#heartbeat;
    const riskAtMs = this.#hasReportedRisk ? Infinity : (safeUntilMs ?? Infinity);
    const dueMs = Math.min(riskAtMs, this.#connection?.isOpen ? Math.min(pingDueMs, silentAtMs) : Infinity);
    if (dueMs === Infinity) return;
    // Round up, because the clock has millisecond resolution.
    queue.at(clock.trueMs(Math.ceil(dueMs)), () => this.#inProcess(() => alarm === this.#alarms && this.#due()));
  }

  #due(): void {
    const nowMs = this.#parts.clock.nowMs();
    const { pingDueMs, silentAtMs, safeUntilMs } = this.#heartbeat;
    if (!this.#hasReportedRisk && safeUntilMs !== undefined && nowMs >= safeUntilMs) {
      this.#hasReportedRisk = true;
      for (const listener of [...this.#listeners]) listener.atRisk?.();
    }
    const connection = this.#connection;
    if (connection?.isOpen && nowMs >= silentAtMs) return this.#disconnected(connection);
    if (connection?.isOpen && nowMs >= pingDueMs) this.#ping();
    this.#arm();
  }

  #ping(): void {
    const { ensemble, clock } = this.#parts;
    this.#heartbeat.pingSent(clock.nowMs());
    this.#exchange(
      () => this.#id !== undefined && ensemble.touch(this.#id),
      (isAlive) => {
        if (!isAlive) return this.#sessionEnded();
        this.#heartbeat.pingAnswered(clock.nowMs());
        const isSafeAgain = this.#hasReportedRisk && this.safeForMs() > 0;
        if (isSafeAgain) this.#hasReportedRisk = false;
        this.#arm();
        if (isSafeAgain) for (const listener of [...this.#listeners]) listener.connected?.();
      },
    );
  }

  #inProcess(action: () => void): void {
    this.#parts.program.run(action);
  }
}
